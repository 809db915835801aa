"""Loss of a zone: whether the pools, consumers and nodes of the other zones are enough."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.supplies import Supply, supplies
from archlint.analysis.formulas.thresholds import NEAR, at_least
from archlint.analysis.load.consumers import assumed_of_pace, sharing
from archlint.analysis.load.instances import possible_zones
from archlint.checks.fixes.replica_counts import count_that_leaves, edit_instances, run_consumers
from archlint.checks.laws.load.connections import Ports
from archlint.plugin import (
    WARNING,
    Call,
    Component,
    Consume,
    Evidence,
    Finding,
    NotApplicable,
    Remedy,
    Trait,
    check,
    edit,
    either,
    quoted_edit,
    show,
)
from archlint.records import replace
from archlint.system.naming import name_targets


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
    traits=(Trait.GROWS_WITH_LOAD,),
)
def resource_short_after_zone_loss(component: Component, analyses: Analyses, options: Ports) -> Iterator[Finding]:
    """A zone outage leaves too few connections, consumers or nodes for peak load.

    What it finds: a resource that covers peak load with all instances running, but not after losing the zone with the
    most instances. The check covers:

    - a service's pools, bulkheads, concurrency, memory and ports
    - a topic's consumers
    - a network's nodes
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
    resource_supplies = supplies(component, analyses.load, analyses.latencies, options.new_connections)
    if not resource_supplies:
        raise NotApplicable
    for supply in resource_supplies:
        if supply.is_short_without_a_zone:
            yield _shortage_finding(component, supply, analyses)


_RESOURCE_NOUNS = {"slots": "workers", "rate": "capacity", "pool": "connections", "bulkhead": "bulkhead capacity"}


def _shortage_finding(component: Component, supply: Supply, analyses: Analyses) -> Finding:
    from archlint.checks.laws.failures.instance_loss import severity_of_shortage

    utilisation, capacity_left = supply.used(without_a_zone=True), supply.left * supply.each
    writes_note = f". Writes also use {show(supply.taken, 'fraction')} of each node" if supply.taken else ""
    resource = _RESOURCE_NOUNS.get(supply.resource, supply.resource)
    return Finding(
        at=supply.element,
        field=supply.field,
        severity=severity_of_shortage(component, supply, analyses),
        summary=f"'{component.label}' is short of {resource} if a zone fails",
        message=(
            f"'{component.label}' {_describe_demand(supply, analyses)}. If its largest zone fails, "
            f"the remaining capacity is {show(capacity_left, supply.unit)} "
            f"({show(supply.left, 'instances')} x {show(supply.each, supply.unit)}){writes_note}"
        ),
        exposure=utilisation,
        evidence=(
            Evidence("demand", supply.demand, supply.unit),
            Evidence("instances", supply.count),
            Evidence("instances left", supply.left),
            Evidence("capacity left", capacity_left, supply.unit),
        ),
        formula="capacity left = (instances at peak - instances in the largest zone) x capacity per instance",
        remedy=_shortage_remedy(component, replace(supply, demand=supply.demand / NEAR)),
        key=supply.resource,
        assumes=assumed_of_pace(supply.element),
    )


def _describe_demand(supply: Supply, analyses: Analyses) -> str:
    demand, element = show(supply.demand, supply.unit), supply.element
    target = f" to {name_targets(element)}" if isinstance(element, Call) else ""
    peak = show(supply.at_peak(analyses.load).demand, supply.unit)
    sustained = "" if peak == demand else f" sustained (the queue absorbs the {peak} peak)"
    return {
        "pool": f"needs {demand} connections{target} at peak",
        "bulkhead": f"needs {demand} bulkhead permits for calls{target} at peak",
        "ports": f"needs ports for new connections{target} at a peak rate of {demand}",
        "slots": f"needs {demand} workers at peak",
        "memory": f"needs {demand} of memory for in-flight requests at peak",
        "consumers": f"must process messages from '{element.name}' at {demand}{sustained}",
        "capacity": f"has a peak {'read ' if supply.field == 'capacity.reads' else ''}load of {demand}",
    }[supply.resource]


def _shortage_remedy(component: Component, supply: Supply) -> Remedy:
    """Return the advice that covers the demand of the supply without one zone."""
    more_instances = _advise_more_instances(component, supply)
    if supply.resource == "ports":
        return either("Reuse connections (" + quoted_edit("connections.reuse: true") + ")", more_instances)
    if supply.resource == "consumers":
        return more_instances + f", so the survivors need at most {NEAR:.0%} of their capacity for that rate."
    value = supply.enough(without_a_zone=True)
    enough = edit(supply.field, value) if value else "cover peak load"
    if supply.resource == "capacity":
        return (
            f"Scale '{component.label}' up or out, measure its capacity again, and raise `{supply.field}` to "
            + enough
            + "."
        )
    return f"Raise `{supply.field}` to " + enough + ", which leaves headroom when a zone fails."


def _advise_more_instances(component: Component, supply: Supply) -> Remedy:
    busy_instances = supply.left * supply.used(without_a_zone=True)
    consume = supply.element if isinstance(supply.element, Consume) else None
    count = count_that_leaves(component, busy_instances)
    if count is None or (consume is not None and len(sharing(consume)) > 1):
        return f"Run enough instances that {at_least(busy_instances).text} remain with one zone down"
    return (
        run_consumers(consume, count)
        if consume
        else "Run " + edit_instances(component, "replicas", count, "replicas") + f" of '{component.label}'"
    )
