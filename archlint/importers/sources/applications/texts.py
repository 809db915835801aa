"""The text of a file of an application, be it in the repository or in a ConfigMap."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cached_property

from archlint.importers.reading.files import ParsedFile, decode
from archlint.importers.selection.folder import Folder
from archlint.production.parts import UNKNOWN_TEXT, Origin, Part, SourceError, SourceFile
from archlint.production.programs import Value

_LONGEST = 500_000
"""Bytes. Longer source is generated, or bundled."""
_COMMENT = re.compile(r"^[ \t]*+(?:#|//|/\*|\* |\*/|\*$).*", re.MULTILINE)


class Text:
    """`name` is its path in the repository or in the container."""

    def __init__(self, name: str, text: str, fallback: Origin | None = None) -> None:
        self.name, self.text, self._fallback = name, text, fallback

    @property
    def is_known(self) -> bool:
        return self.text != UNKNOWN_TEXT

    @cached_property
    def code(self) -> str:
        """With blanks in place of lines that are comments."""
        return _COMMENT.sub(lambda found: " " * len(found[0]), self.text)

    @cached_property
    def file(self) -> SourceFile:
        return ParsedFile(self.name, self.text)

    def origin(self, start: int = 0, end: int = 0) -> Origin:
        """A text inside another file is found there by its line; where a template changed that, at its key."""
        holder = self._fallback
        assert holder is not None
        first = self.text.rfind("\n", 0, start) + 1
        line = self.text[first : first + 200].partition("\n")[0].rstrip()
        at = holder.start
        for _ in range(self.text.count(line, 0, first) + 1 if line.strip() else 0):
            if (at := holder.file.text.find(line, at + 1)) < 0:
                return holder
        return holder if at == holder.start else Origin(holder.file, at + start - first, at + max(start, end) - first)

    def lines(self) -> Iterator[tuple[int, str]]:
        """Those that are no comments, without their margins, each with its index in the text."""
        at = 0
        for line in self.code.split("\n"):
            if line.strip():
                yield at + len(line) - len(line.lstrip()), line.strip()
            at += len(line) + 1

    @staticmethod
    def inside(name: str, value: Value | Part) -> Text:
        text = value.text if isinstance(value, Value) else value.value
        return Text(name, text if isinstance(text, str) else UNKNOWN_TEXT, value.origin)


class FileText(Text):
    """A search reads many files. Only those that a figure points to are opened as sources of the draft."""

    def __init__(self, folder: Folder, path: str) -> None:
        content = folder.content(path)
        try:
            text = decode(path, content) if len(content) <= _LONGEST else UNKNOWN_TEXT
        except SourceError:
            text = content.decode("latin-1")
        super().__init__(path, text)
        self._folder = folder

    @cached_property
    def file(self) -> SourceFile:
        return self._folder.file(self.name) or ParsedFile(self._folder.shown(self.name), self.text)

    def origin(self, start: int = 0, end: int = 0) -> Origin:
        return Origin(self.file, start, max(start, end))
