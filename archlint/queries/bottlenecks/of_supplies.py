"""Finds the limits of per-instance resources, taking autoscaling and zone loss into account."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import partial

from msgspec.structs import replace

from archlint.analysis.cascades.zone_capacity import ZoneLoss
from archlint.analysis.formulas.thresholds import at_least, exceeds
from archlint.analysis.growing.usage_curves import UsageCurve, usage_curves
from archlint.analysis.load.consumers import has_no_instances, least_rate_in_group, parallelism, sharing
from archlint.analysis.usage.below_peak import at_fullest, at_highest_overload
from archlint.analysis.usage.consumers import consumers_needed, worker_usage
from archlint.analysis.usage.model import Usage
from archlint.analysis.usage.shared_replicas import describe_shares, is_guess
from archlint.analysis.usage.survivors import Scenario, survivors
from archlint.analysis.values import Known
from archlint.checks.fixes.replica_counts import replica_count_field
from archlint.engine.running.outcomes import Raised
from archlint.engine.running.subsumption import place_of
from archlint.plugin import show
from archlint.queries.bottlenecks.capacity_limit import (
    CapacityLimit,
    LimitBuilder,
    Resource,
    finite,
    format_multiple,
    keep_first,
)
from archlint.queries.bottlenecks.probes import JUST_ABOVE, JUST_BELOW, FindingKey, Multiple, Probe, multiple_of
from archlint.queries.bottlenecks.sweep import Sweep
from archlint.system.elements import Component, Consume, Service, given

CODES: Mapping[str, str] = {
    "bulkhead": "PRM102",
    "consumers": "LAW133",
    "memory": "LAW025",
    "pool": "LAW021",
    "ports": "LAW026",
    "rate": "LAW125",
    "replicas": "LAW133",
    "slots": "LAW020",
}
"""The check of each resource while all zones are up. The rate of replicas has a curve only without a zone."""

NOTABLY_UNEVEN = 1.005
"""The imbalance from which the busiest consumer's usage, in whole percent, differs from its group's."""


def limits_of_supplies(
    component: Component, sweep: Sweep, builder: LimitBuilder, *, zone_loss: bool
) -> dict[Resource, CapacityLimit]:
    """Return the capacity limits of a component's workers, pools, memory, ports, bulkheads and consumers.

    With all zones up, the sweep of the checks finds most limits. This only adds those of autoscaled services and of
    consumers, which a single run at the highest load may miss.
    """
    port_check = "LAW027" if zone_loss else "LAW026"
    new_connection_limit = sweep.options(component.system, port_check).new_connections
    limits: dict[Resource, CapacityLimit] = {}
    shown_curves: dict[Resource, UsageCurve] = {}
    curves = list(usage_curves(component, sweep.growing, new_connection_limit, zone_loss=zone_loss))
    if any(curve.today.resource == "replicas" and curve.today.growth for curve in curves):
        # That row includes the requests, and only it counts the replicas that messages start.
        curves = [curve for curve in curves if curve.today.resource != "rate"]
    for curve in curves:
        resource = curve.today.resource
        row_name = "capacity" if resource == "rate" else resource
        key = place_of(curve.today.element), row_name, ""
        kind = "consumers" if curve.today.consumes else resource
        # After a zone loss, LAW027 reports every resource except the request rate.
        code = "LAW027" if curve.loss and resource != "rate" else CODES[kind]
        start = _saturation_multiple(curve, code, component, sweep)
        if start is None or (start.at >= 1 and not _is_capacity_reliable(curve.today)):
            continue
        if key not in limits or not curve.today.serving:
            shown_curves[key] = curve
            keep_first(limits, key, _usage_limit(curve, code, row_name, start, sweep, builder))
        elif not exceeds(start.at, limits[key].at):
            # It is full no later with all zones up, for example before a second replica starts. That sets the limit
            # and its check, while the row still shows the usage after the zone loss.
            limits[key] = _usage_limit(shown_curves[key], code, row_name, start, sweep, builder)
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


def _is_capacity_reliable(usage: Usage) -> bool:
    """Return whether the capacity is reliable enough to report headroom. An upper bound on a consumer's rate isn't."""
    return not isinstance(usage.element, Consume) or isinstance(least_rate_in_group(usage.element), Known)


def _saturation_multiple(curve: UsageCurve, code: str, component: Component, sweep: Sweep) -> Multiple | None:
    """Return the multiple of the load from which a resource is full, or None.

    Where the check knows more than the analysis, such as the length of a queue, the check decides.
    """
    usage = curve.today
    predicted = multiple_of(curve.use, sweep.end, curve.steps)
    # With all zones up, the check on consumers knows a second limit that the curve doesn't show.
    check_may_find_limit = usage.resource == "consumers" and not curve.loss
    if predicted is None and not check_may_find_limit:
        return None
    is_shortage_after_zone_loss = code == "LAW027"
    if is_shortage_after_zone_loss:
        return predicted
    # If several consumers share a worker's replicas, the check reports only one of them, so it can't confirm each.
    if usage.resource == "replicas" or (usage.consumes and worker_usage(component, sweep.today.load)):
        return predicted

    probe = sweep.probe(code, component if curve.loss else usage.element)
    key = code, place_of(usage.element), ""
    if predicted is not None and (not predicted.at or probe.confirms(key, predicted)):
        return predicted
    if predicted is not None and usage.is_uneven and key not in probe.at(predicted.at * JUST_BELOW):
        return predicted  # a hot key sets the limit, and another check (LAW080) reports that
    # The check doesn't confirm the analysis, so search for the load at which the check itself starts to report.
    return _first_reported_multiple(curve, probe, key, sweep.end)


def _first_reported_multiple(curve: UsageCurve, probe: Probe, key: FindingKey, end: float) -> Multiple | None:
    """Return the load multiple, up to `end`, at which the probe's check starts to report the finding `key`, or None."""
    is_zone_lost = bool(curve.loss)
    if not is_zone_lost:
        return multiple_of(partial(probe.use, key), end, curve.steps)

    def reported(multiple: float) -> float:
        """Return the usage that the check reports, or the curve's if it is overloaded even with all zones up."""
        with_all_zones = curve.at(multiple, None)
        return probe.use(key, multiple) if with_all_zones.used < 1 else curve.use(multiple)

    # A queue or shedding by priority may move the limit of replicas.
    start = multiple_of(reported, end, curve.steps)
    return start if start is not None and probe.confirms(key, start) else None


