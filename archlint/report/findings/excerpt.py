"""Shows the source line that a finding points at, with carets under its place."""

from __future__ import annotations

import re
from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Mapping
from itertools import accumulate

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.manifest.field_paths import split_route
from archlint.manifest.text.problems import Path, Place
from archlint.report.style import COMMAND, UNSAFE, display_width
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.manifest.text.credentials import blank_credentials
lazy from archlint.manifest.text.reader import read

_TAB = 4
_CREDENTIAL_SEARCH_WIDTH = 5_000
"""Characters around a place that are searched for credentials. A line may have millions, and few are shown."""
_MAX_LINE_LENGTH = 400
_LINE_BREAK = re.compile("\r\n|\n|\r")
_VALUE_OF_KEY = re.compile(
    r"""(?:: +| *= *)(?:[^\s,{}\[\]"'#|>][^\s,{}\[\]]{0,80}|\[[^][{}]{0,80}\]|"[^"]{0,80}"|'[^']{0,80}')"""
)


class Sources:
    """The texts of the files of a run, split into lines once each."""

    def __init__(self, texts: Mapping[str, str]) -> None:
        self._texts = texts
        self._lines: dict[str, list[str]] = {}
        self._declarations: dict[str, set[tuple[int, int]]] = {}

    def line(self, finding: ReportedFinding) -> str | None:
        """Return the line that a finding points at, without credentials, or None if none of it may be shown.

        In another tool's file, only the finding's `excerpt` may be shown. It is padded to its original column.
        """
        if finding.excerpt is not None:
            padding = " " * (finding.place.column - 1)
            return padding + finding.excerpt if finding.excerpt else None
        line = self._raw_line(finding.file, finding.place.line)
        return self._blank_credentials_near(line, finding.place.line, finding.place.column, finding) if line else None

    def around(self, finding: ReportedFinding) -> Iterator[tuple[int, str]]:
        """Yield the number and text of a finding's line and of its two neighbours. Long lines are cut."""
        finding_line = finding.place.line
        for number in range(max(1, finding_line - 1), finding_line + 2):
            if number == finding_line:
                line = self.line(finding)
            elif finding.excerpt is not None:
                continue  # another tool's file may hold secrets, so only the excerpt is shown
            else:
                line = self._raw_line(finding.file, number)
                if line:
                    line = self._blank_credentials_near(line, number, column=1, finding=finding)
            if line and line.strip():
                yield number, line[:_MAX_LINE_LENGTH]

    def _raw_line(self, file: str, number: int) -> str | None:
        """Return line `number`, counted from 1, or None if the file is not known or is shorter."""
        if file not in self._lines:
            text = self._texts.get(file, "").removeprefix("\ufeff")
            self._lines[file] = _LINE_BREAK.split(text) if "\r" in text else text.split("\n")
        lines = self._lines[file]
        return lines[number - 1] if file in self._texts and number <= len(lines) else None

    def _blank_credentials_near(self, line: str, number: int, column: int, finding: ReportedFinding) -> str:
        """Return line `number` of a finding's file with the credentials near a column blanked."""
        first = max(0, column - _CREDENTIAL_SEARCH_WIDTH)
        last = column + _CREDENTIAL_SEARCH_WIDTH
        # A component's name, such as `auth`, may look like a secret's key. Only a valid manifest can tell them apart.
        if finding.code in MANIFEST_ERRORS:
            return line[:first] + blank_credentials(line[first:last]) + line[last:]

        def is_declaration(name: re.Match[str]) -> bool:
            if finding.file not in self._declarations:
                self._declarations[finding.file] = _declarations_in(self._texts[finding.file])
            return (number, first + name.start() + 1) in self._declarations[finding.file]

        components = frozenset(split_route(finding.path)[1:2])  # `api` in `services.api.replicas`
        return line[:first] + blank_credentials(line[first:last], components, is_declaration) + line[last:]


