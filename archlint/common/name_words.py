"""Splits a name in any style into words."""

from __future__ import annotations

import re
from typing import Literal

Digits = Literal["separate", "attach", "drop"]

# An acronym ends before the capital that starts the next word (`HTTPProxy`), and may be plural (`ACLs`).
_WORD_BY_DIGITS: dict[Digits, re.Pattern[str]] = {
    "separate": re.compile(r"[A-Z]+s?(?![a-z])|[A-Z]?[a-z]+|[0-9]+"),
    "attach": re.compile(r"[A-Z]?[a-z0-9]+|[A-Z]+s?[0-9]*(?![a-z])"),
    "drop": re.compile(r"[A-Z]+s?(?![a-z])|[A-Z]?[a-z]+"),
}
_SEPARATORS = re.compile(r"[^a-z0-9]")


def words_of_name(name: str, *, digits: Digits = "separate", camel_case: bool = True) -> list[str]:
    """Return the lower-case words of a name such as `DB_HOST`, `spring.redis.host` or `mongoHost`.

    `digits` decides whether `s3` becomes `s` and `3`, stays `s3`, or becomes `s`.
    Without `camel_case`, a capital letter starts no word, so `MongoDB` is one.
    """
    words = _WORD_BY_DIGITS[digits].findall(name if camel_case else name.lower())
    return list(map(str.lower, words))


def normalise_key(key: str) -> str:
    """Return the form that all spellings of a key share, such as `a.b-c`, `a.bC` and `A_B_C`."""
    return _SEPARATORS.sub("", key.lower())
