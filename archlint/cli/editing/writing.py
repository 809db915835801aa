"""Saves edits to users' files. Every command that edits a file writes it here."""

from __future__ import annotations

import os
from collections.abc import Mapping

from archlint.cli.output import to_files
from archlint.files.boundary import reject_link_out
from archlint.files.errors import UsageError
from archlint.files.tree import DISK
from archlint.manifest.text.decoding import decode_text, encoded_like


def save_edits(texts: Mapping[str, str]) -> None:
    """Replace the text of each file, by path, in the encoding and with the byte order mark that it has.

    A new file is UTF-8. Line ends are written as they are in the text. Raises UsageError, and writes nothing, if a
    file is read-only or can't hold its text. `to_files` keeps the owner, the permissions and symlinks.
    """
    contents = {}
    for path, text in texts.items():
        old = _content_of(path)
        new = _encode_edit(path, old, text)
        if new != old:
            _reject_read_only(path)
            contents[path] = new
    to_files(contents)


def saved_text(path: str) -> str:
    """Return the text that a file has now; empty if there is no file."""
    return decode_text(_content_of(path))[0]


def _content_of(path: str) -> bytes:
    reject_link_out(path)
    try:
        return DISK.content(path) if DISK.is_file(path) else b""
    except OSError as error:
        raise UsageError(f"{path}: cannot be read: {error.strerror}") from error


def _encode_edit(path: str, old: bytes, text: str) -> bytes:
    """Return the text in the encoding of the file's old content. Raises UsageError if that would lose anything."""
    _, problem = decode_text(old)
    if problem is not None:
        raise UsageError(f"cannot write {path}: {problem.message}")
    try:
        return encoded_like(old, text)
    except UnicodeEncodeError as error:
        character = f"U+{ord(error.object[error.start]):04X}"
        raise UsageError(f"cannot write {path}: {character} can't be encoded in {error.encoding.upper()}") from error


def _reject_read_only(path: str) -> None:
    # Replacing a file needs only the right to write its folder.
    if os.path.isfile(path) and not os.access(path, os.W_OK):
        raise UsageError(f"cannot write {path}: it is read-only")
