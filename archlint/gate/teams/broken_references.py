"""Finds the edit that removes or renames what another system refers to."""

from __future__ import annotations

from msgspec import Struct
from msgspec.structs import replace

from archlint.engine.findings.fingerprint import COMPONENT
from archlint.engine.findings.listed_edits import WrittenEdit
from archlint.engine.findings.results import THERE, Edit, ReportedAlternative, ReportedFinding
from archlint.manifest.field_paths import FieldPathError, parse_route, resolve
from archlint.manifest.text.tree import value_at
lazy from archlint.engine.findings.other_systems import OtherSystems, RemovedSystem
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.gate.revision_pair import RevisionPair
lazy from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot


class CrossSystemReference(Struct, frozen=True):
    """A reference to a component or topic of another system."""

    system: str
    target: str

    @property
    def text(self) -> str:
        return f"{self.system}/{self.target}"


def reference_of(error: ReportedFinding, snapshot: RevisionSnapshot) -> CrossSystemReference | None:
    """Return the cross-system reference that a manifest error points at, or None if it points at anything else."""
    system_snapshot = snapshot.system_snapshots.get(error.system)
    if system_snapshot is None or error.system not in snapshot.report.scope.codes_of:
        return None
    try:
        value = value_at(system_snapshot.data, resolve(parse_route(error.path), system_snapshot.data, absent=True))
    except FieldPathError:
        return None
    system, _, target = value.partition("/") if isinstance(value, str) else ("", "", "")
    return (
        CrossSystemReference(system, target)
        if target and system != error.system and system in snapshot.system_snapshots
        else None
    )


def removal_edits(
    error: ReportedFinding, reference: CrossSystemReference, change: RevisionPair, others: OtherSystems
) -> tuple[Edit, ...]:
    """Return the edits that take the target of a reference away, followed by those that may give it its new name."""
    for removed in others.removed:
        if removed.name == reference.system:
            return (_removal_of_system(removed, change),)
    edits = change.causes(reference.system)
    name, _, topic = reference.target.partition("/")
    route = (COMPONENT, name, "topics", topic) if topic else (COMPONENT, name)
    pair = change.matching.pair(reference.system)
    if pair.base is None or name not in pair.base.kinds:
        return ()  # it never was there
    removals = edits.at_routes([route], error)
    added_siblings = [other for other, field in edits.fields.items() if field.base is None and other[:-1] == route[:-1]]
    if removals:
        removal = Edit(
            removals[0].file, removals[0].line, name=reference.target, before=THERE, details=removals[0].details
        )
        possible_new_names = [edit for edit in edits.at_routes(added_siblings, error) if not edit.before]
        return removal, *possible_new_names
    # A rename in the deployment files leaves no edited field, because both names are paired as one component.
    is_renamed = pair.moved(route) != route or (pair.head is not None and name not in pair.head.kinds)
    return (_renaming(reference, pair),) if is_renamed else ()


def _renaming(reference: CrossSystemReference, pair: SystemPair) -> Edit:
    """Return the edit that gives the target of a reference another name, at the line that declares it now."""
    assert pair.head is not None
    new_name = pair.renamed(reference.target)
    component, _, topic = new_name.partition("/")
    section, _ = pair.head.kinds.get(component, ("", ""))
    path = (section, component, "topics", topic) if topic else (section, component)
    file, line = pair.head.line_of(path) or (pair.head.document.name, 1)
    return _renamed(Edit(file, line, new_name, reference.target), new_name)


def _removal_of_system(removed: RemovedSystem, change: RevisionPair) -> Edit:
    """Return the edit that renames a system, or that deletes its manifest."""
    base_files = {source.name for source in change.base.sources}
    for snapshot in change.head.system_snapshots.values():
        document = snapshot.document
        is_new_file = document.name not in base_files and document.name != removed.stub.name
        is_same_file = document.name == removed.old.name
        is_moved_file = is_new_file and removed.old.name not in change.head.report.sources
        if is_same_file or is_moved_file:
            _, place = document.spans.nearest(("system", "name"))
            return _renamed(Edit(document.name, place.line, name="system.name", before=removed.name), snapshot.name)
    details = WrittenEdit(removed.old.name, 1, "gone", owner="the file")
    return Edit(removed.old.name, line=1, name="the file", before=THERE, details=details)


def _renamed(edit: Edit, new_name: str) -> Edit:
    return replace(edit, details=WrittenEdit(edit.file, edit.line, "renamed", before=edit.before, after=new_name))


def broken_by_change(error: ReportedFinding, reference: CrossSystemReference) -> tuple[ReportedFinding, str]:
    """Return the error reworded for the author of the removal, and the fix that the author can apply."""
    user = f"{error.system}/{error.component}" if error.component else error.system
    theirs = ReportedAlternative(f"Stop using `{reference.text}`.")
    finding = replace(
        error,
        message=f"'{user}' uses '{reference.text}', which this change removes or renames",
        summary=f"'{user}' loses '{reference.text}'",
        alternatives=(theirs,),
    )
    return finding, f"Keep `{reference.text}` until nothing uses it."
