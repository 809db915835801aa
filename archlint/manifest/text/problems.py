"""The records of a problem in a manifest (MAN001 to MAN006), its place and its correction."""

from __future__ import annotations

from typing import Literal

from msgspec import Struct

Path = tuple[str | int, ...]
"""A place in the tree: the keys and list indexes from the top, `("services", "checkout", "calls", 0)`."""

On = Literal["key", "value", "place"]


class Place(Struct, frozen=True, order=True):
    """A span of text. Lines and columns count from 1, columns in code points; the end is exclusive."""

    line: int
    column: int
    end_line: int
    end_column: int


class Related(Struct, frozen=True):
    """Another place that belongs to a problem; in the problem's own file where `file` is None."""

    message: str
    place: Place
    file: str | None = None


class Correction(Struct, frozen=True):
    """The change of the text that removes a problem. It is certain if nothing else can be meant.

    `text` replaces the key, the value or the whole entry at `path`, or is an addition to the mapping there.
    The entries of `removed` go with it.
    """

    path: Path
    replaces: Literal["key", "value", "entry", "addition"]
    text: str
    is_certain: bool = False
    removed: tuple[Path, ...] = ()


class UnitAdvice(Struct, frozen=True):
    """The values that a message about a wrong unit suggests, and that message without its advice."""

    values: tuple[str, ...]
    short_message: str


class Problem(Struct, frozen=True):
    """One thing wrong in one manifest.

    `on` says what of `path` is meant: its key, its value, or just `place`. Where `place` is None, the
    reader's SpanIndex turns path and `on` into one. `known` are the names that a reference may have meant.
    `lacks_mapping` marks a file that is empty, or whose top level isn't a mapping.
    `advises_removal` marks a hint that offers to remove the entry from its mapping.
    """

    code: str
    message: str
    path: Path
    on: On = "value"
    place: Place | None = None
    related: tuple[Related, ...] = ()
    hint: str | None = None
    known: tuple[str, ...] = ()
    correction: Correction | None = None
    lacks_mapping: bool = False
    unit_advice: UnitAdvice | None = None
    advises_removal: bool = False

    @property
    def summary(self) -> str:
        """Return the message without its advice, which always follows a semicolon."""
        return self.message.partition("; ")[0]
