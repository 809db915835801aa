"""Finds the load at which a capacity that is estimated from benchmarks is saturated after a zone loss."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.analysis.costs.estimated_capacity import UNITS, Estimate, estimated_use
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.usage.survivors import LARGEST_ZONE, survivors
from archlint.plugin import show
from archlint.queries.bottlenecks.capacity_limit import BENCHMARK_CHECK, CapacityLimit, LimitBuilder
from archlint.queries.bottlenecks.of_checks import RESOURCES
from archlint.queries.bottlenecks.probes import multiple_of
from archlint.queries.bottlenecks.sweep import Sweep
from archlint.system.elements import Component


def estimated_limit_without_a_zone(component: Component, sweep: Sweep, builder: LimitBuilder) -> CapacityLimit | None:
    """Return the estimated limit of the nodes outside the largest zone, or None if the sweep finds none."""
    healthy = estimated_use(component, sweep.today)
    if healthy is None:
        return None
    lost_nodes = healthy.nodes - survivors(component, healthy.nodes, LARGEST_ZONE)
    after_loss = estimated_use(component, sweep.today, lost_nodes) if lost_nodes else None
    if after_loss is None:
        return None

    def use(multiple: float) -> float:
        estimate = sweep.read(multiple, lambda analyses: estimated_use(component, analyses, lost_nodes))
        return 0.0 if estimate is None else estimate.busy

    start = multiple_of(use, sweep.end)
    if start is None:
        return None
    limit = builder.build(component, "nodes", RESOURCES[BENCHMARK_CHECK], start, BENCHMARK_CHECK)
    note = f"'{component.label}' keeps {after_loss.nodes} of {healthy.nodes} nodes"
    if not exceeds(after_loss.busy, healthy.busy):
        note += ". Its usage doesn't change, because each replica already applies every write"
    return replace(limit, used=after_loss.busy, limit=_capacity_text(after_loss), note=limit.note or note)


def _capacity_text(estimate: Estimate) -> str:
    """Return the estimated rate, or "" if several kinds of load share the capacity."""
    typical_capacity = estimate.usual
    total_utilisation = estimate.busy
    is_shared = exceeds(total_utilisation, estimate.load / typical_capacity)
    return "" if is_shared else show(typical_capacity, UNITS[estimate.kind])
