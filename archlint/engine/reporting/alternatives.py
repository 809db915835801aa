"""Turns the Fix of a check into the alternatives of a report, in which each value has its route."""

from __future__ import annotations

from collections.abc import Iterator
from functools import lru_cache

from msgspec.structs import replace

from archlint.engine.findings.places import concrete_path
from archlint.engine.findings.results import AdvisedValue, ReportedAlternative
from archlint.engine.reporting.precautions import precautions_of
from archlint.engine.reporting.switched_off import with_switches_on
from archlint.fix import Alternative, FieldEdit, as_fix
from archlint.manifest.defaults import supplied_by
from archlint.manifest.field_paths import format_route, parse_route, resolve
from archlint.manifest.text.problems import Path
from archlint.manifest.text.tree import ABSENT, leaves, value_at
from archlint.plugin import NONE, Check, Element, Finding
from archlint.system.elements import Outside
lazy from archlint.engine.reporting.plain_remedies import fields_with_values, is_fragment, read_fix, with_named_edits
lazy from archlint.manifest.overrides import OverrideError, flow, parse_value
lazy from archlint.manifest.text import writing

_BUILT_IN_CHECKS = "archlint.checks."


def has_built_in_fixes(check: Check) -> bool:
    """Return whether archlint wrote the check's remedies. Those of a rule file or a plug-in are foreign text."""
    return check.module.startswith(_BUILT_IN_CHECKS)


def alternatives_of(finding: Finding, check: Check) -> list[ReportedAlternative]:
    """Return the alternatives of a finding's remedy."""
    if not finding.remedy:
        return []
    if has_built_in_fixes(check):
        alternatives = (with_switches_on(way, finding.at) for way in as_fix(finding.remedy).alternatives)
        return [_reported(alternative, finding.at) for alternative in alternatives]
    return list(_foreign_alternatives(finding))


def _foreign_alternatives(finding: Finding) -> Iterator[ReportedAlternative]:
    """Yield the alternatives of a plugin's or custom rule's finding. Edits are inferred from a plain-text remedy."""
    is_guessed = isinstance(finding.remedy, str)
    fix = with_named_edits(read_fix(finding) if is_guessed else as_fix(finding.remedy))
    for alternative in fix.alternatives:
        yield replace(
            _reported(alternative, finding.at),
            is_guessed=is_guessed,
            is_fragment=is_fragment(alternative, fix),
            quoted_fields=fields_with_values(alternative.text) if is_guessed else (),
        )


def _reported(alternative: Alternative, element: Element) -> ReportedAlternative:
    """Return the alternative of a finding at `element`, with its precautions and the route of each value."""
    values = [value for edit in alternative.edits for value in _values_of(edit, edit.at or element)]
    # If two values set the same field, the later one wins.
    by_field = {(value.file, value.path): value for value in values}
    return ReportedAlternative(
        alternative.text,
        _without_overridden_removals(list(by_field.values())),
        is_manual=alternative.is_manual,
        precautions=precautions_of(alternative, element),
        described=tuple(value for edit in alternative.described for value in _values_of(edit, edit.at or element)),
    )


def file_alternatives_of(finding: Finding, check: Check) -> tuple[ReportedAlternative, ...]:
    """Return the alternatives of a file check's finding. They have no values, because they edit no manifest."""
    fix = as_fix(finding.remedy)
    with_text = [alternative for alternative in fix.alternatives if alternative.text]
    if has_built_in_fixes(check):
        return tuple(ReportedAlternative(alternative.text) for alternative in with_text)
    return tuple(
        ReportedAlternative(alternative.text, is_fragment=is_fragment(alternative, fix)) for alternative in with_text
    )


def _without_overridden_removals(values: list[AdvisedValue]) -> tuple[AdvisedValue, ...]:
    """Drop each removal (an empty value) of a field if another value sets something inside that field.

    For example, setting `backup.every` cancels the removal of `backup`.
    """
    kept = [
        value
        for value in values
        if value.value or not any(other.value and other.path.startswith(f"{value.path}.") for other in values)
    ]
    return tuple(kept)


def _values_of(edit: FieldEdit, element: Element) -> Iterator[AdvisedValue]:
    """Yield the value of an edit, or one for each field of a mapping that is merged into the existing one."""
    if isinstance(element, Outside):  # its manifest is not part of the run
        return
    system = element.system
    data = system.document.data or {}
    path = resolve(parse_route(edit.field), None, absent=True) if edit.from_top else concrete_path(element, edit.field)
    values: list[tuple[Path, str]] = [((), edit.value)]
    if edit.appends:
        values = [((), _with_item(value_at(data, supplied_by(data, path) or path), edit.value))]
    elif edit.value.startswith("{") and not edit.replaces:
        values = _leaves_of(path[-1], edit.value)
    for below, value in values:
        route = format_route((*path, *below), data, system.ordinals)
        yield AdvisedValue(route, value, system.document.name, is_named=edit.is_named)


def _with_item(existing: object, item: str) -> str:
    """Return a list in brackets: the existing items or single value, followed by the new item."""
    if existing in (ABSENT, NONE):
        return f"[{item}]"
    items = existing if isinstance(existing, list) else [existing]
    return f"[{', '.join([*map(writing.flow, items), item])}]"


@lru_cache(maxsize=256)
def _leaves_of(key: str | int, mapping: str) -> list[tuple[Path, str]]:
    """Return each value in a mapping that is written in braces, with the keys that lead to it."""
    try:
        return [(path, flow(value)) for path, value in leaves((), parse_value(key, mapping))]
    except OverrideError:  # its trial reports that
        return [((), mapping)]
