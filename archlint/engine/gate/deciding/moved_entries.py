"""Finds the components that get user traffic because a change moves an entry point, as from a maintenance page."""

from __future__ import annotations

from typing import TYPE_CHECKING

from archlint.analysis.requests.units import starts_of, units_of

if TYPE_CHECKING:
    from archlint.engine.gate.loading.versions import Version
    from archlint.engine.gate.matching.systems import SystemPair


def behind_moved_entries(pair: SystemPair) -> set[str]:
    """Return the names of the components at and behind the entry points that replace others."""
    if pair.old is None or pair.new is None or (system := pair.new.system) is None:
        return set()
    entries: set[str] = set()
    for entries_of in (_entries_of_flows, _entries_in_files):
        old = set(map(pair.renamed, entries_of(pair.old)))
        new = entries_of(pair.new)
        if old - new:
            entries |= new - old
    starts = starts_of(component for name, component in system.components.items() if name in entries)
    reached = (step.end.component for step, _ in units_of(system).walk(starts))
    return entries | {component.name for component in reached if component.system is system}


def _entries_of_flows(version: Version) -> set[str]:
    flows = version.system.flows.values() if version.system else ()
    return {flow.entry.name for flow in flows if flow.entry}


def _entries_in_files(version: Version) -> set[str]:
    return set(version.draft.imported.entries if version.draft else ())
