"""Patterns that keep copies in agreement: a leader with followers, write-through caches, read repair."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.lost_writes import lag_of
from archlint.analysis.formulas.quorums import majority
from archlint.analysis.replication.counts import replication_of
from archlint.analysis.replication.failover import fails_over_itself
from archlint.analysis.settings.configuration import named_setting
from archlint.analysis.technology import behaves, does
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Cache,
    Call,
    Component,
    Datastore,
    Evidence,
    Finding,
    Iterator,
    Known,
    NotApplicable,
    Related,
    Service,
    Unknown,
    check,
    given,
    quoted_edit,
    show,
    stated,
)
from archlint.system.elements import patterns_of
from archlint.system.naming import name_targets
lazy from archlint.analysis.replication.consistency_levels import level_of, stated_levels


@check("PAT080", "leader-without-fencing", severity=ERROR, core=True, states=("failover",), harm=5, when=2)
def leader_without_fencing(store: Datastore | Cache, analyses: Analyses) -> Iterator[Finding]:
    """After a failover, two leaders may both accept writes (split brain).

    What it finds: a datastore that receives writes and has automatic failover (`automatic: true`, or a `controller`)
    with `fencing: false`. A cache counts if it holds the only copy of its data. If the lag, failover time and `rpo` are
    all set, LAW013 checks the data loss instead. Fencing isn't needed if writes require a majority, or for Redis with
    `min-replicas-to-write`.

    Why it matters: the old leader may be cut off but still running. Its clients keep writing to it, and when it
    rejoins, those writes are lost or conflict with the new leader's.

    At 3 AM: after a one-minute network partition, two nodes have different data. Shut down the old leader first. Then
    compare the writes on both nodes since the failover.

    How to fix: fence the old leader (`fencing: true`) by powering off its machine, revoking its disk access, or having
    clients check the leader's term number.

    When it is wrong: another mechanism, such as a watchdog, shuts down the old leader. Set `fencing: true`.

    Sources: GitHub, "October 21 post-incident analysis", 2018,
    https://github.blog/2018-10-30-oct21-post-incident-analysis/: 43 seconds without a network left writes on both
    coasts.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {calls: [{to: orders, access: write}]}}
        datastores: {orders: {nodes: 2, failover: {automatic: true, fencing: false}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {calls: [{to: orders, access: write}]}}
        datastores: {orders: {nodes: 2, failover: {automatic: true, fencing: true}}}
    """
    if stated(store.spec, "failover.fencing") is not False:
        return
    has_inner_failover = stated(store.spec, "failover.within_region") is not None
    if given(store.spec.failover).automatic is False and not has_inner_failover:
        return  # only automatic failovers are checked
    if (isinstance(store, Cache) and not _keeps_originals(store)) or _stops_when_alone(store):
        return  # the data is only a copy, or an isolated leader rejects writes
    failover = given(store.spec.failover)
    is_automatic = failover.automatic or failover.controller is not None or fails_over_itself(store)
    if not is_automatic and not has_inner_failover:
        raise Unknown("failover.automatic")

    if does(store, "elects-by-majority") or stated(store.spec, "replication.mode") == "quorum":
        return  # an old leader finds no majority for its writes
    quorum = stated(store.spec, "replication.write_quorum")
    copies = replication_of(store).most_copies
    if isinstance(quorum, int) and copies and 2 * quorum > copies:
        return  # writes need a majority here too
    replicates_late = stated(store.spec, "replication.mode") == "async" and isinstance(lag_of(store), Known)
    if replicates_late and stated(store.spec, "failover.time") is not None and store.spec.rpo is not None:
        raise NotApplicable  # LAW013 says what such a failover loses

    writers = [call for call in store.incoming_calls if call.may_write]
    if not writers and not analyses.load.access_at_least(store, "writes"):
        return
    writers_text = f"'{writers[0].caller.label}' and other clients" if writers else "clients"
    yield Finding(
        at=store,
        field="failover.fencing",
        message=(
            f"'{store.label}' doesn't fence the old leader after a failover (`fencing: false`). If that node is "
            f"unreachable but still running, {writers_text} write to both leaders (split brain)"
        ),
        summary=f"'{store.label}' risks split brain on failover",
        remedy=(
            "Fence the old leader before the new one accepts writes ("
            + quoted_edit("fencing: true", under="failover")
            + ")."
        ),
        related=tuple(Related(call, "sends writes") for call in writers[:1]),
    )


def _keeps_originals(cache: Cache) -> bool:
    """Return whether the cache holds data that no store has: it has no source, writes back, or declares an RPO."""
    return cache.spec.backed_by == "none" or cache.spec.strategy == "write-back" or cache.spec.rpo is not None


def _stops_when_alone(store: Component) -> bool:
    """Return whether Redis is set to reject writes when it has lost its replicas."""
    needed = named_setting(store, "min-replicas-to-write", "min-slaves-to-write")
    return needed is not None and str(needed.value) != "0"


@check("PAT100", "write-through-not-atomic", severity=WARNING, states=("backed_by",), harm=2, when=4)
def write_through_not_atomic(cache: Cache, analyses: Analyses) -> Iterator[Finding]:
    """Some writers bypass a write-through cache, so it serves stale data.

    What it finds: a write-through cache (by `strategy` or `patterns`, or Amazon DAX) where both of these are true:

    - Other components write directly to its datastore, or to the datastore behind a cached service.
    - Those writes don't invalidate its entries (`invalidation: ttl` or `none`, or only a `ttl` is set).

    Nothing is reported if a projection updates the cache, or if every reader's `max_staleness` is at least the `ttl`.

    Why it matters: readers expect a write-through cache to be up to date. A write that bypasses it leaves the entry
    stale for as long as it stays cached.

    At 3 AM: a job has corrected the data, but users still see the old values. Delete the cache entries for the records
    that the job changed.

    How to fix: send all writes through the cache. Or invalidate entries when the datastore changes
    (`invalidation: commit-log`).

    When it is wrong: the other writers only change data that isn't cached.

    Sources: M. Brinkley and J. Chhabra, "Caching challenges and strategies", Amazon Builders' Library,
    https://aws.amazon.com/builders-library/caching-challenges-and-strategies/; "DAX and DynamoDB consistency models",
    https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/DAX.consistency.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web: {calls: [{to: stock-cache, access: write}]}
          warehouse: {calls: [{to: stock, access: write}]}
        caches: {stock-cache: {backed_by: stock, strategy: write-through, invalidation: ttl, ttl: 10m}}
        datastores: {stock: {}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web: {calls: [{to: stock-cache, access: write}]}
          warehouse: {calls: [{to: stock, access: write}]}
        caches: {stock-cache: {backed_by: stock, strategy: write-through, invalidation: commit-log, ttl: 10m}}
        datastores: {stock: {}}
    """
    strategies = [cache.spec.strategy] if cache.spec.strategy else patterns_of(cache)
    by_design = cache.spec.strategy is None and behaves(cache, "writes-through")
    if not (by_design or "write-through" in strategies) or cache.backed_by is None:
        raise NotApplicable
    bypassing = _writes_that_bypass(cache, cache.backed_by)
    is_projection = any(projection.to == cache.name for projection in cache.system.manifest.projections.values())
    if not bypassing or is_projection:
        return
    if cache.spec.invalidation is None and cache.spec.ttl is None:
        raise Unknown("invalidation")
    if cache.spec.invalidation not in (None, "ttl", "none"):
        return
    accepted = [call.spec.max_staleness for call in cache.incoming_calls if call.may_read]
    if accepted and isinstance(cache.spec.ttl, float) and all((age or 0) >= cache.spec.ttl for age in accepted):
        return  # every reader tolerates data as old as the TTL

    first_by_writer: dict[Component, Call] = {}
    for call in bypassing:
        first_by_writer.setdefault(call.caller, call)
    yield from (_bypass_finding(cache, call) for call in first_by_writer.values())


def _writes_that_bypass(cache: Cache, origin: Component) -> list[Call]:
    """Return the writes to the cache's `origin`, or to the store behind it, whose caller doesn't update the cache."""
    cache_writers = {call.caller for call in cache.incoming_calls if call.may_write}
    bypassing: list[Call] = []
    for source in _sources(origin):
        if source in cache_writers:
            continue  # a service that updates the cache does so for all its callers
        writes = [call for call in source.incoming_calls if call.writes]
        bypassing += [write for write in writes if write.caller not in cache_writers and write.caller is not origin]
    return bypassing


def _bypass_finding(cache: Cache, write: Call) -> Finding:
    ttl = cache.spec.ttl
    duration_text = (
        f"for up to {show(ttl, 's')}" if isinstance(ttl, int | float) else "until the entry is removed manually"
    )
    writer = write.caller.label
    source_name = name_targets(write)
    return Finding(
        at=cache,
        field="invalidation",
        message=(
            f"'{writer}' writes directly to {source_name}, bypassing '{cache.label}', so the cache serves stale data "
            f"{duration_text}"
        ),
        summary=f"writes from '{writer}' bypass '{cache.label}'",
        remedy=f"Invalidate entries when {source_name} changes (" + quoted_edit("invalidation: commit-log") + ").",
        evidence=(Evidence("ttl", ttl, "s"),) if isinstance(ttl, int | float) else (),
        related=(Related(write, "bypasses the cache"),),
    )


def _sources(origin: Component) -> list[Component]:
    """Return the component that a cache asks on a miss, and its store if it is a service with exactly one."""
    calls = origin.calls if isinstance(origin, Service) else ()
    stores = {target for call in calls for target in call.targets if isinstance(target, Datastore)}
    return [origin, *stores] if len(stores) == 1 else [origin]


@check(
    "PAT110",
    "read-repair-without-versions",
    severity=WARNING,
    core=True,
    mentions=("conflict_resolution", "patterns", "cassandra", "scylladb"),
    harm=5,
    when=3,
)
def read_repair_without_versions(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """Read repair can overwrite a newer value with an older one.

    What it finds: a datastore with several writers that uses read repair (`patterns: [read-repair]`, or a `read_quorum`
    of two or more) and resolves conflicts by timestamp (`conflict_resolution: last-write-wins`). If it declares the
    pattern, `conflict_resolution: none` is reported too.

    Cassandra and ScyllaDB use timestamps by default, and a finding based only on that default is reported as info.
    Their consistency level, or `mode: quorum`, counts as a `read_quorum`. If every write sets
    `idempotency: compare-and-set`, clocks don't matter.

    Why it matters: clocks differ by milliseconds, and sometimes by minutes, so an older value can have the later
    timestamp. Read repair then silently overwrites the newer value on every replica.

    At 3 AM: some records have reverted to their old values. Check the nodes for clock skew first, before further reads
    overwrite more records.

    How to fix: store a version vector with each record (`conflict_resolution: version-vectors`).

    When it is wrong: each record has one writer, which never writes twice within the clock skew.

    Sources: G. DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007, sections 4.4 and 4.5.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web: {calls: [{to: carts, access: write}]}
          app: {calls: [{to: carts, access: write}]}
        datastores:
          carts: {conflict_resolution: last-write-wins, replication: {factor: 3, read_quorum: 2, write_quorum: 2}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web: {calls: [{to: carts, access: write}]}
          app: {calls: [{to: carts, access: write}]}
        datastores:
          carts: {conflict_resolution: version-vectors, replication: {factor: 3, read_quorum: 2, write_quorum: 2}}
    """
    declared = "read-repair" in patterns_of(store)
    uses_read_repair = declared or _copies_read(store, analyses) > 1
    writers = {call.caller: call for call in store.incoming_calls if call.writes}
    if not uses_read_repair:
        raise NotApplicable

    # PRM170 already reports unresolved conflicts in a store that accepts writes in several places.
    is_reported_elsewhere = (
        stated(store.spec, "replication.mode") == "multi-leader" or store.spec.on_partition == "serve"
    )
    if store.spec.conflict_resolution == "none" and writers and declared and not is_reported_elsewhere:
        yield Finding(
            at=store,
            field="conflict_resolution",
            message=(
                f"'{store.label}' uses read repair but can't tell which of two values is newer "
                "(`conflict_resolution: none`), so a repair can restore the old value"
            ),
            summary=f"'{store.label}' may overwrite newer writes",
            remedy="Store a version with each record (" + quoted_edit("conflict_resolution: version-vectors") + ").",
            related=(Related(store, "uses read repair", "patterns"),),
        )

    by_default = store.spec.conflict_resolution is None and behaves(store, "lets-last-write-win")
    last_write_wins = store.spec.conflict_resolution == "last-write-wins" or by_default
    if not last_write_wins or len(writers) < 2:
        return
    if all(call.spec.idempotency == "compare-and-set" for call in store.incoming_calls if call.writes):
        return
    first, second = list(writers)[:2]
    yield Finding(
        severity=INFO if by_default and not declared else WARNING,
        at=store,
        field="conflict_resolution",
        message=(
            f"'{first.label}' and '{second.label}' both write to '{store.label}', where read repair keeps the value "
            "with the latest timestamp. With clock skew, an older write can overwrite a newer one"
        ),
        summary=f"'{store.label}' may overwrite newer writes",
        remedy="Store a version with each record (" + quoted_edit("conflict_resolution: version-vectors") + ").",
        related=(Related(writers[first], "sends writes"), Related(writers[second], "also sends writes")),
    )


def _copies_read(store: Datastore, analyses: Analyses) -> int:
    """Return the number of replicas that a read of the store asks, or 1 if no level or quorum is known."""
    has_levels = behaves(store, "has-consistency-levels")
    copies = replication_of(store).most_copies or 1
    level = level_of(store, "read", stated_levels(store, analyses) if has_levels else {}, copies)
    if level is None and has_levels and stated(store.spec, "replication.mode") == "quorum":
        return majority(copies)
    return 1 if level is None else level.copies
