"""The standard terms of `terms.yaml`, such as SPOF and MTTR, each with the checks and commands that cover it."""

from __future__ import annotations

import re
from functools import cache
from pathlib import Path

from msgspec import Struct

from archlint.knowledge.reading import CatalogueFile, Record

_SEPARATORS_AND_QUOTES = re.compile(r"[-_\s'\"`]")


class Term(Struct, frozen=True):
    """One entry of `terms.yaml`, whose header describes the fields."""

    id: str
    name: str
    aliases: tuple[str, ...]
    definition: str
    usage: tuple[str, ...]
    checks: tuple[str, ...]
    see: tuple[str, ...]

    @property
    def names(self) -> tuple[str, ...]:
        return (self.id, self.name, *self.aliases)


@cache
def terms() -> tuple[Term, ...]:
    return tuple(map(_build_term, CatalogueFile(Path(__file__).with_name("terms.yaml")).rows()))


def find_term(typed: str) -> Term | None:
    """Return the term with this id, name or alias in any spelling, or None."""
    return next((term for term in terms() for name in term.names if is_spelling_of(typed, name)), None)


def is_spelling_of(typed: str, name: str) -> bool:
    """Return whether `typed` is `name` or its plural, ignoring case, separators and quotes."""
    word, singular = (_SEPARATORS_AND_QUOTES.sub("", text.lower()) for text in (typed, name))
    return word in (singular, _plural(singular))


def _plural(word: str) -> str:
    if word.endswith(("s", "x", "ch", "sh")):
        return f"{word}es"
    return f"{word[:-1]}ies" if re.search(r"[^aeiou]y$", word) else f"{word}s"


def _build_term(record: Record) -> Term:
    term = Term(
        id=record.text("id"),
        name=record.text("name"),
        aliases=record.texts("aliases"),
        definition=record.text("definition"),
        usage=record.texts("usage"),
        checks=record.texts("checks"),
        see=record.texts("see"),
    )
    record.done()
    return term
