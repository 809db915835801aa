"""Collects the capacity limits of a run, each resource once."""

from __future__ import annotations

import math
from collections.abc import Iterable

from archlint.analysis.formulas.thresholds import exceeds
from archlint.engine.running.subsumption import place_of
from archlint.queries.bottlenecks.capacity_limit import CapacityLimit, LimitBuilder, Resource, keep_first
from archlint.queries.bottlenecks.of_checks import limits_of_checks
from archlint.queries.bottlenecks.of_connections import limit_of_connections
from archlint.queries.bottlenecks.of_estimates import estimated_limit_without_a_zone
from archlint.queries.bottlenecks.of_moved_load import MovedLoad, limit_of_moved_load
from archlint.queries.bottlenecks.of_partitions import (
    hot_partitions_without_a_zone,
    limits_of_partitions,
    repeated_hot_partitions,
)
from archlint.queries.bottlenecks.of_supplies import CODES, limits_of_supplies
from archlint.queries.bottlenecks.probes import JUST_ABOVE, FindingKey
from archlint.queries.bottlenecks.sweep import Sweep
from archlint.system.elements import Component, Topic, stated


def all_limits(
    sweep: Sweep, builder: LimitBuilder, *, zone_loss: bool, moved: Iterable[MovedLoad] = ()
) -> list[CapacityLimit]:
    """Return a capacity limit for each resource that saturates within the sweep, sorted by load multiple.

    With `zone_loss`, resources that shrink with a lost zone are full earlier, as are those that get `moved` load.
    """
    by_resource: dict[Resource, CapacityLimit] = {}
    # Findings whose limit an analysis has already found, so the sweep can skip them.
    covered_findings: list[FindingKey] = []
    components = [part for system in sweep.today.systems.values() for part in system.components.values()]
    for component in components:
        place = place_of(component)
        component_limits = limits_of_supplies(component, sweep, builder, zone_loss=zone_loss)
        covered_findings += _findings_on(component_limits)
        if limit := limit_of_connections(component, sweep, builder):
            keep_first(component_limits, (place, limit.resource, ""), limit)
        if zone_loss and (limit := estimated_limit_without_a_zone(component, sweep, builder)):
            component_limits[place, limit.resource, ""] = limit
        covered_findings += _findings_implied_by_zone_loss(component, component_limits.values())
        by_resource.update(component_limits)

    by_resource = limits_of_checks(sweep, builder, covered_findings) | by_resource
    for component in components:
        _add_partition_limits(by_resource, component, sweep, builder)

    limits = list(by_resource.values())
    if zone_loss:
        moved_load_limits = filter(None, (limit_of_moved_load(load, sweep, builder) for load in moved))
        for limit in (*moved_load_limits, *hot_partitions_without_a_zone(sweep, builder)):
            limits = _with_earlier_limit(limits, limit)
    return sorted(limits, key=lambda limit: (limit.at, limit.component, limit.resource, limit.field))


def _findings_on(resources: Iterable[Resource]) -> list[FindingKey]:
    """Return the key of the finding that would report each resource as saturated, except for workers (`slots`)."""
    # Worker limits are searched again, because their finding may replace the capacity finding.
    return [(CODES[name], place, "") for place, name, _ in resources if name in CODES and name != "slots"]


def _findings_implied_by_zone_loss(component: Component, limits: Iterable[CapacityLimit]) -> list[FindingKey]:
    """Return the overload (LAW130) and worker (LAW020) findings that a zone-loss limit (LAW125) makes redundant."""
    if not any(limit.code == "LAW125" for limit in limits):
        return []
    findings = []
    # With serial work, the search for an overload may reveal a lower limit (LAW040).
    if stated(component.spec, "capacity.serial_fraction") is None:
        findings.append(("LAW130", place_of(component), ""))
    # With a service time, a replica's rate already accounts for its workers.
    if stated(component.spec, "capacity.service_time") is not None:
        findings.append(("LAW020", place_of(component), ""))
    return findings


def _add_partition_limits(
    by_resource: dict[Resource, CapacityLimit], component: Component, sweep: Sweep, builder: LimitBuilder
) -> None:
    """Add the limits of a component's keys and partitions, except those that repeat another limit."""
    for resource, limit in limits_of_partitions(component, sweep, builder).items():
        if not any(_is_same_limit(limit, other) for other in by_resource.values()):
            keep_first(by_resource, resource, limit)
    if isinstance(component, Topic):
        for resource in repeated_hot_partitions(component, by_resource):
            del by_resource[resource]


def _with_earlier_limit(limits: list[CapacityLimit], new: CapacityLimit) -> list[CapacityLimit]:
    """Return the limits with `new` replacing those of the same resource, if it is lower than all of them."""
    same_resource = [
        limit
        for limit in limits
        if limit.component == new.component and (limit.resource == new.resource or limit.field == new.field)
    ]
    if all(exceeds(limit.at, new.at) for limit in same_resource):
        return [*(limit for limit in limits if limit not in same_resource), new]
    return limits


def _is_same_limit(first: CapacityLimit, second: CapacityLimit) -> bool:
    """Return whether two limits have the same field and load multiple, as when two checks report one key."""
    return first.field == second.field and math.isclose(first.at, second.at, rel_tol=JUST_ABOVE - 1)
