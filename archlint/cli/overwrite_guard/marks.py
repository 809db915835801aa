"""The line by which archlint knows a file that it wrote: the command, and a checksum of all other lines."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable
from urllib.parse import quote, unquote

from msgspec import Struct

from archlint.report.style import encode_text

MARK_START = "Written by archlint"
_PLAIN_LINE = "\n{}\n"
_HASH_COMMENT = "# {}\n"
_SLASH_COMMENT = "// {}\n"
_XML_COMMENT = "<!-- {} -->\n"
_JSON_KEYS = {"json": '  "x-archlint": "{}",\n', "json-schema": '  "$comment": "{}",\n'}
"""JSON has no comments. A schema needs a standard keyword, because strict validators reject others."""
_TEMPLATES = {
    "text": _PLAIN_LINE,
    "full": _PLAIN_LINE,
    "yaml": _HASH_COMMENT,
    "openslo": _HASH_COMMENT,
    "prometheus": _HASH_COMMENT,
    "javascript": _SLASH_COMMENT,
    "dot": _SLASH_COMMENT,
    "html": _XML_COMMENT,
    "svg": _XML_COMMENT,
    "mermaid": "%% {}\n",
    "markdown": "\n[//]: # ({})\n",  # Markdown has no comments, but no renderer shows an unused link
    **_JSON_KEYS,
}
"""How each format holds the mark. A new output format needs a row."""
_MARK = re.compile(MARK_START + r" (\w+(?: -o)?)(?: from (\S+))?, checksum (\w{16})")
_AROUND_MARK = frozenset(template.strip("\n").replace("{}", "") for template in _TEMPLATES.values())


class Mark(Struct, frozen=True):
    """A file's "Written by archlint" line. `manifests` are the sources of an index; `is_intact` means unedited."""

    command: str
    manifests: tuple[str, ...]
    is_intact: bool


def marked(text: str, command: str, format: str = "yaml", manifests: Iterable[str] = ()) -> str:
    """Return the text with a "Written by archlint" line and checksum, in the syntax of `format`.

    JSON must be a mapping with a line for each key.
    """
    text = encode_text(text, "utf-8").decode()  # the checksum is of the text as it will be read back
    sources = ",".join(map(quote, manifests))
    line = f"{MARK_START} {command}{f' from {sources}' if sources else ''}, checksum {checksum(text)}"
    mark = _TEMPLATES[format].format(line)
    if format in _JSON_KEYS:
        return text.replace("{\n", "{\n" + mark, 1)
    return text.removesuffix("\n") + "\n" + mark


def mark_of(text: str) -> Mark | None:
    """Return what the text's "Written by archlint" line says; None if it has none."""
    match = next(filter(None, map(_match_mark, text.splitlines())), None)
    if match is None:
        return None
    command, sources, recorded_checksum = match.groups()
    manifests = tuple(map(unquote, sources.split(","))) if sources else ()
    return Mark(command, manifests, is_intact=recorded_checksum == checksum(text))


def checksum(text: str) -> str:
    """Return the checksum of a text without its mark, its empty lines and its line ends."""
    # Git and editors change line ends and empty lines automatically: that is not an edit.
    lines = [line.rstrip() for line in text.splitlines()]
    content = "\n".join(line for line in lines if line and not _match_mark(line))
    return hashlib.sha256(content.encode("utf-8", "replace")).hexdigest()[:16]


def _match_mark(line: str) -> re.Match[str] | None:
    """Return the mark on a line that has nothing else, except the syntax of a comment."""
    match = _MARK.search(line)
    if match is None or line.rstrip().replace(match[0], "", 1) not in _AROUND_MARK:
        return None
    return match
