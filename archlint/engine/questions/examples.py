"""Builds the line that answers a question, with an example on the safe side of its threshold."""

from __future__ import annotations

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.formulas.thresholds import round_down, round_up
from archlint.engine.findings.answer_line import AnswerLine
from archlint.engine.findings.results import AnswerThreshold
from archlint.engine.questions.example_values import example_at, unit_of
from archlint.knowledge.questions import EXAMPLE, FieldQuestion
from archlint.manifest.field_paths import format_route
from archlint.plugin import quantity, show
from archlint.system.elements import Path, System

_MARGIN = 2
"""An example keeps this factor away from the threshold of its question."""


class Stake(Struct, frozen=True):
    """The sentence after a question, and the `least` or `most` that is a safe answer, if it names such a threshold.

    `effect` is a short clause on what may happen beyond the threshold.
    """

    sentence: str
    least: float | None = None
    most: float | None = None
    effect: str = "it may be overloaded"

    def applied_to(self, words: FieldQuestion) -> FieldQuestion:
        """Return the question's wording with its example value on the safe side of the threshold."""
        return replace(words, example=self._safe_example(words.example))

    def threshold_for(self, example: str) -> AnswerThreshold | None:
        """Return the threshold in the unit of the example, or None if there is none."""
        return self.threshold_in(unit_of(example)) if self.least or self.most else None

    def threshold_in(self, unit: str) -> AnswerThreshold:
        """Return the unsafe answers, such as those below 120/s, and their effect."""
        threshold = self.least or self.most or 0.0
        # The answer is per second, so don't let `show` convert a slow rate to per minute.
        value = f"{show(threshold)}/s" if unit == "/s" else show(threshold, unit)
        return AnswerThreshold("Below" if self.least else "Above", value, self.effect)

    def _safe_example(self, example: str) -> str:
        """Return the example, moved if needed to stay a factor of `_MARGIN` on the safe side of the threshold."""
        if self.least and quantity(example) < self.least * _MARGIN:
            return round_up(self.least * _MARGIN, unit_of(example)).text
        if self.most and quantity(example) > self.most / _MARGIN:
            return round_down(self.most / _MARGIN, unit_of(example)).text
        return example


def answer_line(system: System, path: Path, words: FieldQuestion) -> AnswerLine:
    """Return the line that sets the field at the path, with an explanation of its other values."""
    values = [example_at(system, path, words.example) if value == EXAMPLE else value for value in words.values]
    route = format_route(path, system.document.data, system.ordinals)
    return AnswerLine(route, values[0], words.explanation.format(*values))
