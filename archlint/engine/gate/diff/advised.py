"""Recognises the edits that apply a fix which archlint advised."""

from __future__ import annotations

from typing import TYPE_CHECKING

from archlint.engine.gate.snapshots.values import as_text, long_form
from archlint.manifest.text.short_forms import long_form_at
from archlint.plugin import WARNING

if TYPE_CHECKING:
    from archlint.engine.findings.results import AdvisedValue
    from archlint.engine.gate.diff.classified_edits import ClassifiedEdit
    from archlint.engine.gate.matching.findings import FindingMatches
    from archlint.engine.gate.snapshots.rewriting import FieldLocation
    from archlint.manifest.text.problems import Path as FieldPath


def is_advised(edit: ClassifiedEdit, matching: FindingMatches) -> bool:
    """Return whether the edit applies the suggested fix of a warning or error that is now gone."""
    location = edit.change.base_location
    head = edit.change.head
    # A new partition key needs a new table, also if a Fix asked for it.
    if location is None or head is None or head.is_mapping or edit.has_effect("replaced"):
        return False
    advised = (value for finding in matching.unmatched_base if finding.severity >= WARNING for value in finding.advised)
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
