"""Finds the largest share of the requests that one key of a design may get, by asking the checks of hot keys."""

from __future__ import annotations

import datetime
from bisect import bisect_left
from collections.abc import Callable, Iterator
from functools import cache, cached_property

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.design.drafting.fields import Fields
from archlint.design.quantities import exact_share
from archlint.engine.registration import load_registry
from archlint.engine.request import Request, settings_finder
from archlint.engine.running.outcomes import Raised
from archlint.engine.running.runner import run_checks
from archlint.engine.running.subsumption import without_subsumed
from archlint.manifest.text.problems import Path
from archlint.manifest.text.tree import ABSENT, TreeCopy, value_at
from archlint.plugin import INFO, Cache, Check, Datastore, Element, Topic
from archlint.system.elements import given

KEY_CHECKS = ("LAW080", "LIM001", "LIM002", "LIM003", "LIM004", "LIM005", "LIM160", "LIM170")
"""The checks that compare the load or the data of one key with a limit."""
_KEYED_PARTS = (
    ("datastores", "store"),
    ("caches", "cache"),
    ("brokers", "log", "topics", "changes"),
    ("brokers", "log", "topics", "deferred"),
)
"""The parts that may place a request by its key. A bucket places it by the name of an object."""
_SHARES = tuple(digits / 10**places for places in range(11, 2, -1) for digits in range(100, 1000))
"""All shares with three digits from a billionth to below 100%, in rising order."""


class KeyFinding(Struct, frozen=True):
    """A finding from `archlint check` on a component (`part`), caused by its busiest key.

    `is_doubtful` means it is unknown whether a limit is exceeded: the key is too hot for one row, but may span many.
    """

    code: str
    part: str
    message: str
    is_doubtful: bool


class BusiestKey(Struct, frozen=True):
    """A design's partition key. `stated` is the busiest key's share of requests, as set in the requirements.

    `archlint check` reports nothing for that key up to the share `most`. `above` is the finding just beyond it. `paths`
    lists the manifest fields that hold the share.
    """

    name: str
    stated: float | None
    most: float
    above: KeyFinding | None
    paths: tuple[str, ...]


def paths_of_share(sections: Fields) -> Iterator[Path]:
    """Yield the paths at which a drafted manifest sets the share of its busiest key."""
    paths = ((*part, "partition_key", "hottest") for part in _KEYED_PARTS)
    return (path for path in paths if value_at(sections, path) is not ABSENT)


class KeyTrials:
    """Checks one drafted manifest with other shares of its busiest key. `analyse` gives the analyses of a manifest."""

    def __init__(self, sections: Fields, analyse: Callable[[Fields], Analyses]) -> None:
        self._sections = sections
        self._analyse = analyse

    def findings_at(self, share: float) -> list[KeyFinding]:
        """Return the findings that a key with this share adds, the most severe first."""
        added = [raised for raised in self._raised_at(share) if _identity(raised) not in self._without_hot_key]
        return [_key_finding(raised) for raised in sorted(added, key=lambda raised: -raised.severity)]

    def limit(self) -> tuple[float, KeyFinding | None]:
        """Return the largest share that adds no finding, with three digits, and the finding just above it."""
        findings_at = cache(self.findings_at)
        if not findings_at(1.0):
            return 1.0, None
        shares = (0.0, *_SHARES, 1.0)
        first = bisect_left(shares, True, lo=1, key=lambda share: bool(findings_at(share)))
        return shares[first - 1], findings_at(shares[first])[0]

    @cached_property
    def _without_hot_key(self) -> set[tuple[object, ...]]:
        """Return the identities of the findings that the design has even when no key is hot."""
        return set(map(_identity, self._raised_at(0.0)))

    def _raised_at(self, share: float) -> list[Raised]:
        """Return the hot key findings of the manifest with its busiest key set to this share."""
        tree = TreeCopy(self._sections)
        for path in paths_of_share(self._sections):
            tree.put(path, exact_share(share))
        analyses = self._analyse(tree.data)
        outcomes = run_checks(_key_checks(analyses.today), analyses.systems.values(), analyses, only=_has_keys)
        return without_subsumed(outcomes).raised


@cache
def _key_checks(today: datetime.date) -> tuple[Check, ...]:
    settings_of = settings_finder(Request(today, select=KEY_CHECKS), load_registry(deferred=True))
    return tuple(settings_of("design").checks)


def _has_keys(element: Element) -> bool:
    return isinstance(element, Datastore | Cache | Topic)


def _identity(raised: Raised) -> tuple[object, ...]:
    return raised.check.code, raised.subject.path, raised.finding.key, raised.severity


def _key_finding(raised: Raised) -> KeyFinding:
    # An info finding without an exposure can't tell whether a limit is really exceeded.
    is_doubtful = raised.severity == INFO and raised.finding.exposure is None
    return KeyFinding(raised.check.code, given(raised.subject.component).label, raised.finding.message, is_doubtful)
