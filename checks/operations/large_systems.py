"""Checks for designs that fail only at a great size or distance: schema changes, distant leaders, fan-out."""

from __future__ import annotations

import re
from collections.abc import Iterator
from itertools import combinations

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.changes import classes_of, is_of_database
from archlint.analysis.formulas.thresholds import NEAR, at_most, exceeds, round_down
from archlint.analysis.load.instances import greatest, rate_of_one
from archlint.analysis.load.rate_limits import rate_limit
from archlint.analysis.replication.recovery import restore_time
from archlint.analysis.technology import behaves, keeps_objects, served_at
from archlint.analysis.timing.retry_policy import try_limit
from archlint.analysis.usage.capacities import peak_usages
from archlint.analysis.usage.consumers import consumer_usage
from archlint.analysis.values import Derived, combine
from archlint.checks.findings.nominal_exposure import nominal_evidence
from archlint.plugin import (
    INFO,
    WARNING,
    Cache,
    Call,
    Clear,
    Component,
    Datastore,
    Element,
    Evidence,
    Finding,
    Known,
    NotApplicable,
    Publish,
    Related,
    Rise,
    Service,
    Topic,
    Trait,
    Unknown,
    check,
    given,
    quoted_edit,
    show,
    stated,
)
lazy from archlint.analysis.operations.allowances import allowance_of
lazy from archlint.analysis.operations.rollout_targets import takes
lazy from archlint.system.sections import ChangeSpec

HUGE_RECORDS = 1e9
"""Records: 12 days at 1,000 records a second."""
HEAVY_BYTES = 1e12
"""Bytes: nearly three hours at 100 MB a second."""

REWRITE_RATE = 1e8
"""Bytes a second, where no restore time says how fast the store writes its data."""
FAR_ROUND_TRIP = 0.065
"""Seconds. From this round trip on, two regions are as far apart as Ireland and Virginia."""
CONTINENTS = (
    r"^(us|ca|northamerica)\b|^(east|west|\w*central)us\d?$|canada",
    r"^eu\b|europe|^uk|france|germany|sweden|norway|switzerland|italy|poland|spain",
    r"^ap\b|asia|australia|japan|korea|india",
    r"^(sa|southamerica)\b|brazil",
    r"^af\b|africa",
)
"""For each continent, a pattern for the names that AWS, Google Cloud and Azure give to its regions."""

BUSY_AT_MOST = 60.0
"""Seconds for which one request may take all free capacity, if no SLO or lag limit applies."""


