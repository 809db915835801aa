"""Validates a manifest with the pydantic models. That is slow, but they define the language."""

from __future__ import annotations

from collections.abc import Iterable
from functools import cache
from typing import Any

from pydantic import TypeAdapter, ValidationError

from archlint.manifest import wording
from archlint.manifest.defaults import merge_defaults
from archlint.manifest.manifest import Manifest, manifest_of
from archlint.manifest.models import load
from archlint.manifest.text.problems import Path, Problem
from archlint.manifest.text.tree import ABSENT, value_at


def validate_with_models(data: dict[str, Any]) -> tuple[Manifest | None, list[Problem]]:
    """Return (manifest, []) or (None, problems). `data` must have all required sections and no unknown ones."""
    sections = {}
    problems = []
    for key, value in merge_defaults(data).items():
        try:
            sections[key] = _adapter(key).validate_python(value)
        except ValidationError as failure:
            problems += [_problem(_stated_path(data, (key, *error["loc"])), error["msg"]) for error in failure.errors()]
    return None if problems else manifest_of(sections), list(dict.fromkeys(problems))


@cache
def _adapter(section: str) -> TypeAdapter[Any]:
    return TypeAdapter(load(section))


def _stated_path(data: dict[str, Any], location: Iterable[str | int]) -> Path:
    """Return pydantic's error location as a path in the data, without the steps that name a union member."""
    path: Path = ()
    for step in location:
        if value_at(data, (*path, step)) is not ABSENT:
            path = (*path, step)
    return path


def _problem(path: Path, reason: str) -> Problem:
    hint = f"Run `archlint explain {path[0]}` to list the valid fields."
    return Problem("MAN002", f"{wording.label(path)} is invalid: {reason}", path, hint=hint)
