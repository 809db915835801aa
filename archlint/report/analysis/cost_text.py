"""`archlint cost` as text."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.usage.model import resource_title
from archlint.common.phrases import counted, listed, listed_names
from archlint.manifest.field_paths import route_below, split_route
from archlint.queries.cost import OTHERS, ComponentPrice, Cost, FlowPrice, PricedRegion, SystemPrice
from archlint.report import RenderOptions
from archlint.report.analysis.layout import (
    PLAIN,
    TRUNCATED_ROWS,
    assumption_notes,
    bullets,
    omitted_lines,
    paragraph,
    screen,
    section,
    shown,
)
from archlint.report.analysis.table import Cell, Column, Row, table

_MONTHLY = Column("USD/month", is_numeric=True)
_COMPONENT_COLUMNS = (Column("Component"), _MONTHLY, Column("Based on"))
_FLOW_COLUMNS = (Column("Flow"), _MONTHLY, Column("Per million requests", is_numeric=True))
_GAP_COLUMNS = (Column("Not included"), Column("Details"), Column("Field to set"))
_TRANSFER = "data transfer"
_WHOLE_DOLLARS_FROM = 99.5


def cost_text(cost: Cost, options: RenderOptions = PLAIN) -> str:
    """Return the total of each system, with a breakdown if there is only one."""
    blocks = [[line for system in cost.systems for line in _total_lines(system, options)]]
    if len(cost.systems) == 1:
        (system,) = cost.systems
        blocks += (_component_table(system, options), _flow_table(system, options), _gap_table(system, options))
        notes = list(_system_notes(system))
    else:
        notes = ["Pass a single manifest to see the cost per component"]
    if cost.other_environments:
        names = listed_names(cost.other_environments, most=8)
        notes.append(f"Environments not included: {names}. Use `--env NAME` to price one")
    notes += assumption_notes(cost.assumptions)
    return screen(*blocks, section("Notes", bullets(notes, options), options))


def _total_lines(system: SystemPrice, options: RenderOptions) -> Iterator[str]:
    yield from paragraph(f"Estimated cost of '{system.system}': {total_text(system)}.", options, _total_role(system))
    if system.full:
        yield from paragraph(_overload_warning(system), options, "error")


def _total_role(system: SystemPrice) -> str:
    """Return the colour role of the total: over budget, possibly over, surely within (`help`), or neutral."""
    if system.budget is None:
        return "strong"
    if system.least > system.budget:
        return "error"
    if system.most > system.budget:
        return "warning"
    return "strong" if system.is_lower_bound else "help"


def _overload_warning(system: SystemPrice) -> str:
    """Return a warning that names the saturated components, with the resource and usage of the first."""
    first = system.full[0]
    used = "" if first.used is None else f" at {first.used:.0%}"
    names = {first.component: f"'{first.component}' ({resource_title(first.resource)}{used})"}
    for other in system.full:
        names.setdefault(other.component, f"'{other.component}'")
    saturated = f"{listed(list(names.values()), most=4)} {'is' if len(names) == 1 else 'are'} saturated"
    return f"This setup can't serve its load, because {saturated}. Run `archlint headroom` to see what it needs."


def total_text(system: SystemPrice) -> str:
    """Return a system's monthly cost, with its budget and what the total lacks or assumes."""
    wholly_unpriced = {gap.component for gap in system.unpriced if not gap.part}
    all_names = _not_fully_priced(system) | {price.component for price in system.components}
    component_count = len(all_names - {OTHERS})  # `OTHERS` stands for charges that belong to no component
    period = "/month with assumed usage" if system.assumed else "/month"
    # A total that leaves out most of the system would mislead.
    if not (system.components or system.transfers) or 2 * len(wholly_unpriced) > component_count:
        text = "unknown"
    elif system.is_lower_bound:
        text = f"at least {usd(system.least)}{period}"
    else:
        text = f"{usd(system.least, system.most)}{period}"
    if system.budget is not None:
        label = "over its budget of" if system.least > system.budget else "budget"
        text += f" ({label} {usd(system.budget)})"
    if wholly_unpriced:
        text += f". {counted(len(wholly_unpriced), 'component has', 'components have')} no price"
    return text


def _not_fully_priced(system: SystemPrice) -> set[str]:
    """Return the names of the components with a missing price, or with a cost that depends on usage."""
    return {gap.component for gap in system.unpriced} | {usage.component for usage in system.usage}


def _component_table(system: SystemPrice, options: RenderOptions) -> list[str]:
    incomplete = _not_fully_priced(system)
    components = shown(system.components)
    rows: list[Row] = [
        (price.component, _monthly(price.least, price.most, system), _basis(price, price.component in incomplete))
        for price in components
    ]
    if rest := system.components[len(components) :]:
        amount = _monthly(sum(price.least for price in rest), sum(price.most for price in rest), system)
        rows.append((f"{len(rest):,} more", amount, Cell("`--format json` lists all", "faint")))
    if system.transfers:
        total = sum(transfer.least for transfer in system.transfers)
        links = listed([transfer.what for transfer in system.transfers], most=2)
        rows.append((_TRANSFER, _monthly(total, total, system), links))
    return table(_COMPONENT_COLUMNS, rows, options)


