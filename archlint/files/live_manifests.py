"""Tells a live manifest from a plain one."""

from __future__ import annotations

import re
from typing import Any

from archlint.files.discovery import Source
from archlint.files.paths import with_slashes
from archlint.manifest.manifest import is_detached, reads_files
from archlint.manifest.text.decoding import decode
from archlint.manifest.text.reader import read
lazy from archlint.manifest.pasted.recognising import find_pasted, without_pasted

_MAY_BE_FROM = re.compile(r"^(?:from:|(?![\w-]+:|[\s#-]|\Z))", re.MULTILINE)
"""Matches the key `from` at the start of a line, or a top-level key that is written in an unusual way."""


def is_live(source: Source) -> bool:
    """Return whether a manifest reads deployment files."""
    return _may_have_from(source) and reads_files(_tree_of(source))


def has_from_none(source: Source) -> bool:
    return _may_have_from(source) and is_detached(_tree_of(source))


def paths_in_from(source: Source) -> list[str]:
    """Return the paths that a live manifest's `from` names, from the manifest's folder. The field may be invalid."""
    field = (_tree_of(source) or {}).get("from")
    values = [value for key, value in field.items() if key != "env"] if isinstance(field, dict) else []
    paths = (path for value in values for path in (value if isinstance(value, list) else [value]))
    return [with_slashes(path) for path in paths if isinstance(path, str)]


def names_own_folders(source: Source) -> bool:
    """Return whether a live manifest's `from` has paths under `auto`, which locate its system and skip nothing."""
    field = (_tree_of(source) or {}).get("from")
    return isinstance(field, dict) and "auto" in field


def _tree_of(source: Source) -> dict[str, Any] | None:
    """Return the manifest's tree, even if pasted answers break its syntax."""
    document = read(source.content, source.name)
    if document.data is not None:
        return document.data
    return without_pasted(document, find_pasted(document)).data


def _may_have_from(source: Source) -> bool:
    """Return False if a quick text search shows that the manifest has no top-level `from` key."""
    text, _ = decode(source.content)
    # This avoids parsing most texts: they have the word `from` only in `consumes`.
    has_block_layout = "\narchlint:" in f"\n{text}"
    has_normal_line_breaks = text.count("\r") == text.count("\r\n")
    if not has_block_layout or not has_normal_line_breaks:
        return True  # a search by lines can't tell
    return _MAY_BE_FROM.search(text) is not None
