"""Finds the edits through which a pipeline or script gives production another environment's files."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence

from archlint.gate.diff.lines import ChangedFile, without_comment
from archlint.importers.selection.environments import PRODUCTION, read_path
from archlint.importers.selection.script_environments import (
    environment_of,
    environments_of,
    names_around,
    names_in,
    names_of_file,
)
from archlint.importers.selection.scripts import DRY_RUN

_VALUES = re.compile(r"tfvars|values.{0,100}\.(?:ya?ml|gotmpl)$")
_TAKES_VALUES = re.compile(r"\bhelm\b|--values\b|-var-file|--env-file")


def foreign_arguments(path: str, file: ChangedFile) -> Iterator[tuple[int, str, str]]:
    """Yield the line, name and environment of each argument of another environment that production newly gets."""
    before = Counter(name for number in range(1, len(file.base) + 1) for name in _names_at(file.base, number))
    after = Counter(name for number in range(1, len(file.head) + 1) for name in _names_at(file.head, number))
    dropped = [name for name in before - after if environment_of(name) == PRODUCTION]
    known = {
        name
        for number in file.deleted
        for name in _names_at(file.base, number)
        if environment_of(name) and _environments_at(path, file.base, number, name) == {PRODUCTION}
    }
    for number in file.replaced:
        line = file.head[number - 1]
        for name in _names_at(file.head, number):
            environment = environment_of(name)
            if environment is None or environment == PRODUCTION or name in known or DRY_RUN.search(line):
                continue
            context = _environments_at(path, file.head, number, name)
            replaces_production = after[name] > before[name] and any(
                read_path(name).rest == read_path(other).rest for other in dropped
            )
            is_path = "." in name or "/" in name
            is_values_file = _VALUES.search(name) or (is_path and _TAKES_VALUES.search(line))
            is_for_production = context == {PRODUCTION} and (replaces_production or is_values_file)
            may_be_for_production = not context or PRODUCTION in context
            if is_for_production or (may_be_for_production and replaces_production and is_path):
                yield number, name, environment


def _names_at(lines: Sequence[str], number: int) -> list[str]:
    return names_in(without_comment(lines[number - 1]))


def _environments_at(path: str, lines: Sequence[str], number: int, argument: str) -> set[str]:
    """Return the environments that the blocks around a line name, or else its file, or else its other arguments."""
    code = list(map(without_comment, lines))
    # The argument may be the very setting that names its block's environment.
    code[number - 1] = code[number - 1].replace(argument, "")
    return (
        environments_of(names_around(code, number - 1))
        or environments_of(names_of_file(path, code))
        or environments_of(names_in(code[number - 1]))
    )
