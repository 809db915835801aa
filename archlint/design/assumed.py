"""Marks the assumed values in a drafted manifest, and turns these marks into `origins`."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from archlint.manifest.origins import ESTIMATED, ORIGINS, place_of_origin
from archlint.manifest.text.problems import Path
from archlint.manifest.text.tree import value_at


class Assumed(NamedTuple):
    """A value that the requirements don't set, with its source."""

    value: Any
    source: str


def unmarked(value: Any) -> Any:
    """Return a copy of a part of a drafted manifest, in which each assumed value is a plain one."""
    if isinstance(value, Assumed):
        return unmarked(value.value)
    if isinstance(value, dict):
        return {name: unmarked(part) for name, part in value.items()}
    if isinstance(value, list | tuple):
        return [unmarked(item) for item in value]
    return value


def assumed_values(value: Any, path: Path = ()) -> Iterator[tuple[Path, Assumed]]:
    """Yield each assumed value in a part of a drafted manifest, after its path."""
    if isinstance(value, Assumed):
        yield path, value
    elif isinstance(value, dict):
        for name, part in value.items():
            yield from assumed_values(part, (*path, name))
    elif isinstance(value, list):
        for index, item in enumerate(value):
            yield from assumed_values(item, (*path, index))


def with_origins(sections: Mapping[str, Any]) -> dict[str, Any]:
    """Return the sections with an entry under `origins` in place of each mark."""
    plain: dict[str, Any] = unmarked(sections)
    for path, assumed in assumed_values(sections):
        holder, route = place_of_origin(path, plain)
        value_at(plain, holder).setdefault(ORIGINS, {})[route] = f"{ESTIMATED}: {assumed.source}"
    return plain
