"""Shows with one of the questions on the screen how a route and its value go into a manifest."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import TYPE_CHECKING

from archlint.manifest.routes import RouteError, RouteStep, parse_route
from archlint.records import dataclass

if TYPE_CHECKING:
    from archlint.engine.findings.results import Question

_ROUTE_AND_VALUE = re.compile(r"(\S+): `([^`]*)`")
_WHOLE_ITEM = re.compile(r'\S+[^"]\]: `')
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
    # An item that is only a name can take no field, so its line has the whole item.
    has_whole_item = any(_WHOLE_ITEM.match(question.answer_lines[0]) for question in questions)
    whole_item = "A value after `]:` replaces that item of the list." if has_whole_item else ""
    return f"{_example(questions)} {whole_item}".strip()


def _example(questions: Sequence[Question]) -> str:
    """Return a sentence on the answer that is hardest to write, or "" if there is none."""
    answers = filter(None, (_answer_of(question.answer_lines[0]) for question in questions))
    answer = max(answers, key=lambda answer: (answer.is_in_list, len(answer.keys)), default=None)
    if answer is None:
        return ""
    *outer, last = (step.name for step in answer.keys)
    entry = f"{last}: {answer.value}"
    for key in reversed(outer):
        entry = f"{key}: {{{entry}}}"
    return f"Dots mean nesting: put `{entry}` {_place_in_words(answer)}."


def _answer_of(line: str) -> _Answer | None:
    match = _ROUTE_AND_VALUE.match(line)
    try:
        steps = parse_route(match[1]) if match else ()
    except RouteError:  # a plug-in may ask for any name
        return None
    # A name in quotes is a key. Any other in brackets is an item of a list.
    items = [number for number, step in enumerate(steps, 1) if step.bracketed and not step.quoted]
    is_of_topic = len(steps) > _STEPS_OF_TOPIC and steps[2].name == "topics"
    length = max(_STEPS_OF_TOPIC if is_of_topic else _STEPS_OF_COMPONENT, *items, 0)
    if match is None or len(steps) <= length or any(step.name is None for step in steps):
        return None
    return _Answer(steps[:length], steps[length:], match[2])


def _place_in_words(answer: _Answer) -> str:
    if not answer.is_in_list:
        return f"under `{answer.holder[-1].name}:`"
    return f"in the item {answer.holder[-1].name} of `{answer.holder[-2].name}` of {answer.holder[1].name}"
