"""Opens the files of one import, each only once."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from pathlib import Path

from archlint.files.activity import Activity
from archlint.files.discovery import STANDARD_INPUT, display_name
from archlint.files.import_cache import Memory
from archlint.files.reads import Recording
from archlint.files.tree import DISK
from archlint.importers.reading.files import MAX_BYTES, ParsedFile, decode
from archlint.production.parts import SourceError, SourceFile

_GIT_CRYPT = b"\x00GITCRYPT"
_VAULT = b"$ANSIBLE_VAULT;"


class EncryptedError(SourceError):
    """A file that only the owner of a key can read."""


class NoTextError(SourceError):
    """A file in an encoding that is not read. `text` is its beginning, with what is no UTF-8 replaced."""

    text = ""


class Files:
    """A cache of opened files. A `known` file with the same path and text is reused, with all its parsed data."""

    def __init__(
        self,
        stdin: bytes | None = None,
        tree: Recording | None = None,
        memory: Memory | None = None,
        known: Iterable[SourceFile] = (),
    ) -> None:
        self._known = {file.path: file for file in known if type(file) is ParsedFile}
        self._stdin = stdin
        self.tree = tree or Recording(DISK)
        self.memory = memory
        self._files: dict[str, SourceFile | SourceError] = {}

    def __iter__(self) -> Iterator[SourceFile]:
        return (file for file in self._files.values() if isinstance(file, SourceFile))

    def open(self, path: Path) -> SourceFile:
        """Return the file at a path. Raises SourceError, the same one each time, if it cannot be read as text."""
        real = self.tree.real(str(path))
        if real not in self._files:
            try:
                self._files[real] = self._read(path)
            except SourceError as error:
                self._files[real] = error
        file = self._files[real]
        if isinstance(file, SourceError):
            raise file
        return file

    def regular(self, path: Path) -> SourceFile:
        """Open a regular file. Pipes, sockets and devices are rejected, because only the user may name those."""
        if self.tree.kind(str(path)) not in ("file", None):
            raise SourceError(display_name(path), "it isn't a regular file")
        return self.open(path)

    def _read(self, path: Path) -> SourceFile:
        """Read and decode a file or the standard input.

        Raises SourceError if it is unreadable, encrypted or no text.
        """
        if self._stdin is not None and str(path) == STANDARD_INPUT:
            return ParsedFile("<stdin>", decode("<stdin>", self._stdin))
        name = display_name(path)
        Activity.file = name
        try:
            content = self.tree.content(str(path), MAX_BYTES + 1)
        except OSError as error:
            raise SourceError(name, f"can't read the file: {error.strerror}") from error
        if content.startswith((_GIT_CRYPT, _VAULT)):
            raise EncryptedError(name, "the file is encrypted")
        try:
            text = decode(name, content)
            earlier = self._known.get(str(path))
            return earlier if earlier is not None and earlier.text == text else ParsedFile(name, text, str(path))
        except SourceError as error:
            no_text = NoTextError(name, str(error), error.place)
            no_text.text = content[:100_000].decode("utf-8", "replace")
            raise no_text from error
