"""Looks up which unread parts hide no fact about production, in `auxiliary_parts.tsv`."""

from __future__ import annotations

import re
from functools import cache
from typing import Literal

from archlint.common.name_words import words_of_name
from archlint.knowledge.parsing import rows_of

PartKind = Literal["resource", "module", "chart", "base", "object", "value", "message", "file", "folder"]
_MAX_NAME_LENGTH = 300


def is_auxiliary(kind: PartKind, name: str) -> bool:
    """Return whether a part's name shows that it runs no application, stores no data and feeds no safeguard."""
    words = " ".join(words_of_name(name[-_MAX_NAME_LENGTH:], digits="attach"))
    return _pattern(kind).search(words) is not None


@cache
def _pattern(kind: PartKind) -> re.Pattern[str]:
    patterns = (pattern for kinds, _, pattern in rows_of("auxiliary_parts.tsv") if kind in kinds.split())
    return re.compile(rf"\b(?:{'|'.join(patterns)})$")
