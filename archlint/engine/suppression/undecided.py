"""Indexes the places that checks could not evaluate. There, the absence of a finding means nothing."""

from __future__ import annotations

from collections.abc import Iterable, Iterator


class UnevaluatedPlaces:
    """The places that checks could not evaluate, indexed for many fast look-ups."""

    def __init__(self, places: Iterable[tuple[str, str]]) -> None:
        """Index the places, each a system name and a route. The route of a system itself is empty."""
        self._places: set[tuple[str, str]] = set()
        self._ancestors: set[tuple[str, str]] = set()
        for system, route in places:
            self._places.add((system, route))
            self._ancestors.update((system, outer) for outer in _route_and_ancestors(route))

    def touches(self, system: str, route: str) -> bool:
        """Return whether an unevaluated place is at, below or above the route."""
        return (system, route) in self._ancestors or any(
            (system, outer) in self._places for outer in _route_and_ancestors(route)
        )


def _route_and_ancestors(route: str) -> Iterator[str]:
    """Yield each route that contains this route, from the empty route of the system down to the route itself."""
    yield ""
    yield from (route[:index] for index, character in enumerate(route) if index and character in ".[")
    yield route
