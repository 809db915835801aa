"""Finds the files and lines on which a value or a declaration is written. Indentation shows where a block ends."""

from __future__ import annotations

import re
from collections.abc import Iterable

from archlint.production.parts import Origin, Part, SourceFile

Extent = frozenset[tuple[str, int]]
"""Pairs of a file's path and a line number, counted from 1."""
WHOLE_FILE = 0
"""The line number that stands for all lines of a file."""

_LINE_END = re.compile(r"\r\n|\r|\n")


def extent_of_values(parts: Iterable[Part]) -> Extent:
    """Return the lines of all keys and values in the parts, at any depth.

    After a merge or a template, each value may be in another file.
    """
    extent: set[tuple[str, int]] = set()
    visited: set[int] = set()  # an alias of YAML may repeat a mapping many times
    waiting = [part for part in parts if part]
    while waiting:
        part = waiting.pop()
        if not (part.is_mapping or part.is_list):
            extent |= extent_of_block(part.origin)
        elif id(part.value) not in visited:
            visited.add(id(part.value))
            extent |= _extent(part.file, [_line_index(part.origin)])
            waiting += (*part.values(), *part.each())
    return frozenset(extent)


def extent_of_files(paths: Iterable[str | None]) -> Extent:
    """Return whole files as an extent. Standard input has no path, and is left out."""
    return frozenset((path, WHOLE_FILE) for path in paths if path)


def extent_of_span(origin: Origin) -> Extent:
    """Return the lines from the start of the origin to its end."""
    return _extent(origin.file, range(_line_index(origin), origin.file.lines.position(origin.end)[0]))


def extent_of_block(origin: Origin) -> Extent:
    """Return the line of the origin and the lines that are indented below it."""
    return _extent(origin.file, _block_range(origin.file.read_with(_lines_without_comments), _line_index(origin)))


def extent_of_declaration(origin: Origin) -> Extent:
    """Return the lines of the declaration around an origin: a list item, outermost HCL block or YAML document."""
    lines = origin.file.read_with(_lines_without_comments)
    start = _line_index(origin)
    # Climb to the enclosing list item or top-level line.
    for above in reversed(range(start)):
        if _is_list_item(lines[start]) or _indentation(lines[start]) == 0:
            break
        if lines[above] and _indentation(lines[above]) < _indentation(lines[start]):
            start = above
    if _is_list_item(lines[start]) or lines[start].endswith("{"):
        return _extent(origin.file, _block_range(lines, start))
    # Otherwise take the whole YAML document, between its `---` separators.
    first = next((index for index in reversed(range(start)) if lines[index].startswith("---")), -1) + 1
    end = next((index for index in range(start + 1, len(lines)) if lines[index].startswith("---")), len(lines))
    return _extent(origin.file, range(first, end))


def _lines_without_comments(file: SourceFile) -> list[str]:
    """Return the lines of a file, with comment lines made empty because their indentation means nothing."""
    return ["" if line.lstrip().startswith(("#", "//")) else line.rstrip() for line in _LINE_END.split(file.text)]


def _line_index(origin: Origin) -> int:
    """Return the index of the origin's line, counted from 0."""
    return origin.file.lines.position(origin.start)[0] - 1


def _block_range(lines: list[str], start: int) -> range:
    """Return the indexes of the line at `start` and of the blank or deeper indented lines that follow it."""
    depth = _indentation(lines[start])
    end = start + 1
    while end < len(lines) and (not lines[end] or _indentation(lines[end]) > depth):
        end += 1
    return range(start, end)


def _indentation(line: str) -> int:
    """Return the number of spaces that start a line, plus 1 for a list item."""
    # YAML allows the dash of an item directly below its key, so the dash counts as indentation.
    return len(line) - len(line.lstrip()) + _is_list_item(line)


def _is_list_item(line: str) -> bool:
    return line.lstrip().startswith("- ")


def _extent(file: SourceFile, indexes: Iterable[int]) -> Extent:
    """Return the file's path with a line number for each 0-based index, or an empty set if it has no path."""
    return frozenset((file.path, index + 1) for index in indexes if file.path)
