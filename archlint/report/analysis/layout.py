"""The layout that the analysis commands share: a result, then tables, then notes, separated by blank lines."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from archlint.common.phrases import as_sentence
from archlint.report import RenderOptions
from archlint.report.style import paint, wrapped

PLAIN = RenderOptions()

MAX_COMPLETE_ROWS = 75
"""Enough for a system of 25 components with three rows each."""
TRUNCATED_ROWS = 25


def screen(*blocks: Iterable[str]) -> str:
    """Join blocks of lines with a blank line between them, skipping empty blocks."""
    return "\n\n".join(filter(None, map("\n".join, blocks))) + "\n"


def paragraph(text: str, options: RenderOptions, role: str = "", indent: str = "") -> list[str]:
    lines = wrapped(text, options.columns, indent, indent) if text else []
    return [paint(line, role, options.color) for line in lines]


def section(title: str, lines: Sequence[str], options: RenderOptions) -> list[str]:
    """Return the lines below a heading, or nothing if there are none."""
    return [*paragraph(title, options, "strong"), *lines] if lines else []


def bullets(clauses: Iterable[str], options: RenderOptions, *, numbered: bool = False) -> list[str]:
    """Return a list with each distinct clause as a sentence."""
    items = list(dict.fromkeys(filter(None, clauses)))
    lines = []
    for number, item in enumerate(shown(items), 1):
        marker = f"  {number}." if numbered else "  -"
        lines += wrapped(as_sentence(item), options.columns, marker, " " * (len(marker) + 1))
    return [*lines, *omitted_lines(items, options, "  ")]


def shown[T](rows: Sequence[T]) -> Sequence[T]:
    """Return all rows, or only the first ones for a large system."""
    return rows if len(rows) <= MAX_COMPLETE_ROWS else rows[:TRUNCATED_ROWS]


def omitted_lines(rows: Sequence[object], options: RenderOptions, indent: str = "") -> list[str]:
    """Return a line with the number of rows that `shown` omits, or nothing."""
    count = len(rows) - len(shown(rows))
    return paragraph(f"and {count:,} more (`--format json` lists all)", options, "faint", indent) if count else []


def assumption_notes(assumptions: Sequence[str]) -> Iterator[str]:
    if assumptions:
        yield f"Assumes {', '.join(assumptions)}"
