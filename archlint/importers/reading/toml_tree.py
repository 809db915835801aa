"""TOML of other tools, with the place of each key and value."""

from __future__ import annotations

import re
import tomllib
from typing import Any

from archlint.manifest.text.problems import Path, Place
from archlint.manifest.text.toml_places import places_in
from archlint.production.parts import Fields, Items, Part, SourceError, SourceFile, Span, pointed_at


def read_toml(file: SourceFile) -> tuple[Part, ...]:
    """Return the only document of a TOML file, or none if it is empty. Raises a SourceError that quotes nothing."""
    try:
        data = tomllib.loads(file.text)
        value = _TreeBuilder(file.text).tree(data, (), (0, 0))
    except (ValueError, RecursionError) as error:
        position = re.search(r"at line (\d+), column (\d+)", str(error))
        line, column = map(int, position.groups()) if position else (1, 1)
        raise SourceError(file.name, "the file isn't valid TOML", Place(line, column, line, column)) from None
    return (Part(file, value, pointed_at(value, (0, 0)), (0, len(file.text))),) if data else ()


class _TreeBuilder:
    def __init__(self, text: str) -> None:
        self._locations = places_in(text)
        self._starts = [0, *(line_break.end() for line_break in re.finditer("\n", text))]

    def tree(self, data: Any, path: Path, fallback: Span) -> Any:
        """Return parsed TOML as Fields and Items with spans. `fallback` is the span for unknown positions."""
        if isinstance(data, dict):
            fields = Fields()
            for key, child in data.items():
                fields.keys_at[key], fields.values_at[key] = self._spans((*path, key), fallback)
                fields[key] = self.tree(child, (*path, key), fields.keys_at[key])
            return fields
        if isinstance(data, list):
            items = Items()
            items.values_at = [self._spans((*path, index), fallback)[1] for index in range(len(data))]
            items.extend(self.tree(child, (*path, index), fallback) for index, child in enumerate(data))
            return items
        return data

    def _spans(self, path: Path, fallback: Span) -> tuple[Span, Span]:
        """Return the spans of the key and of the value at a path, or `fallback` for both if they are not known."""
        location = self._locations.get(path)
        return (fallback, fallback) if location is None else (self._span(location.key), self._span(location.value))

    def _span(self, place: Place) -> Span:
        """Convert lines and columns to the start and end index in the text."""
        return self._starts[place.line - 1] + place.column - 1, self._starts[place.end_line - 1] + place.end_column - 1