def _basis(price: ComponentPrice, is_incomplete: bool) -> str:
    """Return what a component's cost is made of, the most expensive item first."""
    items = [part.what for part in sorted(price.parts, key=lambda part: -part.most)]
    return (", ".join(items) or f"included in {price.within}") + (" (partly priced)" if is_incomplete else "")


def _flow_table(system: SystemPrice, options: RenderOptions) -> list[str]:
    if all(flow.month is None for flow in system.flows):
        return []
    rows = [_flow_row(flow, system) for flow in shown(system.flows)]
    return table(_FLOW_COLUMNS, rows, options) + omitted_lines(system.flows, options)


def _flow_row(price: FlowPrice, system: SystemPrice) -> Row:
    """Return a flow's name, its monthly cost and its cost per million requests, as ranges or lower bounds."""
    if price.month is None:
        return price.flow, "unknown", ""
    has_unpriced_components = bool(price.without)
    is_range = price.least < price.month
    # Flows use the same bound as the total, so that they add up to it.
    if has_unpriced_components or (system.is_lower_bound and is_range):
        bound = "at least "
        most = price.least
    else:
        bound = ""
        most = price.month
    monthly = bound + _monthly(price.least, most, system)
    if price.million is None:
        return price.flow, monthly, Cell("overloaded", "error") if price.flow in system.overloaded_flows else ""
    months_per_million = price.million / price.month if price.month else 0.0
    per_million = _range(_digits(price.least * months_per_million), _digits(most * months_per_million))
    return price.flow, monthly, bound + per_million


def _gap_table(system: SystemPrice, options: RenderOptions) -> list[str]:
    """Return the costs that the total excludes, with one row for components that lack the same thing."""
    groups: dict[tuple[str, str], list[str]] = {}
    for component, missing, path in _gaps(system):
        field = route_below(path, 2)  # without the section and the component's name
        if path and not field:
            field = split_route(path)[-1]
        groups.setdefault((missing, field), []).append(component)
    rows = [(listed(names, most=TRUNCATED_ROWS), *gap) for gap, names in groups.items()]
    if system.transfer_needs:
        rows.append((_TRANSFER, "traffic between zones or regions", system.transfer_needs[0]))
    return table(_GAP_COLUMNS, shown(rows), options) + omitted_lines(rows, options)


def _gaps(system: SystemPrice) -> Iterator[tuple[str, str, str]]:
    """Yield the component, the description and the path to set for each missing price or usage."""
    for gap in sorted(system.unpriced, key=lambda gap: gap.part):
        path = "" if gap.component == OTHERS else gap.field
        is_only_an_extra = gap.part  # `why` then names the extra, and the component itself may have a price
        description = f"no price for {gap.why}" if is_only_an_extra else gap.why
        yield gap.component, description, path
    charged = {(price.component, part.what) for price in system.components for part in price.parts}
    for usage in system.usage:
        what = f"further {usage.what}" if (usage.component, usage.what) in charged else usage.what
        yield usage.component, f"{what} at {usd(usage.usd)}/{usage.unit}", usage.fields[0]


def _system_notes(system: SystemPrice) -> Iterator[str]:
    without_rate = {flow.flow for flow in system.flows if flow.month is not None and flow.million is None}
    if without_rate - system.overloaded_flows:
        yield "To see a flow's cost per million requests, set its average rate (`mean`)"
    yield from (f"Assumes {text}" for text in system.assumed)
    if system.components and not system.is_all_billed:
        yield f"List prices{_regions_text(system.regions)}, without internet traffic. Override with `--prices FILE`"


def _regions_text(regions: tuple[PricedRegion, ...]) -> str:
    """Return " for REGION" for the regions of the list prices, with the price factors of other regions."""
    if not regions:
        return ""
    scaled = [f"{region.factor:g}x in {region.region}" for region in regions if region.factor != 1]
    list_regions = listed(list(dict.fromkeys(region.listed for region in regions)), most=4)
    return f" for {list_regions}" + (f" (instances and disks cost {listed(scaled, most=4)})" if scaled else "")


def usd(least: float, most: float | None = None) -> str:
    """Format an amount or a range: 1,240 USD, 0.63 USD, 120-480 USD."""
    return f"{_range(_digits(least), _digits(least if most is None else most))} USD"


def _monthly(least: float, most: float, system: SystemPrice) -> str:
    """Format a table amount. All amounts of a system have the precision of its total, so their digits line up."""
    if system.most < _WHOLE_DOLLARS_FROM:
        return _range(f"{least:.2f}", f"{most:.2f}")
    return "<1" if 0 < most < 1 else _range(f"{least:,.0f}", f"{most:,.0f}")


def _range(least: str, most: str) -> str:
    return least if least == most else f"{least}-{most}"


def _digits(value: float) -> str:
    """Format an amount without currency: whole from 100, with cents from 1, else with two digits."""
    if value >= _WHOLE_DOLLARS_FROM:
        return f"{value:,.0f}"
    return f"{value:.2f}" if value >= 0.995 or not value else f"{value:.2g}"
