"""Wraps long texts into paragraphs and bullets for a page."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from textwrap import TextWrapper

from archlint.report import RenderOptions
from archlint.report.analysis.table import Column, table
from archlint.report.style import wrapped
lazy from archlint.knowledge.technology import Source

_WIDTH = 108
_PARAGRAPH = TextWrapper(_WIDTH, break_long_words=False, break_on_hyphens=False)
_BULLET = TextWrapper(
    _WIDTH, initial_indent="- ", subsequent_indent="  ", break_long_words=False, break_on_hyphens=False
)
_ITEM = re.compile(r" *(?:-|\d+\.) ")
_CODE_INDENT = "    "


def paragraph(text: str) -> str:
    """Return the text wrapped at 108 columns."""
    return _PARAGRAPH.fill(text)


def bullets(texts: Iterable[str]) -> str:
    """Return the texts as a wrapped list of bullets."""
    return "\n".join(map(_BULLET.fill, texts))


def citation(source: Source) -> str:
    """Return a source as a reference: author, title, place, year and URL."""
    author = f"{source.author}, " if source.author else ""
    place = f", {source.place}" if source.place else ""
    address = f", {source.url}" if source.url else ""
    return f'{author}"{source.title}"{place}, {source.year}{address}'


def fitted_lines(markdown: str, width: int) -> Iterator[str]:
    """Yield the paragraphs, lists and tables of a text in lines of at most `width` characters. Code stays as it is."""
    for block in _blocks(markdown):
        if block[0].startswith("|"):
            yield from _table_lines(block, width)
        elif item := _ITEM.match(block[0]):
            yield from wrapped(" ".join(block).removeprefix(item[0]), width, item[0].rstrip(), " " * len(item[0]))
        elif block[0].startswith((_CODE_INDENT, "```")):
            yield from block
        else:
            indent = _indent_of(block[0])
            yield from wrapped(" ".join(block), width, indent, indent)


def _blocks(markdown: str) -> list[list[str]]:
    """Return the lines of each paragraph, list item, table, piece of code and empty line."""
    blocks: list[list[str]] = []
    for line in markdown.splitlines():
        if blocks and _continues(blocks[-1], line):
            blocks[-1].append(line)
        else:
            blocks.append([line])
    return blocks


def _continues(block: list[str], line: str) -> bool:
    """Return whether a line belongs to the block before it."""
    first = block[0]
    if first.startswith("```"):
        return len(block) == 1 or block[-1] != "```"
    if not first or not line or _ITEM.match(line) or line.startswith("```"):
        return False
    if _ITEM.match(first):
        return line.startswith(" ")
    return _indent_of(line) == _indent_of(first) and line.startswith("|") == first.startswith("|")


def _indent_of(line: str) -> str:
    return line.removesuffix(line.lstrip())


def _table_lines(markdown: list[str], width: int) -> list[str]:
    """Return a Markdown table in aligned columns. Lines that only start like a table stay as they are."""
    cells = [[cell.strip() for cell in line.strip("|").split("|")] for line in markdown]
    if len(cells) < 3:
        return markdown
    column_count = max(map(len, cells))
    titles, _, *rows = (row + [""] * (column_count - len(row)) for row in cells)
    return table([Column(title) for title in titles], rows, RenderOptions(columns=width))