def _usage_limit(
    curve: UsageCurve, code: str, resource: str, start: Multiple, sweep: Sweep, builder: LimitBuilder
) -> CapacityLimit:
    """Return the capacity limit of a resource, with today's use and the value that would be enough."""
    usage = curve.today
    if curve.loss and not usage.serving:
        # Today's only replica is lost with its zone, so count the replicas that survive at the limit instead.
        usage = replace(usage, serving=curve.at(start.at * JUST_ABOVE, curve.loss).serving)
    used = usage.used
    # The check may find a lower limit than the usage implies. The usage then follows from that limit.
    if isinstance(usage.element, Consume) and 0 < start.at * used < JUST_BELOW:
        used = 1 / start.at
    is_exceeded = start.at < 1
    field, enough, note = _how_to_raise(usage, curve, start)
    limit = builder.build(usage.element, field, resource, start, code)
    limit = limit.with_note(". ".join(_basis_notes(curve, start, limit.component, sweep)))
    return replace(
        limit,
        used=finite(used),
        limit=show(usage.serving) if resource == "replicas" else f"{show(usage.serving)} x {_amount_of_each(usage)}",
        enough=enough if is_exceeded else "",
        estimated=is_guess(usage),
        note=note if note and is_exceeded else limit.note,
        stops=() if usage.consumes else limit.stops,  # messages queue up, so no flow fails
        _peak_share=finite(usage.used_at_peak) if exceeds(usage.used_at_peak, used) else None,
        _is_of_busiest=usage.imbalance > NOTABLY_UNEVEN,
    )


