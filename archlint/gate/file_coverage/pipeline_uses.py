"""Finds the pipeline that deploys a skipped file to production."""

from __future__ import annotations

import os
import posixpath
import re
from collections.abc import Container, Sequence
from pathlib import PurePosixPath

from archlint.gate.diff.lines import without_comment
from archlint.importers.selection.environments import PRODUCTION
from archlint.importers.selection.pipelines import is_script_name
from archlint.importers.selection.script_environments import environments_of, names_around, names_in, names_of_file
lazy from archlint.files.revision import Revision
lazy from archlint.gate.context import GateContext

_TAKES_PATH = re.compile(r"\b(?:kubectl|kustomize|helm|helmfile|terraform|tofu|terragrunt|compose|working-directory)\b")


def production_pipeline_of(name: str, context: GateContext[Revision]) -> str | None:
    """Return a pipeline or script of the base that gives production this file or a folder above it, or None."""
    places = {name, *map(str, PurePosixPath(name).parents)} - {"."}
    revision = context.revision
    for script in filter(is_script_name, revision.paths):
        lines = list(map(without_comment, context.file(os.path.join(revision.repository.root, script)).base))
        if any(_gives_production(places, script, lines, index) for index in range(len(lines))):
            return script
    return None


def _gives_production(places: Container[str], script: str, lines: Sequence[str], index: int) -> bool:
    arguments = names_in(lines[index]) if _TAKES_PATH.search(lines[index]) else []
    if not any(posixpath.normpath(argument) in places for argument in arguments):
        return False
    others = [argument for argument in arguments if posixpath.normpath(argument) not in places]
    named = environments_of([*others, *names_around(lines, index)]) or environments_of(names_of_file(script, lines))
    return named == {PRODUCTION}
