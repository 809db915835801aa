"""Shows the monthly cost of each system and its budget, the most expensive components first."""

from __future__ import annotations

from archlint.queries.cost import SystemPrice
from archlint.queries.review import Review
from archlint.report.html.markup import Html, tag
from archlint.report.html.words import section, table, with_code

SHOWN = 8


def cost_section(review: Review) -> Html | str:
    """Return the section on cost, or "" if no system has a price."""
    priced = [system for system in review.cost.systems if system.most > 0]
    lead = f"Monthly cost {_basis(priced)}. Usage-based charges are included only if the usage is declared."
    return section("cost", "Cost", lead, tag("div", map(_cost_table, priced), class_="two")) if priced else ""


def _basis(systems: list[SystemPrice]) -> str:
    if all(system.is_all_billed for system in systems):
        return "as billed"
    if any(system.has_bills for system in systems):
        return "as billed where the manifest declares it, otherwise at list prices"
    return "at list prices"


def _cost_table(system: SystemPrice) -> Html:
    by_cost = sorted((part for part in system.components if part.most > 0), key=lambda part: -part.most)
    rows = [(tag("th", part.component, scope="row"), _money_cell(part.least, part.most)) for part in by_cost[:SHOWN]]
    others = by_cost[SHOWN:]
    if others:
        least = sum(part.least for part in others)
        most = sum(part.most for part in others)
        rows.append((tag("th", f"{len(others)} more", scope="row"), _money_cell(least, most)))
    if system.transfers:
        transfer = sum(part.least for part in system.transfers)
        rows.append((tag("th", "data transfer", scope="row"), _money_cell(transfer, transfer)))
    is_over = system.budget is not None and system.least > system.budget
    total_label = "Total (at least)" if system.is_lower_bound else "Total"
    rows.append((tag("th", total_label, scope="row"), _money_cell(system.least, system.most, bad=is_over)))
    budget = "" if system.budget is None else f" (budget {system.budget:,.0f})"
    heads = (system.system, tag("th", f"USD/month{budget}", scope="col", class_="n"))
    incomplete = sorted({*(gap.component for gap in system.unpriced), *(usage.component for usage in system.usage)})
    assumed = tag("p", with_code(f"Assumes: {'. '.join(system.assumed)}."), class_="note") if system.assumed else ""
    note = tag("p", f"Unpriced or only partly priced: {', '.join(incomplete)}", class_="note") if incomplete else ""
    return tag("div", table(heads, rows, "cost"), note, assumed)


def _money_cell(least: float, most: float, *, bad: bool = False) -> Html:
    ends = dict.fromkeys(f"{end:,.0f}" for end in (least, most))
    return tag("td", " to ".join(ends), class_="n bad" if bad else "n")
