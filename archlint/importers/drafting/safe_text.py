"""Decides which texts a draft may copy: names, numbers and plain sentences. Anything else may hold a secret."""

from __future__ import annotations

import re
from typing import Any

from archlint.manifest.text.credentials import holds_credentials
from archlint.production.parts import UNKNOWN_TEXT, Unknown

_PLAIN = re.compile(r"[\w/*(][\w .,:/%+&()*?#@-]*|-1")
"""A name, a number with its unit, a technology with its version, a schedule, or an email address."""
_SENTENCE = re.compile(r"[^=@$\\{}<>|~^]*")
_WORD = re.compile(r"[^\W_]+")
_MENTIONS_SECRET = re.compile(
    r"\b(?:pass(?:word|wd|phrase|code)|pwd|secret|token|credentials?|keys?|login|pin)\b\W*(?::|\bis\b|\bare\b|[\"'`])",
    re.I,
)
_MAX_MIXED_WORD = 6
"""The maximum length of a word that mixes letters and digits: `OAuth2`, `HTTP2`."""


def may_be_copied(field: str, value: Any) -> bool:
    """Return whether a value is known and cannot be a secret, so that the draft may contain it."""
    if isinstance(value, list):
        return all(may_be_copied(field, item) for item in value)
    if not isinstance(value, str):
        return not isinstance(value, Unknown)
    if UNKNOWN_TEXT in value.lower():
        return False
    if field.rpartition(".")[2] == "description":
        return _is_prose(value)
    return _PLAIN.fullmatch(value) is not None and not holds_credentials(value)


def _is_prose(text: str) -> bool:
    """Return whether a text has only ordinary words. A password would mix letters with digits or signs."""
    if _SENTENCE.fullmatch(text) is None or _MENTIONS_SECRET.search(text) or "://" in text or holds_credentials(text):
        return False
    return all(word.isalpha() or word.isdecimal() or len(word) <= _MAX_MIXED_WORD for word in _WORD.findall(text))
