"""Finds the limits of resources that each instance brings, where autoscaling adds instances or a zone is lost."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from functools import partial

from archlint.analysis.cascades.supplies import Supply
from archlint.analysis.cascades.zone_capacity import ZoneLoss
from archlint.analysis.formulas.thresholds import at_least, exceeds, fewest
from archlint.analysis.growing.supply_curves import SupplyCurve, supply_curves
from archlint.analysis.load.consumers import assumed_of_pace, in_zone, least_rate_in_group, sharing
from archlint.analysis.load.instances import zones
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.values import Known
from archlint.engine.running.outcomes import Raised
from archlint.engine.running.subsumption import place_of
from archlint.plugin import show
from archlint.queries.bottlenecks.capacity_limit import CapacityLimit, LimitBuilder, Resource, finite, keep_first
from archlint.queries.bottlenecks.probes import ABOVE, Multiple, multiple_of
from archlint.queries.bottlenecks.sweep import Sweep
from archlint.records import replace
from archlint.system.elements import Component, Consume, Service, stated

CODES: Mapping[str, str] = {
    "bulkhead": "PRM102",
    "consumers": "LAW133",
    "memory": "LAW025",
    "pool": "LAW021",
    "ports": "LAW026",
    "rate": "LAW125",
    "slots": "LAW020",
}
"""The check of each resource while all zones are up. The rate of replicas is a supply only without a zone."""


def limits_of_supplies(
    component: Component, sweep: Sweep, builder: LimitBuilder, *, zone_loss: bool
) -> dict[Resource, CapacityLimit]:
    """Return the capacity limits of a component's slots, pools, memory, ports, bulkheads and consumers.

    With all zones up, these are only those that a run at the highest load may miss: autoscaling has steps, and
    consumers have two limits.
    """
    ports = sweep.options(component.system, "LAW027" if zone_loss else "LAW026").new_connections
    limits: dict[Resource, CapacityLimit] = {}
    for curve in supply_curves(component, sweep.growing, ports, zone_loss=zone_loss):
        resource = curve.today.resource
        key = place_of(curve.today.element), "capacity" if resource == "rate" else resource, ""
        if key in limits and curve.today.left:
            continue  # its limit without a zone comes no later
        code = "LAW027" if curve.without_a_zone and resource != "rate" else CODES[resource]
        start = _full_from(curve, code, component, sweep)
        if start is not None and (start.at < 1 or _proves_room(curve.today)):
            limit = _supply_limit(curve, code, key[1], start, builder)
            keep_first(limits, key, _with_peak_share(limit, curve, sweep.today.load))
    return limits


def _with_peak_share(limit: CapacityLimit, curve: SupplyCurve, load: Load) -> CapacityLimit:
    """Return a limit of consumers with their usage at peak, if that is above the usage that they must sustain."""
    if not isinstance(curve.today.element, Consume) or limit.used is None:
        return limit
    share = curve.today.at_peak(load).used(without_a_zone=curve.without_a_zone)
    return replace(limit, _peak_share=finite(share)) if exceeds(share, limit.used) else limit


def measured_lags(sweep: Sweep) -> Iterator[Raised]:
    """Yield the findings on consumers that were measured to lag too far, although their rates fit."""
    for consume in (consume for system in sweep.today.systems.values() for consume in system.consumes):
        findings = sweep.probe("LAW133", consume).at(1.0).values() if consume.spec.peak_lag else ()
        yield from (raised for raised in findings if raised.finding.field == "peak_lag")


def _proves_room(supply: Supply) -> bool:
    """Return whether a supply is known well enough to show free room. An upper bound on a consumer's rate is not."""
    return not isinstance(supply.element, Consume) or isinstance(least_rate_in_group(supply.element), Known)


