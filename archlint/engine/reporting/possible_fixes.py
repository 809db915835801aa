"""Takes the alternatives out of a Fix that ask for a setting which the platform does not have."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.analysis.operations.settable import can_be_set
from archlint.analysis.technology import known_technology
from archlint.fix import Alternative, FieldEdit, Fix, capitalised
from archlint.system.elements import Element, stated
lazy from archlint.engine.running.outcomes import Outcomes, Raised

Settable = dict[tuple[Element, str], bool]
"""Whether each field can be set. At a hub, the Fix of each caller edits the same calls."""


def with_possible_fixes(outcomes: Outcomes) -> Outcomes:
    """Return the outcomes with only the alternatives that a team can follow on its platform."""
    settable: Settable = {}
    return replace(outcomes, raised=[_with_possible_fix(raised, settable) for raised in outcomes.raised])


def _with_possible_fix(raised: Raised, settable: Settable) -> Raised:
    """Return the finding without the alternatives that its platform can't apply. If none is left, its fix says so."""
    finding = raised.finding
    if not isinstance(finding.remedy, Fix):
        return raised
    alternatives = finding.remedy.alternatives
    impossible_edits = [_impossible_edit(alternative, finding.at, settable) for alternative in alternatives]
    first_impossible = next(filter(None, impossible_edits), None)
    if first_impossible is None:
        return raised
    possible = tuple(
        alternative for alternative, edit in zip(alternatives, impossible_edits, strict=True) if edit is None
    )
    remedy = capitalised(Fix(possible)) if possible else _no_setting_text(first_impossible, finding.at)
    return replace(raised, finding=replace(finding, remedy=remedy))


def _impossible_edit(alternative: Alternative, place: Element, settable: Settable) -> FieldEdit | None:
    """Return the first edit to an unset field that the element's platform doesn't support, or None.

    `settable` caches the result for each element and field.
    """
    for edit in alternative.edits:
        if edit.from_top:
            continue
        element = edit.at or place
        field = edit.field
        if (element, field) not in settable:
            settable[element, field] = can_be_set(element, field) or stated(element.spec, field) is not None
        if not settable[element, field]:
            return edit
    return None


def _no_setting_text(edit: FieldEdit, place: Element) -> str:
    component = (edit.at or place).component
    technology = None if component is None else known_technology(component)
    name = "Its provider" if technology is None else technology.name
    return f"{name} has no setting for this. Switch to a technology that does, or accept the risk."
