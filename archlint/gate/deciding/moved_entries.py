"""Finds the components that get user traffic because a change moves an entry point, as from a maintenance page."""

from __future__ import annotations

from archlint.analysis.requests.units import starts_of, units_of
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.gate.snapshots.system_snapshot import SystemSnapshot


def behind_moved_entries(pair: SystemPair) -> set[str]:
    """Return the names of the components at and behind the entry points that replace others."""
    if pair.base is None or pair.head is None or (system := pair.head.system) is None:
        return set()
    entries: set[str] = set()
    for entries_of in (_entries_of_flows, _entries_in_files):
        base = set(map(pair.renamed, entries_of(pair.base)))
        head = entries_of(pair.head)
        if base - head:
            entries |= head - base
    starts = starts_of(component for name, component in system.components.items() if name in entries)
    reached = (step.end.component for step, _ in units_of(system).walk(starts))
    return entries | {component.name for component in reached if component.system is system}


def _entries_of_flows(snapshot: SystemSnapshot) -> set[str]:
    flows = snapshot.system.flows.values() if snapshot.system else ()
    return {flow.entry.name for flow in flows if flow.entry}


def _entries_in_files(snapshot: SystemSnapshot) -> set[str]:
    return set(snapshot.draft.imported.entries if snapshot.draft else ())