@check(
    "OPS070",
    "schema-change-at-scale",
    severity=WARNING,
    mentions=("changes", "schema_changes"),
    harm=3,
    when=2,
    traits=(Trait.SPENDS_BUDGET,),
)
def schema_change_at_scale(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """A schema change blocks users while it rewrites the data.

    What it finds: offline schema changes on a large datastore (`schema_changes: offline`, or `strategy: offline` in
    `changes`). A datastore is large if it has a billion records or more, or if its `backup.restore_time` exceeds the
    error budget for one SLO window. Restore time is used because rewriting a table takes as much I/O as restoring it.

    Without a restore time, the check uses the `size` per shard. A shard is large if it holds at least 1 TB, or can't be
    rewritten at 100 MB/s within the error budget. A change's `consumers` field lists the datastores it applies to.

    Why it matters: a migration that takes a second on test data can hold a lock for hours in production. If you cancel
    it halfway, the rollback can take just as long.

    At 3 AM: all queries on one table are waiting for an ALTER TABLE. Before you cancel it, find out how long the
    rollback will take.

    How to fix: use an expand-contract migration (`schema_changes: expand-contract`). Add the new column or table
    alongside the old one, write to both, and backfill in small batches. Then switch reads to the new one, and drop the
    old one a release later.

    When it is wrong: if your migrations only change metadata, like adding a column in PostgreSQL, set
    `schema_changes: online`.

    Sources: PostgreSQL 17 documentation, "ALTER TABLE" (which forms rewrite the table),
    https://www.postgresql.org/docs/17/sql-altertable.html; D. Sato, "Parallel Change", 2014,
    https://martinfowler.com/bliki/ParallelChange.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 3, calls: [{to: orders}]}}
        datastores: {orders: {records: 2.1G, schema_changes: offline}}
        flows: {buy: {entry: web, slo: 99.9%}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 3, calls: [{to: orders}]}}
        datastores: {orders: {records: 2.1G, schema_changes: expand-contract}}
        flows: {buy: {entry: web, slo: 99.9%}}
    """
    store_strategy = store.spec.schema_changes
    change_names = [
        name for name, spec in classes_of(store.system).items() if is_of_database(name, spec) and _migrates(spec, store)
    ]
    offline = [name for name in change_names if store.system.manifest.changes[name].strategy == "offline"]
    if store_strategy is None and not change_names:
        raise NotApplicable
    if store_strategy == "offline":
        yield from _offline_change_findings(store, store, analyses)
    elif store_strategy is None:
        for name in offline:
            change = Element(store.system, name, ("changes", name), store.system.manifest.changes[name])
            yield from _offline_change_findings(store, change, analyses)


def _offline_change_findings(store: Datastore, element: Element, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if the datastore is too large for the offline schema changes that `element` declares."""
    slo = analyses.objectives.availability(store)
    budget = None if slo is None else allowance_of(slo.flow)
    restore_seconds = restore_time(store)
    records = store.spec.records
    allowed = None if budget is None else budget.allowed

    # A rewrite takes about as long as a restore. Without that time, the size of a shard stands in for it.
    exceeds_budget = restore_seconds is not None and allowed is not None and exceeds(float(restore_seconds), allowed)
    size_limit = min(HEAVY_BYTES, allowed * REWRITE_RATE) if allowed else HEAVY_BYTES
    has_large_shards = restore_seconds is None and (store.spec.size or 0) / (store.spec.shards or 1) >= size_limit
    has_huge_count = records is not None and records >= HUGE_RECORDS
    if not (exceeds_budget or has_large_shards or has_huge_count):
        if records is None and (restore_seconds is None or allowed is None):
            raise Unknown("records")
        return

    users = f"the '{slo.flow.name}' flow" if slo is not None else "its clients"
    duration_text = (
        "" if restore_seconds is None else f" for about {show(restore_seconds, 's')} (estimated from the restore time)"
    )
    budget_text = (
        f". The error budget is {show(budget.allowed, 's')} {budget.period}" if exceeds_budget and budget else ""
    )
    size_text = "all records" if records is None else f"{_record_count_text(records)} records"
    size_text += f" ({show(given(store.spec.size), 'B')})" if has_large_shards else ""
    field = "schema_changes" if element is store else "strategy"
    yield Finding(
        at=element,
        field=field,
        severity=WARNING if analyses.promises.concern(store) else INFO,
        message=(
            f"An offline schema change on '{store.label}' rewrites {size_text}, "
            f"blocking {users}{duration_text}{budget_text}"
        ),
        summary=f"schema changes block '{store.label}'",
        exposure=float(restore_seconds) / allowed if exceeds_budget and restore_seconds and allowed else None,
        evidence=(
            *(() if records is None else (Evidence("records", records),)),
            *(() if restore_seconds is None else (Evidence("time to write all data", float(restore_seconds), "s"),)),
        ),
        remedy=(
            "Add the new schema alongside the old one, backfill in small batches, then drop the old one ("
            + quoted_edit(f"{field}: expand-contract")
            + ")."
        ),
        key=store.name,
    )


def _migrates(spec: ChangeSpec, store: Datastore) -> bool:
    """Return whether a `changes` entry migrates the datastore's schema.

    It does if its `consumers` are unset or include the datastore. If they list no datastore, a caller counts too.
    """
    # Objects and files have no schema.
    if keeps_objects(store) or behaves(store, "is-a-file-system"):
        return False
    names_stores = any(name in store.system.datastores for name in spec.consumers or ())
    callers = [] if names_stores else [call.caller for call in store.incoming_calls]
    return any(takes(spec, store.system, component) for component in (store, *callers))


def _record_count_text(records: float) -> str:
    return f"{records / HUGE_RECORDS:.3g} billion" if records >= HUGE_RECORDS else show(records)


@check(
    "OPS071",
    "multi-leader-across-continents",
    severity=WARNING,
    core=True,
    hides=("PAT110",),
    mentions=("replication", "cosmos-db"),
    harm=5,
    when=4,
)
def multi_leader_across_continents(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """When distant regions write the same record, last-write-wins discards one of the updates.

    What it finds: a datastore with `replication.mode: multi-leader`, `conflict_resolution: last-write-wins` (the
    default in DynamoDB, Cosmos DB and Cassandra), and a round trip of 65 ms or more between its regions. If no link is
    declared, pairs such as `eu-west-1` and `us-east-1` count as 65 ms. The number of unreplicated writes is the write
    rate x `lag_p99`, or x half the round trip if no lag is set. PRM170 reports datastores that declare no conflict
    resolution.

    Nothing is reported if all writers run in one region. Cassandra and DynamoDB are also reported with `async`
    replication, if their writers run in several regions.

    Why it matters: both users see "saved", but one update is silently dropped. The conflict window and the clock skew
    both grow with distance.

    At 3 AM: a customer says their change is gone, but the log shows that it was saved. Look for a write to the same
    record in the other region within a few seconds of it.

    How to fix: assign each record a home region, and send all its writes there. If both regions must write, store
    operations instead of results ("add 5", not "set to 105"), or use a mergeable data type
    (`conflict_resolution: crdt`).

    When it is wrong: if the application sends all writes for a record to one region, set
    `conflict_resolution: application`.

    Sources: M. Kleppmann, "Designing Data-Intensive Applications", 2017, chapter 5, "Multi-Leader Replication"; AWS,
    "Amazon DynamoDB developer guide: Global tables, core concepts" (last writer wins),
    https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/globaltables-CoreConcepts.html.

    Risky:
        archlint: 1
        system: {name: shop}
        topology:
          regions: {eu: {zones: [eu-a]}, us: {zones: [us-a]}}
          links: [{between: [eu, us], rtt: 150ms}]
        datastores:
          profiles:
            nodes: 2
            zones: [eu-a, us-a]
            load: {writes: 1.2k/s}
            replication: {mode: multi-leader, lag_p99: 2s}
            conflict_resolution: last-write-wins

    Safe:
        archlint: 1
        system: {name: shop}
        topology:
          regions: {eu: {zones: [eu-a]}, us: {zones: [us-a]}}
          links: [{between: [eu, us], rtt: 150ms}]
        datastores:
          profiles:
            nodes: 2
            zones: [eu-a, us-a]
            load: {writes: 1.2k/s}
            replication: {mode: multi-leader, lag_p99: 2s}
            conflict_resolution: crdt
    """
    mode = stated(store.spec, "replication.mode")
    writer_regions = _writing_regions(store, analyses)
    writes_anywhere = behaves(store, "writes-on-every-node") or behaves(store, "writes-in-every-region")
    is_leaderless = mode == "async" and len(writer_regions) > 1 and writes_anywhere
    if mode != "multi-leader" and not is_leaderless:
        raise NotApplicable
    if store.spec.conflict_resolution is None and not behaves(store, "lets-last-write-win"):
        raise Unknown("conflict_resolution")
    if store.spec.conflict_resolution not in (None, "last-write-wins"):
        return
    if len(writer_regions) == 1:
        return

    geography = analyses.geography
    round_trips = {
        pair: geography.rtt(*pair) or _least_round_trip(pair)
        for pair in combinations(sorted(geography.regions(store)), 2)
    }
    far_pairs = {pair: rtt for pair, rtt in round_trips.items() if rtt is not None and rtt >= FAR_ROUND_TRIP}
    if not far_pairs:
        if any(rtt is None for rtt in round_trips.values()):
            raise Unknown("topology.links")
        return

    (region, other_region), rtt = max(far_pairs.items(), key=lambda entry: entry[1])
    lag = stated(store.spec, "replication.lag_p99")
    writes = analyses.load.writes(store)
    delay = float(lag) if lag is not None else rtt / 2
    count_text = (
        f" ({show(writes.value * delay)} writes in flight at any time)"
        if isinstance(writes, Known) and writes.value
        else ""
    )
    yield Finding(
        at=store,
        field="conflict_resolution",
        message=(
            f"'{store.label}' accepts writes in both '{region}' and '{other_region}', with {show(delay, 's')} of "
            f"replication lag{count_text}. If both regions update the same record within that time, one update is "
            "silently lost"
        ),
        summary=f"'{store.label}' can lose conflicting writes",
        evidence=(Evidence("round trip", rtt, "s"), Evidence("time until the other side knows", delay, "s")),
        formula="writes in flight = write rate x lag",
        remedy=(
            "Route all writes for a given record to one region. Or, for counters and sets, "
            "merge conflicting updates (" + quoted_edit("conflict_resolution: crdt") + ")."
        ),
    )


def _writing_regions(store: Datastore, analyses: Analyses) -> set[str]:
    """Return the regions of the datastore's possible writers, or an empty set if any writer's are unknown."""
    writers = [call.caller for call in store.incoming_calls if call.may_write]
    places = [analyses.geography.regions(writer) for writer in writers]
    return {region for regions in places for region in regions} if all(places) else set()


def _least_round_trip(regions: tuple[str, str]) -> float | None:
    """Return an assumed round trip in seconds if the region names belong to two continents, or else None."""
    continents = set()
    for name in regions:
        continent = next((pattern for pattern in CONTINENTS if re.search(pattern, name)), None)
        if continent is None:
            return None
        continents.add(continent)
    return FAR_ROUND_TRIP if len(continents) > 1 else None


def _states_per_request_max(edge: Call | Publish) -> bool:
    return edge.spec.per_request_max is not None


@check(
    "OPS072",
    "celebrity-fan-out",
    severity=WARNING,
    applies=_states_per_request_max,
    mentions=("per_request_max",),
    harm=2,
    when=3,
    rises=(Rise(9, WARNING, WARNING),),
    traits=(Trait.DELAYS_WORK,),
)
def celebrity_fan_out(edge: Call | Publish, analyses: Analyses) -> Iterator[Finding]:
    """One request fans out into so many writes that all other requests queue behind them.

    What it finds: a call or publish whose largest fan-out (`per_request_max`) takes the target too long to process. The
    processing time is `per_request_max` / (capacity - peak load). The limit is the call's `timeout`, the `max_lag` of
    the topic's consumers, or the flow's `completion` target.

    For background processing with none of these, the limit is one minute.

    The capacity of an external service is its `rate_limit` or `capacity.rate`. A datastore's reads and writes share
    its capacity, as in LAW130.

    Why it matters: most authors have a few hundred followers, but some have millions. A single post by one of those
    celebrities floods the queues, and the average load gives no sign of it.

    At 3 AM: a queue grows by millions of messages within a second, all from one user. Move those messages to another
    queue so that the rest can get through.

    How to fix: fan out on write for ordinary authors, but fetch celebrities' posts when a follower opens the page
    (fan-out on read). Then cap the number of writes per request.

    When it is wrong: the target processes these writes at a lower priority, and nobody waits for them.

    Sources: M. Kleppmann, "Designing Data-Intensive Applications", 2017, chapter 1, "Describing Load" (the home
    timelines of Twitter).

    Risky:
        archlint: 1
        system: {name: social}
        services: {posts: {replicas: 9, calls: [{to: timelines, access: write, per_request_max: 90M, timeout: 1m}]}}
        datastores: {timelines: {load: {writes: 150k/s}, capacity: {writes: 400k/s}}}

    Safe:
        archlint: 1
        system: {name: social}
        services: {posts: {replicas: 9, calls: [{to: timelines, access: write, per_request_max: 50k, timeout: 1m}]}}
        datastores: {timelines: {load: {writes: 150k/s}, capacity: {writes: 400k/s}}}
    """
    fan_out = given(edge.spec.per_request_max)
    target = edge.topic if isinstance(edge, Publish) else next(map(served_at, edge.targets), None)
    if target is None:
        raise NotApplicable
    spare = _free_capacity(edge, target, analyses)
    allowed = _allowed_busy_time(edge, target, analyses)
    if isinstance(spare, Unknown) or isinstance(allowed, Unknown):
        raise Unknown(*(field for value in (spare, allowed) if isinstance(value, Unknown) for field in value.fields))
    time = float(fan_out) / spare.value if spare.value > 0 else float("inf")
    if not exceeds(time, allowed.value):
        # An unknown load was counted as 0, which can't prove that the fan-out fits.
        load = _target_load(edge, target, analyses)
        if isinstance(load, Unknown):
            raise Unknown(*load.fields)
        return
    if spare.value <= 0:
        return  # without free capacity, the everyday load is the problem, and other checks report it

    largest_fan_out = at_most(spare.value * allowed.value)
    noun = "messages" if isinstance(edge, Publish) else "calls"
    exposure = time / allowed.value if allowed.value else None
    # The evidence also shows the result without uneven load and the target's other work.
    nominal = _free_capacity(edge, target, analyses, is_nominal=True)
    share_of_nominal = spare.value / nominal.value if isinstance(nominal, Known) else 1.0
    yield Finding(
        at=edge,
        field="per_request_max",
        message=(
            f"A single request to '{edge.owner.label}' sends up to {show(fan_out)} {noun} to '{target.label}'. "
            f"Processing them takes {show(time, 's')} with {show(spare.value, '/s')} of spare capacity, but the time "
            f"limit is {show(allowed.value, 's')}"
        ),
        summary=f"fan-out keeps '{target.label}' busy for {show(time, 's')}",
        exposure=exposure,
        evidence=(
            Evidence(f"{noun} of one request", fan_out),
            Evidence("free capacity", spare.value, "/s"),
            Evidence("time", time, "s"),
            Evidence("allowed", allowed.value, "s"),
            *(nominal_evidence(exposure * share_of_nominal, exposure) if exposure else ()),
        ),
        formula="time = per_request_max / (capacity - load)",
        traits=(Trait.MARGIN, Trait.MASKED_BY_NEIGHBOURS),
        clears=(Clear("per_request_max", largest_fan_out.value, largest_fan_out.text, WARNING),),
        remedy=(
            "For the largest audiences, have readers fetch updates instead of pushing to them (fan-out on read). "
            "Limit how many updates one request can push ("
            + quoted_edit(f"per_request_max: {round_down(NEAR * largest_fan_out.value).text}")
            + ")."
        ),
        related=(Related(target, "receives the fan-out", "capacity"),),
        delay=time,
    )


def _target_load(edge: Call | Publish, target: Component, analyses: Analyses) -> Derived[float]:
    """Return the target's peak load. For a datastore or cache, only the edge's kind of access counts."""
    if isinstance(target, Datastore | Cache):
        is_read = isinstance(edge, Call) and edge.reads
        return analyses.load.reads(target) if is_read else analyses.load.writes(target)
    return analyses.load.of_topic(target) if isinstance(target, Topic) else analyses.load.requests(target)


def _free_capacity(
    edge: Call | Publish, target: Component, analyses: Analyses, *, is_nominal: bool = False
) -> Derived[float]:
    """Return the requests or messages per second that the target can handle on top of its known peak load.

    `is_nominal` ignores uneven load on a topic's consumers, and a datastore's other kinds of work.
    """
    peak = _target_load(edge, target, analyses)
    load = peak.value if isinstance(peak, Known) else 0.0

    if isinstance(target, Topic):
        groups = [consumer_usage(consume, analyses.load) for consume in target.consumers]
        groups_with_capacity = [group for group in groups if group is not None and group.basis.proves_room]
        if not groups_with_capacity or len(groups_with_capacity) < len(groups):
            return Unknown("consumes.*.per_instance")
        slowest_group_rate = min(group.if_even.limit if is_nominal else group.limit for group in groups_with_capacity)
        return Known(slowest_group_rate - load)

    if isinstance(target, Datastore | Cache):
        part = "reads" if isinstance(edge, Call) and edge.reads else "writes"
        field = f"capacity.{part}"
        usage = next((usage for usage in peak_usages(target, analyses.load) if usage.field == field), None)
        if usage is None:
            return Unknown(field)
        return Known(usage.limit - load if is_nominal else usage.available - usage.peak)

    if isinstance(target, Service):
        return combine(lambda rate, count: rate * count - load, rate_of_one(target), greatest(target))
    limits = [float(limit) for limit in (stated(target.spec, "capacity.rate"), rate_limit(target)) if limit]
    return Known(min(limits) - load) if limits else Unknown("capacity.rate")


def _allowed_busy_time(edge: Call | Publish, target: Component, analyses: Analyses) -> Derived[float]:
    """Return the seconds for which the largest request may keep the target busy."""
    if isinstance(edge, Call) and not edge.spec.asynchronous:
        return try_limit(edge)
    # No caller waits, so the consumers' allowed lag and the SLOs for completion set the limit.
    limits = []
    if isinstance(target, Topic):
        limits = [float(consume.spec.max_lag) for consume in target.consumers if consume.spec.max_lag]
    for component in (edge.owner, target):
        completion = analyses.objectives.completion(component)
        if completion and completion.value is not None:
            limits.append(float(completion.value))
    return Known(min(limits, default=BUSY_AT_MOST))
