"""The values of a manifest that name something: a component, a team, a flow or a lock. This imports the models."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, Literal, get_args

from archlint.manifest import shapes
from archlint.manifest.fields import Reference
from archlint.manifest.models import SECTIONS, load
from archlint.manifest.text.problems import Path

Kind = Literal["system", "component", "team", "flow", "lock"]

_REFERENCE = get_args(Reference)[1]
_FIELDS: dict[str, Kind] = {"owner": "team", "in": "flow", "lock": "lock"}


def references(data: dict[str, Any]) -> Iterator[tuple[Kind, Path, str]]:
    """Yield the kind, path and text of each value that names a component, team, flow or lock.

    The tree does not have to be valid.
    """
    for section, content in data.items():
        if section in SECTIONS:
            yield from _references_below(content, shapes.arms(load(section)), (section,))


def _references_below(value: Any, arms: tuple[shapes.Arm, ...], path: Path) -> Iterator[tuple[Kind, Path, str]]:
    """Yield the references at or below a value. `arms` are the types that the schema allows at `path`."""
    if isinstance(value, str):
        field = next(step for step in reversed(path) if isinstance(step, str))
        if field in _FIELDS and path[0] != "waivers":
            yield _FIELDS[field], path, value
        elif any(_REFERENCE in arm.metadata for arm in arms):
            yield "component", path, value
    elif isinstance(value, dict | list) and arms:
        for step, inner in value.items() if isinstance(value, dict) else enumerate(value):
            if step != "settings":
                inner_arms = tuple(part for arm in arms for part in shapes.step(arm, step))
                yield from _references_below(inner, inner_arms, (*path, step))
