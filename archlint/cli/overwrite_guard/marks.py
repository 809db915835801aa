"""The line by which archlint knows a file that it wrote: the command, and a checksum of all other lines."""

from __future__ import annotations

import hashlib
import os
import re
from collections.abc import Iterable
from urllib.parse import quote, unquote

from msgspec import Struct

_MARK = re.compile(
    r'(?:# |// |\[//\]: # \(|  "x-archlint": ")Written by archlint (\w+)(?: from (\S+))?, checksum (\w{16})(?:\)|",)?'
)
_COMMENTS = {".md": "\n[//]: # ({})\n", ".js": "// {}\n"}
"""Markdown has no comments; a link that nothing refers to is shown by no renderer."""


class Mark(Struct, frozen=True):
    """A file's "Written by archlint" line. `manifests` are the sources of an index; `is_intact` means unedited."""

    command: str
    manifests: tuple[str, ...]
    is_intact: bool


def marked(text: str, command: str, name: str = "", manifests: Iterable[str] = ()) -> str:
    """Return the text with a "Written by archlint" line and checksum, in the syntax of a file called `name`.

    JSON must be a mapping with a line for each key.
    """
    sources = ",".join(map(quote, manifests))
    line = f"Written by archlint {command}{f' from {sources}' if sources else ''}, checksum {checksum(text)}"
    ending = os.path.splitext(name)[1]
    if ending == ".json":
        return text.replace("{\n", f'{{\n  "x-archlint": "{line}",\n', 1)
    return text + _COMMENTS.get(ending, "# {}\n").format(line)


def mark_of(text: str) -> Mark | None:
    """Return what the text's "Written by archlint" line says; None if it has none."""
    match = next(filter(None, (_MARK.fullmatch(line.rstrip()) for line in text.splitlines())), None)
    if match is None:
        return None
    command, sources, recorded_checksum = match.groups()
    manifests = tuple(map(unquote, sources.split(","))) if sources else ()
    return Mark(command, manifests, is_intact=recorded_checksum == checksum(text))


def checksum(text: str) -> str:
    """Return the checksum of a text without its mark, its empty lines and its line ends."""
    # Git and editors change line ends and empty lines automatically: that is not an edit.
    lines = [line.rstrip() for line in text.splitlines()]
    content = "\n".join(line for line in lines if line and not _MARK.fullmatch(line))
    return hashlib.sha256(content.encode("utf-8", "replace")).hexdigest()[:16]
