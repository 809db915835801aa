"""Shows what uses the error budget of each flow. Each bar starts where the last one ended, so the sum is visible."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.spending import Spender
from archlint.common.phrases import as_sentence, counted
from archlint.common.time_units import THIRTY_DAYS, YEAR
from archlint.plugin import show
from archlint.queries.review import Review
from archlint.queries.slo import FlowSloResult
from archlint.report.analysis.layout import assumption_notes
from archlint.report.analysis.slo_notes import main_caveat
from archlint.report.analysis.slo_results import (
    SloRow,
    availability_result,
    has_unknown_parts,
    improvement_result,
    outage_results,
    sla_result,
    target_results,
)
from archlint.report.analysis.words import rough_time
from archlint.report.html.markup import Html, join_html, tag
from archlint.report.html.words import notes, section, with_code

MAX_SOURCES = 8
EXPANDED_FLOWS = 4
"""The number of flows that are shown at once. The others are collapsed."""


def budgets(review: Review) -> Html | str:
    """Return the section on error budgets, or "" if no flow has an availability or completion target."""
    flows = [flow for flow in review.objectives.flows if flow.availability is not None or flow.completion]
    if not flows:
        return ""
    parts = [_flow_block(flow, review.owners) for flow in flows]
    more = tag(
        "details",
        tag("summary", counted(len(flows) - EXPANDED_FLOWS, "more flow")),
        tag("div", parts[EXPANDED_FLOWS:], class_="two"),
    )
    return section(
        "budgets", "Error budgets", "", tag("div", parts[:EXPANDED_FLOWS], class_="two"),
        more if len(flows) > EXPANDED_FLOWS else "", notes(assumption_notes(review.objectives.assumptions)),
    )  # fmt: skip


def _flow_block(flow: FlowSloResult, owners: Mapping[str, str]) -> Html:
    """Return a flow's name and availability, its downtime chart, its other results and its main caveat."""
    chart = "" if flow.availability is None else _waterfall_chart(flow, owners)
    others = _facts((sla_result(flow), *target_results(flow), improvement_result(flow), *outage_results(flow)))
    caveat = main_caveat(flow)
    note = caveat and tag("p", with_code(as_sentence(caveat)), class_="facts soft")
    return tag("div", tag("h3", flow.flow), _facts([availability_result(flow)]), chart, others, note)


def _facts(results: Iterable[SloRow]) -> Html | str:
    """Return a list of the results that have a value, or "" if none has."""
    items = []
    for result in results:
        verdict = (" ", tag("b", result.verdict.text.lower())) if result.verdict else ""
        if result.detail:
            items.append(tag("li", result.label, verdict, with_code(f": {result.detail}.")))
    return tag("ul", items, class_="plain facts") if items else ""


def _waterfall_chart(flow: FlowSloResult, owners: Mapping[str, str]) -> Html:
    """Return a chart of the seconds that each part loses in 30 days, compared with the allowed downtime."""
    assert flow.availability is not None
    allowed = (1 - flow.availability) * THIRTY_DAYS
    lost = _monthly_downtimes(flow, owners)
    total = sum(part.downtime for part in flow.spenders) / YEAR * THIRTY_DAYS
    axis_seconds = 1.12 * max(total, allowed, 1e-9)
    rows = list[Html]()
    offset = 0.0
    for name, seconds in lost:
        rows.append(tag("tr", _cells(name, _bar(offset, seconds, axis_seconds), seconds)))
        offset += seconds
    is_over = exceeds(total, allowed)
    sum_bar = [
        _bar(0, min(total, allowed), axis_seconds),
        _bar(allowed, total - allowed, axis_seconds, "over") if is_over else "",
    ]
    title = "Known total" if has_unknown_parts(flow) else "Total"
    rows.append(tag("tr", _cells(title, sum_bar, total, bad=is_over), class_="total"))
    limit = tag("td", tag("span", f"{show(allowed, 's')} allowed"), class_="bar")
    head = tag("tr", tag("th", "Downtime in 30 days", scope="col"), limit, tag("td"))
    style = f"--limit:{100 * allowed / axis_seconds:.2f}%"
    return tag("table", tag("thead", head), tag("tbody", rows), class_="fall", style=style)


def _monthly_downtimes(flow: FlowSloResult, owners: Mapping[str, str]) -> list[tuple[str, float]]:
    """Return the label and seconds per 30 days of the largest sources of downtime, then the sum of smaller ones."""
    sources = [part for part in flow.spenders if part.share >= 0.005]
    downtimes = [(_label(part, owners), part.downtime / YEAR * THIRTY_DAYS) for part in sources[:MAX_SOURCES]]
    if others := sources[MAX_SOURCES:]:
        downtimes.append((f"{len(others)} more", sum(part.downtime for part in others) / YEAR * THIRTY_DAYS))
    return downtimes


def _label(part: Spender, owners: Mapping[str, str]) -> str:
    """Return the name of a part that causes downtime, with its owner."""
    return join_html(part.title, tag("span", f" {owners[part.name]}", class_="soft") if part.name in owners else "")


def _cells(name: str, bar: Html | list[Html | str], seconds: float, *, bad: bool = False) -> tuple[Html, ...]:
    """Return the cells of a chart row: name, bar and time."""
    time = tag("td", rough_time(seconds), class_="n bad" if bad else "n")
    return tag("th", name, scope="row"), tag("td", bar, class_="bar"), time


def _bar(start: float, length: float, scale: float, class_: str | None = None) -> Html:
    """Return a bar whose start and length are shares of `scale`."""
    return tag("b", class_=class_, style=f"left:{100 * start / scale:.2f}%;width:{100 * length / scale:.2f}%")
