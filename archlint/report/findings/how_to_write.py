"""Shows with one of the questions on the screen how a route and its value go into a manifest."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from archlint.manifest.routes import RouteError, RouteStep, parse_route
from archlint.records import dataclass

if TYPE_CHECKING:
    from archlint.engine.findings.answer_line import AnswerLine
    from archlint.engine.findings.results import Question

_STEPS_OF_COMPONENT = 2
_STEPS_OF_TOPIC = 4


@dataclass(frozen=True, slots=True)
class _Answer:
    """A value, the steps to the component, topic or list item that gets it, and the keys below that."""

    holder: Sequence[RouteStep]
    keys: Sequence[RouteStep]
    value: str

    @property
    def is_in_list(self) -> bool:
        return self.holder[-1].bracketed


def how_to_write(questions: Sequence[Question]) -> str:
    """Return how the lines of these questions go into a manifest, or "" if none goes into a component."""
    lines = [question.answer_lines[0] for question in questions if question.answer_lines[0].value]
    # An item that is only a name can take no field, so its line has the whole item.
    has_whole_item = any(map(_is_whole_item, lines))
    whole_item = "A value after `]:` replaces that item of the list." if has_whole_item else ""
    return f"{_example(lines)} {whole_item}".strip()


def _example(lines: Sequence[AnswerLine]) -> str:
    """Return a sentence on the answer that is hardest to write, or "" if there is none."""
    answers = filter(None, map(_answer_of, lines))
    answer = max(answers, key=lambda answer: (answer.is_in_list, len(answer.keys)), default=None)
    if answer is None:
        return ""
    *outer, last = (step.name for step in answer.keys)
    entry = f"{last}: {answer.value}"
    for key in reversed(outer):
        entry = f"{key}: {{{entry}}}"
    return f"Dots mean nesting: put `{entry}` {_place_in_words(answer)}."


def _steps_of(line: AnswerLine) -> Sequence[RouteStep]:
    try:
        return parse_route(line.route)
    except RouteError:  # a plug-in may ask for any name
        return ()


def _is_item(step: RouteStep) -> bool:
    # A name in quotes is a key. Any other in brackets is an item of a list.
    return step.bracketed and not step.quoted


def _is_whole_item(line: AnswerLine) -> bool:
    steps = _steps_of(line)
    return bool(steps) and _is_item(steps[-1])


def _answer_of(line: AnswerLine) -> _Answer | None:
    steps = _steps_of(line)
    items = [number for number, step in enumerate(steps, 1) if _is_item(step)]
    is_of_topic = len(steps) > _STEPS_OF_TOPIC and steps[2].name == "topics"
    length = max(_STEPS_OF_TOPIC if is_of_topic else _STEPS_OF_COMPONENT, *items, 0)
    if len(steps) <= length or any(step.name is None for step in steps):
        return None
    return _Answer(steps[:length], steps[length:], line.value)


def _place_in_words(answer: _Answer) -> str:
    if not answer.is_in_list:
        return f"under `{answer.holder[-1].name}:`"
    return f"in the item {answer.holder[-1].name} of `{answer.holder[-2].name}` of {answer.holder[1].name}"
