"""What readers report: plain facts about something that may deploy. Each rule of the table is about one such type."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable

from archlint.records import dataclass


@dataclass(frozen=True, slots=True)
class Candidate:
    """`form` is a noun in the singular, for the inventory."""

    path: str
    form: str


@dataclass(frozen=True, slots=True)
class Member(Candidate):
    """A resource, module or object, with its `name` and `key` as they are written. Twins are of one `sort`."""

    name: str
    sort: Hashable
    runs: bool
    """False for a role, a record of DNS or the like."""
    tags: Callable[[], Iterable[tuple[str, str]]]
    key: str = ""
    inputs: tuple[tuple[str, str], ...] = ()
    """Those that name its environment."""
    outer: Member | None = None
    """The module that holds it."""

    __hash__ = object.__hash__

    @property
    def line(self) -> list[Member]:
        """Itself and the modules around it, the innermost first."""
        return [self, *self.outer.line] if self.outer else [self]
