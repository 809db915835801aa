"""Measures how much an entry can reach, and how many entries share that. Budgets of work follow from both.

A thousand flows may need the same thousand components, so a budget is divided among the entries of the same components.
Only what an entry reaches counts: other systems and callers never change its budget or its answers.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from functools import cache

from msgspec import Struct

from archlint.analysis.formulas.closures.widest import Closures, Edges
from archlint.analysis.formulas.graph import postorder
from archlint.analysis.requests.graph import RequestGraph
from archlint.analysis.requests.paths import Entry, alternatives, full_alternatives, passed_by, providers
from archlint.analysis.requests.standbys import failover_targets
from archlint.system.elements import Component, Dependency, Flow

EDGES_OF_ONE = 10
"""The number of edges that take as long to follow as one component takes to visit."""

_FLOW_SPECIFIC_BIT = 1


class Extent(Struct, frozen=True):
    """The size of what an entry can reach.

    `size` counts the components that requests may need; EDGES_OF_ONE edges count as one more. `entries` counts the
    entries that are connected to these components within their systems, and is at least 1. `restricted` means that a
    call on the way is made only for some flows.
    """

    size: int
    entries: int
    restricted: bool


class Extents:
    """The extents of the entries of a run, found in linear time: components and entries are bits of a number."""

    def __init__(self, graph: RequestGraph, entries: Iterable[Component]) -> None:
        """Prepare the extents. `entries` has the first component of each entry."""
        self._graph = graph
        self._entering = Counter(entries)
        self._bits_of_entries = 0
        self._next_bit = _FLOW_SPECIFIC_BIT.bit_length()
        self._connected_entry_bits: dict[Component, int] = {}
        self._below = Closures[Component](self._edges_for_all_flows, self._bits_of_component)
        self.of = cache(self._compute_extent)

    def _compute_extent(self, entry: Entry) -> Extent:
        """Count the components that the entry's requests may reach, and the entries that are connected to them."""
        flow = entry if isinstance(entry, Flow) else None
        first = entry.entry if isinstance(entry, Flow) else entry
        assert first is not None
        starts = (first, *(passed_by(flow) if flow else ()))
        bits = self._below.of(
            starts, lambda component: self._edges_to_needs(component, flow, entered=component is first)
        )
        # The bitset has one bit per connected entry, one per unit of size, and the `_FLOW_SPECIFIC_BIT` flag.
        entries = (bits & self._bits_of_entries).bit_count()
        restricted = bits & _FLOW_SPECIFIC_BIT
        size = bits.bit_count() - entries - restricted
        return Extent(size, max(1, entries), bool(restricted))

    def _edges_for_all_flows(self, component: Component) -> Edges[Component] | None:
        """Return the edges to what the component may need, or None if they differ between flows."""
        return self._edges_to_needs(component, None, entered=False) if self._graph.are_for_all(component) else None

    def _edges_to_needs(self, component: Component, flow: Flow | None, *, entered: bool) -> Edges[Component]:
        """Return an edge of weight 1 to each component that a request may need next."""
        return [(1.0, needed) for needed in may_need(self._graph, component, flow, entered=entered)]

    def _bits_of_component(self, component: Component) -> int:
        """Return a bit mask for the component, such that counting the bits in a union of masks counts nothing twice.

        It has new bits for the work of visiting the component, and one shared bit for each entry that it is connected
        to.
        """
        if component not in self._connected_entry_bits:
            members = postorder([component], _neighbours_in_its_system)
            entries = self._new_bits(sum(self._entering[member] for member in members))
            self._bits_of_entries |= entries
            self._connected_entry_bits.update(dict.fromkeys(members, entries))
        size_bits = self._new_bits(1 + len(component.outgoing) // EDGES_OF_ONE)
        flow_specific_bit = 0 if self._graph.are_for_all(component) else _FLOW_SPECIFIC_BIT
        return size_bits | self._connected_entry_bits[component] | flow_specific_bit

    def _new_bits(self, count: int) -> int:
        """Reserve `count` unused bits and return their mask."""
        self._next_bit += count
        return ((1 << count) - 1) << (self._next_bit - count)


def may_need(graph: RequestGraph, component: Component, flow: Flow | None, *, entered: bool) -> list[Component]:
    """Return the components that a request to this one may need next, fallbacks and failover targets included."""
    needed = [
        provider for edge in graph.out_of(component, flow, entered=entered) for provider in _possible_providers(edge)
    ]
    return [*needed, *failover_targets(component)]


def _possible_providers(edge: Dependency) -> tuple[Component, ...]:
    """Return the targets and fallbacks that may have to serve the edge; empty if the edge is optional."""
    if edge.hard:
        return alternatives(edge)
    # Any other edge matters if it still needs a provider: at once, for a full response, or once a cache expires.
    if alternatives(edge) or full_alternatives(edge) or _has_cached_fallback(edge):
        return providers(edge, edge.fallbacks)
    return ()


def _has_cached_fallback(edge: Dependency) -> bool:
    return edge.kind == "backed_by" or any(step.use == "cached" for step in getattr(edge.item, "fallback_steps", ()))


def _neighbours_in_its_system(component: Component) -> list[Component]:
    below = [other for edge in component.outgoing for other in (*edge.targets, *edge.fallbacks) if other is not None]
    above = [edge.source for edge in component.incoming]
    return [other for other in (*below, *above) if other.system is component.system]
