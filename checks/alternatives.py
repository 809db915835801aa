"""Parts of Fixes that several families of checks share."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from archlint.analysis.memo import once
from archlint.fix import Alternative, FieldEdit, Fix, Remedy, as_fix, in_lower_case, joined, manual_step, quoted_edit
from archlint.plugin import Element

SHED_LOAD = "Shed low-priority requests first (" + quoted_edit("load_shedding: {policy: priority}") + ")"
"""The alternative to more capacity."""
ID_FROM_SENDER = "The original sender must generate the key"
"""Follows any advice to deduplicate by ID. An ID that a broker or a later hop generates differs for each duplicate."""


def with_alternative(remedy: Remedy, instruction: Remedy) -> Fix:
    """Return a finished remedy with one more alternative, which has no last period."""
    return Fix((*as_fix(remedy).alternatives, *in_lower_case(instruction + ".").alternatives))


def with_step_in_each(remedy: Remedy, step: Remedy) -> Fix:
    """Return a finished remedy with a further sentence, which starts with a space, in each of its alternatives."""
    alternatives: list[Alternative] = []
    for alternative in as_fix(remedy).alternatives:
        # The edits of the further step alone would not remove the finding.
        longer = Fix((alternative,)) + (step if alternative.edits else manual_step(str(step)))
        alternatives += longer.alternatives
    return Fix(tuple(alternatives))


def accept_risk(code: str) -> str:
    """Return the instruction to accept a finding of this check, with no period."""
    return f"Accept the risk and suppress this finding (`# archlint: ignore[{code}] REASON`)"


def listed_changes(changes: Sequence[Remedy]) -> Fix:
    """Return `a, b and c` with the edits of all."""
    return joined(" and ", filter(None, (joined(", ", changes[:-1]), *changes[-1:])))


def quoted_on_each(statement: str, elements: Iterable[Element], *, replaces: bool = False) -> Fix:
    """Return a `field: value` in backticks, with the edits that state it on each of the elements."""
    return with_edits_of(f"`{statement}`", (quoted_edit(statement, element, replaces=replaces) for element in elements))


@once  # each caller of a service asks for the same calls
def passed_deadline(calls: tuple[Element, ...]) -> Remedy:
    """Return `deadline: propagated` with its edits, or "" if none of the calls is written as one."""
    # The step of a fallback and the way in of a flow have no such field.
    written = [call for call in calls if call.path[-2] == "calls"]
    return quoted_on_each("deadline: propagated", written) if written else ""


def with_edits_of(text: str, changes: Iterable[Remedy]) -> Fix:
    """Return a text that sums up several changes, with the edits of all."""
    edits: list[FieldEdit] = []
    for change in changes:
        edits += as_fix(change).alternatives[0].edits
    return Fix((Alternative(text, tuple(edits)),))
