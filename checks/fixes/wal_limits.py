"""Writes the advice to limit the WAL that PostgreSQL keeps for a replication slot."""

from __future__ import annotations

from archlint.analysis.formulas.thresholds import round_down
from archlint.analysis.limits.disks import share_of_a_node
from archlint.analysis.settings.configuration import named_setting
from archlint.analysis.technology import is_postgresql, release_of
from archlint.checks.fixes.settings import set_settings
from archlint.plugin import Component, Datastore, Fix, Remedy, stated

KEPT = "max_slot_wal_keep_size"
KEPT_SINCE = 13
"""The first release of PostgreSQL that has this setting."""
USUAL_KEPT = "50GB"
"""The advised limit where the free space is not known."""


def free_disk_bytes(store: Datastore) -> float | None:
    """Return an upper bound of the free bytes on one node's disk, or None if the disk size isn't set."""
    disk = stated(store.spec, "disk.size")
    data = stated(store.spec, "size")
    return None if disk is None else max(0.0, disk - (data or 0.0) * share_of_a_node(store))


def is_too_old_for_limit(store: Component) -> bool:
    release = release_of(store)
    if not release:
        return False
    return release[0] < KEPT_SINCE


def set_wal_limit(store: Component, free: float | None) -> Fix:
    """Return the instruction to cap a replication slot at half of the `free` bytes, without a period."""
    return set_settings(store, {KEPT: round_down(free / 2, "B").text if free else USUAL_KEPT})


def limit_new_slot(store: Component) -> Remedy:
    """Return the clause that caps a new replication slot, or "" if a cap is unsupported or already set."""
    if not isinstance(store, Datastore) or not is_postgresql(store):
        return ""
    if is_too_old_for_limit(store) or named_setting(store, KEPT):
        return ""
    return ", and limit how much WAL the replication slot can retain: " + set_wal_limit(store, free_disk_bytes(store))
