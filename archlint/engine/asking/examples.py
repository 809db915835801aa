"""Builds the line that answers a question, fitted to the manifest's short forms and to a threshold."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.analysis.formulas.thresholds import round_down, round_up
from archlint.engine.asking.example_values import example_at, unit_of
from archlint.engine.findings.answer_line import AnswerLine
from archlint.knowledge.questions import EXAMPLE, FieldQuestion
from archlint.manifest.routes import format_route
from archlint.manifest.text.tree import value_at
from archlint.plugin import quantity, show
from archlint.records import dataclass, replace
from archlint.system.elements import Path, System

_MARGIN = 2
"""An example keeps this factor away from the threshold of its question."""


@dataclass(frozen=True, slots=True)
class Stake:
    """The sentence after a question, and the `least` or `most` that is a safe answer, if it names such a threshold.

    `effect` is a short clause on what may happen beyond the threshold.
    """

    sentence: str
    least: float | None = None
    most: float | None = None
    effect: str = "it may be overloaded"

    def applied_to(self, words: FieldQuestion) -> FieldQuestion:
        """Return the words with an example on the safe side of the threshold."""
        return replace(words, example=self._safe_example(words.example))

    def in_short(self, example: str) -> str:
        """Return the threshold in the unit of the example and its effect, as a sentence; "" if there is none."""
        if not self.least and not self.most:
            return ""
        return f"{self.threshold_in(unit_of(example))}, {self.effect}."

    def threshold_in(self, unit: str) -> str:
        """Return the unsafe answers as the start of a sentence, such as "Below 120/s"."""
        threshold = self.least or self.most or 0.0
        # The answer is for one second, so a slow rate is not shown for a minute.
        figure = f"{show(threshold)}/s" if unit == "/s" else show(threshold, unit)
        return f"{'Below' if self.least else 'Above'} {figure}"

    def _safe_example(self, example: str) -> str:
        if self.least and quantity(example) < self.least * _MARGIN:
            return round_up(self.least * _MARGIN, unit_of(example)).text
        if self.most and quantity(example) > self.most / _MARGIN:
            return round_down(self.most / _MARGIN, unit_of(example)).text
        return example


def answer_line(system: System, path: Path, words: FieldQuestion) -> AnswerLine:
    """Return a line that says where to type the answer for the field at the path, and what to type for which answer.

    Nothing can be added to a short form. So beside `pool: 5`, the choice for `pool.hold` is `{size: 5, hold: 12ms}`.
    """
    values = _values_at(system, path, words)
    if short_form := _short_form_above(system, path):
        from archlint.manifest.text.writing import flow  # most runs need no writer

        holder, field, short_value = short_form
        written = f"{field}: {flow(short_value)}"
        keys = path[len(holder) :]
        values = [f"{{{written}, {_entry(keys, value)}}}" for value in values]
        path = holder
    return _line(system, path, values, words)


def field_line(system: System, path: Path, words: FieldQuestion) -> AnswerLine:
    """Return the answer line for the field alone, to follow a line that has already replaced its short form."""
    return _line(system, path, _values_at(system, path, words), words)


def _line(system: System, path: Path, values: Sequence[str], words: FieldQuestion) -> AnswerLine:
    route = format_route(path, system.document.data, system.ordinals)
    return AnswerLine(route, values[0], words.explanation.format(*values))


def _values_at(system: System, path: Path, words: FieldQuestion) -> list[str]:
    return [example_at(system, path, words.example) if value == EXAMPLE else value for value in words.values]


def _entry(keys: Path, value: str) -> str:
    """Return the entry of a mapping that has the value below these keys: `retries: {attempts: 2}`."""
    if len(keys) == 1:
        return f"{keys[0]}: {value}"
    return f"{keys[0]}: {{{_entry(keys[1:], value)}}}"


def _short_form_above(system: System, path: Path) -> tuple[Path, str, object] | None:
    """Return the path of the short form that the path leads into, the field that it stands for, and its value."""
    if system.drafted:
        return None
    document = system.document
    if path[-2:-1] == ("partition_key",):
        for key_path in (path[:-1], (*path[:-2], "key")):
            if isinstance(name := value_at(document.data, key_path), str):
                return path[:-1], "name", name
    holder = document.spans.nearest(path)[0]
    mapping = value_at(document.data, holder)
    if holder == path or not isinstance(mapping, dict):
        return None
    # The tree has the long form. The text has no key of it, and a trial may have added the field itself.
    keys = [key for key in mapping if key != path[len(holder)]]
    if len(keys) != 1 or document.spans.nearest((*holder, keys[0]))[0] != holder:
        return None
    return holder, keys[0], mapping[keys[0]]
