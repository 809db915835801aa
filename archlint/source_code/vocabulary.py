"""Compares names in code with the lists of `code_words.tsv`."""

from __future__ import annotations

import re
from functools import cache, lru_cache

from archlint.common.name_words import words_of_name
from archlint.knowledge.parsing import rows_of

_REMEMBERED_NAMES = 8192


@cache
def _lists() -> dict[str, frozenset[str]]:
    return {name: frozenset(words.split()) for name, words, *_ in rows_of("code_words.tsv")}


@lru_cache(_REMEMBERED_NAMES)
def plain(name: str) -> str:
    """Return the name in lower case, without punctuation."""
    return re.sub(r"[\W_]+", "", name.lower())


@lru_cache(_REMEMBERED_NAMES)
def words_in(name: str) -> tuple[str, ...]:
    return tuple(words_of_name(name))


@lru_cache(_REMEMBERED_NAMES)
def is_named(kind: str, name: str, receiver: str = "") -> bool:
    names = _lists()[f"name/{kind}"]
    return plain(name) in names or (bool(receiver) and f"{plain(receiver)}.{plain(name)}" in names)


@lru_cache(_REMEMBERED_NAMES)
def has_verb(kind: str, name: str) -> bool:
    return not _lists()[f"verb/{kind}"].isdisjoint(words_in(name)[:1])


@lru_cache(_REMEMBERED_NAMES)
def has_word(kind: str, name: str) -> bool:
    return not _lists()[f"word/{kind}"].isdisjoint(words_in(name))


@lru_cache(_REMEMBERED_NAMES)
def has_part(kind: str, name: str) -> bool:
    text = plain(name)
    return any(part in text for part in parts_of(kind))


def is_logger(name: str) -> bool:
    return has_word("logger", name) or has_part("logger", name)


def parts_of(kind: str) -> frozenset[str]:
    return _lists()[f"part/{kind}"]


@cache
def time_units() -> dict[str, float]:
    """Return the seconds in each unit of time, by its names."""
    lists = {name.removeprefix("unit/"): words for name, words in _lists().items() if name.startswith("unit/")}
    return {word: float(seconds) for seconds, words in lists.items() for word in words}
