"""Checks for data that has only one copy, which a lost disk or a full memory destroys for good."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.lost_writes import rpo_of
from archlint.analysis.formulas.thresholds import at_least, exceeds
from archlint.analysis.limits.crash_loss import scopes_without_copy
from archlint.analysis.load.callers import calls_to
from archlint.analysis.primitives.cache_entries import memory_of, ttl_of, working_set_of, writes_to
from archlint.analysis.replication.failover import provider_fails_over, spreads_itself
from archlint.analysis.technology import does, runs, runs_itself, technology_of
from archlint.checks.assumed_harm import assume_data_matters, traits_for
from archlint.checks.primitives.intervals import show_every
from archlint.checks.summaries import fitted, fitting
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
    quoted_edit,
    show,
    stated,
)


def _has_rpo_and_backup_interval(store: Datastore | Cache | Broker) -> bool:
    saves = any(stated(store.spec, f"backup.{field}") not in (None, NONE) for field in ("every", "point_in_time"))
    return saves and stated(store.spec, "rpo") is not None


@check(
    "PRM020",
    "replication-below-objective",
    severity=ERROR,
    states=("rpo",),
    applies=_has_rpo_and_backup_interval,
    harm=5,
    when=2,
    traits=(Trait.LOSES_DATA,),
)
def replication_below_objective(store: Datastore | Cache | Broker, analyses: Analyses) -> Iterator[Finding]:
    """A disk failure loses more writes than the RPO allows.

    What it finds: an `rpo` for the loss of an instance or a zone that takes the only copy of the data (`nodes: 1`,
    `replication: none`, `number_of_replicas: 0`, or, with `rpo.zone`, all nodes in that zone), or for damaged data.
    Only the backup is left then. It loses the writes of `backup.point_in_time`, or else of `backup.every`. A longer
    time than the RPO is an error, and a warning where the manifest does not say whether the log is saved. LAW013 judges
    stores that fail over, OPS010 those without a backup.

    Why it matters: the backup works, the restore works, and the orders of the day are gone. Nobody sends them again.

    At 3 AM: the disk is dead and the newest backup is from last night. Keep the disk: a laboratory may read it. Collect
    the writes since then from other systems: mails, the payment provider, logs of requests.

    How to fix: add a copy that each write waits for (`replication`). Against damaged data, save the log continuously
    (`backup.point_in_time`), because a copy repeats the damage.

    When it is wrong: the disk is itself a copy in several zones, and its provider promises that. State the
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
    copied = _is_copied_by_its_provider(store)
    if store.is_replica or (copied and rpo_of(store, "corruption") is None):
        raise NotApplicable
    saved, every = stated(store.spec, "backup.point_in_time"), stated(store.spec, "backup.every")
    if saved is None and technology_of(store) is not None and not runs_itself(store):
        raise Unknown("backup.point_in_time")  # its provider may save the log
    lost_seconds = float(every if saved in (None, NONE) else saved)
    uncovered_scopes = () if copied else scopes_without_copy(store)
    scopes = () if isinstance(uncovered_scopes, Unknown) else _scopes_without_standby(store, uncovered_scopes)
    if "instance" not in scopes and isinstance(store.spec.rpo, int | float):
        scopes = ()  # who writes one figure for a store in one zone thinks of its nodes
    promised = {kind: rpo for kind in (*scopes, "corruption") if (rpo := rpo_of(store, kind)) is not None}
    missed = {kind: rpo for kind, rpo in promised.items() if exceeds(lost_seconds, rpo)}
    if not missed:
        if isinstance(uncovered_scopes, Unknown) and rpo_of(store, "instance") is not None:
            raise uncovered_scopes
        return
    kind = min(missed, key=lambda name: missed[name])
    yield _rpo_finding(store, kind, missed[kind], lost_seconds, certain=saved is not None)


def _is_copied_by_its_provider(store: Datastore | Cache | Broker) -> bool:
    """Return whether the provider keeps copies of the store's data without any stated replication."""
    if spreads_itself(store) or does(store, "shares-its-storage"):
        return True
    # A provider fails over only to a standby that was ordered.
    return provider_fails_over(store) and isinstance(scopes_without_copy(store), Unknown)


def _scopes_without_standby(store: Datastore | Cache | Broker, scopes: tuple[str, ...]) -> tuple[str, ...]:
    """Return the failure scopes that replicas which are separate datastores do not cover.

    Such a replica survives everything but the loss of a zone that it shares with the store.
    """
    copies = [
        replica for replica in store.replicas if isinstance(replica, Datastore) and replica.system is store.system
    ]
    if not copies:
        return scopes
    zones = set(store.spec.zones or ())
    return ("zone",) if len(zones) == 1 and all(set(replica.spec.zones or ()) == zones for replica in copies) else ()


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
    loss = f"'{store.label}' can lose {show(lost, 's')} of writes"
    add_copy = "Add `nodes` in other `zones`, and set `replication.mode` to sync so each write waits for a replica."
    return Finding(
        at=store,
        field=field,
        severity=ERROR if certain else WARNING,
        message=(
            f"{event} loses up to {show(lost, 's')} of writes (everything since the last backup). "
            f"Its RPO is {show(rpo, 's')}"
        ),
        summary=fitting(f"{loss} (RPO {show(rpo, 's')})", loss),
        exposure=lost / rpo if rpo else None,
        evidence=(Evidence("since the last backup", lost, "s"), Evidence("RPO", rpo, "s")),
        formula="backup or log archive interval <= RPO",
        clears=(Clear("backup.point_in_time", rpo, show(rpo, "s"), WARNING),) if rpo else (),
        remedy=save_log if damaged else add_copy,
        related=(Related(store, f"is backed up {show_every(lost)}", "backup"),),
        when=1 if kind in ("zone", "region") else None,
    )


