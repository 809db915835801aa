"""Finds the precautions for the edits that a fix advises."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from archlint.analysis.precautions.table import UNSET, find_precaution, may_have_row, rows_by_field
from archlint.engine.findings.places import concrete_path
from archlint.fix import UNSPECIFIED, Alternative, FieldEdit, Precaution, distinct_precautions
from archlint.manifest.field_paths import format_route
from archlint.manifest.text.problems import Path
from archlint.manifest.text.tree import leaves
from archlint.system.elements import Component, Element
lazy from archlint.analysis.precautions.state import comparable, current_value, edited_component, table_field, target_of
lazy from archlint.manifest.overrides import OverrideError, parse_value
lazy from archlint.manifest.text.short_forms import long_form_at


class EditedValue(NamedTuple):
    """One value that an edit sets. `field` and `new` are spelt as in knowledge/precautions.tsv."""

    element: Element
    component: Component
    path: Path
    field: str
    new: str


def precautions_of(alternative: Alternative, place: Element) -> tuple[Precaution, ...]:
    """Return the precautions for an alternative of a finding at `place`."""
    edits = [edit for edit in (*alternative.edits, *alternative.described) if may_have_row(edit.field)]
    if not edits:
        return ()
    values = [value for edit in edits for value in edited_values(edit, place)]
    return distinct_precautions([precaution for value in values for precaution in _precautions_for(value)])


def _precautions_for(value: EditedValue) -> Iterator[Precaution]:
    system = value.element.system
    route = format_route(value.path, system.document.data, system.ordinals)
    # A row for `backup` also covers `backup.retention`.
    for field in dict.fromkeys((value.field, value.field.partition(".")[0])):
        if field in rows_by_field():
            now = current_value(value.element, value.component, field)
            if precaution := find_precaution(target_of(value.component), field, now, value.new, route):
                yield precaution


def edited_values(edit: FieldEdit, place: Element) -> Iterator[EditedValue]:
    """Yield each single value that an edit sets on a component, topic, call, consumer or publisher."""
    element = edit.at or place
    component = edited_component(element)
    if component is None or edit.from_top:
        return
    for path, value in _single_values(concrete_path(element, edit.field), edit.value):
        field = table_field(path[len(element.path) :], component)
        new = UNSPECIFIED if value == UNSPECIFIED else comparable(field, value)
        yield EditedValue(element, component, path, field, new)


def _single_values(path: Path, text: str) -> Iterator[tuple[Path, object]]:
    """Parse an edit's value, expand any short form, and yield each leaf with its path. "" means `UNSET`."""
    if text in ("", UNSPECIFIED):
        yield path, text or UNSET
        return
    try:
        value = parse_value(path[-1], text)
    except OverrideError:  # the fix's trial reports that
        value = UNSPECIFIED
    yield from leaves(path, long_form_at(path, value))
