"""Keeps the spelling of values that an edit writes again. The tree alone would turn `16.10` into `16.1`."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from archlint.common.yaml_scalars import resolve
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document
from archlint.manifest.text.tree import value_at
from archlint.manifest.text.writing import Literal


def as_typed(value: Any, document: Document, sources: Iterable[Path]) -> Any:
    """Return the value with each scalar in its original spelling, if it appears at or below one of `sources`."""
    # Index each scalar by every suffix of its path, so that it's still found after an edit moves it.
    by_ending: dict[tuple[Path, str], Literal] = {}
    for source in sources:
        for path, literal in literals_below(source, document):
            for start in range(len(source), len(path) + 1):
                by_ending.setdefault((path[start:], repr(literal.value)), literal)
    return _with_literals(value, (), by_ending)


def literals_below(path: Path, document: Document) -> Iterator[tuple[Path, Literal]]:
    """Yield each scalar at or below the path that is written on one line."""
    value = value_at(document.data, path)
    if isinstance(value, dict | list):
        for step in value if isinstance(value, dict) else range(len(value)):
            yield from literals_below((*path, step), document)
        return
    spans = document.spans
    # A short form, `pool: 5`, is written where its mapping would be.
    place = spans.written_place(path, "value") or spans.written_place(path[:-1], "value")
    if place is None or place.line != place.end_line:
        return
    line_start = spans.lines.begin(place.line) - 1
    text = spans.text[line_start + place.column : line_start + place.end_column]
    is_quoted = text.startswith(("'", '"'))
    # The text of a short form may differ from its value: `retries: 3` is read as `attempts: 4`.
    if is_quoted or repr(resolve(text)) == repr(value):
        yield path, Literal(value, text)


def _with_literals(value: Any, path: Path, by_ending: Mapping[tuple[Path, str], Literal]) -> Any:
    """Return the value with each scalar replaced by its original spelling, looked up by (path suffix, repr)."""
    if isinstance(value, dict):
        return {key: _with_literals(part, (*path, key), by_ending) for key, part in value.items()}
    if isinstance(value, list):
        return [_with_literals(item, (*path, index), by_ending) for index, item in enumerate(value)]
    # An edit may nest or rename a value. Among equal values, the longest matching path suffix wins.
    keys = ((path[start:], repr(value)) for start in range(len(path) + 1))
    return next((by_ending[key] for key in keys if key in by_ending), value)
