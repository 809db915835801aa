"""Finds the mode and the pools of a pooler. In session mode, each open client connection holds one to the store."""

from __future__ import annotations

import math

from archlint.analysis.load.connections.callers import calls_at, opened_by
from archlint.analysis.settings.configuration import named_setting
from archlint.analysis.settings.meanings import counts_for, defaults_of, seconds_in, setting_for
from archlint.analysis.technology import known_technology
from archlint.system.elements import Call, Component, present, stated


def stated_pool_mode(pooler: Component) -> str | None:
    """Return the pool mode that the pooler declares in its field or its settings, or None."""
    # A pooler that is declared as a service has no field for the mode, only settings.
    setting = named_setting(pooler, "pool_mode", "pgbouncer_pool_mode")
    return stated(pooler.spec, "pool_mode") or (None if setting is None else str(setting.value).lower())


def pool_mode(pooler: Component) -> str | None:
    """Return the pooler's declared mode, or its technology's default, or None."""
    default = defaults_of(pooler).get("pool_mode")
    return stated_pool_mode(pooler) or (None if default is None else str(default))


def keeps_sessions(pooler: Component) -> bool:
    """Return whether the pooler runs in session mode."""
    # Only trust the default mode if other `settings` are listed. Most users who list none have changed it.
    return pool_mode(pooler) == "session" and bool(stated_pool_mode(pooler) or stated(pooler.spec, "settings"))


def sessions_of_a_node(pooler: Component) -> int | None:
    """Return how many database connections one pooler node opens: the configured size, or the default."""
    technology = known_technology(pooler)
    size_keys = {key.key for key in technology.settings if key.means == "pooled-connections"} if technology else set()
    defaults = (
        int(default.value) for default in (technology.defaults if technology else ()) if default.key in size_keys
    )
    return opened_by(pooler) or next(defaults, None)


def server_pools(pooler: Component) -> list[tuple[list[Call], int]]:
    """Return the pooler's server-side pools, each as the calls that share it and its size per node.

    `connections.max` limits all databases together. The pool size in the settings, or its default, is per database.
    """
    calls = [call for call in calls_at(pooler) if call.spec.phase == "runtime"]
    total = present(stated(pooler.spec, "connections.max"))
    pools = [(calls, total)] if total else []
    if total and not counts_for("pooled-connections", pooler):
        return pools
    per_database = sessions_of_a_node(pooler)
    if not per_database:
        return pools
    for targets in dict.fromkeys(call.targets for call in calls):
        database_calls = [call for call in calls if call.targets == targets]
        pools.append((database_calls, per_database))
    return pools


def wait_for_a_connection(pooler: Component) -> float:
    """Return how many seconds a query may wait for a connection before it is rejected, or infinity if unset."""
    return seconds_in(setting_for("pooled-wait", pooler)) or math.inf