def _full_from(curve: SupplyCurve, code: str, component: Component, sweep: Sweep) -> Multiple | None:
    """Return the multiple of the load from which a supply is full, or None.

    Where the check knows more than the analysis, such as the lag that a flow allows, the check decides.
    """
    supply, start = curve.today, multiple_of(curve.use, sweep.end, curve.steps)
    if start is None and (curve.without_a_zone or supply.resource != "consumers"):
        return None
    probe = sweep.probe(code, component if curve.without_a_zone else supply.element)
    key = code, place_of(supply.element), supply.resource if code == "LAW027" else ""
    if start is not None and (not start.at or probe.confirms(key, start)):
        return start
    if not curve.without_a_zone:
        return multiple_of(partial(probe.use, key), sweep.end, curve.steps)

    def reported(multiple: float) -> float:
        """Return the use by the check, which reports nothing where all zones together are too small."""
        is_judged = curve.at(multiple).used(without_a_zone=False) < 1
        return probe.use(key, multiple) if is_judged else curve.use(multiple)

    # A queue or shedding by priority may move the limit of replicas. Else all zones together are full just as early.
    start = multiple_of(reported, sweep.end, curve.steps) if code == "LAW125" else None
    return start if start is not None and probe.confirms(key, start) else None


def _supply_limit(
    curve: SupplyCurve, code: str, resource: str, start: Multiple, builder: LimitBuilder
) -> CapacityLimit:
    """Return the capacity limit of a supply, with today's use and the value that would be enough."""
    supply, without_a_zone = curve.today, curve.without_a_zone
    then = supply if start.at < 1 else curve.at(start.at * ABOVE)
    # Today's only replica may stop with its zone, and the rate is that of the replicas which run at the limit.
    if without_a_zone and (not supply.left or supply.resource == "rate"):
        supply = replace(supply, left=then.left or curve.at(start.at * ABOVE).left)
    count, used = supply.left if without_a_zone else supply.count, supply.used(without_a_zone=without_a_zone)
    note = ""
    if isinstance(supply.element, Consume):
        field, enough = _more_consumers(supply.element, supply, without_a_zone=without_a_zone)
        used = 1 / start.at if start.at < 1 and used < 1 else used  # the check knows more limits of the wait
    elif isinstance(supply.element, Service) and supply.resource == "rate":
        field, enough, note = _more_replicas(supply.element, then)
    else:
        field, enough = supply.field, supply.enough(without_a_zone=without_a_zone)
    limit = builder.build(supply.element, field, resource, start, code)
    if assumes := assumed_of_pace(supply.element):
        limit = replace(limit, note=f"The consumer limit assumes that {assumes}")
    return replace(
        limit,
        used=finite(used),
        limit=f"{show(count)} x {_amount_of_each(supply)}",
        enough=enough if start.at < 1 else "",
        note=note if note and start.at < 1 else limit.note,
        stops=() if isinstance(supply.element, Consume) else limit.stops,  # messages wait
    )


def _amount_of_each(supply: Supply) -> str:
    """Return what one instance provides. A rate is per second, like the load: "3.33/s", not "200/m"."""
    if supply.unit == "/s" and 1 <= supply.each < 100:
        return f"{supply.each:.3g}/s"
    return show(supply.each, supply.unit)


def _more_replicas(service: Service, supply: Supply) -> tuple[str, str, str]:
    """Return the field that adds replicas for a lost zone, and a value that is enough or else a note."""
    loss = ZoneLoss.of(service, supply.demand, supply.each, int(supply.count))
    needed, growth = loss.needed, supply.growth
    if needed and growth and loss.field == "replicas.max":
        running = replace(growth, size=replace(growth.size, most=needed)).count(1.0)
        if running < needed:
            note = f"'{service.label}' doesn't autoscale far enough. Set `replicas.min` and `replicas.max` to {needed}"
            return loss.field, "", note
    return loss.field, str(needed or ""), ""


def _more_consumers(consume: Consume, supply: Supply, *, without_a_zone: bool) -> tuple[str, str]:
    """Return the field that raises a consumer's limit, and a value that is enough, or "" if the group is shared."""
    active, is_alone = supply.left if without_a_zone else supply.count, len(sharing(consume)) == 1
    partitions = None if consume.topic is None else stated(consume.topic.spec, "partitions")
    needed = max(int(active) + 1, math.ceil(supply.demand / supply.each - 1e-9)) if supply.each else None
    if needed is None or needed > (partitions or needed):  # more consumers would find no partition
        return "per_instance", at_least(supply.demand / active, "/s").text if is_alone and active else ""
    lost = zones(consume.consumer) if without_a_zone else ()
    count = fewest(lambda n: all(n - in_zone(consume, n, zone) >= needed for zone in lost), needed)
    return "instances", str(count) if is_alone and count else ""
