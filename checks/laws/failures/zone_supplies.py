"""Loss of a zone: whether the pools, consumers and nodes of the other zones are enough."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import NEAR, at_least
from archlint.analysis.load.consumers import sharing
from archlint.analysis.load.instances import possible_zones
from archlint.analysis.usage.consumers import consumers_needed
from archlint.analysis.usage.model import Usage
from archlint.analysis.usage.resources import Shortage, after_loss, shortages, usages
from archlint.analysis.usage.survivors import LARGEST_ZONE, survivors
from archlint.checks.findings.nominal_exposure import nominal_evidence
from archlint.checks.fixes.replica_counts import (
    count_that_leaves,
    edit_instances,
    partitions_for_survivors,
    run_at_least,
    run_consumers,
)
from archlint.checks.laws.failures.instance_loss import is_left_to_utilisation, severity_of_shortage
from archlint.checks.laws.failures.zone_loss import overloading_losses
from archlint.checks.laws.load.connections import Ports
from archlint.plugin import (
    INFO,
    WARNING,
    Call,
    Component,
    Consume,
    Evidence,
    Finding,
    NotApplicable,
    Remedy,
    Rise,
    Trait,
    check,
    edit,
    either,
    quoted_edit,
    show,
)
from archlint.system.naming import name_targets
lazy from archlint.analysis.usage.below_peak import at_fullest


def _may_span_zones(component: Component) -> bool:
    """Return whether the component is in several zones, or a consumer of its group has zones."""
    members = (
        other_consume.consumer for consume in getattr(component, "consumes", ()) for other_consume in sharing(consume)
    )
    return any(possible_zones(member) for member in members) or len(possible_zones(component)) > 1


@check(
    "LAW027",
    "resource-short-after-zone-loss",
    severity=WARNING,
    applies=_may_span_zones,
    options=Ports,
    mentions=("zones",),
    harm=2,
    when=1,
    traits=(Trait.GROWS_WITH_LOAD, Trait.DELAYS_WORK),
    rises=(Rise(9, INFO, WARNING), Rise(9, WARNING, WARNING)),
)
def resource_short_after_zone_loss(component: Component, analyses: Analyses, options: Ports) -> Iterator[Finding]:
    """A zone outage leaves too few connections, consumers or nodes for peak load.

    What it finds: a resource that covers peak load with all instances running, but not after losing the zone with the
    most instances. The check covers:

    - a service's pools, bulkheads, concurrency, memory and ports, at every load up to its peak if it autoscales
    - the replicas that a service's requests and messages share
    - a topic's busiest consumer, which has the most partitions and the hottest key
    - a network's nodes, and a pooler's server and client connections
    - a broker's nodes, unless LAW130 already reports the broker
    - the datastore nodes that serve reads, with `reads_from: replicas` or `any` on the datastore or on all its reads
      (in Cassandra, Elasticsearch and Memcached, every node serves reads)

    Demand is calculated as in LAW020, LAW021, LAW025, LAW026, LAW130, LAW133 and PRM102. It is info if no SLO or other
    target is set, or if consumers fall behind only at peak, because their messages can wait. LAW125 checks replica
    throughput.

    Why it matters: teams size CPU for a zone outage but forget the other per-instance resources. Pools at 70%
    utilisation across three zones would need 105% across two.

    At 3 AM: a zone is down and the remaining replicas have idle CPU, but requests wait for a connection or consumer lag
    grows. Add instances in the healthy zones, or shed load.

    How to fix: size the resource so that the surviving instances can handle peak load. With three zones, keep peak
    utilisation at or below two thirds.

    When it is wrong: new instances start in the other zones before users notice. Or the declared `capacity` of a
    datastore or network already assumes that one zone is down.

    Sources: J. D. C. Little, "A Proof for the Queuing Formula L = lambda W", Operations Research 9(3), 1961; Amazon Web
    Services, "Static stability using Availability Zones", Amazon Builders' Library, 2019,
    https://aws.amazon.com/builders-library/static-stability-using-availability-zones/

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            replicas: 4
            zones: [a, b]
            load: {peak: 2000/s}
            calls: [{to: ledger, pool: {size: 12, hold: 15ms}}]
        datastores:
          ledger: {}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            replicas: 4
            zones: [a, b]
            load: {peak: 2000/s}
            calls: [{to: ledger, pool: {size: 15, hold: 15ms}}]
        datastores:
          ledger: {}
    """
    healthy = usages(component, analyses.load, analyses.latencies, options.new_connections)
    # LAW125 checks the request rate.
    healthy = [usage for usage in healthy if usage.resource != "rate"]
    if not healthy:
        raise NotApplicable
    for shortage in shortages(healthy, analyses.load, LARGEST_ZONE):
        if not is_left_to_utilisation(shortage):
            yield _shortage_finding(component, shortage, analyses)


_RESOURCE_NOUNS = {"slots": "workers", "pool": "connections", "bulkhead": "bulkhead capacity"}


def _shortage_finding(component: Component, shortage: Shortage, analyses: Analyses) -> Finding:
    healthy, usage = shortage
    # Recompute the usage for the exposure. A hot key is first reported at its peak rate, and the exposure must not
    # drop when the lower, sustained rate becomes the reported one.
    usage_for_exposure = after_loss(healthy, analyses.load, LARGEST_ZONE)
    writes_note = f". Writes also use {show(usage.taken, 'fraction')} of each node" if usage.taken else ""
    busiest = f", but the busiest has {show(usage.busiest_share, 'fraction')} of the load" if usage.is_uneven else ""
    resource = _RESOURCE_NOUNS.get(usage.resource, usage.resource)
    instances = show(usage.serving, "instances")
    left = f"{show(usage.limit, usage.unit)} ({instances} x {show(usage.each, usage.unit)}{busiest})"
    if usage.resource == "replicas":
        left = instances
    return Finding(
        at=usage.element,
        field=usage.field,
        severity=severity_of_shortage(component, usage, analyses),
        summary=f"'{component.label}' is short of {resource} if a zone fails",
        message=(
            f"'{component.label}' {_describe_demand(usage)}. If its largest zone fails, "
            f"the remaining capacity is {left}{writes_note}"
        ),
        exposure=usage_for_exposure.used,
        evidence=(
            Evidence("demand", usage.demand, usage.unit),
            Evidence("instances", healthy.serving),
            Evidence("instances left", usage.serving),
            Evidence("capacity left", usage.limit, usage.unit),
            *nominal_evidence(usage_for_exposure.if_even.used, usage_for_exposure.used),
        ),
        formula="capacity left = (instances at peak - instances in the largest zone) x capacity per instance",
        remedy=_shortage_remedy(component, healthy, usage, analyses),
        key=usage.resource,
        lost=overloading_losses(component, healthy, analyses),
        assumes=usage.basis.assumes,
        affects=tuple(usage.consumes) or None,
    )


def _describe_demand(usage: Usage) -> str:
    demand = show(usage.demand, usage.unit)
    element = usage.element
    target = f" to {name_targets(element)}" if isinstance(element, Call) else ""
    peak = show(usage.peak, usage.unit)
    sustained = " (its peak)" if peak == demand else f" sustained (the queue absorbs the {peak} peak)"
    rate = "peak rate" if usage.multiple == 1 else "rate"
    reads = "read " if usage.field == "capacity.reads" else ""
    return {
        "pool": f"needs {demand} connections{target} {usage.when}",
        "bulkhead": f"needs {demand} bulkhead permits for calls{target} {usage.when}",
        "ports": f"needs ports for new connections{target} at a {rate} of {demand}",
        "connections": f"has {demand} client connections from the surviving callers",
        "slots": f"needs {demand} workers {usage.when}",
        "replicas": f"keeps {demand} replicas busy with all its work {'on average' if usage.consumes else usage.when}",
        "memory": f"needs {demand} of memory for in-flight requests {usage.when}",
        "consumers": f"must process messages from '{element.name}' at {demand}{sustained}",
        "capacity": f"has a {usage.kind_of_demand} {reads}load of {demand}",
    }[usage.resource]


def _shortage_remedy(component: Component, healthy: Usage, usage: Usage, analyses: Analyses) -> Remedy:
    """Return the advice that covers the demand without one zone."""
    if usage.resource == "ports":
        return either(
            "Reuse connections (" + quoted_edit("connections.reuse: true") + ")",
            _advise_more_replicas(component, usage),
        )
    if isinstance(usage.element, Consume):
        return _advise_more_consumers(usage.element, usage, analyses)
    if usage.field == "replicas":
        return _advise_more_replicas(component, usage) + ", which leaves headroom when a zone fails."
    if healthy.growth is not None:  # the size must also be enough when fewer replicas run
        usage = after_loss(at_fullest(healthy, LARGEST_ZONE), analyses.load, LARGEST_ZONE)
    value = usage.enough(NEAR)
    enough = edit(usage.field, value) if value else "cover peak load"
    if usage.resource == "capacity":
        return (
            f"Scale '{component.label}' up or out, measure its capacity again, and raise `{usage.field}` to "
            + enough
            + "."
        )
    return f"Raise `{usage.field}` to " + enough + ", which leaves headroom when a zone fails."


def _advise_more_replicas(component: Component, usage: Usage) -> Remedy:
    busy_instances = usage.serving * usage.used / NEAR
    count = count_that_leaves(component, busy_instances)
    if count is None:
        return f"Run enough instances that {at_least(busy_instances).text} remain with one zone down"
    if usage.growth is not None:
        return run_at_least(component, count)
    return "Run " + edit_instances(component, "replicas", count, "replicas") + f" of '{component.label}'"


def _advise_more_consumers(consume: Consume, usage: Usage, analyses: Analyses) -> Remedy:
    with_margin = consumers_needed(usage, LARGEST_ZONE, NEAR)
    count = with_margin or consumers_needed(usage, LARGEST_ZONE)
    if count is None or len(sharing(consume)) > 1:
        # No total can be advised, so give the count needed without a loss, with headroom if possible.
        left = consumers_needed(usage, None, NEAR) or consumers_needed(usage, None) or "more"
        return f"Run enough instances that {left} remain with one zone down."
    remaining = survivors(consume.consumer, count, LARGEST_ZONE)
    advice = run_consumers(consume, count) + partitions_for_survivors(consume, count, remaining, analyses)
    if with_margin is None:
        return advice + ", so the survivors keep up with that rate."
    return advice + f", so the survivors need at most {NEAR:.0%} of their capacity for that rate."
