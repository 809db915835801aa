"""Classifies how redundantly a component is deployed, in the terms that SLAs use."""

from __future__ import annotations

from archlint.analysis.load.instances import zones
from archlint.analysis.machines import has_nodes
from archlint.analysis.replication.counts import least_instances, replication_of
from archlint.analysis.replication.failover import has_two_failovers, provider_fails_over, spreads_itself
from archlint.analysis.settings.switches import switched_off
from archlint.analysis.technology import behaves, mode_of, runs
from archlint.analysis.values import Known
from archlint.system.elements import NONE, Cache, Component, Datastore, stated
lazy from archlint.knowledge.technology import Deployment

_MULTI_AZ_NAMES = frozenset({"multi-az", "multi-az-cluster", "zone-redundant"})
_WITHIN_A_ZONE = ("instance", "host")


def deployment_of(component: Component) -> Deployment | None:
    """Return the component's deployment by its tier, nodes, standby and zones, or None if they don't tell."""
    names = {str(stated(component.spec, "settings.tier")), mode_of(component)}
    if names & _MULTI_AZ_NAMES:
        return "multi-az"
    if "single-az" in names or _lacks_redundancy(component):
        return "single-az"
    zone_count = len(zones(component))
    if zone_count > 1:
        return "multi-az"
    if _has_managed_standby(component):
        # Providers put the standby in another zone by default.
        is_local = zone_count == 1 or stated(component.spec, "failover.scope") in _WITHIN_A_ZONE
        return "same-zone-standby" if is_local else "multi-az"
    if zone_count == 1:
        return "single-az"
    return "multi-az" if spreads_itself(component) else None


def _lacks_redundancy(component: Component) -> bool:
    """Return whether no other node is ready to take over, however many zones are listed."""
    if spreads_itself(component) or not has_nodes(component):
        return False
    nodes = least_instances(component)
    if isinstance(nodes, Known) and nodes.value <= 1:
        return True
    # Memcached has no standbys: its clients use the remaining nodes.
    return isinstance(component, Datastore | Cache) and not runs(component, "memcached") and _lacks_standby(component)


def _lacks_standby(store: Component) -> bool:
    """Return whether the store has no replica, or only replicas that its provider doesn't promote."""
    if replication_of(store).most_copies == 1:
        return True
    if switched_off(store, "failover"):
        return True
    if has_two_failovers(store):
        return False  # nodes within a region replace each other, whatever `failover` says about other regions
    if not provider_fails_over(store):
        return behaves(store, "replaces-its-leader")  # such a provider only fails over to a synchronous standby
    return stated(store.spec, "failover") == NONE or stated(store.spec, "failover.automatic") is False


def _has_managed_standby(component: Component) -> bool:
    """Return whether the manifest shows a second node that the provider fails over to."""
    if not has_nodes(component) or not provider_fails_over(component):
        return False
    if stated(component.spec, "replication.mode") == "sync" or stated(component.spec, "failover.automatic"):
        return True
    nodes = least_instances(component)
    return isinstance(nodes, Known) and nodes.value > 1
