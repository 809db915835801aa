"""Looks up the edits that no check reads in `harmless_edits.tsv`, and the words that rule one out."""

from __future__ import annotations

import re
from functools import cache

from archlint.knowledge.parsing import rows_of
from archlint.name_words import words_of_name
from archlint.records import NamedTuple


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
    neutral, risky = _word_patterns()
    return risky.search(neutral.sub("", "_".join(words_of_name(text)))) is not None


@cache
def _word_patterns() -> tuple[re.Pattern[str], re.Pattern[str]]:
    """Return the patterns of the neutral phrases and of the risky words."""
    rows = rows_of("risky_words.tsv")
    neutral = [pattern for setting, pattern in rows if setting == "-"]
    risky = [pattern for setting, pattern in rows if setting != "-"]
    risky += (pattern for _, pattern in rows_of("related_settings.tsv") if pattern != "-")
    return _whole_words(neutral), _whole_words(risky)


def _whole_words(patterns: list[str]) -> re.Pattern[str]:
    return re.compile(f"(?<![^_])(?:{'|'.join(patterns)})(?![^_])")
