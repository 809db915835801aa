"""Recognises the edits that apply a fix which archlint advised."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING

from archlint.engine.gate.snapshots.values import as_text, long_form
from archlint.manifest.text.short_forms import long_form_at
from archlint.plugin import WARNING

if TYPE_CHECKING:
    from archlint.engine.findings.results import AdvisedValue, ReportedFinding
    from archlint.engine.gate.diff.fields import ChangedField
    from archlint.engine.gate.revision_pair import RevisionPair
    from archlint.engine.gate.snapshots.rewriting import FieldLocation
    from archlint.manifest.text.problems import Path as FieldPath


def advised_lines(change: RevisionPair) -> set[tuple[str, int]]:
    """Return each file and line that applies the fix of a finding which the change ends, and weakens nothing else."""
    alternatives = (alternative for finding in _ended_findings(change) for alternative in finding.alternatives)
    advised = [value for alternative in alternatives for value in (*alternative.values, *alternative.described)]
    fixes = set()
    other_weakenings = set()
    for pair in change.edits.pairs if advised else ():
        for edit in change.edits.of(pair):
            for field in edit.change.leaves():
                line = field.location.snapshot.line_of(field.location.path)
                if line and _applies_any(field, advised):
                    fixes.add(line)
                elif edit.has_effect("weakened", "cut") and not _applies_any(edit.change, advised):
                    other_weakenings.add(line)
    return fixes - other_weakenings


def _ended_findings(change: RevisionPair) -> Iterator[ReportedFinding]:
    """Yield the base findings that are gone, or that were warnings or errors and are now info."""
    matching = change.matching
    yield from filter(matching.is_gone, change.documented_base.report.with_subsumed)
    for finding in change.head.report.findings:
        base = matching.base_finding_of.get(finding.fingerprint)
        if base and finding.severity < WARNING <= base.severity:
            yield base


def _applies_any(field: ChangedField, advised: Iterable[AdvisedValue]) -> bool:
    location = field.base_location
    head = field.head
    if location is None or head is None or head.is_mapping:
        return False
    return any(_has_same_effect(value, location, head.data) for value in advised)


def _has_same_effect(advised: AdvisedValue, location: FieldLocation, data: object) -> bool:
    """Return whether writing `data` at this base location sets any field to the value that the fix advised."""
    from archlint.engine.running.advised_values import UnfitValueError, fields_of

    if advised.file != location.snapshot.document.name:
        return False
    try:
        ((path, advised_data),) = fields_of([advised], location.snapshot.merged).items()
    except UnfitValueError:
        return False
    advised_values = _single_values(path, long_form_at(path, advised_data))
    written_values = _single_values(location.path, data)
    return not advised_values.isdisjoint(written_values)


def _single_values(path: FieldPath, data: object) -> set[tuple[FieldPath, str]]:
    """Return the path and the text of each single value in the data. `replicas: 1` has two, `min` and `max`."""
    fields = long_form(path[-1], data)
    if not isinstance(fields, dict):
        return {(path, as_text(data))}
    return {value for key, inner in fields.items() for value in _single_values((*path, key), inner)}