def _how_to_raise(usage: Usage, curve: UsageCurve, start: Multiple) -> tuple[str, str, str]:
    """Return (field, sufficient value, note) for raising a limit that is reached at `start`. The last two may be ""."""
    if isinstance(usage.element, Consume) and has_no_instances(usage.element):
        return "instances", "", f"'{usage.element.consumer.label}' has no instances to consume '{usage.element.name}'"
    if isinstance(usage.element, Consume):
        field, enough = _more_consumers(usage.element, usage, curve.loss)
        return field, enough, ""
    if isinstance(usage.element, Service) and usage.resource == "rate":
        if start.at < 1:
            return _more_replicas(usage.element, at_highest_overload(curve.at(1.0, None), curve.loss))
        return _more_replicas(usage.element, curve.at(start.at * JUST_ABOVE, None))
    if usage.resource == "replicas" and curve.loss and usage.growth and usage.running < usage.growth.size.most:
        return "replicas.min", "", ""
    if usage.consumes or usage.resource == "replicas":
        return replica_count_field(given(usage.element.component)), "", ""
    if usage.growth is not None:  # the size must also be enough when fewer replicas run
        usage = curve.at(at_fullest(curve.at(1.0, None), curve.loss).multiple, curve.loss)
    return usage.field, usage.enough(), ""


def _basis_notes(curve: UsageCurve, start: Multiple, name: str, sweep: Sweep) -> Iterator[str]:
    """Yield what a row counts, and what it assumes."""
    usage = curve.today
    if usage.imbalance > NOTABLY_UNEVEN:
        group = usage.if_even.used_at_peak
        yield f"As a group, the {show(usage.serving)} '{name}' consumers are {group:.0%} used at peak"
    if usage.resource == "replicas":
        yield f"On the replicas of '{name}', {describe_shares(usage, sweep.today.load)}"
    if usage.basis.assumes:
        subject = "That" if usage.resource == "replicas" else "The consumer limit"
        yield f"{subject} assumes that {usage.basis.assumes}"
    yield from _scaling_notes(curve, start, name)


def _scaling_notes(curve: UsageCurve, start: Multiple, name: str) -> Iterator[str]:
    """Yield how many replicas of an autoscaled service a row counts."""
    usage = curve.today
    if start.by_load and start.at < 1 and not usage.is_overloaded and usage.growth is not None:
        first = curve.at(start.at * JUST_ABOVE, curve.loss)
        kept = f" and keeps {show(first.serving)}" if curve.loss else ""
        runs = f"it runs {show(first.running, 'replicas')}{kept}"
        yield f"'{name}' fits at peak, but not at {format_multiple(start.at)} peak load, where {runs}"

    autoscaling = usage.growth
    if autoscaling is not None and curve.loss and usage.resource == "rate":
        most = autoscaling.size.most
        scaled = replace(usage, serving=survivors(autoscaling.service, most, curve.loss))
        yield f"'{name}' runs {show(usage.running, 'replicas')} at today's peak, and keeps {show(usage.serving)}"
        if usage.running < most:
            yield f"After autoscaling to `replicas.max`, it keeps {scaled.serving} of {most} ({scaled.used:.0%} used)"
    elif autoscaling is not None:
        counted = f"the {show(usage.running, 'replicas')} of today's peak"
        if curve.loss:
            counted = f"{show(usage.serving)} of {counted}, before autoscaling"
        subject = "The sum" if usage.resource == "replicas" else f"Usage of the pools and workers of '{name}'"
        yield f"{subject} counts {counted}"


def _amount_of_each(usage: Usage) -> str:
    """Return what one instance provides. A rate is per second, like the load: "3.33/s", not "200/m"."""
    if usage.unit == "/s" and 1 <= usage.each < 100:
        return f"{usage.each:.3g}/s"
    return show(usage.each, usage.unit)


def _more_replicas(service: Service, usage: Usage) -> tuple[str, str, str]:
    """Return (field, sufficient value, note) for surviving a zone loss. The value and the note may be ""."""
    loss = ZoneLoss.of_usage(service, usage)
    needed = loss.needed
    autoscaling = usage.growth
    if needed and autoscaling and loss.field == "replicas.max":
        # A higher maximum only helps if the autoscaler would reach it at today's load (a multiple of 1).
        with_higher_maximum = replace(autoscaling, size=replace(autoscaling.size, most=needed))
        running = with_higher_maximum.count(1.0)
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