def _declarations_in(text: str) -> set[tuple[int, int]]:
    """Return the line and column of each key that opens a mapping in a manifest, outside `x-` blocks."""
    document = read(text.encode(errors="replace"), "")
    places = map(document.spans.key_place, _paths_of_mappings(document.data or {}))
    return {(place.line, place.column) for place in places if place is not None}


def _paths_of_mappings(data: Mapping[str, object], path: Path = ()) -> Iterator[Path]:
    for key, value in data.items():
        if isinstance(value, dict) and key != "settings":  # a technology's settings declare no names
            yield (*path, key)
            yield from _paths_of_mappings(value, (*path, key))


def extend_to_value(place: Place, line: str) -> Place:
    """Return the place of a key with its value, if that is short and flat. Any other place stays as it is."""
    value = _VALUE_OF_KEY.match(line, place.end_column - 1) if place.end_line == place.line else None
    return place if value is None else Place(place.line, place.column, place.line, value.end() + 1)


def excerpt(line: str, place: Place, width: int, ascii: bool) -> tuple[str, str]:
    """Return the line as a terminal shows it, and the carets to print below it.

    A line longer than `width` columns is shown in a window around the carets. Tabs are expanded and wide
    characters take two columns, so that the carets stand under the place.
    """
    mark_start = min(place.column - 1, len(line))
    mark_end = place.end_column - 1 if place.end_line == place.line else len(line)

    # Measure only the characters near the mark, because a line may have millions.
    skipped = max(0, mark_start - 2 * width)
    cells = _cells(line[skipped : mark_start + 2 * width], ascii)
    cell_columns = [0, *accumulate(size for _, size in cells)]
    caret_start = mark_start - skipped
    caret_end = min(mark_end - skipped, len(cells))

    # Choose the visible window, with an ellipsis at each end that is cut.
    ellipsis = "..." if ascii else "…"
    fits = len(cells) == len(line) and cell_columns[-1] <= width
    left, right = _visible_range(cell_columns, caret_start, caret_end, width if fits else width - 2 * len(ellipsis))
    before = ellipsis if skipped or left else ""
    after = ellipsis if skipped + right < len(line) else ""
    shown = before + "".join(text for text, _ in cells[left:right]) + after

    indent = len(before) + cell_columns[caret_start] - cell_columns[left]
    caret_count = cell_columns[max(caret_start, min(caret_end, right))] - cell_columns[caret_start]
    return shown.rstrip(), " " * indent + "^" * max(1, caret_count)


def _visible_range(columns: list[int], caret: int, end: int, room: int) -> tuple[int, int]:
    """Return the slice (start, stop) of characters that fits in `room` terminal columns and includes the caret.

    `columns` has each character's starting column. `caret` and `end` are the indexes that delimit the marked text.
    """
    left = 0
    if columns[max(caret, end)] > room:
        start = min(columns[caret] - room // 3, columns[-1] - room)  # near the end of the line, show more before it
        left = bisect_left(columns, start)
    return left, bisect_right(columns, columns[left] + room) - 1


def _cells(text: str, ascii: bool) -> list[tuple[str, int]]:
    """Return the text that a terminal shows for each code point, and its width in columns."""
    text = re.sub(COMMAND, "?", text)
    if text.isascii() and text.isprintable():
        return [(character, 1) for character in text]
    cells: list[tuple[str, int]] = []
    column = 0
    for character in text:
        cell = _cell(character, column, ascii)
        cells.append(cell)
        column += cell[1]
    return cells


def _cell(character: str, column: int, ascii: bool) -> tuple[str, int]:
    """Return the text that a terminal shows for a character at a column, and its width."""
    if character == "\t":
        size = _TAB - column % _TAB
        return " " * size, size
    if UNSAFE.match(character) or (ascii and not character.isascii()):
        return ("?" if ascii else "\ufffd"), 1
    return character, display_width(character)
