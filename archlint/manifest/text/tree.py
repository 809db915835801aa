"""Plain trees of mappings and lists: reading the value at a path, and changing a copy."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from archlint.manifest.text.problems import Path

NAMING = ("to", "from", "on", "name", "do", "action", "check")
"""The fields that name an item of a list. The first one that is set wins."""

ABSENT: Any = sentinel("ABSENT")
"""Marks a value that is not in a tree. None cannot, because it may be a value."""


def leaves(path: Path, value: object) -> Iterator[tuple[Path, object]]:
    """Yield each value in nested mappings, with its keys appended to `path`. Any other value yields itself."""
    if isinstance(value, dict) and value:
        for key, part in value.items():
            yield from leaves((*path, key), part)
    else:
        yield path, value


def value_at(data: Any, path: Path) -> Any:
    """Return the value at `path`, or ABSENT."""
    for step in path:
        if not isinstance(data, dict | list):
            return ABSENT
        try:
            data = data[step]  # type: ignore[index]  # a key where an index is expected is a TypeError
        except KeyError, IndexError, TypeError:
            return ABSENT
    return data


class TreeCopy:
    """A tree under change: each mapping and list is copied once, before its first change."""

    def __init__(self, data: dict[str, Any]) -> None:
        self._copies: dict[int, Any] = {}
        self.data: dict[str, Any] = self._writable(data)

    def put(self, path: Path, value: Any) -> None:
        """Set the value at a path, and create the missing mappings on the way."""
        container: Any = self.data
        for step in path[:-1]:
            child = self._writable(value_at(container, (step,)))
            container[step] = child
            container = child
        container[path[-1]] = value

    def append(self, path: Path, value: Any) -> None:
        """Append a value to the list at a path."""
        items = self._writable(value_at(self.data, path))
        items.append(value)
        self.put(path, items)

    def remove(self, path: Path) -> None:
        container: Any = self.data
        for step in path[:-1]:
            child = self._writable(container[step])
            container[step] = child
            container = child
        del container[path[-1]]

    def _writable(self, value: Any) -> Any:
        """Return a copy of a mapping or list that may be changed, copying only once. Other values give `{}`."""
        if id(value) in self._copies:
            return value
        copy: Any = {}
        if isinstance(value, list):
            copy = list(value)
        elif isinstance(value, dict):
            copy = dict(value)
        self._copies[id(copy)] = copy
        return copy
