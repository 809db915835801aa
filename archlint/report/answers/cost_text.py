"""`archlint cost` as text: one screen."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.phrases import listed
from archlint.plugin import show
from archlint.queries.cost import (
    OTHERS,
    ComponentPrice,
    Cost,
    FlowPrice,
    OpenPrice,
    PricedItem,
    PricedRegion,
    SystemPrice,
    Usage,
)
from archlint.report.answers.words import columns, wrapped

ROWS = 7
FEWEST_ROWS = 4
DETAIL_LINES = 23
"""The lines of a screen below the total."""
FLOWS = 3
QUESTIONS = 2


def cost_text(cost: Cost) -> str:
    """Return the output of `archlint cost`: a total for each system, with details if there is only one."""
    lines: list[str] = []
    has_several_systems = len(cost.systems) > 1
    for system in cost.systems:
        lines += wrapped(f"{system.system}: {total_text(system)}", indent="  ")
        lines += _full_lines(system)
        lines += [] if has_several_systems else _fitting_details(system)
    if has_several_systems:
        lines.append("Name one manifest to see its components.")
    if cost.other_environments:
        names = listed(cost.other_environments, most=ROWS + 1)
        lines += wrapped(f"Environments that are left out: {names}. To price one: --env NAME")
    if cost.assumptions:
        lines += wrapped(f"Assumed: {', '.join(cost.assumptions)}")
    return "\n".join(lines) + "\n"


def _full_lines(system: SystemPrice) -> list[str]:
    """Return a warning that the sum is that of a system which cannot serve its load, or nothing."""
    if not system.full:
        return []
    first = system.full[0]
    used = "" if first.used is None else f" at {first.used:.0%}"
    others = list(dict.fromkeys(part.component for part in system.full if part.component != first.component))
    also = f"; also {listed(others, most=FLOWS)}" if others else ""
    return list(
        wrapped(
            f"This cannot serve the load: {first.component} is full ({first.resource}{used}){also}. "
            "To see what it needs: archlint headroom"
        )
    )


def total_text(system: SystemPrice) -> str:
    """Return a system's monthly cost with what the sum lacks or assumes, and its budget if it has one."""
    unpriced = {gap.component for gap in system.unpriced if not gap.part}
    count = len((_not_fully_priced(system) | {price.component for price in system.components}) - {OTHERS})
    missing = f"{show(len(unpriced), 'components')} {'has' if len(unpriced) == 1 else 'have'} no price"
    period = "a month as assumed" if system.assumed else "a month"
    # A sum that leaves out most of the system would mislead.
    if not (system.components or system.transfers) or 2 * len(unpriced) > count:
        text = f"cost not known, {missing}" if unpriced else "cost not known"
    elif system.is_lower_bound:
        text = f"at least {usd(system.least)} {period}" + (f", {missing}" if unpriced else "")
    else:
        text = f"{usd(system.least, system.most)} {period}"
    if system.budget is None:
        return text
    budget = "over its budget of" if system.least > system.budget else "budget"
    return f"{text}; {budget} {usd(system.budget)}"


def _not_fully_priced(system: SystemPrice) -> set[str]:
    """Return the names of the components with a missing price, or with a cost that depends on usage."""
    return {gap.component for gap in system.unpriced} | {usage.component for usage in system.usage}


def _fitting_details(system: SystemPrice) -> list[str]:
    """Return the lines below a system's total, with fewer components if they then fit the screen."""
    versions = [list(_detail_lines(system, rows)) for rows in range(ROWS, FEWEST_ROWS - 1, -1)]
    return next((lines for lines in versions if len(lines) <= DETAIL_LINES), versions[0])


def _detail_lines(system: SystemPrice, most_rows: int) -> Iterator[str]:
    """Yield the lines below a system's total: costs by component and flow, and the missing prices."""
    paid, incomplete = [price for price in system.components if price.parts], _not_fully_priced(system)
    rows = [
        (
            price.component,
            usd(price.least, price.most),
            "only " * (price.component in incomplete) + _largest_parts_text(price),
        )
        for price in paid[:most_rows]
    ]
    if len(paid) > most_rows:
        rest = paid[most_rows:]
        rows.append(
            (f"{len(rest)} more", usd(sum(price.least for price in rest), sum(price.most for price in rest)), "")
        )
    if system.transfers:
        rows.append(
            ("transfer", usd(sum(transfer.least for transfer in system.transfers)), _transfers_text(system.transfers))
        )
    widest = max((len(row[1]) for row in rows), default=0)
    yield from columns([(name, amount.rjust(widest), detail) for name, amount, detail in rows])
    if system.flows:
        more = len(system.flows) - FLOWS
        yield "By flow" + (f" ({more} more with --format json)" if more > 0 else "")
        yield from columns([_flow_row(flow, system) for flow in system.flows[:FLOWS]])
    usage = [_usage_row(cost) for cost in system.usage]
    usage += [("transfer", "between zones or regions", f"state {field}") for field in system.transfer_needs[:1]]
    if usage:
        others = list(dict.fromkeys(name for name, *_ in usage[QUESTIONS:]))
        yield from wrapped(
            "Depends on usage" + (f" (more of {listed(others, most=4)}: --format json)" if others else "")
        )
        yield from columns(usage[:QUESTIONS])
    if system.assumed:
        yield "Assumes"
        for text in system.assumed[:ROWS]:
            yield from wrapped(text, "  ", "    ")
        yield from _more_line(len(system.assumed) - ROWS)
    if system.unpriced:
        yield "What does it cost?"
        questions = _price_questions(tuple(gap for gap in system.unpriced if not gap.part))
        for question in questions[:QUESTIONS]:
            yield from wrapped(question, "  ", "    ")
        yield from _more_line(len(questions) - QUESTIONS)
        extras = [_unpriced_part_text(gap) for gap in system.unpriced if gap.part]
        yield from wrapped(f"no price for {listed(extras, most=5)}", "  ", "    ") if extras else ()
    if system.components:
        yield from wrapped(
            f"List prices{_regions_text(system.regions)}, without internet traffic. Your own: --prices FILE"
        )


