"""Defines the candidates that selection rules examine, and the two ways to write a condition."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence, Set
from typing import Any

from msgspec import Struct, field

from archlint.importers.selection.layout import Layout
from archlint.importers.selection.record import Entry


class Evidence(Struct, frozen=True):
    """Facts about candidates that are paths, each by its path. A rule does not apply without its evidence."""

    contents: Callable[[str], Set[str]] | None = None
    """The resources that a root module declares."""
    applications: Mapping[str, object] = field(default_factory=dict)
    """What each file deploys, where one file has a whole application."""
    components: Sequence[str] = ()
    """The files that describe the components of the draft."""
    variables: Callable[[str], Mapping[str, str]] | None = None
    """A root module's variables whose value is one plain word."""

    def differ(self, path: str, other: str) -> bool:
        """Return whether two paths are known to share at most half of what they deploy."""
        if self.contents is None:
            return False
        first = self.contents(path)
        second = self.contents(other)
        return 2 * len(first & second) <= min(len(first), len(second))


NO_EVIDENCE = Evidence()


class Candidates[C]:
    """The candidates of one selection. `left` are the paths or records that no rule has set aside so far."""

    def __init__(self, layout: Layout, left: Iterable[C], evidence: Evidence = NO_EVIDENCE) -> None:
        self.layout = layout
        self.left = list(left)
        self.evidence = evidence
        self.set_aside: Mapping[C, Entry] = {}
        self.environments: dict[C, str] = {}
        """How each candidate spells the environment that is read, if its name includes it."""


type RuleMatches[C] = Iterable[tuple[C, str]]
"""The candidates that a rule applies to, each with a detail for its reason, such as its environment."""
Condition = dict[type, Callable[[Candidates[Any]], RuleMatches[Any]]]
"""The function that finds a rule's matches, by the type of candidate."""


def among[C](kind: type[C], finds: Callable[[Candidates[C]], RuleMatches[C]]) -> Condition:
    """Return a condition for a rule that compares all candidates of a type with each other."""
    return {kind: finds}


def each[C](kind: type[C], holds: Callable[[Layout, C], str | bool | None]) -> Condition:
    """Return a condition for a rule that tests one candidate at a time. A text from `holds` is the detail."""

    def find_matches(candidates: Candidates[C]) -> RuleMatches[C]:
        for candidate in candidates.left:
            result = holds(candidates.layout, candidate)
            if result:
                detail = "" if result is True else result
                yield candidate, detail

    return {kind: find_matches}
