"""Finds the components that the requests of a flow need."""

from __future__ import annotations

from collections.abc import Container, Iterable
from functools import reduce
from operator import or_

from archlint.analysis.formulas.closures.bits import Bits
from archlint.analysis.formulas.closures.widest import Closures
from archlint.analysis.requests.graph import RequestGraph
from archlint.analysis.requests.paths import Entry
from archlint.system.elements import Component, Flow


def start_of(entry: Entry) -> tuple[Component, Flow | None]:
    """Return the component at which the entry's requests arrive, and their flow or None."""
    if not isinstance(entry, Flow):
        return entry, None
    assert entry.entry is not None
    return entry.entry, entry


class Needed:
    """Finds the components that requests of entries need, as `reach` does. All entries share the work.

    If `among` is given, only those components are reported.
    """

    def __init__(self, graph: RequestGraph, among: Container[Component] | None = None) -> None:
        self._graph = graph
        self._bits = Bits[Component]()

        def bit_if_reported(component: Component) -> int:
            return self._bits.of(component) if component in (among or ()) else 0

        marks = self._bits.of if among is None else bit_if_reported
        # Only reachability matters here, so these arguments give every path the same value, whatever its share.
        self._closures = Closures[Component](graph.asked_by_all, marks, free=0.0, along=min)

    def by(self, entries: Iterable[Entry]) -> set[Component]:
        """Return the components that any of the entries needs."""
        return set(self._bits.named(reduce(or_, map(self._needed_bits, entries), 0)))

    def _needed_bits(self, entry: Entry) -> int:
        start, flow = start_of(entry)
        return self._closures.of(
            [start], lambda component: self._graph.asked(component, flow, entered=component is start)
        )