def _unpriced_part_text(gap: OpenPrice) -> str:
    """Return which part of a component has no price, and the field to state."""
    advice = "" if gap.field.endswith((".cost", ".billing")) else f", state `{_field_in_component(gap.field)}`"
    return gap.why if gap.component == OTHERS else f"{gap.why} ({gap.component}{advice})"


def _regions_text(regions: tuple[PricedRegion, ...]) -> str:
    """Return " of REGION" for the regions of the list prices, with the price factors of other regions."""
    if not regions:
        return ""
    scaled = [f"x{region.factor:g} in {region.region}" for region in regions if region.factor != 1]
    list_regions = listed(list(dict.fromkeys(region.listed for region in regions)), most=4)
    return f" of {list_regions}" + (f" (machines and disks {listed(scaled, most=4)})" if scaled else "")


def _price_questions(unpriced: tuple[OpenPrice, ...]) -> list[str]:
    """Return a line for each group of components that have no price for the same reason and field."""
    groups: dict[tuple[str, str], list[str]] = {}
    for gap in unpriced:
        groups.setdefault((gap.why, _field_in_component(gap.field)), []).append(gap.component)
    return [f"{listed(names, most=4)}: {why}; state `{field}`" for (why, field), names in groups.items()]


def _more_line(count: int) -> Iterator[str]:
    """Yield "and N more" if `count` entries are not shown."""
    if count > 0:
        yield f"  and {count} more (--format json)"


def _largest_parts_text(price: ComponentPrice) -> str:
    """Return the names of the three most expensive parts of a component."""
    return listed([part.what for part in sorted(price.parts, key=lambda part: -part.most)], most=4)


def _transfers_text(transfers: tuple[PricedItem, ...]) -> str:
    """Return the description of the first transfer, and how many more there are."""
    return listed([part.what for part in transfers], most=2)


def _flow_row(price: FlowPrice, system: SystemPrice) -> tuple[str, str, str]:
    """Return the cells of a flow: its name, its monthly cost, and its cost for a million requests."""
    if price.month is None:
        return price.flow, "not known", ""
    # Flows use the same bound as the total, so that they add up to it.
    if price.without or (system.is_lower_bound and price.least < price.month):
        return price.flow, f"at least {usd(price.least)} a month", _per_million_text(price, price.least, system)
    return price.flow, f"{usd(price.least, price.month)} a month", _per_million_text(price, price.month, system)


def _per_million_text(price: FlowPrice, most: float, system: SystemPrice) -> str:
    """Return the cost of a million requests at up to `most` USD a month, or why there is none."""
    if price.million is None:
        return "overloaded" if price.flow in system.overloaded_flows else "mean rate not stated"
    months_per_million = price.million / price.month if price.month else 0.0
    return f"{usd(price.least * months_per_million, most * months_per_million)} a million requests"


def _usage_row(usage: Usage) -> tuple[str, str, str]:
    """Return the cells of a cost that depends on usage: component, unit price, and the field to state."""
    return (
        usage.component,
        f"{usage.what}, {usd(usage.usd)} a {usage.unit}",
        f"state {_field_in_component(usage.fields[0])}",
    )


def _field_in_component(route: str) -> str:
    """Return the path of a field without its section and component, which the line already names."""
    return route.split(".", 2)[-1]


def usd(least: float, most: float | None = None) -> str:
    """Format an amount or a range: 1,240 USD, 0.63 USD, 120..480 USD."""
    ends = [_digits(least)] if most is None or _digits(least) == _digits(most) else [_digits(least), _digits(most)]
    return f"{'..'.join(ends)} USD"


def _digits(value: float) -> str:
    """Format an amount without currency: whole from 100, with cents from 1, else with two digits."""
    if value >= 99.5:
        return f"{value:,.0f}"
    return f"{value:.2f}" if value >= 0.995 or not value else f"{value:.2g}"
