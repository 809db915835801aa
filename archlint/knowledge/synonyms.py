"""The words that other tools use for manifest fields, each with what to write in its place."""

from __future__ import annotations

import re
from functools import cache

from msgspec import Struct

from archlint.knowledge.parsing import rows_of

_EMPTY = "-"
_REPLACED = "="
_STORES = ("datastores", "caches", "brokers")
_GROUPS = {"store": _STORES, "component": (*_STORES, "services", "externals", "networks", "jobs")}


class Synonym(Struct, frozen=True):
    """One row of `synonyms.tsv`, whose head describes the columns. Without a route it has only a note."""

    kinds: tuple[str, ...]
    words: tuple[str, ...]
    when: str | None
    start: str
    route: tuple[str, ...]
    value: str
    is_certain: bool
    note: str
    note_has_replacement: bool


@cache
def synonym_rows() -> tuple[Synonym, ...]:
    """Return the rows of `synonyms.tsv`: other tools' words, each with what to write in a manifest."""
    return tuple(_parse_row(*columns) for columns in rows_of("synonyms.tsv") if columns != [""])


@cache
def synonyms() -> dict[str, list[Synonym]]:
    """Return the rows by word, in small letters and without separators."""
    rows: dict[str, list[Synonym]] = {}
    for row in synonym_rows():
        for word in dict.fromkeys(re.sub(r"[-_. ]", "", word.lower()) for word in row.words):
            rows.setdefault(word, []).append(row)
    return rows


def _parse_row(kinds: str, words: str, when: str, write: str, note: str = "") -> Synonym:
    """Parse a row of the synonym table. `write` has the form `[START/]ROUTE[: VALUE][ !]`; `!` marks it certain."""
    target, _, value = write.removesuffix(" !").partition(": ")
    start, _, route = target.rpartition("/")
    return Synonym(
        kinds=tuple(kind for group in kinds.split() for kind in _GROUPS.get(group, (group,))),
        words=tuple(words.split()),
        when=None if when == _EMPTY else when,
        start=start,
        route=() if write in (_EMPTY, _REPLACED) else tuple(route.split(".")),
        value=value,
        is_certain=write.endswith(" !"),
        note=note,
        note_has_replacement=write == _REPLACED,
    )
