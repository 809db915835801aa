"""Finds the paths from an entry to the effects of a loss: what fails, what is waited for, what is asked instead.

A thousand flows may share a thousand components, so each component is examined only once.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import cache, partial
from typing import Generic, TypeAlias, TypeVar

from archlint.analysis.availability.losses import Losses
from archlint.analysis.cascades.answers import FailureRates
from archlint.analysis.cascades.delays import Delays
from archlint.analysis.cascades.workers import start_of
from archlint.analysis.formulas.closures.widest import Closures
from archlint.analysis.replication.leaders import StoreLeader
from archlint.analysis.requests.graph import RequestGraph
from archlint.analysis.requests.paths import Entry
from archlint.system.elements import Component, Dependency

T = TypeVar("T")

SLIGHT = 1e-6
"""A share of requests below this is a rounding error."""

_Look: TypeAlias = Callable[[Dependency], tuple[Sequence[T], Sequence[Component]]]
"""A function that returns the matches on an edge, and the components at which the search continues."""


class Search(Generic[T]):
    """What there is to find on the edges that requests of an entry take."""

    def __init__(self, ways: RequestGraph, look: _Look[T]) -> None:
        self._ways = ways
        self._look = cache(look)
        self._below = Closures[Component](
            self._next_components, lambda component: any(self._look(edge)[0] for edge in component.outgoing)
        )
        self._shared_steps: dict[Component, tuple[list[T], list[Component]]] = {}
        self._leads_to_match = cache(lambda component: self._below.of([component]))

    def nearest_first(self, entry: Entry) -> Iterator[T]:
        """Yield the matches on the edges that an entry's requests take, breadth first."""
        start, flow = start_of(entry)
        seen, queue = {start}, [start]
        for component in queue:
            if (step := self._shared_steps.get(component)) is None:
                step = self._examine_edges(self._ways.out_of(component, flow, entered=component is start))
                if self._ways.are_for_all(component):
                    self._shared_steps[component] = step
            yield from step[0]
            for other in step[1]:
                if other not in seen:
                    seen.add(other)
                    queue.append(other)

    def _examine_edges(self, edges: Sequence[Dependency]) -> tuple[list[T], list[Component]]:
        """Return the matches on the edges, and the next components that lead to further matches."""
        outcomes = list(map(self._look, edges))
        onward = (other for _, others in outcomes for other in others)
        return [match for matches, _ in outcomes for match in matches], [
            other for other in onward if self._leads_to_match(other)
        ]

    def _next_components(self, component: Component) -> list[tuple[float, Component]]:
        """Return the components at which the search continues from a component, each with the weight 1."""
        return [(1.0, other) for edge in component.outgoing for other in self._look(edge)[1]]


def search_substitutes(losses: Losses, answers: FailureRates) -> Search[tuple[Component, Component]]:
    """Return a search for components that do not answer, each with the component that is asked instead."""

    def look(edge: Dependency) -> tuple[list[tuple[Component, Component]], Sequence[Component]]:
        """Return the failing provider of an edge with its substitute, or else the providers to search next."""
        providers = losses.provider_components(edge, fully=True) if edge.source in answers.touched else ()
        lost = next(
            (server for server in edge.served_by if server in providers and answers.failing(server) > SLIGHT), None
        )
        others = [provider for provider in providers if provider is not lost]
        if lost is None or not others:
            return [], providers
        return [(lost, next((other for other in others if answers.failing(other) < 1 - SLIGHT), others[0]))], ()

    return Search(losses.graph, look)


class FailingPaths:
    """From an entry to the component that does not answer, by what every step cannot do without."""

    def __init__(self, losses: Losses, answers: FailureRates) -> None:
        self._losses, self._answers = losses, answers
        self._for_all: dict[Component, list[Component]] = {}

    def of(self, entry: Entry) -> list[Component]:
        """Return the path from an entry, along required dependencies, to the component that does not answer."""
        failing_networks = (
            network for network in getattr(entry, "through", ()) if self._answers.failing(network) > SLIGHT
        )
        return _follow_path(
            next(failing_networks, start_of(entry)[0]), self._for_all, partial(self._worst_first, entry)
        )

    def _worst_first(self, entry: Entry, component: Component) -> list[Component]:
        """Return the failing components that a component needs directly, the highest failing share first."""
        (start, flow), ways, answers = start_of(entry), self._losses.graph, self._answers
        edges = () if answers.is_down(component) else ways.out_of(component, flow, entered=component is start)
        provider_lists = filter(None, (self._providers(edge) for edge in edges))
        failing = sorted(
            ((answers.none_of(providers), providers[0]) for providers in provider_lists), key=lambda pair: -pair[0]
        )
        needed = [first for share, first in failing if share > SLIGHT or answers.has_no_leader(first)]
        if ways.are_for_all(component):
            self._for_all[component] = needed
        return needed

    def _providers(self, edge: Dependency) -> list[Component]:
        """Return the components that can serve an edge. The leader of a store counts as the store."""
        return [
            provider.of if isinstance(provider, StoreLeader) else provider for provider in self._answers.providers(edge)
        ]


class SlowPaths:
    """From an entry to what its requests wait for longest. `shared`: the waits of any flow."""

    def __init__(self, shared: Delays) -> None:
        self._shared = shared
        self._for_all: dict[Component, list[Component]] = {}

    def of(self, entry: Entry, delays: Delays) -> list[Component]:
        """Return the path from an entry to the component that it waits for longest. `delays` are the entry's own."""
        of_entry = {
            part: _longest_first(delays, part) for part in (() if delays is self._shared else delays.of_component)
        }
        return _follow_path(
            start_of(entry)[0], self._for_all | of_entry if of_entry else self._for_all, self._shared_targets
        )

    def _shared_targets(self, component: Component) -> list[Component]:
        """Return and cache the targets of a component's calls, by the waits that all flows share, the longest first."""
        targets = self._for_all[component] = _longest_first(self._shared, component)
        return targets


def _longest_first(delays: Delays, component: Component) -> list[Component]:
    """Return the targets of a component's calls, the longest wait first."""
    calls = (call for call, _ in delays.calls(component))
    ranked = sorted(calls, key=lambda call: (max(delays.of_call[call]), delays.hangs(call)), reverse=True)
    return [call.targets[0] for call in ranked]


def _follow_path(
    start: Component, known: dict[Component, list[Component]], ranked: Callable[[Component], list[Component]]
) -> list[Component]:
    """Return the path from `start` that always takes the first ranked component that is not on it yet."""
    path, last = {start: None}, start
    while True:
        for other in known[last] if last in known else ranked(last):
            if other not in path:
                path[last := other] = None
                break
        else:
            return list(path)
