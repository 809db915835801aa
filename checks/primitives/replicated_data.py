"""Replication: replicas that are written, replicas that lag, and replicas that cannot agree."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.lost_writes import rpo_of
from archlint.analysis.capabilities.guaranteed import Missing, missing
from archlint.analysis.formulas.thresholds import round_down
from archlint.analysis.primitives.joint_writes import keeps_objects
from archlint.analysis.replication.writes import (
    agrees_on_each_write,
    copies_awaited,
    may_diverge,
    primary_of,
    refuses_writes,
    tombstones_kept,
    waits_for_a_copy,
)
from archlint.analysis.settings.configuration import flag, named_setting, time
from archlint.analysis.technology import behind_pooler, is_search_index, reached_by, runs
from archlint.checks.fixes.settings import set_settings
from archlint.checks.primitives.intervals import show_every
from archlint.plugin import (
    ERROR,
    WARNING,
    Call,
    Clear,
    Component,
    Datastore,
    Evidence,
    Finding,
    Iterator,
    Job,
    NotApplicable,
    Related,
    Service,
    Trait,
    Unknown,
    check,
    edit,
    given,
    quoted_edit,
    show,
    stated,
)
lazy from archlint.analysis.capabilities.staleness import OldRead, old_reads
lazy from archlint.analysis.primitives.forwarding import last_read
lazy from archlint.checks.fixes.primaries import from_primary, to_primary
lazy from archlint.checks.fixes.spare_replicas import advise_spare_replica_first


def _is_final_write(call: Call) -> bool:
    """Return whether the call writes, outside a recovery, and its target does not pass the write on."""
    if not call.writes or call.spec.phase == "recovery":  # by then the copy is promoted
        return False
    target = call.target
    onward = target.calls if isinstance(target, Service) else ()
    return not any(next_call.writes for next_call in onward)  # a pooler that declares the write gets the finding


def _application_fills_copy(call: Call, copy: Component, source: Component) -> bool:
    """Return whether the write is how the replica is kept up to date, rather than a mistake.

    That is background work on a replica that built-in replication can't feed: object storage, a store with another data
    model than its source, or one that gets whole copies from a job.
    """
    models = {stated(store.spec, "model") for store in (copy, source)} - {None}
    caller = call.caller
    in_background = isinstance(caller, Job) or bool(caller.consumes) or not call.follows_request
    return in_background and (keeps_objects(copy) or len(models) > 1 or _ships_a_copy(call, copy, source))


def _ships_a_copy(call: Call, copy: Component, source: Component) -> bool:
    """Return whether a job sends all the data, or an index's files, to a replica with no declared replication."""
    if not isinstance(call.caller, Job) or stated(copy.spec, "replication.mode") not in (None, "none"):
        return False
    size = stated(copy.spec, "size") or stated(source.spec, "size")
    if is_search_index(copy):
        return True
    if not size:
        return False
    payload = stated(call.spec, "payload") or 0
    return bool(payload >= size)


