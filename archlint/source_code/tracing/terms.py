"""Symbolic values: expressions in which variables, constants and helpers are replaced by what they stand for."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from functools import lru_cache

from archlint.source_code.budget import spend
from archlint.source_code.tracing.conditions import ALWAYS, Condition
from archlint.source_code.vocabulary import plain, words_in

CodeLine = tuple[str, int]
"""A file's path, and a line counted from 0."""
NOWHERE: CodeLine = ("", 0)
LITERALS = ("number", "text", "constant")
CALLS = ("call", "new")
_TERMS_PER_STEP = 4
_WITH_RECEIVER = (*CALLS, "member", "index")
_VERBATIM = (*LITERALS, "operation", "opaque")
_UNIQUE = (*CALLS, "collection", "function", "carried", "raises", "loop", "item")


class Term:
    """A value that is computed at `place`, inside the loops, wrappers and decorators in `scopes`. It never changes.

    It has the kinds and parts of a `SyntaxNode`, or one of these:

    input    a parameter of the traced function, with its default
    choice   the first part if `condition` is true, and otherwise the second
    item     what a loop or a callback gets from its part
    carried  a variable that a loop changes, with its first value
    pending  the result of an asynchronous helper, until it is awaited
    raises   whether a `try` ends with one of the named errors

    Terms with equal `spelling` are computed in the same way, and those with equal `identity` are the same object.
    """

    __slots__ = ("condition", "identity", "kind", "name", "parts", "place", "scopes", "spelling")

    def __init__(
        self,
        kind: str,
        name: str = "",
        parts: Iterable[Term] = (),
        place: CodeLine = NOWHERE,
        scopes: tuple[Term, ...] = (),
        condition: Condition = ALWAYS,
    ) -> None:
        self.kind = kind
        self.name = name
        self.parts: tuple[Term, ...] = tuple(parts)
        self.place = place
        self.scopes = scopes
        self.condition = condition
        label = name if kind in _VERBATIM else property_name(name)
        if kind == "choice" or name == "==":
            spellings = sorted([part.spelling for part in self.parts])
        else:  # the order of named arguments doesn't matter
            spellings = [part.spelling for part in self.parts if part.kind != "pair"]
            spellings += sorted([part.spelling for part in self.parts if part.kind == "pair"])
        self.spelling: int = hash((kind, label, *spellings))
        self.identity: object = self
        if kind not in _UNIQUE:
            self.identity = hash((kind, label, condition, *[part.identity for part in self.parts]))

    @property
    def receiver(self) -> Term:
        return self.parts[0] if self.kind in _WITH_RECEIVER else NOTHING

    @property
    def arguments(self) -> tuple[Term, ...]:
        return self.parts[1:] if self.kind in CALLS else ()

    @property
    def label(self) -> str:
        """Return the key of a pair, and otherwise the name."""
        return self.parts[0].name if self.kind == "pair" else self.name

    def chain(self) -> Iterator[Term]:
        """Yield the term and each of its receivers."""
        term = self
        while term is not NOTHING:
            yield term
            term = term.receiver

    def walk(self, parts_of: Callable[[Term], Iterable[Term]] = lambda term: term.parts) -> Iterator[Term]:
        """Yield the term and all terms in it, each once, from left to right."""
        seen = {NOTHING}
        pending = [self]
        while pending:
            term = pending.pop()
            if term not in seen:
                seen.add(term)
                yield term
                pending += reversed(tuple(parts_of(term)))
        spend(len(seen) // _TERMS_PER_STEP)


@lru_cache(maxsize=8192)
def property_name(name: str) -> str:
    """Return the plain name, in which a getter equals its field."""
    words = words_in(name)
    return plain(name)[3:] if len(words) > 1 and words[0] == "get" else plain(name)


NOTHING = Term("nothing")
NULL = Term("constant", "null")
SELF = Term("self", "self")
SETUP = Term("setup")
"""The scope of what runs once, before the traced function: constructors and the top of a file."""
DETACHED = Term("detached")
"""The scope of a goroutine."""
