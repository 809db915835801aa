"""Finds the limits of per-instance resources, taking autoscaling and zone loss into account."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import partial

from archlint.analysis.cascades.zone_capacity import ZoneLoss
from archlint.analysis.formulas.thresholds import at_least, exceeds
from archlint.analysis.growing.usage_curves import UsageCurve, usage_curves
from archlint.analysis.load.consumers import least_rate_in_group, parallelism, sharing
from archlint.analysis.usage.consumers import consumers_needed, worker_usage
from archlint.analysis.usage.model import Usage
from archlint.analysis.usage.survivors import Scenario, survivors
from archlint.analysis.values import Known
from archlint.checks.fixes.replica_counts import replica_count_field
from archlint.engine.running.outcomes import Raised
from archlint.engine.running.subsumption import place_of
from archlint.plugin import show
from archlint.queries.bottlenecks.capacity_limit import CapacityLimit, LimitBuilder, Resource, finite, keep_first
from archlint.queries.bottlenecks.probes import ABOVE, BELOW, Multiple, multiple_of
from archlint.queries.bottlenecks.sweep import Sweep
from archlint.records import replace
from archlint.system.elements import Component, Consume, Service

CODES: Mapping[str, str] = {
    "bulkhead": "PRM102",
    "consumers": "LAW133",
    "memory": "LAW025",
    "pool": "LAW021",
    "ports": "LAW026",
    "rate": "LAW125",
    "slots": "LAW020",
}
"""The check of each resource while all zones are up. The rate of replicas has a curve only without a zone."""

NOTABLY_UNEVEN = 1.005
"""The imbalance from which the busiest consumer's usage, in whole percent, differs from its group's."""


def limits_of_supplies(
    component: Component, sweep: Sweep, builder: LimitBuilder, *, zone_loss: bool
) -> dict[Resource, CapacityLimit]:
    """Return the capacity limits of a component's workers, pools, memory, ports, bulkheads and consumers.

    With all zones up, these are only those that a run at the highest load may miss: autoscaling has steps, and
    consumers have two limits.
    """
    new_connection_limit = sweep.options(component.system, "LAW027" if zone_loss else "LAW026").new_connections
    limits: dict[Resource, CapacityLimit] = {}
    for curve in usage_curves(component, sweep.growing, new_connection_limit, zone_loss=zone_loss):
        resource = curve.today.resource
        row_name = "capacity" if resource == "rate" else resource
        key = place_of(curve.today.element), row_name, ""
        if key in limits and curve.today.serving:
            continue  # its limit without a zone comes no later
        kind = "consumers" if curve.today.consumes else resource
        # After a zone loss, LAW027 reports every resource except the request rate.
        code = "LAW027" if curve.loss and resource != "rate" else CODES[kind]
        start = _saturation_multiple(curve, code, component, sweep)
        if start is not None and (start.at < 1 or _proves_room(curve.today)):
            keep_first(limits, key, _usage_limit(curve, code, row_name, start, builder))
    return limits


def measured_lags(sweep: Sweep) -> Iterator[Raised]:
    """Yield the findings on consumers that were measured to lag too far, although their rates fit."""
    for system in sweep.today.systems.values():
        for consume in system.consumes:
            if not consume.spec.peak_lag:
                continue
            for raised in sweep.probe("LAW133", consume).at(1.0).values():
                if raised.finding.field == "peak_lag":
                    yield raised


def _proves_room(usage: Usage) -> bool:
    """Return whether the capacity is reliable enough to report headroom. An upper bound on a consumer's rate isn't."""
    return not isinstance(usage.element, Consume) or isinstance(least_rate_in_group(usage.element), Known)


def _saturation_multiple(curve: UsageCurve, code: str, component: Component, sweep: Sweep) -> Multiple | None:
    """Return the multiple of the load from which a resource is full, or None.

    Where the check knows more than the analysis, such as the length of a queue, the check decides.
    """
    usage = curve.today
    start = multiple_of(curve.use, sweep.end, curve.steps)
    if start is None and (curve.loss or usage.resource != "consumers"):
        return None
    # LAW133 reports a worker's shared replicas at one of its consumers, so it can't confirm either limit.
    if code == "LAW027" or (usage.consumes and worker_usage(component, sweep.today.load)):
        return start
    probe = sweep.probe(code, component if curve.loss else usage.element)
    key = code, place_of(usage.element), ""
    if start is not None and (not start.at or probe.confirms(key, start)):
        return start
    if start is not None and usage.is_uneven and key not in probe.at(start.at * BELOW):
        return start  # a hot key decides, which LAW080 reports
    # The check doesn't confirm the analysis, so search for the load at which the check itself starts to report.
    if not curve.loss:
        return multiple_of(partial(probe.use, key), sweep.end, curve.steps)

    def reported(multiple: float) -> float:
        """Return the usage that the check reports, or the curve's if it is overloaded even with all zones up."""
        return probe.use(key, multiple) if curve.at(multiple, None).used < 1 else curve.use(multiple)

    # A queue or shedding by priority may move the limit of replicas.
    start = multiple_of(reported, sweep.end, curve.steps)
    return start if start is not None and probe.confirms(key, start) else None


