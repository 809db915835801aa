"""Finds how many seconds into an outage the cached responses in front of a lost element expire."""

from __future__ import annotations

import math
from collections.abc import Callable
from typing import NamedTuple

from archlint.analysis.availability.losses import Losses, StaleCacheFallback
from archlint.analysis.cascades.stopping import Element
from archlint.analysis.cascades.workers import start_of
from archlint.analysis.formulas.closures.bits import Bits
from archlint.analysis.formulas.closures.widest import Closures, Edges
from archlint.analysis.requests.paths import Entry, alternatives
from archlint.system.elements import Component, Flow

type _Node = Component | StaleCacheFallback


class AfterExpiry(NamedTuple):
    """The share of requests that fail with an element once its outage has lasted `since` seconds."""

    share: float
    since: float


class CachedAnswers:
    """The caches and cached fallbacks on the paths from the entries of a run.

    The value of a path is minus its largest `max_age`, so the best path is the one that is exposed first.
    """

    def __init__(self, losses: Losses) -> None:
        self._losses = losses
        self._ages = Bits[float]()
        self._elements = Bits[Element]()
        # Finds the `max_age` of every cached response that an entry can reach.
        self._age_search = Closures[_Node](self._edges_for_all_flows, self._age_bit, free=-math.inf, along=min)
        # Finds when each element is first needed. Edge weights are negated ages, so `min` picks a path's longest cache.
        self._exposure_search = Closures[_Node](self._edges_for_all_flows, self._element_bits, free=0.0, along=min)

    def ages(self, entry: Entry) -> list[float]:
        """Return the `max_age` of each cached response that the entry's requests may get, the smallest first."""
        has_cached_fallbacks = bool(self._losses.bridges)
        if not has_cached_fallbacks:
            return []
        starts, edges_of = self._search_arguments(entry)
        age_bits = self._age_search.of(starts, edges_of)
        return sorted(self._ages.named(age_bits))

    def asked(self, entry: Entry, earliest: float) -> dict[Element, float]:
        """Return for each element the time after which no cached response shields the entry from its loss.

        No time is below `earliest`.
        """
        times: dict[Element, float] = {}
        starts, edges_of = self._search_arguments(entry)
        # The search yields the highest value first, so ages are negated to get the earliest expiry first.
        for negated_age, element_bits in self._exposure_search.levels(starts, edges_of):
            expiry = max(earliest, -negated_age)
            times.update(dict.fromkeys(self._elements.named(element_bits), expiry))
        return times

    def _search_arguments(self, entry: Entry) -> tuple[list[_Node], Callable[[_Node], Edges[_Node]]]:
        """Return the start nodes of the entry, and a function that gives a node's edges for the entry's flow."""
        start, flow = start_of(entry)
        return [start], lambda node: self._edges(node, flow, entered=node is start)

    def _edges_for_all_flows(self, node: _Node) -> Edges[_Node] | None:
        """Return the node's edges, or None if they differ from flow to flow."""
        is_same = isinstance(node, StaleCacheFallback) or self._losses.graph.are_for_all(node)
        return self._edges(node, None, entered=False) if is_same else None

    def _edges(self, node: _Node, flow: Flow | None, *, entered: bool) -> Edges[_Node]:
        """Yield the node's edges as (weight, target). The weight is minus `max_age` after a cached response, else 0."""
        if isinstance(node, StaleCacheFallback):
            yield from ((-node.max_age, target) for target in node.others)
            return
        for edge in self._losses.graph.out_of(node, flow, entered=entered):
            cached_fallback = self._losses.bridges.get(edge)
            if cached_fallback is not None:
                yield 0.0, cached_fallback
            else:
                for provider in alternatives(edge):
                    yield 0.0, provider

    def _age_bit(self, node: _Node) -> int:
        """Return the bit for the `max_age` of a cached fallback, or 0 for a component."""
        return self._ages.of(node.max_age) if isinstance(node, StaleCacheFallback) else 0

    def _element_bits(self, node: _Node) -> int:
        """Return the bits for a component and its failure domains, or 0 for a cached fallback."""
        return 0 if isinstance(node, StaleCacheFallback) else self._elements.of(node, *self._losses.shares(node))
