"""Builds the problems from the checked records of their files."""

from __future__ import annotations

import re
from functools import cache
from pathlib import Path

from archlint.knowledge.problems.problem import KINDS, Kind, Problem
from archlint.knowledge.reading import CatalogueFile, Record
from archlint.knowledge.source import build_source

_SELECTOR = re.compile(r"[A-Z]{3}[0-9]{2,3}")
_FOLDER = Path(__file__).parent


@cache
def problems() -> tuple[Problem, ...]:
    """Return all known production problems, in the order of their kinds."""
    files = ((kind, _FOLDER / f"{kind.replace('-', '_')}.yaml") for kind in KINDS)
    return tuple(build_problem(row, kind) for kind, file in files for row in CatalogueFile(file).rows())


def problem(name: str) -> Problem | None:
    """Return the production problem with this id, name or alias, or None."""
    return next((candidate for candidate in problems() if candidate.is_called(name)), None)


def build_problem(record: Record, kind: Kind) -> Problem:
    built = Problem(
        kind=kind,
        id=record.text("id"),
        name=record.text("name"),
        says=record.text("says"),
        figure=record.text("figure"),
        looks=record.text("looks"),
        first=record.texts("first"),
        sources=tuple(build_source(item) for item in record.records("sources")),
        avoid=record.texts("avoid"),
        prevent=record.texts("prevent"),
        aliases=record.texts("aliases"),
        checks=record.texts("checks"),
    )
    record.done()
    if not all(map(_SELECTOR.fullmatch, built.checks)):
        record.fail("`checks` must be codes or code prefixes, such as `LAW02`", "checks")
    return built
