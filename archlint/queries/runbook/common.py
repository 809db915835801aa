"""Finds the advice that several pages have in the same words, so that a document can give it once."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from archlint.queries.runbook.advice import NO_HASTE
from archlint.queries.runbook.model import NOT_SAFE, Line, RunbookPage, Step
from archlint.queries.runbook.steps import LOGS
from archlint.records import dataclass, replace


@dataclass(frozen=True, slots=True)
class CommonAdvice:
    """The steps and warnings that exactly the pages `names` have."""

    names: tuple[str, ...]
    steps: tuple[Step, ...]
    avoid: tuple[Line, ...]


def useful_steps(steps: Iterable[Step]) -> list[Step]:
    """Return the steps that are worth a line. Nobody needs advice to read the log, only the command."""
    return [step for step in steps if step.command or step.kind != LOGS]


def useful_warnings(warnings: Iterable[Line]) -> list[Line]:
    """Return the warnings that say something about the component."""
    return [warning for warning in warnings if not warning.field and warning != NO_HASTE]


def common_advice(pages: Sequence[RunbookPage]) -> list[CommonAdvice]:
    """Return the advice that two or more pages share, grouped by these pages."""
    names_by_item: dict[Step | Line, list[str]] = {}
    for page in pages:
        for item in _general_advice(page):
            names_by_item.setdefault(item, []).append(page.name)
    items_by_names: dict[tuple[str, ...], list[Step | Line]] = {}
    for item, names in names_by_item.items():
        if len(names) > 1:
            items_by_names.setdefault(tuple(names), []).append(item)
    return [
        CommonAdvice(
            names,
            tuple(item for item in items if isinstance(item, Step)),
            tuple(item for item in items if isinstance(item, Line)),
        )
        for names, items in items_by_names.items()
    ]


def without_advice(page: RunbookPage, common: Iterable[CommonAdvice]) -> RunbookPage:
    """Return the page without the steps and warnings that it shares with others."""
    shared = {item for advice in common if page.name in advice.names for item in (*advice.steps, *advice.avoid)}
    return replace(
        page,
        steps=tuple(step for step in page.steps if _without_needs(step) not in shared),
        avoid=tuple(warning for warning in page.avoid if warning not in shared),
    )


def _general_advice(page: RunbookPage) -> list[Step | Line]:
    """Return the advice of a page that can be read apart from it.

    A command names its target, and a step with a figure or a risk belongs next to the facts of its component.
    """
    steps = [
        _without_needs(step)
        for step in useful_steps(page.steps)
        if (step.known or step.kind == "rollback") and not step.command and not step.do.startswith(NOT_SAFE)
    ]
    return [*steps, *(warning for warning in useful_warnings(page.avoid) if warning.known)]


def _without_needs(step: Step) -> Step:
    """Return a step without the fields that would give it a command. These differ, and are not part of its text."""
    return replace(step, needs="")
