"""The line by which archlint knows a file that it wrote: the command, and a checksum of all other lines."""

from __future__ import annotations

import hashlib
import os
import re
from collections.abc import Iterable
from urllib.parse import quote, unquote

from archlint.common.records import dataclass

_MARK = re.compile(
    r'(?:# |// |\[//\]: # \(|  "x-archlint": ")Written by archlint (\w+)(?: from (\S+))?, checksum (\w{16})(?:\)|",)?'
)
_COMMENTS = {".md": "\n[//]: # ({})\n", ".js": "// {}\n"}
"""Markdown has no comments; a link that nothing refers to is shown by no renderer."""

_ON_A_DAY = r"by archlint [\w.]+,? on \d{4}-\d\d-\d\d\. "
_BEFORE_MARKS = {
    "runbook": (
        (r"# Runbook\n\nWritten " + _ON_A_DAY + "Search this page", ""),
        (r"# Alerts for Prometheus, each with the page that says what to do\. Made by archlint", ""),
        (r"# .+\n\n.+\n\n## Meaning\n", _ON_A_DAY + r"\\\[general\]: known in the trade, not read in the manifest\.$"),
    ),
    "obligations": ((r"# What must be proven\n\nThe most important first\. Read each experiment", r"^- run: "),),
}
"""Files of version 0.1, which have no mark: how each starts, and how its last line ends.

These can be written again from the manifest. A design, a draft and an experiment were made to be edited, so their
headings prove nothing.
"""


@dataclass(frozen=True, slots=True)
class Mark:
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


def is_of_old_version(text: str, command: str) -> bool:
    """Return whether the command wrote the text in a version that had no marks yet."""
    lines = text.strip().splitlines() or [""]
    start = "\n".join(lines[:6])
    return any(
        re.match(start_pattern, start) and re.search(end_pattern, lines[-1])
        for start_pattern, end_pattern in _BEFORE_MARKS.get(command, ())
    )
