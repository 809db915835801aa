"""Released phrases about single points of failure that the built-in checks no longer use."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.analysis.availability.cuts import SinglePoint
from archlint.checks.laws.failures.single_points.phrases import NAMED, name_hits
from archlint.common import phrases


def listed(names: Sequence[str], most: int = NAMED) -> str:
    """Return "a, b and c", or the first few names and how many more there are."""
    return phrases.listed(names, most=most)


def what_it_stops(point: SinglePoint) -> str:
    """Return the words after "losing it stops", such as "the 'buy' flow" or "requests to 'api'"."""
    names = name_hits(point)
    return f"requests to {names}" if all(hit.flow is None for hit in point.hits) else names
