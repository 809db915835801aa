"""Finds the places of keys and values in a TOML text, because `tomllib` keeps no positions.

Needed for messages only, so that a run without a mistake in its configuration never imports this.
"""

from __future__ import annotations

import re
import tomllib
from bisect import bisect_right

from msgspec import Struct

from archlint.manifest.text.problems import Path, Place

_BLANK = re.compile(r"(?:\s|#[^\n]*)*")
_BETWEEN = re.compile(r"(?:\s|,|#[^\n]*)*")
_SPACE = re.compile(r"[ \t]*")
_DOT = re.compile(r"[ \t]*\.[ \t]*")
_KEY = re.compile(r'[A-Za-z0-9_-]+|"(?>(?:[^"\\]|\\.)*)"?|\'[^\']*+\'?')
_SCALAR = re.compile(
    r'"""(?:[^\\]|\\[\s\S])*?"""(?:"{0,2})'
    r"|'''[\s\S]*?'''(?:'{0,2})"
    r'|"(?:[^"\\]|\\.)*"'
    r"|'[^']*'"
    r"|[^\s,\]}#]+(?: \d\d:[^\s,\]}#]+)?"  # a date and its time may be parted by a space
)


class EntryPlaces(Struct, frozen=True):
    """The place of a key and of its value; those of the item for an item of a list.

    A table has the place of its name for both.
    """

    key: Place
    value: Place


def places_in(text: str) -> dict[Path, EntryPlaces]:
    """Return the place of each key and value, by path. `text` must be valid TOML."""
    scanner = _Scanner(text)
    scanner.document()
    return scanner.found


class _Scanner:
    def __init__(self, text: str) -> None:
        self.text = text
        self.at = 0
        self.found: dict[Path, EntryPlaces] = {}
        self._starts = [0, *(match.end() for match in re.finditer("\n", text))]
        self._last_table_index: dict[Path, int] = {}
        """The index of the last table of each array of tables."""

    def document(self) -> None:
        """Scan the whole text, and record the place of each key and value in `found`."""
        table: Path = ()
        while self._skip(_BLANK):
            if self.text[self.at] == "[":
                table = self._read_table_header()
            else:
                self._read_key_value(table)

    def _read_table_header(self) -> Path:
        """Read `[table]` or `[[table]]`, and return the table's path."""
        bracket_count = 2 if self.text.startswith("[[", self.at) else 1
        self.at += bracket_count
        path = self._read_dotted_key(())
        self._skip(_SPACE)
        self.at += bracket_count
        if bracket_count == 1:
            return path
        self._last_table_index[path] = self._last_table_index.get(path, -1) + 1
        return (*path, self._last_table_index[path])

    def _read_key_value(self, table: Path) -> None:
        path = self._read_dotted_key(table)
        self._skip(_SPACE)
        self.at += 1  # the equals sign
        self._skip(_SPACE)
        self.found[path] = EntryPlaces(self.found[path].key, self._read_value(path))

    def _read_dotted_key(self, path: Path) -> Path:
        """Read `a."b c".d` and return its path. Parents that no table has named yet get their place here."""
        self._skip(_SPACE)
        while True:
            span = self._take(_KEY)
            path = (*self._current_table_of(path), _unquote_key(self.text[span[0] : span[1]]))
            place = self._place(*span)
            self.found.setdefault(path, EntryPlaces(place, place))
            dot = _DOT.match(self.text, self.at)
            if dot is None:
                return path
            self.at = dot.end()

    def _current_table_of(self, path: Path) -> Path:
        """Return the path of the last table if `path` is an array of tables, else `path`."""
        return (*path, self._last_table_index[path]) if path in self._last_table_index else path

    def _read_value(self, path: Path) -> Place:
        start = self.at
        opening = self.text[start]
        if opening == "[":
            self._read_array(path)
        elif opening == "{":
            self._read_inline_table(path)
        else:
            self._take(_SCALAR)
        return self._place(start, self.at)

    def _read_array(self, path: Path) -> None:
        self.at += 1
        index = 0
        while self._skip(_BETWEEN) and self.text[self.at] != "]":
            place = self._read_value((*path, index))
            self.found[*path, index] = EntryPlaces(place, place)
            index += 1
        self.at += 1

    def _read_inline_table(self, path: Path) -> None:
        self.at += 1
        while self._skip(_BETWEEN) and self.text[self.at] != "}":
            self._read_key_value(path)
        self.at += 1

    def _skip(self, pattern: re.Pattern[str]) -> bool:
        """Move past the text that matches, and return whether any text is left."""
        match = pattern.match(self.text, self.at)
        if match is not None:
            self.at = match.end()
        return self.at < len(self.text)

    def _take(self, pattern: re.Pattern[str]) -> tuple[int, int]:
        """Move past the text that must match here, and return its span."""
        match = pattern.match(self.text, self.at)
        assert match is not None
        self.at = match.end()
        return match.span()

    def _place(self, start: int, end: int) -> Place:
        """Return the lines and columns of the span between two offsets."""
        return Place(*self._line_and_column(start), *self._line_and_column(end))

    def _line_and_column(self, offset: int) -> tuple[int, int]:
        line = bisect_right(self._starts, offset)
        return line, offset - self._starts[line - 1] + 1


def _unquote_key(token: str) -> str:
    if token[0] == "'":
        return token[1:-1]
    return str(tomllib.loads(f"key = {token}")["key"]) if token[0] == '"' else token
