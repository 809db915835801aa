"""Fills the fields that settings state. A system without settings imports nothing for it."""

from __future__ import annotations

from archlint.knowledge.catalogue import Catalogue
from archlint.system.elements import Cache, Datastore
from archlint.system.workspace import Workspace


def read_settings(workspace: Workspace, catalogue: Catalogue) -> None:
    """Fill the missing fields of all components from their settings and their logical stores, in place."""
    components = [component for system in workspace.systems.values() for component in system.components.values()]
    configured = [component for component in components if getattr(component.spec, "settings", None)]
    if configured:
        from archlint.analysis.limits.configured_fields import fill_from_settings

        fill_from_settings(configured, catalogue)
    hosted = [
        component for component in components if isinstance(component, Datastore | Cache) and component.spec.runs_on
    ]
    if hosted:
        from archlint.analysis.limits.configured_fields import fill_from_logical_stores

        fill_from_logical_stores(hosted)
