"""What the rules of selection look at, and the two ways to write a condition."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence, Set
from typing import Any, Generic, TypeVar

from archlint.importers.selection.layout import Layout
from archlint.importers.selection.record import Entry
from archlint.records import dataclass, field

C = TypeVar("C")


@dataclass(frozen=True, slots=True)
class Evidence:
    """Of candidates that are paths, each by its path. A rule says nothing where its evidence is missing."""

    contents: Callable[[str], Set[str]] | None = None
    """The resources that a root module declares."""
    applications: Mapping[str, object] = field(default_factory=dict)
    """What each file deploys, where one file has a whole application."""
    components: Sequence[str] = ()
    """The files that describe the components of the draft."""

    def differ(self, path: str, other: str) -> bool:
        """Whether two are known to share at most half of what they deploy."""
        if self.contents is None:
            return False
        first, second = self.contents(path), self.contents(other)
        return 2 * len(first & second) <= min(len(first), len(second))


NO_EVIDENCE = Evidence()


class Candidates(Generic[C]):
    """`left` are those that no rule has set aside so far: paths, or records of `evidence.py`."""

    def __init__(self, layout: Layout, left: Iterable[C], evidence: Evidence = NO_EVIDENCE) -> None:
        self.layout, self.left, self.evidence = layout, list(left), evidence
        self.set_aside: Mapping[C, Entry] = {}
        self.environments: dict[C, str] = {}
        """Of those whose names show the environment that is read: how they spell it."""


Found = Iterable[tuple[C, str]]
"""The candidates that a rule holds for, each with a detail for its reason, such as the name of its environment."""
Condition = dict[type, Callable[[Candidates[Any]], Found[Any]]]
"""By the type of the candidates that it is about."""


def among(kind: type[C], finds: Callable[[Candidates[C]], Found[C]]) -> Condition:
    """For a rule that compares candidates."""
    return {kind: finds}


def each(kind: type[C], holds: Callable[[Layout, C], str | bool | None]) -> Condition:
    """For a rule that looks at one at a time. A text is the detail."""

    def finds(candidates: Candidates[C]) -> Found[C]:
        answers = ((candidate, holds(candidates.layout, candidate)) for candidate in candidates.left)
        return ((candidate, "" if answer is True else answer) for candidate, answer in answers if answer)

    return {kind: finds}
