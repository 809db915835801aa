"""Tells a live manifest from a plain one."""

from __future__ import annotations

import re

from archlint.files.discovery import Source
from archlint.manifest.manifest import is_detached, reads_files
from archlint.manifest.text.decoding import decode
from archlint.manifest.text.reader import read

_MAY_BE_FROM = re.compile(r"^(?:from:|(?![\w-]+:|[\s#-]|\Z))", re.MULTILINE)
"""Matches the key `from` at the start of a line, or a top-level key that is written in an unusual way."""


def is_live(source: Source) -> bool:
    """Return whether a manifest reads deployment files."""
    return _may_have_from(source) and reads_files(read(source.content, source.name).data)


def has_from_none(source: Source) -> bool:
    return _may_have_from(source) and is_detached(read(source.content, source.name).data)


def _may_have_from(source: Source) -> bool:
    text, _ = decode(source.content)
    # This avoids parsing most texts: they have the word `from` only in `consumes`.
    is_usual = "\narchlint:" in f"\n{text}" and text.count("\r") == text.count("\r\n") and not _MAY_BE_FROM.search(text)
    return not is_usual
