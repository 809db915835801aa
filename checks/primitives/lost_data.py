"""Checks for data that has only one copy, which a lost disk or a full memory destroys for good."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.lost_writes import rpo_of
from archlint.analysis.formulas.thresholds import NEAR, at_least, exceeds, round_up
from archlint.analysis.limits.crash_loss import scopes_without_copy
from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.operations.backups import is_saved_otherwise
from archlint.analysis.operations.derived_data import fills_again, has_a_source
from archlint.analysis.primitives.cache_entries import memory_of, ttl_of, working_set_of, writes_to
from archlint.analysis.replication.failover import provider_fails_over, spreads_itself
from archlint.analysis.technology import does, runs, runs_itself, technology_of
from archlint.checks.findings.assumed_harm import assume_data_matters, traits_for
from archlint.checks.fixes.redundancy import advise_synchronous_replicas
from archlint.checks.primitives.intervals import show_every
from archlint.common.time_units import DAY
from archlint.plugin import (
    ERROR,
    NONE,
    WARNING,
    Broker,
    Cache,
    Clear,
    Datastore,
    Evidence,
    Finding,
    NotApplicable,
    Related,
    Trait,
    Unknown,
    check,
    edit,
    either,
    present,
    quoted_edit,
    show,
    stated,
)

_MOST_LOSS_WITHOUT_RPO = 7 * DAY
"""Weekly backups are a common choice. With longer intervals, a team must declare that it accepts the loss."""


def _backup_may_be_too_rare(store: Datastore | Cache | Broker) -> bool:
    intervals = [present(stated(store.spec, f"backup.{field}")) for field in ("every", "point_in_time")]
    if stated(store.spec, "rpo") is not None:
        return intervals != [None, None]
    return any(interval > _MOST_LOSS_WITHOUT_RPO for interval in filter(None, intervals))


@check(
    "PRM020",
    "replication-below-objective",
    severity=ERROR,
    core=True,
    states=("backup",),
    applies=_backup_may_be_too_rare,
    harm=5,
    when=2,
    traits=(Trait.LOSES_DATA,),
)
def replication_below_objective(store: Datastore | Cache | Broker, analyses: Analyses) -> Iterator[Finding]:
    """A disk failure loses more writes than the RPO allows.

    What it finds: a datastore whose backup is too infrequent for its recovery point objective (`rpo`), when the backup
    is the only way to recover. That applies to data corruption, and to an instance or zone failure that leaves no
    replica: `nodes: 1`, `replication: none`, `number_of_replicas: 0`, or (for `rpo.zone`) all nodes in one zone.

    The data loss window is `backup.point_in_time` if available, and `backup.every` otherwise. A window longer than the
    RPO is an error, or a warning if the manifest doesn't say whether the transaction log is archived. LAW013 checks
    datastores that fail over, and OPS010 checks those without a backup.

    Without an RPO, it is a warning if an unreplicated datastore can lose more than 7 days of writes. That excludes
    data that is only read, can be rebuilt, or has `tier: best-effort`. archlint asks for the RPO of other datastores
    that are backed up less than daily.

    Why it matters: even if the backup and restore both work, every order since the last backup is gone, and nobody will
    resend them.

    At 3 AM: the disk is dead and the latest backup is from last night. Keep the disk, because a data recovery lab may
    be able to read it. Reconstruct the missing writes from other sources, such as emails, the payment provider and
    request logs.

    How to fix: add a synchronous replica (`replication`). Corruption is replicated too, so to recover from that,
    archive the transaction log continuously (`backup.point_in_time`).

    When it is wrong: the provider guarantees that the disk itself is replicated across zones. Declare that with
    `replication`.

    Sources: PostgreSQL documentation, "Continuous Archiving and Point-in-Time Recovery (PITR)",
    https://www.postgresql.org/docs/current/continuous-archiving.html; M. Swanson and others, "Contingency Planning
    Guide for Federal Information Systems", NIST SP 800-34, 2010, section 3.2.1 (recovery point objective).

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {nodes: 1, rpo: 5m, backup: {every: 1d, point_in_time: none}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {nodes: 1, rpo: 5m, backup: {every: 1d, point_in_time: 5m}}
    """
    has_provider_replicas = _is_copied_by_its_provider(store)
    if store.is_replica or (has_provider_replicas and rpo_of(store, "corruption") is None):
        raise NotApplicable
    archive_interval = stated(store.spec, "backup.point_in_time")
    backup_interval = stated(store.spec, "backup.every")
    if archive_interval is None and technology_of(store) is not None and not runs_itself(store):
        raise Unknown("backup.point_in_time")  # its provider may save the log
    lost_seconds = float(backup_interval if archive_interval in (None, NONE) else archive_interval)

    # Find the failures, such as losing a node or a zone, that no replica survives.
    uncovered_scopes = () if has_provider_replicas else scopes_without_copy(store)
    scopes = () if isinstance(uncovered_scopes, Unknown) else _scopes_without_standby(store, uncovered_scopes)
    if "instance" in scopes and rpo_of(store, "instance") is None and rpo_of(store, "corruption") is None:
        if isinstance(store, Datastore) and lost_seconds > _MOST_LOSS_WITHOUT_RPO and _has_original_data(store):
            yield _rare_backup_finding(store, lost_seconds)
        return
    if "instance" not in scopes and isinstance(store.spec.rpo, int | float):
        scopes = ()  # a single RPO on a single-zone store is meant for node failures

    missed_rpos: dict[str, float] = {}
    # Replicas copy corrupted data too, so that always needs the backup.
    for kind in (*scopes, "corruption"):
        rpo = rpo_of(store, kind)
        if rpo is not None and exceeds(lost_seconds, rpo):
            missed_rpos[kind] = rpo
    if not missed_rpos:
        if isinstance(uncovered_scopes, Unknown) and rpo_of(store, "instance") is not None:
            raise uncovered_scopes
        return
    kind = min(missed_rpos, key=lambda name: missed_rpos[name])
    yield _rpo_finding(store, kind, missed_rpos[kind], lost_seconds, certain=archive_interval is not None)


def _is_copied_by_its_provider(store: Datastore | Cache | Broker) -> bool:
    """Return whether the provider keeps replicas of the store's data without any declared replication."""
    if spreads_itself(store) or does(store, "shares-its-storage"):
        return True
    # Managed failover needs a provisioned standby, so assume one only if the replicas are unknown.
    return provider_fails_over(store) and isinstance(scopes_without_copy(store), Unknown)


def _scopes_without_standby(store: Datastore | Cache | Broker, scopes: tuple[str, ...]) -> tuple[str, ...]:
    """Return the failure `scopes` that remain uncovered, counting replicas declared as separate datastores.

    Such a replica survives everything but the loss of a zone that it shares with the store.
    """
    copies = [
        replica for replica in store.replicas if isinstance(replica, Datastore) and replica.system is store.system
    ]
    if not copies:
        return scopes
    zones = set(store.spec.zones or ())
    all_in_one_zone = len(zones) == 1 and all(set(replica.spec.zones or ()) == zones for replica in copies)
    return ("zone",) if all_in_one_zone else ()


def _rpo_finding(store: Datastore | Cache | Broker, kind: str, rpo: float, lost: float, *, certain: bool) -> Finding:
    """Return the finding for a store that can lose `lost` seconds of writes, which is more than its RPO."""
    damaged = kind == "corruption"
    if damaged:
        event = f"Restoring '{store.label}' after data corruption or deletion"
    elif kind == "zone":
        event = f"'{store.label}' has all its replicas in one zone, so a zone failure"
    else:
        event = f"'{store.label}' isn't replicated, so a {'disk' if kind == 'instance' else kind} failure"
    field = "backup.point_in_time" if damaged else "replication"
    save_log = (
        "Enable continuous log archiving for point-in-time recovery ("
        + quoted_edit(f"backup.point_in_time: {show(rpo, 's')}")
        + ")."
    )
    return Finding(
        at=store,
        field=field,
        severity=ERROR if certain else WARNING,
        message=(
            f"{event} loses up to {show(lost, 's')} of writes (everything since the last backup). "
            f"Its RPO is {show(rpo, 's')}"
        ),
        summary=f"'{store.label}' can lose {show(lost, 's')} of writes (RPO {show(rpo, 's')})",
        exposure=lost / rpo if rpo else None,
        evidence=(Evidence("since the last backup", lost, "s"), Evidence("RPO", rpo, "s")),
        formula="backup or log archive interval <= RPO",
        clears=(Clear("backup.point_in_time", rpo, show(rpo, "s"), WARNING),) if rpo else (),
        remedy=save_log if damaged else advise_synchronous_replicas(store),
        related=(Related(store, f"is backed up {show_every(lost)}", "backup"),),
        when=1 if kind in ("zone", "region") else None,
    )


def _has_original_data(store: Datastore) -> bool:
    """Return whether the store may get writes that matter, and that can't be recovered from elsewhere."""
    calls = list(calls_to(store))
    # Deployment files show only some of the calls.
    is_only_read = bool(calls) and not store.is_imported and not any(call.may_write for call in calls)
    if is_only_read and not stated(store.spec, "load.writes"):
        return False
    is_recoverable = has_a_source(store) or fills_again(store) or is_saved_otherwise(store)
    return not is_recoverable and store.spec.tier != "best-effort"


def _rare_backup_finding(store: Datastore, lost: float) -> Finding:
    """Return the finding for an unreplicated store without an RPO, which can lose `lost` seconds of writes."""
    window = show(lost, "s")
    field = "backup.point_in_time" if present(stated(store.spec, "backup.point_in_time")) else "backup.every"
    return Finding(
        at=store,
        field=field,
        severity=WARNING,
        message=(
            f"'{store.label}' isn't replicated, so a disk failure loses up to {window} of writes "
            "(everything since the last backup)"
        ),
        summary=f"'{store.label}' can lose {window} of writes",
        exposure=lost / _MOST_LOSS_WITHOUT_RPO,
        evidence=(Evidence("since the last backup", lost, "s"),),
        remedy=f"Back up '{store.label}' daily (" + quoted_edit(f"{field}: 1d") + ").",
        assumes=f"losing over {show(_MOST_LOSS_WITHOUT_RPO, 's')} of writes is harmful. If not, set `rpo: {window}`",
        traits=(Trait.ASSUMED_HARM,),
    )


def _holds_only_copy(cache: Cache) -> bool:
    """Return whether the cache has no store behind it, or writes entries back to the store only later."""
    return bool(cache.spec.backed_by == NONE or cache.spec.strategy == "write-back")


@check(
    "PRM115",
    "cache-as-system-of-record",
    severity=ERROR,
    core=True,
    applies=_holds_only_copy,
    harm=4,
    when=4,
    traits=(Trait.LOSES_DATA,),
)
def cache_as_system_of_record(cache: Cache, analyses: Analyses) -> Iterator[Finding]:
    """A cache can lose data that isn't stored anywhere else.

    What it finds: a cache that receives writes and has no backing datastore (`backed_by: none`), if any of these is
    true:

    - Its working set (`memory.working_set`, or `keys` x `entry_size`) exceeds `memory.size`.
    - Its entries expire (`ttl`) before the reservations stored in them do.
    - Its sizes aren't set, a critical flow or service needs it, and it can evict any key (Memcached, or
      `maxmemory-policy: allkeys-lru`).

    It also reports an unreplicated `write-back` cache in front of a datastore that must not lose writes (`rpo: 0s`).
    Nothing is reported for `tier: best-effort`.

    Why it matters: a full cache evicts its least-used entries. With a backing datastore, that only causes a miss.
    Without one, you lose a cart, a session or a reservation.

    At 3 AM: users are logged out, but only those who were idle for an hour. The dashboard shows evictions rising while
    errors stay flat. Add memory first.

    How to fix: keep the data in a datastore and cache only a copy (`backed_by`). Or add enough memory, and configure
    the cache to reject writes instead of evicting entries.

    When it is wrong: losing entries is acceptable, as with rate limit counters. Set `tier: best-effort`.

    Sources: Redis documentation, "Key eviction", https://redis.io/docs/latest/develop/reference/eviction/; memcached
    documentation, "User internals" (least recently used items are dropped), https://docs.memcached.org/userguide/.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {calls: [{to: carts, access: write}]}}
        caches: {carts: {backed_by: none, memory: {size: 8GB, working_set: 12GB}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {calls: [{to: carts, access: write}]}}
        caches: {carts: {backed_by: none, memory: {size: 16GB, working_set: 12GB}}}
    """
    writers = writes_to(cache) or [call for call in calls_to(cache) if call.access is None]
    related = tuple(Related(writer, "writes here") for writer in writers[:1])
    has_reservations = any(
        reservation.store == cache.name for reservation in cache.system.manifest.reservations.values()
    )
    if not (writers or has_reservations or stated(cache.spec, "load.writes")) or cache.spec.tier == "best-effort":
        raise NotApplicable
    if cache.spec.strategy == "write-back":
        yield from _write_back_findings(cache, related)
        return
    yield from _early_expiry_findings(cache)

    size = memory_of(cache, analyses.measures)
    used = working_set_of(cache)
    if size is None or used is None:
        yield from _eviction_findings(cache, analyses)
        return
    if not exceeds(used, size):
        return

    enough = at_least(used, "B")
    policy = analyses.measures.setting(cache, "maxmemory-policy")
    verb = "rejects" if policy is not None and policy.value == "noeviction" else "evicts"
    yield Finding(
        at=cache,
        field="memory.size",
        message=(
            f"'{cache.label}' needs {show(used, 'B')} of memory but has only {show(size, 'B')}, so it {verb} "
            f"{show(1 - size / used, 'fraction')} of its working set. That data exists nowhere else (`backed_by: none`)"
        ),
        summary=f"'{cache.label}' {verb} data stored nowhere else",
        exposure=used / size if size else None,
        evidence=(Evidence("in use", used, "B"), Evidence("memory", size, "B")),
        formula="working set <= memory",
        clears=(Clear("memory.size", enough.value, enough.text, ERROR),),
        remedy=either(
            "Back the cache with a datastore (`backed_by`)",
            "Increase its memory to " + edit("memory.size", round_up(used / NEAR, "B").text),
        ),
        also_assumes=assume_data_matters(cache),
        traits=traits_for(assume_data_matters(cache)),
        related=(Related(cache, "has no backing datastore", "backed_by"), *related),
    )


def _write_back_findings(cache: Cache, writers: tuple[Related, ...]) -> Iterator[Finding]:
    """Yield a finding if a write-back cache with one copy holds acknowledged writes of a store whose RPO is 0."""
    store = cache.backed_by
    uncovered_scopes = scopes_without_copy(cache)
    if not isinstance(store, Datastore) or isinstance(uncovered_scopes, Unknown):
        return
    if not uncovered_scopes or rpo_of(store, uncovered_scopes[0]) != 0:
        return
    yield Finding(
        at=cache,
        field="strategy",
        message=(
            f"'{cache.label}' acknowledges writes before they reach '{store.label}' (`strategy: write-back`) and "
            f"isn't replicated. A cache failure loses those writes, but '{store.label}' has an RPO of 0s"
        ),
        summary=f"'{cache.label}' can lose acknowledged writes",
        remedy=either(
            f"Write to '{store.label}' before acknowledging (" + quoted_edit("strategy: write-through") + ")",
            "Add a cache replica",
        ),
        related=(Related(store, "allows no data loss", "rpo"), *writers),
    )


def _early_expiry_findings(cache: Cache) -> Iterator[Finding]:
    """Yield a finding for each reservation that lasts longer than the TTL of the cache that holds it."""
    ttl = ttl_of(cache)
    for name, reservation in cache.system.manifest.reservations.items():
        if (
            reservation.store != cache.name
            or not isinstance(ttl, int | float)
            or not isinstance(reservation.ttl, int | float)
        ):
            continue
        if exceeds(reservation.ttl, ttl):
            yield Finding(
                at=cache,
                field="ttl",
                message=(
                    f"'{cache.label}' expires entries after {show(ttl, 's')}, but must hold '{name}' reservations for "
                    f"{show(reservation.ttl, 's')}, so an item reserved by one user can be sold to another"
                ),
                summary=f"'{name}' reservations expire too early",
                exposure=reservation.ttl / ttl if ttl else None,
                evidence=(Evidence("entry kept", ttl, "s"), Evidence("reservation", reservation.ttl, "s")),
                formula="cache ttl >= reservation ttl",
                clears=(Clear("ttl", reservation.ttl, show(reservation.ttl, "s"), ERROR),),
                remedy=either(
                    "Raise `ttl` to " + edit("ttl", show(reservation.ttl, "s")), "Keep reservations in a datastore"
                ),
                key=name,
            )


def _eviction_findings(cache: Cache, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if a cache with the only copy of critical data evicts any entry when its memory is full."""
    policy = analyses.measures.setting(cache, "maxmemory-policy")
    evicts = runs(cache, "memcached") if policy is None else str(policy.value).startswith("allkeys")
    if analyses.tiers.critical(cache) is None or not evicts:
        raise NotApplicable
    yield Finding(
        at=cache,
        field=policy.field if policy else "backed_by",
        severity=WARNING,
        message=(
            f"'{cache.label}' has the only copy of critical data (`backed_by: none`), but can evict any entry when its "
            f"memory is full (`{policy.value if policy else 'memcached'}`)"
        ),
        summary=f"'{cache.label}' evicts data stored nowhere else",
        remedy=either(
            "Back the cache with a datastore (`backed_by`)",
            "Set " + quoted_edit("maxmemory-policy: noeviction", under="settings") + ", and alert on memory usage",
        ),
        related=(Related(cache, "has no backing datastore", "backed_by"),),
    )
