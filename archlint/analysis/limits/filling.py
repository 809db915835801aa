"""Fills the fields that settings state. A system without settings imports nothing for it."""

from __future__ import annotations

from archlint.knowledge.catalogue import Catalogue
from archlint.system.elements import Broker, Cache, Component, Datastore, Topic, stated
from archlint.system.workspace import Workspace
lazy from archlint.analysis.limits.configured_fields import fill_from_logical_stores, fill_from_settings
lazy from archlint.analysis.replication.unmet import correct_declarations

_REDUNDANCY_FIELDS = (
    "replication.mode",
    "replication.factor",
    "replication.write_quorum",
    "replication.members",
    "failover.automatic",
)


def read_settings(workspace: Workspace, catalogue: Catalogue) -> None:
    """Fill the missing fields of all components from their settings and their logical stores, in place.

    Then correct the declarations that a technology can't meet.
    """
    components = [component for system in workspace.systems.values() for component in system.components.values()]
    configured = [component for component in components if getattr(component.spec, "settings", None)]
    if configured:
        fill_from_settings(configured, catalogue)
    hosted = [
        component for component in components if isinstance(component, Datastore | Cache) and component.spec.runs_on
    ]
    if hosted:
        fill_from_logical_stores(hosted)
    if replicated := list(filter(declares_redundancy, components)):
        correct_declarations(replicated)


def declares_redundancy(component: Component) -> bool:
    """Return whether a manifest declares replication or failover for a datastore, cache, broker or topic."""
    spec = component.as_written
    if isinstance(component, Topic):
        return bool(spec.replication_factor) and not component.has_imported("replication_factor")
    if not isinstance(component, Datastore | Cache | Broker) or not (spec.replication or spec.failover):
        return False
    return any(stated(spec, field) and not component.has_imported(field) for field in _REDUNDANCY_FIELDS)
