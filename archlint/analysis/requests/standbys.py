"""Finds the components that the `failover` of a component names."""

from __future__ import annotations

from archlint.system.elements import Component


def failover_targets(component: Component) -> tuple[Component, ...]:
    """Return the components that take over when this one is lost as a whole."""
    return _targets_of_edges(component, "failover_to")


def failover_controllers(component: Component) -> tuple[Component, ...]:
    """Return the components that decide on this one's failover, and execute it."""
    return _targets_of_edges(component, "failover_controller")


def _targets_of_edges(component: Component, kind: str) -> tuple[Component, ...]:
    return tuple([edge.targets[0] for edge in component.outgoing if edge.kind == kind])
