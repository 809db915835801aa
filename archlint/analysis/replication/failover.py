"""Finds what replaces a lost node or component: its technology, its provider, or another component."""

from __future__ import annotations

from archlint.analysis.load.instances import zones
from archlint.analysis.memo import once
from archlint.analysis.replication.counts import least_instances
from archlint.analysis.settings.switches import disabled_failover, may_be_switched_off, switched_off
from archlint.analysis.technology import behaves
from archlint.analysis.values import Known
from archlint.system.elements import NONE, Component, stated, works
lazy from archlint.analysis.geography.gravity import Geography

_BEYOND_REGION = ("region", "provider", "account")


def spreads_itself(component: Component) -> bool:
    """Return whether the component's provider runs it across the zones of a region."""
    return behaves(component, "spreads-over-zones")


def coordinates(component: Component) -> bool:
    """Return whether the component keeps small data that all components share: addresses, settings, locks."""
    return stated(component.spec, "model") == "coordination" or behaves(component, "coordinates")


def provider_fails_over(component: Component) -> bool:
    """Return whether the provider replaces a lost leader with another node, across zones, and fences the old one."""
    has_standby = stated(component.spec, "replication.mode") != "async" and behaves(component, "replaces-its-leader")
    can_fail_over = has_standby or behaves(component, "promotes-a-replica")
    return can_fail_over and switched_off(component, "failover") is None


def fails_over_itself(component: Component) -> bool:
    """Return whether a lost leader is replaced automatically, without a declared `failover`. Never for one node."""
    nodes = least_instances(component)
    has_others = not isinstance(nodes, Known) or nodes.value > 1
    if not has_others:
        return False
    if provider_fails_over(component):
        return True
    return behaves(component, "fails-over") and switched_off(component, "failover") is None


def may_lack_its_standby(component: Component) -> bool:
    """Return whether the provider's failover is only assumed, because the other nodes may be mere read replicas."""
    if stated(component.spec, "failover") is not None or stated(component.spec, "replication.mode") == "sync":
        return False
    nodes = stated(component.spec, "nodes")
    has_others = isinstance(nodes, int) and nodes > 1
    return has_others and provider_fails_over(component) and may_be_switched_off(component, "failover")


def is_automatic(component: Component) -> bool | None:
    """Return whether the component fails over automatically, or None if that is not known.

    A failover that failed its last test counts as manual.
    """
    failover = stated(component.spec, "failover")
    if failover is not None and not works(failover):
        return False
    if disabled_failover(component):
        return False
    automatic: bool | None = stated(component.spec, "failover.automatic")
    return True if automatic is None and fails_over_itself(component) else automatic


@once
def has_two_failovers(component: Component) -> bool:
    """Return whether nodes of one region replace each other automatically, and `failover` describes a wider switch.

    That is declared as `failover.within_region`, or the technology does it.
    """
    failover = stated(component.spec, "failover")
    if failover in (None, NONE) or switched_off(component, "failover"):
        return False
    if stated(failover, "within_region") is None:
        is_manual_move = failover.automatic is False and stated(failover, "scope") in _BEYOND_REGION
        describes_wider_switch = stated(failover, "to") or is_manual_move
        if not describes_wider_switch or not fails_over_itself(component):
            return False
    nodes = least_instances(component)
    # An in-region failover needs a region with at least two nodes.
    return not isinstance(nodes, Known) or nodes.value > max(1, _count_regions(component))


def fails_over_within_region(component: Component, lost: str) -> bool:
    """Return whether the component has an in-region and a wider failover, and the former covers a loss like "zone"."""
    if not has_two_failovers(component) or lost in _BEYOND_REGION:
        return False
    loses_its_only_zone = lost == "zone" and len(zones(component)) == 1
    return not loses_its_only_zone


def _count_regions(component: Component) -> int:
    return len(Geography(component.system.workspace).regions(component))
