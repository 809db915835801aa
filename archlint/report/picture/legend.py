"""What the lines, shapes and signs of a picture mean: only those that it has."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import TypeAlias

from archlint.queries.graph import Line, Part
from archlint.report.picture.lines import sample, styles_of
from archlint.report.picture.shapes import glyph, sign, text_width

ROW, SPACE = 18.0, 18.0

Entry: TypeAlias = tuple[str, float, str]
"""A symbol whose corner stands at 0 0, its width, and what it means."""

LINES = {"call": "required call", "optional": "optional", "async": "async call"}
"""The other styles go by their names."""
SHAPES = {
    "service": "service",
    "datastore": "store",
    "cache": "cache",
    "broker": "broker",
    "external": "outside",
    "client": "users",
}


def legend(parts: Sequence[Part], lines: Sequence[Line], width: float, *, grouped: bool) -> tuple[str, float]:
    """The rows of the legend from 0 0 on, and their height. `grouped`: parts are drawn as members of groups."""
    out, x, y = list[str](), 0.0, 0.0
    asked = any(part.state for part in parts)
    marks = _signs(parts) if not asked else _hit_members(parts) if grouped else _states(parts)
    for symbol, size, text in (*_lines(lines), *_shapes(parts), *marks):
        wide = size + 6 + text_width(text, 10.5)
        if x and x + wide > width:
            x, y = 0.0, y + ROW
        out.append(f'<g transform="translate({x:.1f} {y:.1f})">{symbol}<text x="{size + 6:g}" y="9">{text}</text></g>')
        x += wide + SPACE
    return "".join(out), y + ROW


def _present(known: dict[str, str], used: Iterable[str]) -> Iterator[tuple[str, str]]:
    found = set(used)
    yield from ((kind, text) for kind, text in known.items() if kind in found)


def _lines(lines: Sequence[Line]) -> Iterator[Entry]:
    for style in styles_of(lines):
        yield sample(style), 36, LINES.get(style, style)


def _shapes(parts: Sequence[Part]) -> Iterator[Entry]:
    for kind, text in _present(SHAPES, (part.kind for part in parts)):
        yield glyph(kind, 0, 0.5), 11, text


def _signs(parts: Sequence[Part]) -> Iterator[Entry]:
    if any(part.errors for part in parts):
        yield sign("error", 0, 1), 8, "errors"
    if any(part.warnings for part in parts):
        yield sign("warning", 0, 1), 8, "warnings"
    if any(part.used is not None for part in parts):
        yield '<path class="use" d="M0 5h16"/>', 16, "% of the fullest resource at peak"
    elif not any(part.rate for part in parts):
        yield "", -6, "No component states its load."


def _hit_members(parts: Sequence[Part]) -> Iterator[Entry]:
    states = {part.state for part in parts}
    if states & {"down", "failing"}:
        yield sign("error", 0, 1), 8, "down, or all its answers fail"
    if states - {"down", "failing", None}:
        yield sign("warning", 0, 1), 8, "some of its answers fail"


def _states(parts: Sequence[Part]) -> Iterator[Entry]:
    box = '<g class="{}"><path class="shape" d="M1 0h14v9h-14z"/></g>'
    states = {part.state for part in parts}
    if "down" in states:
        yield box.format("down"), 16, "down"
    if "failing" in states:
        yield box.format("failing"), 16, "all its answers fail"
    if states - {"down", "failing", None}:
        yield box.format("late"), 16, "some of its answers fail"
