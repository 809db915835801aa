"""Renders the tables of the analysis commands."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import zip_longest

from msgspec import Struct

from archlint.report import RenderOptions
from archlint.report.style import display_width, paint, visible, wrapped

_GAP = "  "
_HANGING_INDENT = "  "
_NARROWEST_WRAP = 14


class Column(Struct, frozen=True):
    """A numeric column is right-aligned and never wraps. A table without any `title` has no header."""

    title: str = ""
    is_numeric: bool = False
    min_width: int = 0


class Cell(Struct, frozen=True):
    """Text with the `role` that gives it its colour."""

    text: str
    role: str = ""


type Row = Sequence[Cell | str]


def table(columns: Sequence[Column], rows: Sequence[Row], options: RenderOptions, indent: str = "") -> list[str]:
    """Return the lines of a table without its empty columns.

    Long cells wrap within their column. If the table still doesn't fit, each row is printed as a short list.
    """
    cells = [[_escaped(cell) for cell in row] for row in rows]
    non_empty = [index for index in range(len(columns)) if any(row[index].text for row in cells)]
    columns = [columns[index] for index in non_empty]
    body = [[row[index] for index in non_empty] for row in cells]
    has_header = any(column.title for column in columns)
    header = [[Cell(column.title, "strong") for column in columns]] if has_header else []
    text_width = options.columns - len(indent) - len(_GAP) * (len(columns) - 1)
    widths = _column_widths(columns, [*header, *body], text_width)
    lines: list[str] = []
    if widths is None:
        for row in body:
            lines += _stacked_lines(columns, row, options, indent)
        return lines
    for row in (*header, *body):
        lines += _row_lines(columns, widths, row, options.color)
    return [indent + line for line in lines]


def _escaped(cell: Cell | str) -> Cell:
    return Cell(visible(cell)) if isinstance(cell, str) else Cell(visible(cell.text), cell.role)


def _column_widths(columns: Sequence[Column], rows: Sequence[Sequence[Cell]], room: int) -> list[int] | None:
    """Return widths that add up to at most `room`, wrapping as few cells as possible, or None if there are none."""
    texts = [[cell.text for cell in cells] for cells in zip(*rows, strict=True)]
    sizes = [[display_width(text) for text in cells] for cells in texts]
    widths = [max(column.min_width, *cells) for column, cells in zip(columns, sizes, strict=True)]
    if sum(widths) <= room:
        return widths
    minimums = [
        width if column.is_numeric else min(width, _narrowest_wrap(cells))
        for column, width, cells in zip(columns, widths, texts, strict=True)
    ]
    if sum(minimums) > room:
        return None

    def cost_of_narrowing(index: int) -> float:
        # A wrapped cell takes about size / width lines, so one column less adds about size / width².
        return sum(size for size in sizes[index] if size >= widths[index]) / widths[index] ** 2

    while sum(widths) > room:
        can_shrink = (index for index, width in enumerate(widths) if width > minimums[index])
        widths[min(can_shrink, key=cost_of_narrowing)] -= 1
    return widths


def _narrowest_wrap(texts: Sequence[str]) -> int:
    """Return the smallest readable width at which no word has to be broken."""
    lines = (line for text in texts for line in _cell_lines(text, _NARROWEST_WRAP))
    return max(_NARROWEST_WRAP, *map(display_width, lines))


def _cell_lines(text: str, width: int) -> list[str]:
    return [text] if display_width(text) <= width else wrapped(text, width, indent=_HANGING_INDENT)


def _row_lines(columns: Sequence[Column], widths: Sequence[int], row: Sequence[Cell], color: bool) -> Iterator[str]:
    wrapped_cells = (_cell_lines(cell.text, width) for cell, width in zip(row, widths, strict=True))
    for texts in zip_longest(*wrapped_cells, fillvalue=""):
        parts = []
        for text, cell, column, width in zip(texts, row, columns, widths, strict=True):
            padding = " " * (width - display_width(text))
            painted = paint(text, cell.role, color) if text else ""
            parts.append(padding + painted if column.is_numeric else painted + padding)
        yield _GAP.join(parts).rstrip()


def _stacked_lines(
    columns: Sequence[Column], row: Sequence[Cell], options: RenderOptions, indent: str
) -> Iterator[str]:
    """Yield the first cell as a heading, and each other cell below it with its column title."""
    for line in wrapped(row[0].text, options.columns, indent, indent):
        yield paint(line, "strong", options.color)
    indent += _HANGING_INDENT
    for column, cell in zip(columns[1:], row[1:], strict=True):
        if not cell.text:
            continue
        text = f"{column.title}: {cell.text}" if column.title else cell.text
        for line in wrapped(text, options.columns, indent, indent + _HANGING_INDENT):
            yield paint(line, cell.role, options.color)
