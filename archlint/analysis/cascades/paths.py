"""Finds the paths from an entry to the effects of a loss: what fails, and what is waited for.

A thousand flows may share a thousand components, so each component is examined only once.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from archlint.analysis.availability.losses import Losses
from archlint.analysis.cascades.answers import FailureRates
from archlint.analysis.cascades.delays import Delays
from archlint.analysis.cascades.workers import start_of
from archlint.analysis.replication.leaders import StoreLeader
from archlint.analysis.requests.paths import Entry, only_provider
from archlint.system.elements import Component, Dependency

SLIGHT = 1e-6
"""A share of requests below this is a rounding error."""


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
        # A cache that is down is not to blame if requests would bypass it.
        if self._answers.is_down(edge.targets[0]) and (needed := only_provider(edge)):
            return [needed]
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
