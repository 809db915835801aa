"""Adds persistence to a replicated Redis or Valkey setup.

A primary that restarts before a failover keeps its role, and its replicas copy whatever it loaded from disk. See
"Safety of replication when master has persistence turned off", https://valkey.io/topics/replication/.
"""

from __future__ import annotations

from msgspec.structs import replace

from archlint.analysis.machines import is_managed
from archlint.analysis.replication.documented_setups import Setup
from archlint.analysis.settings.configuration import Setting, flag
from archlint.analysis.settings.stated_settings import StatedSettings
from archlint.analysis.technology import known_technology, runs
from archlint.plugin import NONE, Cache, Component, stated

_INSTRUCTION = ". Give each node an append-only file on a persistent disk"


def with_persistence(store: Component, setup: Setup) -> Setup:
    """Return the setup with what the store lacks to keep its data through a restart of the primary."""
    if not runs(store, "redis", "valkey") or is_managed(store) or not _needs_persistence(store):
        return setup
    fields = []
    append_only = _setting(store, "appendonly")
    if append_only is None or not flag(append_only.value):
        fields.append("settings: {appendonly: yes}")
    if stated(store.spec, "disk.persistent") is False:
        fields.append("disk: {persistent: true}")
    if not fields:
        return setup
    return replace(setup, instruction=setup.instruction + _INSTRUCTION, fields=(*setup.fields, *fields))


def _needs_persistence(store: Component) -> bool:
    """Return False for a cache that refills from a datastore, or that keeps its default snapshots."""
    if not isinstance(store, Cache):
        return True
    if store.backed_by is not None:
        return False
    holds_only_copy = stated(store.spec, "backed_by") == NONE
    # With neither setting, Redis takes its default snapshots.
    return holds_only_copy or _setting(store, "save", "appendonly") is not None


def _setting(store: Component, *keys: str) -> Setting | None:
    technology = known_technology(store)
    return None if technology is None else StatedSettings().find(store, technology, *keys)
