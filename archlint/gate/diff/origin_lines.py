"""Builds the dated `origins` lines with which the gate accepts values as new measurements."""

from __future__ import annotations

import datetime
from collections.abc import Iterable

from archlint.gate.diff.effects import is_observed
from archlint.manifest.origins import place_of_origin
from archlint.manifest.pasted.origin_lines import origin_line
from archlint.production.blind_spots import OriginsLine
lazy from archlint.gate.diff.classified_edits import ClassifiedEdit
lazy from archlint.gate.diff.fields import ChangedField


def measurable_values(*edits: ClassifiedEdit) -> list[ChangedField]:
    """Return the relaxed values that a new `measured` origin would justify."""
    relaxed = (edit for edit in edits if edit.has_effect("eased"))
    return [value for edit in relaxed for value in edit.change.leaves() if is_observed(value)]


def measured_origin_lines(values: Iterable[ChangedField], today: datetime.date) -> tuple[OriginsLine, ...]:
    """Return the lines that declare these values as measured today."""
    lines = []
    for value in values:
        field = value.either
        holder, route = place_of_origin(field.path, field.snapshot.merged)
        text = origin_line(holder, route, _dated_origin(value, today))
        lines.append(OriginsLine(text, field.snapshot.document.name))
    return tuple(dict.fromkeys(lines))


def _dated_origin(value: ChangedField, today: datetime.date) -> str:
    origin = f"measured on {today.isoformat()}"
    # Only a changed origin counts, so a second measurement on the same day also names its value.
    if value.base and value.base.origin and value.base.origin.text == origin:
        return f"measured {value.either.text} on {today.isoformat()}"
    return origin