def _holds_only_copy(cache: Cache) -> bool:
    """Return whether the cache has no store behind it, or writes entries back to the store only later."""
    return bool(cache.spec.backed_by == NONE or cache.spec.strategy == "write-back")


@check(
    "PRM115",
    "cache-as-system-of-record",
    severity=ERROR,
    applies=_holds_only_copy,
    harm=4,
    when=4,
    traits=(Trait.LOSES_DATA,),
)
def cache_as_system_of_record(cache: Cache, analyses: Analyses) -> Iterator[Finding]:
    """A cache drops entries that exist nowhere else.

    What it finds: a cache with nothing behind it (`backed_by: none`) that is written, and whose entries in use
    (`memory.working_set`, or `keys` x `entry_size`) need more memory than it has (`memory.size`). Also one whose
    entries expire (`ttl`) before the reservations that are kept in it, and one that writes back later (`write-back`),
    has one copy, and is in front of a store that may lose nothing (`rpo: 0s`). Without sizes: one that a critical flow
    or service needs, and that evicts any key (Memcached, or `maxmemory-policy: allkeys-lru`). It reports nothing for
    `tier: best-effort`.

    Why it matters: a cache that is full drops what was read least. With a store behind it, that is only a miss. Without
    one, a cart, a session or a reservation is lost.

    At 3 AM: users are logged out, and only those who were quiet for an hour. Evictions rise on the dashboard, and
    errors do not. Add memory first.

    How to fix: keep these entries in a store, and use the cache for a copy (`backed_by`). Or give it the memory, and
    let it refuse writes instead of dropping entries.

    When it is wrong: the entries may be lost, such as the counters of a rate limit. State `tier: best-effort`.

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
    room, used = memory_of(cache, analyses.measures), working_set_of(cache)
    if room is None or used is None:
        yield from _eviction_findings(cache, analyses)
        return
    if not exceeds(used, room):
        return
    enough, policy = at_least(used, "B"), analyses.measures.setting(cache, "maxmemory-policy")
    verb = "rejects" if policy is not None and policy.value == "noeviction" else "evicts"
    yield Finding(
        at=cache,
        field="memory.size",
        message=(
            f"'{cache.label}' needs {show(used, 'B')} of memory but has only {show(room, 'B')}, so it {verb} "
            f"{show(1 - room / used, 'fraction')} of its working set. That data exists nowhere else (`backed_by: none`)"
        ),
        summary=fitting(f"'{cache.label}' {verb} data stored nowhere else", f"'{cache.label}' loses data when full"),
        exposure=used / room if room else None,
        evidence=(Evidence("in use", used, "B"), Evidence("memory", room, "B")),
        formula="working set <= memory",
        clears=(Clear("memory.size", enough.value, enough.text, ERROR),),
        remedy=either(
            "Back the cache with a datastore (`backed_by`)",
            "Increase its memory to " + edit("memory.size", enough.text),
        ),
        also_assumes=assume_data_matters(cache),
        traits=traits_for(assume_data_matters(cache)),
        related=(Related(cache, "has no backing datastore", "backed_by"), *related),
    )


def _write_back_findings(cache: Cache, writers: tuple[Related, ...]) -> Iterator[Finding]:
    """Yield a finding if a write-back cache with one copy holds acknowledged writes of a store whose RPO is 0."""
    store, uncovered_scopes = cache.backed_by, scopes_without_copy(cache)
    if (
        not isinstance(store, Datastore)
        or isinstance(uncovered_scopes, Unknown)
        or not uncovered_scopes
        or rpo_of(store, uncovered_scopes[0]) != 0
    ):
        return
    yield Finding(
        at=cache,
        field="strategy",
        message=(
            f"'{cache.label}' acknowledges writes before they reach '{store.label}' (`strategy: write-back`) and "
            f"isn't replicated. A cache failure loses those writes, but '{store.label}' has an RPO of 0s"
        ),
        summary=fitted(f"'{cache.label}' can lose acknowledged writes"),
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
                summary=fitted(f"'{name}' reservations expire too early"),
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
        summary=fitting(f"'{cache.label}' evicts data stored nowhere else", f"'{cache.label}' loses data when full"),
        remedy=either(
            "Back the cache with a datastore (`backed_by`)",
            "Set " + quoted_edit("maxmemory-policy: noeviction", under="settings") + ", and alert on memory usage",
        ),
        related=(Related(cache, "has no backing datastore", "backed_by"),),
    )
