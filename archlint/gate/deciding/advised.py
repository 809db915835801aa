"""Recognises the edits that apply a fix which archlint advised."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress

from archlint.engine.findings.fingerprint import route_steps
from archlint.gate.snapshots.values import as_text, long_form
from archlint.manifest.overrides import REMOVE
from archlint.manifest.text.short_forms import long_form_at
from archlint.plugin import WARNING
from archlint.system.elements import NONE
lazy from archlint.engine.findings.results import AdvisedValue, ReportedFinding
lazy from archlint.engine.running.advised_values import UnfitValueError, fields_of
lazy from archlint.gate.diff.fields import ChangedField
lazy from archlint.gate.revision_pair import RevisionPair
lazy from archlint.gate.snapshots.system_snapshot import SystemSnapshot
lazy from archlint.manifest.text.problems import Path as FieldPath


def advised_lines(change: RevisionPair) -> set[tuple[str, int]]:
    """Return each file and line that applies the fix of a finding which the change ends, and weakens nothing else."""
    advised = change.analysis(_advised_values)
    edits = (edit for pair in change.edits.pairs for edit in change.edits.of(pair)) if advised else ()
    fixes = set()
    other_weakenings = set()
    for edit in edits:
        for field in edit.change.leaves():
            line = field.location.snapshot.line_of(field.location.path)
            if line and field.head and _is_advised(field, advised):
                fixes.add(line)
            elif edit.has_effect("weakened", "cut") and not _is_advised(edit.change, advised):
                other_weakenings.add(line)
    return fixes - other_weakenings


def only_applies_fixes(change: RevisionPair) -> bool:
    """Return whether every edit of the change is part of the fix for a finding that it ends."""
    advised = change.analysis(_advised_values)
    edits = (edit.change for pair in change.edits.pairs for edit in change.edits.of(pair))
    others = (edit for edit in edits if not _is_advised(edit, advised))
    return all(_is_advised(field, advised) for edit in others for field in edit.leaves())


def _advised_values(change: RevisionPair) -> list[AdvisedValue]:
    alternatives = (alternative for finding in _ended_findings(change) for alternative in finding.alternatives)
    return [value for alternative in alternatives for value in (*alternative.values, *alternative.described)]


def _ended_findings(change: RevisionPair) -> Iterator[ReportedFinding]:
    """Yield the base findings that are gone, are now only info, or remain only for another field."""
    matching = change.matching
    yield from filter(matching.is_gone, change.documented_base.report.with_subsumed)
    for finding in change.head.report.findings:
        base = matching.base_finding_of.get(finding.fingerprint)
        if base is None:
            continue
        has_other_field = route_steps(finding.path)[2:] != route_steps(base.path)[2:]
        if has_other_field or finding.severity < WARNING <= base.severity:
            yield base


def _is_advised(field: ChangedField, advised: Iterable[AdvisedValue]) -> bool:
    """Return whether a fix sets the field to its new single value, or removes it as the change does."""
    location = field.base_location
    if location is None or (field.head and field.head.is_mapping):
        return False
    fields = _fields_in(location.snapshot, advised)
    if field.head is None:
        return any(_removes(path, data, location.path, field.either.data) for path, data in fields)
    written = _single_values(location.path, field.head.data)
    return any(not written.isdisjoint(_values_set_by(path, data)) for path, data in fields)


def _removes(path: FieldPath, data: object, removed: FieldPath, old_data: object) -> bool:
    """Return whether writing `data` at `path` removes the value at `removed`."""
    # A field inside `replication: none` replaces that word. The first two steps of a path name a component.
    if old_data == NONE and len(removed) > 3 and _is_within(path, removed[:-1]):
        return True
    return _is_within(removed, path) and not any(_is_within(kept, removed) for kept, _ in _values_set_by(path, data))


def _values_set_by(path: FieldPath, data: object) -> set[tuple[FieldPath, str]]:
    return set() if data is REMOVE else _single_values(path, long_form_at(path, data))


def _is_within(path: FieldPath, outer: FieldPath) -> bool:
    return path[: len(outer)] == outer


def _fields_in(snapshot: SystemSnapshot, advised: Iterable[AdvisedValue]) -> Iterator[tuple[FieldPath, object]]:
    """Yield the path and the data of each advised value that fits this manifest."""
    for value in advised:
        if value.file == snapshot.document.name:
            # A value that only describes a step, such as "lower", is no data.
            with suppress(UnfitValueError):
                yield from fields_of([value], snapshot.merged).items()


def _single_values(path: FieldPath, data: object) -> set[tuple[FieldPath, str]]:
    """Return the path and the text of each single value in the data. `replicas: 1` has two, `min` and `max`."""
    fields = long_form(path[-1], data)
    if not isinstance(fields, dict):
        return {(path, as_text(data))}
    return {value for key, inner in fields.items() for value in _single_values((*path, key), inner)}
