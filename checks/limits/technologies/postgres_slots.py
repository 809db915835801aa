"""PostgreSQL: replication slots, which keep the log until their reader has confirmed it."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import at_most, exceeds
from archlint.analysis.limits.measures.members import change_readers
from archlint.analysis.settings.configuration import size, time
from archlint.analysis.technology import does, is_postgresql
from archlint.checks.fixes.wal_limits import KEPT, KEPT_SINCE, free_disk_bytes, is_too_old_for_limit, set_wal_limit
from archlint.common.phrases import listed_names
from archlint.common.time_units import MINUTE
from archlint.fix import manual_step
from archlint.plugin import (
    INFO,
    WARNING,
    Clear,
    Datastore,
    Evidence,
    Finding,
    NotApplicable,
    Remedy,
    Unknown,
    check,
    show,
)

FORGOTTEN = "idle_replication_slot_timeout"

MEBIBYTE = 2.0**20
"""The unit of bare sizes in the server's configuration."""


@check("LIM121", "postgres-slots", severity=WARNING, applies=is_postgresql, harm=4, when=2)
def postgres_slots(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """An inactive replication slot can fill up PostgreSQL's disk.

    What it finds: a database with a replication slot and no limit on how much write-ahead log (WAL) the slot retains.
    Each of these uses a slot:

    - a service that publishes the database's changes `via: cdc`
    - a caller that runs Debezium or has a slot in its settings (`slot.name`, `replication_slot`)
    - a standby with `primary_slot_name`

    A projection of the database may also use a slot, but on its own is reported as info. A slot on Aurora is reported
    as info too, because Aurora's storage grows with the WAL.

    Nothing is reported if `idle_replication_slot_timeout` is set, or if `max_slot_wal_keep_size` is below the free disk
    space. The latter defaults to -1 (unlimited).

    Why it matters: PostgreSQL retains WAL until every slot's consumer has confirmed it. If a connector is stopped,
    renamed or forgotten, WAL keeps piling up. Hours or weeks later, the primary's disk fills up and PostgreSQL shuts
    down.

    At 3 AM: you see "PANIC: could not write to file pg_wal: No space left on device". Find the slot with
    `active = false` in pg_replication_slots and drop it. Its consumer will then need a new snapshot. Never delete files
    in pg_wal.

    How to fix: set `max_slot_wal_keep_size` below the free disk space, but high enough to cover the consumer's longest
    outage. Add alerts on wal_status and safe_wal_size.

    When it is wrong: an operator or job drops slots that fall behind. Declare its size threshold as
    `max_slot_wal_keep_size`.

    Sources: PostgreSQL Global Development Group, PostgreSQL Documentation, section 19.6.1, "Sending Servers"
    (max_slot_wal_keep_size, idle_replication_slot_timeout), 2025,
    https://www.postgresql.org/docs/current/runtime-config-replication.html; section 26.2.6, "Replication Slots",
    https://www.postgresql.org/docs/current/warm-standby.html; Debezium, "PostgreSQL connector" (WAL disk space
    consumption), 2025, https://debezium.io/documentation/reference/stable/connectors/postgresql.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          capture: {technology: debezium, calls: [{to: orders, access: read}]}
        datastores:
          orders: {technology: postgresql@16, settings: {max_slot_wal_keep_size: -1}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          capture: {technology: debezium, calls: [{to: orders, access: read}]}
        datastores:
          orders: {technology: postgresql@16, settings: {max_slot_wal_keep_size: 100GB}}
    """
    subject = analyses.measures.subject(store)
    slot_count = next(iter(analyses.measures.of(store, "replication_slots")), None)
    if subject is None or slot_count is None or isinstance(slot_count, Unknown):
        raise NotApplicable
    if not slot_count.value:
        if slot_count.missing:
            raise Unknown(*slot_count.missing)
        raise NotApplicable

    idle_timeout = analyses.measures.setting(store, FORGOTTEN)
    # PostgreSQL then invalidates idle replication slots itself.
    if idle_timeout is not None and (time(idle_timeout.value, MINUTE) or 0) > 0:
        return
    wal_limit_setting = analyses.measures.setting(store, KEPT)
    wal_limit = None if wal_limit_setting is None else size(wal_limit_setting.value, MEBIBYTE)
    if wal_limit_setting is not None and wal_limit is None:
        raise Unknown(wal_limit_setting.field)
    free = free_disk_bytes(store)
    # A negative limit means unlimited.
    if wal_limit is not None and wal_limit >= 0 and (free is None or not exceeds(wal_limit, free)):
        return

    readers = change_readers(subject)
    if store.spec.size is None and (wal_limit is None or wal_limit < 0):
        free = None  # with an unknown data size, this is the whole disk, so don't show it as free space
    # A projection may be fed by something other than a replication slot.
    certain_readers = [name for name in readers if name not in store.system.manifest.projections]
    names = certain_readers or readers
    slot = f"the replication slot used by {listed_names(names)}" if names else "its standbys' replication slots"
    all_readers_are_guessed = len(readers) >= slot_count.value and not certain_readers
    if wal_limit_setting is None and all_readers_are_guessed:
        condition = f"If {listed_names(readers, 'or')} reads from a replication slot"
        finding = _slot_finding(store, int(slot_count.value), "that slot", wal_limit, free)
        yield replace(finding, severity=INFO, message=f"{condition}, {finding.message}")
    else:
        yield _slot_finding(store, int(slot_count.value), slot, wal_limit, free)


def _slot_finding(store: Datastore, slot_count: int, slot: str, wal_limit: float | None, free: float | None) -> Finding:
    """Return the finding that a stalled replication slot can retain more WAL than the disk has `free`.

    `wal_limit` is in bytes: None if it is unset, and negative for unlimited.
    """
    is_old_release = is_too_old_for_limit(store)
    is_bounded = wal_limit is not None and wal_limit >= 0
    rows = [Evidence("slots", slot_count)]
    if free is not None:
        rows.append(Evidence("free on disk", free, "B"))
    if is_bounded:
        rows.append(Evidence("a slot may keep", wal_limit or 0.0, "B"))
        kept_text = (
            f"up to {show(wal_limit or 0.0, 'B')} of WAL for {slot}, but only {show(free or 0.0, 'B')} of disk is free"
        )
    else:
        space = f", and {show(free, 'B')} of disk is free" if free is not None else ""
        kept_text = f"unlimited WAL for {slot}{space}"
    storage_grows = does(store, "shares-its-storage") and free is None
    field = "technology" if is_old_release else f"settings.{KEPT}"
    safe = at_most(free, "B") if is_bounded and free else None
    return Finding(
        at=store,
        field=field,
        severity=INFO if storage_grows else None,
        message=f"'{store.label}' retains {kept_text}. If a slot's reader stops, "
        + ("storage and costs keep growing" if storage_grows else "the disk fills up"),
        summary=f"a stalled replication slot can {'bloat' if storage_grows else 'fill up'} '{store.label}'",
        exposure=wal_limit / free if is_bounded and wal_limit and free else None,
        evidence=tuple(rows),
        formula="max WAL per slot > free disk space" if is_bounded else "",
        clears=(Clear(field, safe.value, str(int(safe.value / MEBIBYTE)) + "MB", WARNING),) if safe else (),
        remedy=_slot_remedy(store, free, is_old_release=is_old_release),
        unstated="" if wal_limit is not None or is_old_release else field,
    )


def _slot_remedy(store: Datastore, free: float | None, *, is_old_release: bool) -> Remedy:
    if is_old_release:
        return manual_step(
            f"Upgrade to PostgreSQL {KEPT_SINCE} or later, and set `{KEPT}`. Until then, drop lagging slots.",
            changes="technology",
        )
    basis = "at most half the free disk space" if free else "or less if the disk doesn't have that much free"
    return (
        "Cap the WAL that a slot can retain: "
        + set_wal_limit(store, free)
        + f" ({basis}). Alert on inactive slots, because a reader that lags past the cap needs a full resync."
    )
