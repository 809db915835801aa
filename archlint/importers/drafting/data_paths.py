"""Finds the path in which a database container keeps its data, and the mount that holds it."""

from __future__ import annotations

import re
from collections.abc import Iterable
from pathlib import PurePosixPath

from archlint.importers.drafting.draft import Component
from archlint.importers.drafting.lone_copies import runs_a_script
from archlint.knowledge.parsing import rows_of
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.programs import Program


def data_path_of(store: Component, program: Program) -> PurePosixPath | None:
    """Return the data directory of a database server; None if it is unknown or may differ between instances."""
    slug = str(store.stated("technology")).partition("@")[0]
    for publisher, technologies, default, variable, flag in rows_of("data_paths.tsv"):
        if slug not in technologies.split():
            continue
        if publisher != "*" and publisher not in program.image:
            continue
        path = _configured_path(program, variable, flag) or default
        is_known = path.startswith("/") and "$" not in path and UNKNOWN_TEXT not in path
        if not is_known or runs_a_script(program):
            return None
        return PurePosixPath(path)
    return None


def mount_that_holds(path: PurePosixPath, targets: Iterable[str]) -> str | None:
    """Return the innermost of these mount paths that contains the path, or None."""
    return max((target for target in targets if target and path.is_relative_to(target)), key=len, default=None)


def _configured_path(program: Program, variable: str, flag: str) -> str | None:
    """Return the path that a command-line flag or else a variable sets. `flag` is "-" if the server has none."""
    words = " ".join(word.text for word in (*(program.entrypoint or ()), *(program.command or ())))
    if flag != "-" and (argument := re.search(rf"(?<!\S){re.escape(flag)}[= ](\S+)", words)):
        return argument[1]
    value = program.environment.variables.get(variable)
    return None if value is None else value.text
