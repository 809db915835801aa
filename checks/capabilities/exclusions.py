"""Checks for required capabilities that no setting can provide together."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.capabilities.journeys import Journey, journey
from archlint.analysis.capabilities.requirements import Requirement, entrances, requires_anything, stated_labels
from archlint.checks.findings.default_round_trips import with_default_round_trips
from archlint.plugin import ERROR, Component, Datastore, Evidence, Finding, Related, System, check, either, show, stated

MILLISECOND = 1e-3


@check(
    "CAP020", "mutually-exclusive", severity=ERROR, applies=requires_anything, mentions=("requires",), harm=2, when=4
)
@with_default_round_trips
def mutually_exclusive(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Two required capabilities conflict because of network latency.

    What it finds: a requirement for both LinearizableWrite and SubMillisecondRead, where the round trip from the
    readers to the datastore's leader takes a millisecond or more. A read has to contact the leader to see the latest
    write, although a read with `max_staleness` can use a nearby replica. If `primary` is not set, the check assumes the
    best-case region.

    Pairs that conflict only by rule of thumb aren't reported. For example, Spanner is both serializable and elastic.

    Why it matters: no configuration can provide both. Teams end up dropping one under pressure, and often pick the
    wrong one.

    At 3 AM: reads are slow, and the quick fix of reading from a replica returns stale balances.

    How to fix: move the leader close to its readers. Or decide which of the two capabilities the flow needs.

    When it is wrong: the leader for these records isn't in the `primary` location, for example because each region has
    its own leader.

    Sources: S. Gilbert and N. Lynch, "Brewer's Conjecture and the Feasibility of Consistent, Available,
    Partition-Tolerant Web Services", 2002; H. Attiya and J. L. Welch, "Sequential Consistency versus Linearizability",
    ACM TOCS 12(2), 1994: linearizable reads or writes take time in proportion to the delay.

    Risky:
        archlint: 1
        system: {name: shop}
        topology:
          regions: {eu: {zones: [eu-a]}, us: {zones: [us-a]}}
          links: [{between: [eu, us], rtt: 75ms}]
        services:
          bids: {zones: [eu-a], calls: [{to: rates, access: write}, {to: rates, access: read}]}
        datastores:
          rates: {nodes: 3, zones: [eu-a, us-a], primary: us-a, consistency: linearizable}
        flows:
          bid: {entry: bids, requires: [LinearizableWrite, SubMillisecondRead]}

    Safe:
        archlint: 1
        system: {name: shop}
        topology:
          regions: {eu: {zones: [eu-a, eu-b]}, us: {zones: [us-a]}}
          links: [{between: [eu, us], rtt: 75ms}]
        services:
          bids: {zones: [eu-a, eu-b], calls: [{to: rates, access: write}, {to: rates, access: read}]}
        datastores:
          rates: {nodes: 3, zones: [eu-a, us-a], primary: eu-a, consistency: linearizable}
        flows:
          bid: {entry: bids, requires: [LinearizableWrite, SubMillisecondRead]}
    """
    requirements = [label for label in stated_labels(system) if isinstance(label, Requirement)]
    linearizable = {
        entrance: requirement
        for requirement in requirements
        if requirement.capability == "LinearizableWrite"
        for entrance in entrances(requirement)
    }
    fast_reads = [requirement for requirement in requirements if requirement.capability == "SubMillisecondRead"]
    for fast_read in fast_reads:
        for entrance in entrances(fast_read):
            if entrance in linearizable:
                yield from _distant_leader_findings(fast_read, linearizable[entrance], journey(entrance), analyses)


def _distant_leader_findings(
    fast_read: Requirement, linearizable: Requirement, route: Journey, analyses: Analyses
) -> Iterator[Finding]:
    """Yield a finding for each store whose leader is 1 ms or more away from a reader."""
    geography = analyses.geography
    # A read-only flow must see the writes of others, so all of its datastores count.
    written = route.written() or {component for component in route.components if isinstance(component, Datastore)}
    reported: set[Component] = set()
    for call, store in route.possible_reads():
        if call.spec.max_staleness is not None or store in reported or store not in written:
            continue
        leader = geography.region(stated(store.spec, "primary"))
        # If `primary` isn't set, assume the best case.
        if leader is None and geography.regions(store):
            leader = _best_leader_region(call.caller, store, analyses)
        if leader is None:
            continue
        trips = [(geography.rtt(region, leader), region) for region in geography.regions(call.caller)]
        slow_trips = [(trip, origin) for trip, origin in trips if trip is not None and trip >= MILLISECOND]
        if not slow_trips:
            continue
        trip, origin = max(slow_trips)
        yield Finding(
            at=fast_read.at,
            field=fast_read.field,
            message=(
                f"The round trip from '{call.caller.label}' to the leader of '{store.label}' is {show(trip, 's')} "
                f"('{origin}' to '{leader}'). A linearizable read takes at least that long, "
                "but reads are required to finish in under 1ms"
            ),
            summary=f"'{store.label}' is too far away for 1ms reads",
            remedy=either(
                f"Place the leader of '{store.label}' near '{call.caller.label}' (`primary`)",
                "Drop either LinearizableWrite or SubMillisecondRead from `requires`",
            ),
            exposure=trip / MILLISECOND,
            evidence=(Evidence("round trip", trip, "s"),),
            formula="round trip to the leader < 1 ms",
            related=(
                Related(linearizable.at, "requires LinearizableWrite", linearizable.field),
                Related(store, "leader location", "primary"),
            ),
            key=store.name,
        )
        reported.add(store)


def _best_leader_region(reader: Component, store: Component, analyses: Analyses) -> str:
    """Return the datastore's region that minimises the worst round trip from any of the reader's regions."""
    geography = analyses.geography
    return min(
        sorted(geography.regions(store)),
        key=lambda home: max((geography.rtt(region, home) or 0.0 for region in geography.regions(reader)), default=0.0),
    )
