"""Looks up the edits that no check reads in `harmless_edits.tsv`, and the words that rule one out."""

from __future__ import annotations

import re
from collections.abc import Iterable
from functools import cache
from typing import NamedTuple

from archlint.common.name_words import words_of_name
from archlint.knowledge.parsing import rows_of


class HarmlessEdit(NamedTuple):
    """A row of the table, whose header describes the fields."""

    kind: str
    keys: re.Pattern[str]
    values: str
    edits: list[str]


@cache
def harmless_edits() -> list[HarmlessEdit]:
    rows = rows_of("harmless_edits.tsv")
    return [HarmlessEdit(kind, re.compile(keys), values, edits.split(", ")) for kind, keys, values, edits in rows]


def has_risky_word(text: str) -> bool:
    """Return whether a name or value suggests a setting that a check would read, such as a timeout or a dependency."""
    return rank_of_risk(text) < len(_risks())


def rank_of_risk(text: str) -> int:
    """Return the position of the riskiest row that has a word of the text, or the number of rows if none does."""
    words = _neutral_phrases().sub("", "_".join(words_of_name(text)))
    letters = words.replace("_", "")
    ranks = (rank for rank, risk in enumerate(_risks()) if risk.words.search(words) or risk.letters.search(letters))
    return next(ranks, len(_risks()))


class _Risk(NamedTuple):
    words: re.Pattern[str]
    letters: re.Pattern[str]


@cache
def _neutral_phrases() -> re.Pattern[str]:
    return _whole_words(words for setting, words, _ in rows_of("risky_words.tsv") if setting == "-")


@cache
def _risks() -> list[_Risk]:
    rows = [(words, letters) for setting, words, letters in rows_of("risky_words.tsv") if setting != "-"]
    rows.append(("|".join(words for _, words in rows_of("related_settings.tsv") if words != "-"), "-"))
    return [_Risk(_whole_words([words]), re.compile(letters)) for words, letters in rows]


def _whole_words(patterns: Iterable[str]) -> re.Pattern[str]:
    return re.compile(f"(?<![^_])(?:{'|'.join(patterns)})(?![^_])")
