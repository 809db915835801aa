"""Finds what replaces a lost node or component: its technology, its provider, or another component."""

from __future__ import annotations

from archlint.analysis.replication.counts import least_instances
from archlint.analysis.technology import behaves
from archlint.analysis.values import Known
from archlint.system.elements import Component, stated, works


def spreads_itself(component: Component) -> bool:
    """Return whether the component's provider runs it across the zones of a region."""
    return behaves(component, "spreads-over-zones")


def coordinates(component: Component) -> bool:
    """Return whether the component keeps small data that all components share: addresses, settings, locks."""
    return stated(component.spec, "model") == "coordination" or behaves(component, "coordinates")


def provider_fails_over(component: Component) -> bool:
    """Return whether the provider replaces a lost leader with another node, across zones, and fences the old one."""
    if behaves(component, "promotes-a-replica"):
        return True
    return stated(component.spec, "replication.mode") != "async" and behaves(component, "replaces-its-leader")


def fails_over_itself(component: Component) -> bool:
    """Return whether a lost leader is replaced automatically, without a stated `failover`. Never for one node."""
    nodes = least_instances(component)
    has_others = not isinstance(nodes, Known) or nodes.value > 1
    return has_others and (provider_fails_over(component) or behaves(component, "fails-over"))


def is_automatic(component: Component) -> bool | None:
    """Return whether the component's failover needs nobody, or None if that is not known.

    A failover that failed its last test counts as manual.
    """
    failover = stated(component.spec, "failover")
    if failover is not None and not works(failover):
        return False
    automatic: bool | None = stated(component.spec, "failover.automatic")
    return True if automatic is None and fails_over_itself(component) else automatic