@check(
    "PRM021",
    "writes-to-replicas",
    severity=ERROR,
    core=True,
    applies=_is_final_write,
    harm=4,
    when=4,
    causes=("target.writes",),
    traits=(Trait.FAILS_REQUESTS,),
)
def writes_to_replicas(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """A component writes to a read replica.

    What it finds: a call with `access: write` to a datastore that sets `replica_of`. This includes `any_of` and
    `fallback` targets.

    Not reported:

    - writes to a standby that is promoted on failover
    - writes to an Aurora replica with write forwarding
    - background writes that populate a copy in object storage, or in a datastore with a different `model`
    - a job that writes a search index or the full data set (`size`) to a copy that doesn't set `replication`

    Why it matters: most replicas reject writes. A replica that accepts them either loses them on the next update from
    the primary or stops replicating.

    At 3 AM: one service logs "cannot execute INSERT in a read-only transaction". It is configured with the replica's
    address.

    How to fix: write to the primary.

    When it is wrong: the target is one of several leaders. Set `replication: {mode: multi-leader}`.

    Sources: PostgreSQL documentation, "Hot Standby", https://www.postgresql.org/docs/current/hot-standby.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {calls: [{to: orders-copy, access: write}]}}
        datastores: {orders: {}, orders-copy: {replica_of: orders}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {calls: [{to: orders, access: write}]}}
        datastores: {orders: {}, orders-copy: {replica_of: orders}}
    """
    for target in dict.fromkeys((*reached_by(call), *map(behind_pooler, call.fallbacks))):
        if target is None or not refuses_writes(target, call):
            continue
        source = primary_of(target)
        if source is not None and not _application_fills_copy(call, target, source):
            yield _replica_write_finding(call, target, source.label)


def _replica_write_finding(call: Call, target: Component, primary: str) -> Finding:
    direct_targets = reached_by(call)
    if target in direct_targets:
        field = "to" if direct_targets == [target] else "any_of"
        remedy = "Send this write to the primary (" + to_primary(call, target) + ")."
    else:
        field = "fallback"
        remedy = "Fail this write instead of falling back to the replica (" + quoted_edit("fallback: none") + ")."
    return Finding(
        at=call,
        field=field,
        message=(
            f"'{call.caller.label}' writes to '{target.label}', a replica of '{primary}', "
            "so the write is rejected or lost"
        ),
        summary=f"'{call.caller.label}' writes to a replica of '{primary}'",
        remedy=remedy,
        related=(Related(target, "is a replica", "replica_of"),),
    )


_ASK_MORE_COPIES = "Use majority quorums for both reads and writes (`replication.read_quorum`, `write_quorum`)."


def _accepts_old_data(call: Call) -> bool:
    """Return whether the call may read, and sets `max_staleness`."""
    return call.spec.max_staleness is not None and call.may_read


@check(
    "PRM022",
    "lag-above-staleness",
    severity=WARNING,
    applies=_accepts_old_data,
    mentions=("max_staleness",),
    harm=2,
    when=4,
    causes=("target.lag",),
)
def lag_above_staleness(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """Replication lag exceeds the staleness that a reader can tolerate.

    What it finds: a call that reads from replicas, or from a `replica_of` datastore, whose lag (`lag_p99`) exceeds the
    call's `max_staleness`. This also applies if the read quorum may not overlap the write quorum. With
    `locality: region`, only the `members` near the caller count. The check follows the call through services that make
    only one read.

    CAP010 checks caches, and PAT050 checks projections.

    Why it matters: the reader relies on its data being fresh enough. With stale data, it sells items that are sold out
    or shows content that was removed.

    At 3 AM: replica lag has grown, typically because of a long transaction or an import. Send the affected reads to the
    primary until the replicas catch up.

    How to fix: read from the primary whenever the lag exceeds `max_staleness`, or fix the cause of the lag.

    When it is wrong: `lag_p99` was measured on a different replica.

    Sources: D. Terry, "Replicated Data Consistency Explained Through Baseball", Communications of the ACM 56(12), 2013.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {calls: [{to: stock, access: read, max_staleness: 1s}]}}
        datastores: {stock: {nodes: 3, reads_from: replicas, replication: {mode: async, lag_p99: 4s}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {calls: [{to: stock, access: read, max_staleness: 5s}]}}
        datastores: {stock: {nodes: 3, reads_from: replicas, replication: {mode: async, lag_p99: 4s}}}
    """
    limit = given(call.spec.max_staleness)
    for stale in old_reads(last_read(call), analyses):
        if not isinstance(stale, OldRead) or stale.kind not in ("replicas", "copy"):
            continue
        if stale.age is None or stale.age <= limit:
            continue
        read_primary = f"Read from the primary when the lag is above {show(limit, 's')} (" + from_primary(stale) + ")."
        yield Finding(
            at=call,
            field="max_staleness",
            message=(
                f"'{call.caller.label}' needs data from '{stale.answers.label}' to be at most {show(limit, 's')} old, "
                f"but the replicas lag by up to {show(stale.age, 's')}"
            ),
            summary=f"'{stale.answers.label}' replicas lag {show(stale.age, 's')} (limit {show(limit, 's')})",
            exposure=stale.age / limit if limit else None,
            evidence=(Evidence("lag", stale.age, "s"), Evidence("accepted", limit, "s")),
            formula="lag <= max_staleness",
            remedy=_ASK_MORE_COPIES if stale.field == "replication.read_quorum" else read_primary,
            related=(Related(stale.source, "reports the replication lag", "replication.lag_p99"),),
        )


@check(
    "PRM160",
    "no-anti-entropy",
    severity=WARNING,
    states=("anti_entropy",),
    harm=5,
    when=2,
    purpose="To repair replicas that missed a write",
)
def no_anti_entropy(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """Replicas that miss a write keep the stale value forever.

    What it finds: `anti_entropy: none` on a datastore whose replicas can miss writes. That happens with multiple
    leaders, with writes that don't wait for every replica, or with `on_partition: serve`. Followers that replay a
    leader's log miss nothing, and managed datastores such as DynamoDB are repaired by the provider.

    It also reports a repair interval (`anti_entropy.every`) longer than the tombstone retention (`delete.retention`
    with `mode: tombstone`). For Cassandra and ScyllaDB, the retention is `gc_grace_seconds`, which defaults to 10 days.

    Why it matters: a node that is down for a minute misses that minute's writes, but still serves reads when it
    returns. If tombstones expire before it is repaired, deleted data reappears.

    At 3 AM: the same query returns different results, or deleted records are back. Run a repair before another node
    fails.

    How to fix: schedule anti-entropy repairs at an interval shorter than the tombstone retention.

    When it is wrong: every record is overwritten frequently.

    Sources: Apache Cassandra documentation, "Repair",
    https://cassandra.apache.org/doc/latest/cassandra/managing/operating/repair.html.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores: {carts: {anti_entropy: none, replication: {factor: 3, write_quorum: 2}}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores: {carts: {anti_entropy: {every: 7d}, replication: {factor: 3, write_quorum: 2}}}
    """
    field = may_diverge(store, analyses)
    if not field:
        raise NotApplicable
    yield from _resurrection_findings(store)
    if store.spec.anti_entropy == "none":
        yield Finding(
            at=store,
            field="anti_entropy",
            message=(
                f"'{store.label}' runs no anti-entropy repair (`anti_entropy: none`), "
                "so a replica that misses a write keeps the stale value"
            ),
            summary=f"'{store.label}' replicas can diverge forever",
            remedy=(
                "Schedule an anti-entropy repair of all replicas, more often than tombstones expire ("
                + quoted_edit("anti_entropy: 7d")
                + ")."
            ),
            related=(Related(store, "lets replicas miss writes", field),),
        )


def _resurrection_findings(store: Datastore) -> Iterator[Finding]:
    """Yield a finding if tombstones expire before the replicas are compared, so that deleted records can return."""
    every = stated(store.spec, "anti_entropy.every")
    tombstone_time = tombstones_kept(store)
    if not isinstance(every, int | float) or tombstone_time is None or every <= tombstone_time:
        return
    yield Finding(
        at=store,
        field="anti_entropy.every",
        message=(
            f"'{store.label}' repairs its replicas {show_every(every)}, but tombstones expire after "
            f"{show(tombstone_time, 's')}, so a replica that missed a delete brings the deleted record back"
        ),
        summary=f"deleted '{store.label}' records can reappear",
        exposure=every / tombstone_time if tombstone_time else None,
        evidence=(
            Evidence("time between comparisons", every, "s"),
            Evidence("marks of deletion kept", tombstone_time, "s"),
        ),
        formula="anti_entropy.every <= delete.retention",
        clears=(Clear("anti_entropy.every", tombstone_time, show(tombstone_time, "s"), WARNING),)
        if tombstone_time
        else (),
        remedy=(
            "Repair all replicas every "
            + edit("anti_entropy.every", round_down(tombstone_time / 2, "s").text)
            + " (`anti_entropy.every`), so each repair finishes before tombstones expire."
        ),
        related=(Related(store, "sets the tombstone retention", "delete.retention"),),
    )


@check(
    "PRM170",
    "conflict-resolution-undeclared",
    severity=WARNING,
    core=True,
    states=("conflict_resolution",),
    harm=5,
    when=2,
)
def conflict_resolution_undeclared(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """Two writers can change one record, and nothing resolves the conflict.

    What it finds: `conflict_resolution: none` on a datastore that has writers and accepts writes on several nodes
    (multiple leaders, or `on_partition: serve`).

    Nothing is reported where conflicts can't occur:

    - there is a single leader, and it is fenced or never replaced
    - the leaders agree on each write, as in Galera or CockroachDB
    - all writers run in just one of the datastore's regions

    Why it matters: the datastore picks a winner, typically the later timestamp, and silently discards the other write.

    At 3 AM: a customer changed their address, but the old one is back. The record was updated in two regions.

    How to fix: keep both versions and merge them, use a data type that merges automatically (a CRDT), or send all
    writes to one leader.

    When it is wrong: no record is written in two places.

    Sources: G. DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007, section 4.4.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {calls: [{to: carts, access: write}]}}
        datastores: {carts: {conflict_resolution: none, replication: {mode: multi-leader}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {calls: [{to: carts, access: write}]}}
        datastores: {carts: {conflict_resolution: merge, replication: {mode: multi-leader}}}
    """
    copies = [edge.source for edge in store.incoming if edge.kind == "replica_of"]
    is_multi_leader = stated(store.spec, "replication.mode") == "multi-leader"
    writers = [call for node in (store, *copies) for call in node.incoming_calls if call.may_write]
    field = "replication.mode" if is_multi_leader else "on_partition"
    may_conflict = is_multi_leader or store.spec.on_partition == "serve"
    if not may_conflict or not (writers or stated(store.spec, "load.writes")):
        raise NotApplicable
    if agrees_on_each_write(store) or (is_multi_leader and _is_written_in_one_region(store, writers, analyses)):
        return
    has_leader = stated(store.spec, "replication.mode") in ("sync", "semi-sync", "async")
    if has_leader and (store.spec.failover == "none" or stated(store.spec, "failover.fencing") is True):
        return  # isolated replicas only serve reads
    if store.spec.conflict_resolution == "none":
        yield Finding(
            at=store,
            field="conflict_resolution",
            message=(
                f"'{store.label}' accepts writes in multiple places but doesn't resolve conflicts "
                "(`conflict_resolution: none`), so one of two concurrent updates to a record is lost"
            ),
            summary=f"'{store.label}' can lose conflicting writes",
            remedy="Merge conflicting updates (" + quoted_edit("conflict_resolution: merge") + ").",
            related=(
                Related(store, "accepts writes in multiple places", field),
                *(Related(writer, "writes here") for writer in writers[:1]),
            ),
        )


def _is_written_in_one_region(store: Datastore, writers: list[Call], analyses: Analyses) -> bool:
    """Return whether all writers of a multi-region store stay in one region, so that the other leaders only wait."""
    regions_of = analyses.geography.regions
    if len(regions_of(store)) < 2:
        return False
    writer_regions: set[str] = set()
    for call in writers:
        if call.spec.locality == "any" or not regions_of(call.caller):
            return False  # this write may go to any region
        writer_regions.update(regions_of(call.caller))
    return len(writer_regions) == 1


@check(
    "PRM140",
    "acknowledged-write-not-durable",
    severity=ERROR,
    core=True,
    states=("durability", "settings"),
    harm=5,
    when=2,
    traits=(Trait.LOSES_DATA,),
)
def acknowledged_write_not_durable(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """A crash loses more acknowledged writes than the RPO allows.

    What it finds: a datastore where all of these are true:

    - It acknowledges writes before they reach disk (`acknowledged_after: memory` or `os`).
    - It doesn't wait for a replica. It would wait with `sync`, `semi-sync` or Galera, or with a `write_quorum`,
      consistency level or write concern of two or more.
    - Its sync interval (`fsync_every`) exceeds its recovery point objective (`rpo`) for an instance failure.

    Settings such as `innodb_flush_log_at_trx_commit: 2` are also reported if that `rpo` is 0 or shorter than a
    configured sync interval.

    The single standby of MySQL or MariaDB on Amazon RDS doesn't count as a replica, because it receives only data that
    is already on disk.

    Why it matters: a user sees their order confirmed, but after a crash the order is gone.

    At 3 AM: a node restarted, and the last few seconds of writes are missing. Compare the callers' logs with the
    datastore.

    How to fix: sync to disk before acknowledging a write (`acknowledged_after: fsync`). Group commit keeps the cost
    low. Or wait for a replica to confirm each write.

    When it is wrong: the disk has a battery-backed cache, and only the operating system can fail.

    Sources: PostgreSQL documentation, "Asynchronous Commit",
    https://www.postgresql.org/docs/current/wal-async-commit.html.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores: {orders: {rpo: 0s, durability: {acknowledged_after: os, fsync_every: 1s}}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores: {orders: {rpo: 5s, durability: {acknowledged_after: os, fsync_every: 1s}}}
    """
    acknowledged_after, field, cause = _acknowledgement(store, analyses)
    commit = analyses.measures.setting(store, "synchronous_commit")
    # With that setting off, PostgreSQL waits for no standby either.
    commit_waits = commit is None or flag(commit.value) is not False
    # The single standby of MySQL or MariaDB on RDS only mirrors the disk, so it lacks unsynced writes too.
    is_rds_mysql_pair = runs(store, "rds") and runs(store, "mysql", "mariadb") and store.spec.nodes == 2
    if commit_waits and waits_for_a_copy(store, analyses):
        only_mirrors_disk = is_rds_mysql_pair and stated(store.spec, "replication.mode") == "sync"
        if not only_mirrors_disk:
            raise NotApplicable  # a replica has every acknowledged write

    rpos = [rpo_of(store, kind) for kind in ("instance", "host", "zone")]
    rpo = min((seconds for seconds in rpos if seconds is not None), default=None)
    # If the manifest doesn't say when writes are acknowledged, the technology's settings may.
    if acknowledged_after is None and rpo is not None and (rpo == 0 or _sync_interval(store) > rpo):
        yield from _early_ack_setting_findings(store, rpo, analyses)
        return

    if acknowledged_after not in ("memory", "os"):
        raise NotApplicable
    if rpo is None:
        raise Unknown("rpo")
    sync_period = stated(store.spec, "durability.fsync_every")
    if sync_period is None and rpo > 0:
        raise Unknown("durability.fsync_every")
    if sync_period is not None and sync_period <= rpo:
        return

    lost_text = (
        f"the last {show(sync_period, 's')} of acknowledged writes" if sync_period else "recently acknowledged writes"
    )
    yield Finding(
        at=store,
        field=field,
        message=f"If '{store.label}' crashes, it loses {lost_text} (`{cause}`), but its RPO is {show(rpo, 's')}",
        summary=f"'{store.label}' can lose acknowledged writes",
        exposure=sync_period / rpo if sync_period and rpo else None,
        evidence=(
            *((Evidence("time between syncs", sync_period, "s"),) if sync_period is not None else ()),
            Evidence("rpo", rpo, "s"),
        ),
        formula="time between syncs <= rpo",
        remedy=(
            "Acknowledge writes only once they are on disk ("
            + quoted_edit("durability: {acknowledged_after: fsync}")
            + ")."
        ),
        related=(Related(store, "sets the RPO", "rpo"),),
    )


def _acknowledgement(store: Datastore, analyses: Analyses) -> tuple[str | None, str, str]:
    """Return (when writes are acknowledged, such as "os"; the field that sets it; "field: value" for a message)."""
    acknowledged_after = stated(store.spec, "durability.acknowledged_after")
    log = named_setting(store, "commitlog_sync")
    # A periodic commit log is common, and safe with a quorum. It counts only where one node is known to acknowledge.
    if (
        acknowledged_after is None
        and log is not None
        and log.value == "periodic"
        and copies_awaited(store, analyses) in (0, 1)
    ):
        return "os", log.field, f"{log.key}: periodic"
    return acknowledged_after, "durability.acknowledged_after", f"acknowledged_after: {acknowledged_after}"


def _sync_interval(store: Datastore) -> float:
    """Return the seconds between two syncs to disk of a store that acknowledges early, or 0 if unknown."""
    setting = named_setting(store, "index.translog.sync_interval", "innodb_flush_log_at_timeout")
    if declared := stated(store.spec, "durability.fsync_every"):
        return float(declared)
    if not setting:
        return 0.0
    return float(time(setting.value) or 0.0)


def _early_ack_setting_findings(store: Datastore, allowed: float, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding for each declared setting that acknowledges writes early, beyond the RPO `allowed`."""
    durability_gap = missing(store, "DurableWrite", "writes", analyses)
    if durability_gap is None:
        raise NotApplicable  # writes are durable
    is_only_a_default = durability_gap.said is None
    if is_only_a_default or runs(store, "redis", "valkey"):  # LIM131 covers Redis and Valkey
        raise NotApplicable
    yield from (_early_ack_finding(store, setting, allowed) for setting in durability_gap.declared)


def _early_ack_finding(store: Datastore, gap: Missing, rpo: float) -> Finding:
    """Return the finding for a setting (`gap`) that acknowledges writes before they are durable."""
    consequence = gap.otherwise
    durable_settings = {str(gap.key): gap.fix, **gap.changes}
    message = f"'{store.label}' must not lose any writes (RPO 0), but with {gap.cause}, {consequence}"
    if rpo:
        message = (
            f"'{store.label}' has an RPO of {show(rpo, 's')} but syncs only {show_every(_sync_interval(store))}. "
            f"With {gap.cause}, {consequence}"
        )
    return Finding(
        at=store,
        field=gap.field,
        message=message,
        summary=f"'{store.label}' can lose acknowledged writes",
        evidence=(Evidence("rpo", rpo, "s"),),
        formula="time between syncs <= rpo",
        remedy="Acknowledge writes only once they are durable: "
        + set_settings(store, durable_settings)
        + "."
        + advise_spare_replica_first(store, durable_settings),
        related=(Related(store, "sets the RPO" if rpo else "allows no data loss", "rpo"),),
    )
