"""What `archlint catalog patterns --recognised` lists: patterns of a system, and the fields that show them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from archlint.analysis.primitives.recognition import recognised
from archlint.engine.findings.places import locate
lazy from archlint.report.pages.listing import Item
lazy from archlint.system.elements import System


def recognised_items(systems: Iterable[System]) -> list[Item]:
    """Return an item for each place where a pattern is recognised, in the order of the manifests."""
    return list(_pattern_items(systems))


def _pattern_items(systems: Iterable[System]) -> Iterator[Item]:
    """Yield each recognised pattern with its system, place and fields."""
    for system in systems:
        for match in recognised(system):
            places = [locate(match.at, field) for field in match.fields]
            yield {
                "id": match.pattern,
                "layer": "system-pattern" if match.of_system else "pattern",
                "system": system.name,
                "file": places[0].file,
                "line": places[0].place.line,
                "fields": [place.path for place in places],
            }
