"""Converts between archlint's places and the positions of the LSP, which counts from 0 and mostly in UTF-16."""

from __future__ import annotations

from lsprotocol import types
from pygls.workspace import PositionCodec

from archlint.manifest.text.problems import Place
from archlint.manifest.text.spans import Lines


class Positions:
    """Converts positions in one text."""

    def __init__(self, text: str, codec: PositionCodec) -> None:
        self._text = text
        self._codec = codec
        self._lines = Lines(text)
        self._last = self._lines.position(len(text))[0]

    def index(self, position: types.Position) -> int:
        """Return the character index of an LSP position."""
        if position.line >= self._last:
            return len(self._text)
        index = self._lines.begin(position.line + 1)
        units = 0
        while units < position.character and self._text[index : index + 1] not in ("", "\r", "\n"):
            units += self._codec.client_num_units(self._text[index])
            index += 1
        return index

    def range(self, start: int, end: int) -> types.Range:
        """Return the LSP range between two character indexes."""
        return self.of_place(self._lines.place(start, end))

    def of_place(self, place: Place) -> types.Range:
        """Return the LSP range of a place."""
        return types.Range(self._position(place.line, place.column), self._position(place.end_line, place.end_column))

    def _position(self, line: int, column: int) -> types.Position:
        """Return the LSP position of a line and column that count from 1."""
        line = min(line, self._last)
        line_start = self._lines.begin(line)
        return types.Position(line - 1, self._codec.client_num_units(self._text[line_start : line_start + column - 1]))
