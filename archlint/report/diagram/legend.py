"""Draws the legend, with only the lines, shapes and signs that the picture has."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from archlint.queries.graph import GraphNode, Line
from archlint.report.diagram.lines import sample, styles_of
from archlint.report.diagram.shapes import glyph, sign, text_width

ROW, SPACE = 18.0, 18.0

type Entry = tuple[str, float, str]
"""A symbol with its corner at (0, 0), its width, and its meaning."""

LINES = {"call": "required call", "optional": "optional", "async": "async call"}
"""Other styles are shown under their own names."""
SHAPES = {
    "service": "service",
    "datastore": "datastore",
    "cache": "cache",
    "broker": "broker",
    "external": "external",
    "client": "users",
}

USAGE_MEANING = "peak usage of busiest resource, not datastore disk"
AT_MAX_REPLICAS = "at max replicas"


def legend(parts: Sequence[GraphNode], lines: Sequence[Line], width: float, *, grouped: bool) -> tuple[str, float]:
    """Return the SVG of the legend at (0, 0), and its height. `grouped`: parts are drawn as members of groups."""
    elements = list[str]()
    x = 0.0
    y = 0.0
    shows_failure = any(part.state for part in parts)
    if not shows_failure:
        marks = _finding_and_load_entries(parts)
    elif grouped:
        marks = _member_failure_entries(parts)
    else:
        marks = _failure_entries(parts)
    for symbol, size, text in (*_line_entries(lines), *_shape_entries(parts), *marks):
        entry_width = size + 6 + text_width(text, 10.5)
        if x and x + entry_width > width:
            x = 0.0
            y = y + ROW
        elements.append(
            f'<g transform="translate({x:.1f} {y:.1f})">{symbol}<text x="{size + 6:g}" y="9">{text}</text></g>'
        )
        x += entry_width + SPACE
    return "".join(elements), y + ROW


def _used_entries(texts: dict[str, str], used: Iterable[str]) -> Iterator[tuple[str, str]]:
    """Yield the kind and text of each entry of `texts` whose kind is used."""
    used_kinds = set(used)
    yield from ((kind, text) for kind, text in texts.items() if kind in used_kinds)


def _line_entries(lines: Sequence[Line]) -> Iterator[Entry]:
    for style in styles_of(lines):
        yield sample(style), 36, LINES.get(style, style)


def _shape_entries(parts: Sequence[GraphNode]) -> Iterator[Entry]:
    for kind, text in _used_entries(SHAPES, (part.kind for part in parts)):
        yield glyph(kind, 0, 0.5), 11, text


def _finding_and_load_entries(parts: Sequence[GraphNode]) -> Iterator[Entry]:
    if any(part.errors for part in parts):
        yield sign("error", 0, 1), 8, "errors"
    if any(part.warnings for part in parts):
        yield sign("warning", 0, 1), 8, "warnings"
    if any(part.used is not None for part in parts):
        yield '<path class="use" d="M0 5h16"/>', 16, USAGE_MEANING
    elif not any(part.rate for part in parts):
        yield "", -6, "No load is declared."  # -6 cancels the gap after a symbol
    if any(part.at_max_replicas for part in parts):
        yield "", -6, f"{AT_MAX_REPLICAS}: usage once autoscaled to maximum replicas"
    if any(part.assumed for part in parts):
        yield "", -6, "assumed: load or capacity is not declared"


def _member_failure_entries(parts: Sequence[GraphNode]) -> Iterator[Entry]:
    """Yield the legend entries for the signs that mark failed members of groups."""
    states = {part.state for part in parts}
    if states & {"down", "failing"}:
        yield sign("error", 0, 1), 8, "down, or all requests fail"
    if states - {"down", "failing", None}:
        yield sign("warning", 0, 1), 8, "some requests fail"


def _failure_entries(parts: Sequence[GraphNode]) -> Iterator[Entry]:
    """Yield the legend entries for the boxes of components that are down or failing."""
    box = '<g class="{}"><path class="shape" d="M1 0h14v9h-14z"/></g>'
    states = {part.state for part in parts}
    if "down" in states:
        yield box.format("down"), 16, "down"
    if "failing" in states:
        yield box.format("failing"), 16, "all requests fail"
    if states - {"down", "failing", None}:
        yield box.format("late"), 16, "some requests fail"
