"""Loss of a zone: whether the other replicas can serve the load."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.zone_capacity import ZoneLoss
from archlint.analysis.evidence import of_control
from archlint.analysis.formulas.thresholds import NEAR, at_least, at_most, exceeds
from archlint.analysis.load.instances import measured_rate, placement, possible_zones, scale
from archlint.analysis.usage.model import Usage
from archlint.analysis.usage.resources import growth_of, shortages
from archlint.analysis.usage.survivors import LARGEST_ZONE, ONE_INSTANCE, Scenario, ZonesDown
from archlint.checks.fixes.replica_counts import run_at_least
from archlint.plugin import (
    INFO,
    WARNING,
    Clear,
    Component,
    Evidence,
    Finding,
    Known,
    NotApplicable,
    Remedy,
    Service,
    Trait,
    check,
    need,
    show,
    stated,
)
from archlint.system.naming import instance_label
lazy from archlint.analysis.usage.below_peak import at_fullest, at_highest_overload


def _is_in_several_zones(service: Service) -> bool:
    return len(possible_zones(service)) > 1


@check(
    "LAW125",
    "no-capacity-after-zone-loss",
    severity=WARNING,
    applies=_is_in_several_zones,
    hides=("LAW130",),
    mentions=("zones",),
    harm=3,
    when=1,
    causes=("component.capacity",),
    traits=(Trait.GROWS_WITH_LOAD, Trait.MARGIN, Trait.DELAYS_WORK),
    purpose="To handle peak load with one zone down",
)
def no_capacity_after_zone_loss(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """If one zone fails, the remaining replicas can't handle peak load.

    What it finds: a service where (replicas at peak - replicas in the largest zone) x per-replica throughput is below
    peak load. If autoscaling can add enough replicas in the other zones, the finding says how long the shortfall lasts
    (`autoscaling.reaction` + `startup`). A service without `zones` inherits them from the cluster it runs on.

    An autoscaled service is checked at every load up to its peak. With fewer replicas, one zone can hold a larger
    share: 2 of 6 replicas in three zones, but also 2 of 4.

    Like running in a single zone, this is a warning, or info if nothing marks the service as important. LAW020 or
    LAW130 reports a service that can't handle the peak even with all zones up.

    Priority-based `load_shedding` passes if the peak fits without the `best-effort` flows that enter the service. If no
    SLO or critical tier depends on the service, it is enough that this shedding has been tested (`proven`). Any other
    `load_shedding` gets a warning, because the excess requests fail even though the rest are served.

    Why it matters: multiple zones help only if the surviving zones have spare capacity. Three zones at 80% utilisation
    become two at 120%, so losing a third of the replicas takes down the whole service.

    At 3 AM: a zone is down, and replicas in the healthy zones fail one by one under the extra load. Shed load before
    you add replicas, because the provider's other customers are competing for the same machines.

    How to fix: run enough replicas to handle peak load with one zone down. With three zones, keep peak utilisation at
    or below two thirds. Or add priority-based load shedding and test it.

    When it is wrong: the peak is short, and some of it can be rejected. Or replicas elsewhere take the traffic.

    Sources: B. Beyer et al., Site Reliability Engineering, 2016, chapter 18 (N+2 planning) and chapter 22 (cascading
    failures), https://sre.google/sre-book/addressing-cascading-failures/; Amazon Web Services, "Static stability using
    Availability Zones", Amazon Builders' Library, 2019,
    https://aws.amazon.com/builders-library/static-stability-using-availability-zones/

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          gateway:
            replicas: 9
            zones: [a, b, c]
            load: {peak: 800/s}
            capacity: {per_replica: 100/s}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          gateway:
            replicas: 12
            zones: [a, b, c]
            load: {peak: 800/s}
            capacity: {per_replica: 100/s}
    """
    if analyses.load.only_consumes(service):
        raise NotApplicable
    load = analyses.load.requests(service)
    rate = measured_rate(service)
    exact_count = analyses.capacity.instances_at_peak(service)
    max_count = analyses.capacity.most_at_peak(service)
    offered = load.value if isinstance(load, Known) else analyses.load.at_least(service)
    if not isinstance(rate, Known) or not isinstance(max_count, Known) or not rate.value:
        need(service, load, rate, exact_count)
        raise NotApplicable
    loss = ZoneLoss.of(service, offered, rate.value, max_count.value)
    if not loss.left:
        raise NotApplicable  # one zone holds all replicas, whatever the list says: LAW121 reports it
    short = [] if loss.fails_before else [case for case in _losses_up_to_peak(loss, analyses) if not case.is_enough]
    if not short:
        # The zone loss isn't a problem of its own. That rests on bounds, so passing requires the exact values.
        need(service, load, exact_count)
    elif harmful := next((case for case in short if not _is_absorbed(case, analyses)), None):
        yield _zone_loss_finding(harmful, analyses, known=isinstance(load, Known) and isinstance(exact_count, Known))


def _losses_up_to_peak(at_peak: ZoneLoss, analyses: Analyses) -> list[ZoneLoss]:
    """Return the zone loss at the highest load that it overloads, and at the load that it overloads most."""
    growth = growth_of(at_peak.service, analyses.load)
    if growth is None:
        return [at_peak]
    healthy = replace(at_peak.usage(at_peak.count), growth=growth)
    cases = at_highest_overload(healthy, LARGEST_ZONE), at_fullest(healthy, LARGEST_ZONE)
    return [ZoneLoss.of_usage(at_peak.service, case) for case in cases]


def _is_absorbed(loss: ZoneLoss, analyses: Analyses) -> bool:
    """Return whether queues hold the excess requests until autoscaling has reacted, or they can be shed."""
    time = loss.growth_time
    return (loss.can_grow and time is not None and loss.queue_holds(time)) or _sheds_enough(loss, analyses)


def _sheds_enough(loss: ZoneLoss, analyses: Analyses) -> bool:
    """Return whether priority-based load shedding would reject only requests without an SLO.

    Either dropping the best-effort flows is enough, or the shedding is tested and no SLO depends on the service.
    """
    service = loss.service
    policy = str(stated(service.spec, "load_shedding.policy")).lower()
    if not any(word in policy for word in ("priorit", "critical", "tier")):
        return False
    best_effort_rate = sum(flow.spec.peak or 0.0 for flow in service.entered_by if flow.spec.tier == "best-effort")
    is_tested = of_control(service.spec.load_shedding, "load_shedding").holds
    if not exceeds(loss.offered - best_effort_rate * loss.multiple, loss.capacity):
        return True
    return is_tested and not analyses.promises.concern(service)


def _zone_loss_finding(loss: ZoneLoss, analyses: Analyses, *, known: bool) -> Finding:
    name = loss.service.label
    time = loss.growth_time if loss.can_grow else None
    capacity = show(loss.capacity, "/s")
    offered = show(loss.offered, "/s")
    remaining = "one" if loss.left == 1 else str(loss.left)
    matters = analyses.promises.concern(loss.service) or analyses.promises.matters(loss.service)
    severity = WARNING if matters else INFO
    healthy = loss.usage(loss.count)
    is_at_peak = loss.multiple == 1
    bound = "" if known else "at least "
    demand = f"Peak load is {bound}{offered}" if is_at_peak else f"Load is then {offered}"
    return Finding(
        at=loss.service,
        field=loss.field,
        severity=severity,
        message=(
            f"'{name}' loses {loss.lost} of {show(loss.count, 'replicas')} if its largest zone fails"
            f"{'' if is_at_peak else f' {healthy.when}'}. "
            f"{demand}, but the remaining {remaining} can serve only {capacity}{_autoscaling_note(loss)}"
        ),
        summary=f"'{name}' serves {capacity} of {offered} if a zone fails",
        exposure=loss.offered / loss.capacity,
        evidence=(
            Evidence("peak load" if is_at_peak else "load", loss.offered, "/s"),
            Evidence(f"replicas {healthy.when}", loss.count),
            Evidence("replicas in the fullest zone", loss.lost),
            Evidence("rate of one replica", loss.rate_of_one, "/s"),
            Evidence("capacity left", loss.capacity, "/s"),
            *((Evidence("time to add replicas", time, "s"),) if time is not None else ()),
        ),
        formula="capacity left = (replicas at peak - replicas in the largest zone) x rate per replica",
        clears=tuple(replace(clear, severity=severity) for clear in _zone_loss_clears(loss)) if known else (),
        remedy=_zone_loss_remedy(loss),
        lost=overloading_losses(loss.service, healthy, analyses),
        traits=() if is_at_peak else (Trait.BELOW_PEAK,),
    )


def overloading_losses(component: Component, healthy: Usage, analyses: Analyses) -> tuple[str, ...]:
    """Return the labels of the failures (an instance, zone or wider domain) that overload the resource.

    A wider domain, such as a region, counts only if it holds exactly one of the component's zones.
    """
    zones_by_domain: dict[str, list[str]] = {}
    for zone in possible_zones(component):
        for domain in analyses.single_failures.losses.topologies.around(component.system, zone):
            zones_by_domain.setdefault(domain.label, []).append(zone)
    losses: dict[str, Scenario] = {
        label: ZonesDown((*zones,)) for label, zones in zones_by_domain.items() if len(zones) == 1
    }
    losses[instance_label(component.label)] = ONE_INSTANCE
    return tuple(label for label, loss in losses.items() if shortages([healthy], analyses.load, loss))


def _zone_loss_remedy(loss: ZoneLoss) -> Remedy:
    name = loss.service.label
    # Size for a higher load than the peak, to leave headroom.
    count = replace(loss, offered=loss.offered / NEAR).needed
    if count is None:
        return f"Spread '{name}' evenly across more `zones`, so it can handle peak load with one zone down."
    at_peak = " at peak" if loss.multiple == 1 else ""
    return run_at_least(loss.service, count) + f" to leave headroom{at_peak} when a zone fails."


def _autoscaling_note(loss: ZoneLoss) -> str:
    """Return the clause " until autoscaling adds replicas", with the delay if known, or "" if it cannot add enough."""
    if not loss.can_grow:
        return ""
    time = loss.growth_time
    return " until autoscaling adds replicas" + (f" {show(time, 's')} later" if time is not None else "")


def _zone_loss_clears(loss: ZoneLoss) -> Iterator[Clear]:
    """Yield the values that would each fix the finding: more replicas, a lower peak or faster replicas."""
    service = loss.service
    needed = loss.needed
    size = scale(loss.service)
    if needed is None or not isinstance(size, Known) or not placement(service, needed):
        return
    if not size.value.is_fixed:
        if needed <= size.value.most:
            yield Clear("replicas.min", needed, str(needed), WARNING)
        return
    if stated(service.spec, "replicas") is not None:
        yield Clear("replicas", needed, str(needed), WARNING)
    if stated(service.spec, "load.peak") is not None:
        peak = at_most(loss.capacity, "/s")
        yield Clear("load.peak", peak.value, peak.text, WARNING)
    if stated(service.spec, "capacity.per_replica") == loss.rate_of_one:
        yield from _faster_replica_clears(loss)


def _faster_replica_clears(loss: ZoneLoss) -> Iterator[Clear]:
    """Yield the rate per replica that would serve the peak, if the replica's concurrency allows it."""
    concurrency = stated(loss.service.spec, "capacity.concurrency")
    service_time = stated(loss.service.spec, "capacity.service_time")
    needed_rate = at_least(loss.offered / loss.left, "/s")
    if concurrency is None or not service_time or needed_rate.value <= concurrency / service_time:
        yield Clear("capacity.per_replica", needed_rate.value, needed_rate.text, WARNING)
