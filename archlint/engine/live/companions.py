"""Adds the steps without which a platform would reject a fix, such as removing a pinned zone for Multi-AZ."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from archlint.analysis.precautions.table import UNSET
from archlint.engine.findings.fix_steps import FixStep
from archlint.engine.findings.results import ReportedAlternative, with_sentence
from archlint.engine.live.fixes import FixSubject
from archlint.manifest.field_paths import format_route
from archlint.production.conflicts import Correction, Settings, folded, has_constraints, settings_of


def with_companions(
    fix: Sequence[ReportedAlternative], number: int, subject: FixSubject, steps: Sequence[FixStep]
) -> Sequence[ReportedAlternative]:
    """Return the fix with the further steps that the platform requires before it accepts alternative `number`.

    For example, enabling Multi-AZ also requires removing a pinned zone.
    """
    if not fix[number].values and not any(step.value for step in steps):
        return fix
    deployed = subject.resource or subject.item
    if deployed is None or not has_constraints(deployed):
        return fix
    settings = settings_of(deployed)
    if subject.call:  # the fix can only name the module's inputs
        settings = settings._replace(body=subject.call.values)
    changes = _changes(fix[number], subject, steps, settings)
    needed = settings.companions(changes) if changes else ()
    corrections = [correction for correction in needed if _as_step(correction) not in fix[number].steps]
    if not corrections:
        return fix
    return _with_corrections(fix, number, subject, corrections)


def _with_corrections(
    fix: Sequence[ReportedAlternative], index: int, subject: FixSubject, corrections: Sequence[Correction]
) -> Sequence[ReportedAlternative]:
    """Return the fix with each correction's step, precaution and sentence added to the alternative at `index`."""
    route = format_route(subject.path, {})
    precautions = filter(None, (correction.precaution(subject.target, route) for correction in corrections))
    steps = (*fix[index].steps, *map(_as_step, corrections))
    alternatives = list(fix)
    alternatives[index] = replace(fix[index], steps=steps).with_precautions(precautions)
    sentences = " ".join(correction.as_companion for correction in corrections)
    return with_sentence(alternatives, index, sentences)


def _as_step(correction: Correction) -> FixStep:
    return replace(FixStep.at(correction.key), value=correction.value)


def _changes(
    alternative: ReportedAlternative, subject: FixSubject, steps: Sequence[FixStep], settings: Settings
) -> dict[str, str]:
    """Return the new value of each constrained key that the alternative changes."""
    fields = subject.advised_fields
    value_by_field = {fields[value.path]: value.value or UNSET for value in alternative.values if value.path in fields}
    format_keys = subject.keys_in(subject.source)
    value_by_key = {format_keys.key(field): value for field, value in value_by_field.items()}
    value_by_key |= {".".join(step.path): step.value for step in steps if step.value}
    if not value_by_key:
        return {}

    # A fix may only name the end of a nested key, so match the resource's keys by suffix.
    value_by_suffix = {f".{folded(name)}": value for name, value in value_by_key.items()}
    advised_counts = {
        field: value for field, value in value_by_field.items() if value.isdecimal() and field in subject.places
    }
    changes = {}
    for key in settings.keys:
        dotted = f".{folded(key)}"
        for suffix, value in value_by_suffix.items():
            # A module's input must match exactly: if the module nests it in a block, it sets that whole block.
            if dotted == suffix or (dotted.endswith(suffix) and not subject.call):
                changes[key] = value
        # A key that shares a variable with the advised count changes along with it.
        if subject.resource and subject.field in advised_counts and _holds_field(settings, key, subject):
            changes.setdefault(key, advised_counts[subject.field])
    return changes


def _holds_field(settings: Settings, key: str, subject: FixSubject) -> bool:
    """Return whether the key gets its value from the subject's line. One variable can set several keys."""
    part = settings.part(key)
    if part.text() != str(subject.value):
        return False
    places = filter(None, (subject.origin, subject.origin.partner))
    return any((place.file.name, place.start) == (part.file.name, part.origin.start) for place in places)
