"""Shows with one of the questions on the screen how a route and its value go into a manifest."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import chain, pairwise
from typing import TYPE_CHECKING

from archlint.manifest.routes import RouteError, RouteStep, parse_route

if TYPE_CHECKING:
    from archlint.engine.findings.answer_line import AnswerLine
    from archlint.engine.findings.results import Question

_NESTING = "Write paths as nested YAML"
_ENTRY_BY_LIST = {"calls": "the call to", "consumes": "the entry that reads from"}


def how_to_write(questions: Sequence[Question]) -> str:
    """Return how the lines of these questions go into a manifest, or "" if none has a nested path."""
    lines = (question.answer_lines[0] for question in questions)
    routes = [steps for line in lines if line.value and len(steps := _steps_of(line)) > 1]
    if not routes:
        return ""
    # An item that is only a name can take no field, so its line has the whole item.
    for *_, field, item in routes:
        if _is_item(item):
            return f"{_NESTING}; replace the whole '{item.name}' entry in `{field.name}` with the value shown."
    pairs = chain.from_iterable(map(pairwise, routes))
    examples = [_meaning_of(field, item) for field, item in pairs if _is_item(item) or item.quoted]
    return f"{_NESTING}; {min(examples, key=len)}." if examples else f"{_NESTING}, one level per dot."


def _meaning_of(field: RouteStep, item: RouteStep) -> str:
    """Return a clause on what a name in brackets stands for."""
    if item.quoted:
        return f'`["{item.name}"]` is a single key'
    entry = _ENTRY_BY_LIST.get(field.name or "", "the list entry for")
    return f"`{field.name}[{item.name}]` is {entry} '{item.name}'"


def _steps_of(line: AnswerLine) -> Sequence[RouteStep]:
    try:
        return parse_route(line.route)
    except RouteError:  # a plug-in may ask for any name
        return ()


def _is_item(step: RouteStep) -> bool:
    # A name in quotes is a key. Any other in brackets is an item of a list.
    return step.bracketed and not step.quoted and step.name is not None
