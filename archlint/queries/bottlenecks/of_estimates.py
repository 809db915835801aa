"""Finds the load at which a capacity that is estimated from benchmarks is saturated after a zone loss."""

from __future__ import annotations

from archlint.analysis.costs.estimated_capacity import UNITS, Estimate, estimated_use
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.usage.survivors import LARGEST_ZONE, survivors
from archlint.plugin import show
from archlint.queries.bottlenecks.capacity_limit import BENCHMARK_CHECK, CapacityLimit, LimitBuilder
from archlint.queries.bottlenecks.of_checks import RESOURCES
from archlint.queries.bottlenecks.probes import multiple_of
from archlint.queries.bottlenecks.sweep import Sweep
from archlint.records import replace
from archlint.system.elements import Component


def estimated_limit_without_a_zone(component: Component, sweep: Sweep, builder: LimitBuilder) -> CapacityLimit | None:
    """Return the estimated limit of the nodes outside the largest zone, or None if the sweep finds none."""
    whole = estimated_use(component, sweep.today)
    lost = 0 if whole is None else whole.nodes - survivors(component, whole.nodes, LARGEST_ZONE)
    today = estimated_use(component, sweep.today, lost) if lost else None
    if whole is None or today is None:
        return None

    def use(multiple: float) -> float:
        estimate = sweep.read(multiple, lambda analyses: estimated_use(component, analyses, lost))
        return 0.0 if estimate is None else estimate.busy

    start = multiple_of(use, sweep.end)
    if start is None:
        return None
    limit = builder.build(component, "nodes", RESOURCES[BENCHMARK_CHECK], start, BENCHMARK_CHECK)
    note = f"'{component.label}' keeps {today.nodes} of {whole.nodes} nodes"
    if not exceeds(today.busy, whole.busy):
        note += ". Its usage doesn't change, because each replica already applies every write"
    return replace(limit, used=today.busy, limit=_capacity_text(today), note=limit.note or note)


def _capacity_text(estimate: Estimate) -> str:
    """Return the estimated rate, or "" if several kinds of load share the capacity."""
    is_shared = exceeds(estimate.busy, estimate.load / estimate.usual)
    return "" if is_shared else show(estimate.usual, UNITS[estimate.kind])
