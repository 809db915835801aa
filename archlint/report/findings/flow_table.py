"""The table of what a change does to each flow."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence

from msgspec import Struct
from msgspec.structs import replace

from archlint.report.analysis.availability import RoundedAvailability, nines
from archlint.report.analysis.slo_results import UNKNOWN, rounded_at_slas, rounded_estimate, windows_met_text
lazy from archlint.queries.bottlenecks import CapacityLimit
lazy from archlint.queries.changes import FlowChange, FlowSummary

FLOWS = 20


class _Column(Struct, frozen=True):
    """A column of values. `blank` is shown for a revision that lacks the value."""

    head: str
    describe: Callable[[FlowSummary], RoundedAvailability | str]
    blank: str = "not set"
    is_shown_unchanged: bool = False


class _Cell(Struct, frozen=True):
    text: str = ""
    is_changed: bool = False


class _Row(Struct, frozen=True):
    flow: str
    cells: Mapping[_Column, _Cell]


def flow_table(changes: Sequence[FlowChange]) -> list[tuple[str, ...]]:
    """Return the header and a row for each flow whose values change, or [] if there is none.

    An unchanged value is shown once. Apart from the SLO and availability, a column only appears if it has a change.
    """
    rows = [_row(change, has_cost=len(changes) > 1) for change in changes]
    changed = [row for row in rows if any(cell.is_changed for cell in row.cells.values())]
    if not changed:
        return []
    shown = changed[:FLOWS]
    columns = [column for column in _COLUMNS if _is_shown(column, shown)]
    table = [("Flow", *(column.head for column in columns))]
    table += [(row.flow, *(row.cells[column].text for column in columns)) for row in shown]
    if len(changed) > FLOWS:
        table.append((f"and {len(changed) - FLOWS} more", *[""] * len(columns)))
    return table


def _is_shown(column: _Column, rows: Sequence[_Row]) -> bool:
    if column.is_shown_unchanged:
        return any(row.cells[column].text for row in rows)
    return any(row.cells[column].is_changed for row in rows)


def _row(change: FlowChange, *, has_cost: bool) -> _Row:
    cells = {column: _cell(change, column) for column in _COLUMNS}
    if not has_cost:  # with a single flow, this would repeat the system's cost
        cells[_COST] = _Cell()
    if change.after is not None and change.after.slo.met is False:
        cells[_SLO] = replace(cells[_SLO], text=f"{cells[_SLO].text} (missed)")
    return _Row(change.flow, cells)


def _cell(change: FlowChange, column: _Column) -> _Cell:
    """Return a value as "before → after", or once if it is unchanged."""
    before, after = (None if side is None else column.describe(side) for side in (change.before, change.after))
    if not before and not after:
        return _Cell()
    if before == after or _differs_only_by_slo(change, column):
        return _Cell(_value_text(after))
    text = " → ".join(_value_text(value) or column.blank for value in (before, after))
    return _Cell(text, is_changed=True)


def _value_text(value: RoundedAvailability | str | None) -> str:
    if value is None:  # the flow was added or removed
        return "none"
    return value.text if isinstance(value, RoundedAvailability) else value


def _differs_only_by_slo(change: FlowChange, column: _Column) -> bool:
    """Return whether both availabilities are equal when rounded for the same SLO."""
    if column not in (_AVAILABILITY, _AT_SLAS) or change.before is None or change.after is None:
        return False
    with_new_slo = replace(change.before.slo, availability=change.after.slo.availability)
    before = column.describe(replace(change.before, slo=with_new_slo))
    after = column.describe(change.after)
    if isinstance(before, RoundedAvailability) and isinstance(after, RoundedAvailability):
        return before.ignoring_near_miss() == after.ignoring_near_miss()
    return before == after


def _objective_cell(flow: FlowSummary) -> str:
    return "" if flow.slo.availability is None else nines(flow.slo.availability)


def _availability_cell(flow: FlowSummary) -> RoundedAvailability | str:
    return _failure_text(flow) or rounded_estimate(flow.slo) or UNKNOWN


def _at_slas_cell(flow: FlowSummary) -> RoundedAvailability | str:
    if _failure_text(flow):
        return ""
    return rounded_at_slas(flow.slo) or ""


def _chance_cell(flow: FlowSummary) -> str:
    """Return the share of windows in which the flow meets its target, or why the flow fails."""
    if flow.slo.availability is None:
        return ""
    return _failure_text(flow) or windows_met_text(flow.slo)


def _failure_text(flow: FlowSummary) -> str:
    """Return why a flow fails whatever its availability says: overload or a missing host. Else return ""."""
    if flow.is_cut:
        return "calls a removed host"
    return "overloaded at peak" if flow.slo.saturated else ""


def _first_limit_cell(flow: FlowSummary) -> str:
    """Return the multiple of the peak at which the flow's bottleneck is saturated, and its name."""
    if flow.bottleneck is None:
        return "over 10x" if flow.measured else ""
    return f"{_format_multiple(flow.bottleneck)} ({flow.bottleneck.component})"


def _format_multiple(limit: CapacityLimit) -> str:
    return f"{limit.at:.2g}x" if limit.at < 10 else f"{limit.at:.0f}x"


def _cost_cell(flow: FlowSummary) -> str:
    """Return the monthly cost of a flow in USD, or "" if not known."""
    if flow.cost is None:
        return ""
    has_unpriced_components = bool(flow.cost.without)
    return f"{'at least ' if has_unpriced_components else ''}{flow.cost.month:,.0f}"


_SLO = _Column("SLO", _objective_cell, is_shown_unchanged=True)
_AVAILABILITY = _Column("Availability", _availability_cell, is_shown_unchanged=True)
_AT_SLAS = _Column("At provider SLAs", _at_slas_cell, blank="n/a", is_shown_unchanged=True)
_CHANCE = _Column("Chance of meeting SLO", _chance_cell, blank="unknown")
_MAX_LOAD = _Column("Max load (x peak)", _first_limit_cell)
_COST = _Column("USD/month", _cost_cell, blank="unknown")
_COLUMNS = (_SLO, _AVAILABILITY, _AT_SLAS, _CHANCE, _MAX_LOAD, _COST)
