"""Holds the text of an application's file, from the repository or from a ConfigMap."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cached_property

from archlint.importers.reading.files import ParsedFile
from archlint.importers.selection.folder import Folder
from archlint.knowledge.languages import language_of
from archlint.manifest.text.decoding import decode_lossy
from archlint.production.parts import UNKNOWN_TEXT, Origin, Part, SourceFile
from archlint.production.programs import Value
from archlint.source_code.settings.code_text import CodeText

_MAX_BYTES = 500_000
"""Longer source is generated or bundled."""
_COMMENT = re.compile(r"^[ \t]*+(?:#|//|/\*|\* |\*/|\*$).*", re.MULTILINE)


class Text(CodeText):
    """A text that is embedded in another file, at `fallback`."""

    def __init__(self, name: str, text: str, fallback: Origin | None = None) -> None:
        super().__init__(name, text)
        self._fallback = fallback

    @property
    def is_known(self) -> bool:
        return self.text != UNKNOWN_TEXT

    @property
    def holder(self) -> Origin | None:
        """Return the place of the value that this text is, or None for a whole file."""
        return self._fallback

    @cached_property
    def code(self) -> str:
        """Return the text with spaces in place of its comments. In a configuration file, these are whole lines."""
        language = language_of(self._path)
        if language.is_source or language.name == "json":
            return super().code
        return _COMMENT.sub(lambda comment: " " * len(comment[0]), self.text)

    @cached_property
    def file(self) -> SourceFile:
        """Return the text as a source file that can be parsed into documents."""
        return ParsedFile(self.name, self.text)

    def origin(self, start: int = 0, end: int = 0) -> Origin:
        """Return where a span of this embedded text is in the file that contains it.

        The span is found by its line. If a template changed that line, return the origin of the text's key.
        """
        holder = self._fallback
        assert holder is not None
        line_start = self.text.rfind("\n", 0, start) + 1
        line = self.text[line_start : line_start + 200].partition("\n")[0].rstrip()
        if not line.strip():
            return holder
        # If the line is repeated, find the same occurrence in the containing file.
        occurrence = self.text.count(line, 0, line_start) + 1
        offset = holder.start
        for _ in range(occurrence):
            offset = holder.file.text.find(line, offset + 1)
            if offset < 0:
                return holder
        shift = offset - line_start
        return Origin(holder.file, start + shift, max(start, end) + shift)

    def lines(self) -> Iterator[tuple[int, str]]:
        """Yield the offset and stripped text of each line that is not blank or a comment."""
        offset = 0
        for line in self.code.split("\n"):
            if line.strip():
                yield offset + len(line) - len(line.lstrip()), line.strip()
            offset += len(line) + 1

    @staticmethod
    def inside(name: str, value: Value | Part) -> Text:
        """Return a text whose content is a value in another file, such as an entry of a ConfigMap."""
        text = value.text if isinstance(value, Value) else value.value
        return Text(name, text if isinstance(text, str) else UNKNOWN_TEXT, value.origin)


class FileText(Text):
    """The text of a repository file. It becomes a source of the draft only when an origin points into it."""

    def __init__(self, folder: Folder, path: str) -> None:
        content = folder.content(path)
        # U+FFFD in a name, as in a Latin-1 file with `def créer`, is a syntax error that would hide the function.
        text = decode_lossy(content).replace("\ufffd", "_") if len(content) <= _MAX_BYTES else UNKNOWN_TEXT
        super().__init__(path, text)
        self._folder = folder

    @cached_property
    def file(self) -> SourceFile:
        return self._folder.file(self.name) or ParsedFile(self._folder.shown(self.name), self.text)

    def origin(self, start: int = 0, end: int = 0) -> Origin:
        return Origin(self.file, start, max(start, end))
