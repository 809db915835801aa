"""Reads the SLO and the best-effort components that plain manifests declare, for the files beside them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.analysis.requests.slo_scope import is_best_effort
from archlint.files.input_split import folder_of
from archlint.importers.selection.record import Goals
from archlint.manifest.loading import load
from archlint.manifest.names import normal
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.system.elements import Component, System, stated
from archlint.system.workspace import link
lazy from archlint.files.discovery import Source


def goals_of(base: Sequence[Source], trusted_head: Sequence[Source]) -> tuple[Goals, ...]:
    """Return the goals of the base's manifests. A trusted change may add a best-effort component to one of them."""
    edited = {source.name: source for source in trusted_head}
    goals = []
    for source in base:
        for system in _valid_system(source):
            versions = [system] if edited.get(source.name, source) == source else _valid_system(edited[source.name])
            best_effort = sorted({name for version in versions for name in _best_effort_names(version)})
            availability = value_at(system.document.data, ("system", "slo", "availability"))
            goals.append(Goals(folder_of(source), "" if availability is ABSENT else availability, tuple(best_effort)))
    return tuple(goals)


def _valid_system(source: Source) -> list[System]:
    """Return the manifest's system, or none if it has errors. The comparison of the manifests reports those."""
    return list(link([load(source.content, source.name)]).systems.values())


def _best_effort_names(system: System) -> Iterator[str]:
    return (normal(name) for name, component in system.components.items() if _is_best_effort(component))


def _is_best_effort(component: Component) -> bool:
    if component.entered_by:
        return all(map(is_best_effort, component.entered_by))
    return bool(stated(component.spec, "tier") == "best-effort")