def _usage_limit(curve: UsageCurve, code: str, resource: str, start: Multiple, builder: LimitBuilder) -> CapacityLimit:
    """Return the capacity limit of a resource, with today's use and the value that would be enough."""
    usage = curve.today
    if curve.loss and not usage.serving:  # today's only replica stops with its zone
        usage = replace(usage, serving=curve.at(start.at * ABOVE, curve.loss).serving)
    used = usage.used
    note = ""
    if isinstance(usage.element, Consume):
        field, enough = _more_consumers(usage.element, usage, curve.loss)
        if 0 < start.at * used < BELOW:  # the check found a lower limit than the analysis
            used = 1 / start.at
    elif isinstance(usage.element, Service) and usage.resource == "rate":
        overloaded_usage = usage if start.at < 1 else curve.at(start.at * ABOVE, None)
        field, enough, note = _more_replicas(usage.element, overloaded_usage)
    elif usage.consumes:
        field = replica_count_field(usage.consumes[0].consumer)
        enough = ""
    else:
        field = usage.field
        enough = usage.enough()
    limit = builder.build(usage.element, field, resource, start, code)
    limit = limit.with_note(". ".join(_basis_notes(curve, limit.component)))
    return replace(
        limit,
        used=finite(used),
        limit=f"{show(usage.serving)} x {_amount_of_each(usage)}",
        enough=enough if start.at < 1 else "",
        note=note if note and start.at < 1 else limit.note,
        stops=() if usage.consumes else limit.stops,  # messages wait
        _peak_share=finite(usage.used_at_peak) if exceeds(usage.used_at_peak, used) else None,
        _is_of_busiest=usage.imbalance > NOTABLY_UNEVEN,
    )


def _basis_notes(curve: UsageCurve, name: str) -> Iterator[str]:
    """Yield which instances a row counts, and what it assumes."""
    usage = curve.today
    if usage.imbalance > NOTABLY_UNEVEN:
        group = usage.if_even.used_at_peak
        yield f"As a group, the {show(usage.serving)} '{name}' consumers are {group:.0%} used at peak"
    if usage.basis.assumes:
        yield f"The consumer limit assumes that {usage.basis.assumes}"
    if usage.growth is not None and curve.loss and usage.resource == "rate":
        most = usage.growth.size.most
        scaled = replace(usage, serving=survivors(usage.growth.service, most, curve.loss))
        yield f"'{name}' runs {show(usage.running, 'replicas')} at today's peak, and keeps {show(usage.serving)}"
        if usage.running < most:
            yield f"After autoscaling to `replicas.max`, it keeps {scaled.serving} of {most} ({scaled.used:.0%} used)"
    elif usage.growth is not None:
        counted = f"the {show(usage.running, 'replicas')} of today's peak"
        if curve.loss:
            counted = f"{show(usage.serving)} of {counted}, before autoscaling"
        yield f"Usage of the pools and workers of '{name}' counts {counted}"


def _amount_of_each(usage: Usage) -> str:
    """Return what one instance provides. A rate is per second, like the load: "3.33/s", not "200/m"."""
    if usage.unit == "/s" and 1 <= usage.each < 100:
        return f"{usage.each:.3g}/s"
    return show(usage.each, usage.unit)


def _more_replicas(service: Service, usage: Usage) -> tuple[str, str, str]:
    """Return (field, sufficient value, note) for surviving a zone loss. The value and the note may be ""."""
    loss = ZoneLoss.of(service, usage.demand, usage.each, usage.running)
    needed = loss.needed
    growth = usage.growth
    if needed and growth and loss.field == "replicas.max":
        running = replace(growth, size=replace(growth.size, most=needed)).count(1.0)
        if running < needed:
            note = f"'{service.label}' doesn't autoscale far enough. Set `replicas.min` and `replicas.max` to {needed}"
            return loss.field, "", note
    return loss.field, str(needed or ""), ""


def _more_consumers(consume: Consume, usage: Usage, loss: Scenario) -> tuple[str, str]:
    """Return (field, sufficient value) for raising a consumer's limit. The value is "" for a shared consumer group."""
    is_alone = len(sharing(consume)) == 1
    count = consumers_needed(usage, loss)
    limit = parallelism(consume)
    if count is not None and (limit is None or usage.serving < limit.consumers):
        return "instances", str(count) if is_alone else ""
    # More consumers would find no partition, or wouldn't relieve a hot key.
    if not is_alone or not usage.serving:
        return "per_instance", ""
    return "per_instance", at_least(usage.demand * usage.busiest_share, "/s").text
