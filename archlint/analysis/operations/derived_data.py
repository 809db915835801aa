"""Finds stores whose data can be recovered without a backup."""

from __future__ import annotations

from typing import Any

from archlint.analysis.technology import behaves
from archlint.system.elements import NONE, Component, Datastore, stated


def fills_again(store: Datastore) -> bool:
    """Return whether the store's data is usually rebuilt or measured again, as derived or monitoring data is."""
    operations = store.system.manifest.operations
    monitoring = None if operations is None else operations.monitoring
    monitoring_hosts = stated(monitoring, "runs_on") if monitoring not in (None, NONE) else None
    hosts_monitoring = store.name in (monitoring_hosts if isinstance(monitoring_hosts, list) else ())
    is_only_monitoring = hosts_monitoring and not store.incoming_calls
    return is_only_monitoring or behaves(store, "holds-derived-data")


def has_a_source(store: Component) -> bool:
    """Return whether the store is declared to be a replica of another, or a projection that can be rebuilt."""
    return stated(store.spec, "replica_of") is not None or bool(rebuilds_of(store))


def rebuilds_of(store: Component) -> list[Any]:
    """Return the rebuildable projections that fill the store."""
    names = {store.name, f"{store.system.name}/{store.name}"}
    return [
        projection
        for projection in store.system.manifest.projections.values()
        if projection.to in names and projection.rebuildable is True
    ]
