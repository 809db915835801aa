"""A finding's fix as separate choices, for formats that give each its own line."""

from __future__ import annotations

from msgspec import Struct

from archlint.common.phrases import upper_first
from archlint.fix import Precaution, distinct_precautions, join_alternatives, with_cautions
lazy from archlint.engine.findings.results import ReportedAlternative, ReportedFinding

CHOOSE_ONE = "Fix: (choose one)"
"""In a comment. It starts like a single fix, so searching a log for `Fix:` finds both."""


class Choice(Struct, frozen=True):
    text: str
    precautions: tuple[Precaution, ...] = ()
    is_revert: bool = False
    place: str = ""
    """The `file:line` of the value to change, or empty if the fix sets none."""
    snippet: tuple[str, ...] = ()

    @property
    def full_text(self) -> str:
        return with_cautions(self.text, self.precautions)


def choices_of(finding: ReportedFinding) -> list[Choice]:
    """Return each way to fix the finding. Reverting the change comes last."""
    choices: list[Choice] = []
    continues_previous = False
    for alternative in finding.alternatives:
        text = alternative.text
        precautions = alternative.precautions
        # A plugin's "Set a, b, or c" arrives in parts that can't be read alone.
        if continues_previous:
            start = choices.pop()
            text = join_alternatives((start.text, text))
            precautions = distinct_precautions((*start.precautions, *precautions))
        text = upper_first(text) if choices else text
        place = _place_of(alternative, finding)
        choices.append(Choice(text, precautions, alternative.is_revert, place, alternative.snippet))
        continues_previous = alternative.is_fragment
    if finding.hint and not choices:
        choices.append(Choice(finding.hint))
    if finding.rollback:
        choices.append(Choice(upper_first(finding.rollback), is_revert=True))
    return choices


def _place_of(alternative: ReportedAlternative, finding: ReportedFinding) -> str:
    if not alternative.values and not alternative.steps:
        return ""
    return next((value.place for value in alternative.values), "") or f"{finding.file}:{finding.place.line}"


def shared_advice(finding: ReportedFinding) -> str:
    """Return the advice that holds for all choices, or "" if there is none."""
    return finding.hint if finding.alternatives else ""
