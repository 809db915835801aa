"""Finds the paths from an entry to the effects of a loss: what fails, and what is waited for.

A thousand flows may share a thousand components, so each component is examined only once.
"""

from __future__ import annotations

from collections.abc import Callable

from archlint.analysis.cascades.answers import FailureRates, Node, Root, component_of
from archlint.analysis.cascades.delays import Delays
from archlint.analysis.cascades.workers import start_of
from archlint.analysis.formulas.requirements import Group
from archlint.analysis.requests.paths import Entry, passed_by, store_for_misses
from archlint.system.elements import Component, Flow

SLIGHT = 1e-6
"""A share of requests below this is a rounding error."""


class FailingPaths:
    """The paths to the causes of failures, read from the solvers that computed the failing shares."""

    def __init__(self, answers: FailureRates) -> None:
        self._answers = answers
        self._causes: dict[Root, list[tuple[Node, Component | None]]] = {}

    def of(self, entry: Entry) -> list[Component]:
        """Return the path from an entry, or from a failing network before it, to the cause of its failures."""
        path = self.below(self._answers.root(entry))
        # If a network in front of the entry fails, requests never reach the entry, so leave it out.
        if isinstance(entry, Flow) and len(path) > 1 and path[1] in passed_by(entry):
            return path[1:]
        return path

    def below(self, root: Root) -> list[Component]:
        """Return the path from a root, along the worst failures, to a component that fails by itself."""
        solver, start = root
        path: list[Component] = []
        visited = set()
        # Search depth-first, the worst cause first.
        to_visit = [(start, component_of(start), 0)]
        while to_visit:
            node, component, depth = to_visit.pop()
            if node in visited:
                continue
            visited.add(node)
            del path[depth:]  # backtrack from a cycle of calls
            if component is None:
                break  # this node is the failure itself, such as a rejection, so the path is complete
            path.append(component)
            if (solver, node) not in self._causes:
                self._causes[solver, node] = list(map(self._cause_in, solver.failing_groups(node)))
            for cause, owner in reversed(self._causes[solver, node]):
                to_visit.append((cause, owner, depth + 1))
        return _without_loops(path)

    def _cause_in(self, group: Group[Node]) -> tuple[Node, Component | None]:
        """Return the alternative to blame for a failing group, with its component."""
        components = list(map(component_of, group.alternatives))
        first = components[0]
        # A cache that is down is not to blame if requests would bypass it.
        store = store_for_misses(first) if first else None
        if first and store and store in components and self._answers.is_down(first):
            return group.alternatives[components.index(store)], store
        return group.alternatives[0], first


def _without_loops(path: list[Component]) -> list[Component]:
    """Return the path with each detour that returns to an earlier component cut out."""
    kept: dict[Component, None] = {}
    for component in path:
        while component in kept:
            kept.popitem()
        kept[component] = None
    return list(kept)


class SlowPaths:
    """The paths from entries to what their requests wait for longest. `shared` has the waits common to all flows."""

    def __init__(self, shared: Delays) -> None:
        self._shared = shared
        self._shared_rankings: dict[Component, list[Component]] = {}

    def of(self, entry: Entry, delays: Delays) -> list[Component]:
        """Return the path from an entry to the component that it waits for longest. `delays` are the entry's own."""
        ranked_targets = self._shared_rankings
        if delays is not self._shared and delays.of_component:
            flow_specific = {component: _longest_first(delays, component) for component in delays.of_component}
            ranked_targets = ranked_targets | flow_specific
        start, _ = start_of(entry)
        return _follow_path(start, ranked_targets, self._shared_targets)

    def _shared_targets(self, component: Component) -> list[Component]:
        """Return and cache the targets of a component's calls, by the waits that all flows share, the longest first."""
        targets = _longest_first(self._shared, component)
        self._shared_rankings[component] = targets
        return targets


def _longest_first(delays: Delays, component: Component) -> list[Component]:
    """Return the targets of a component's calls, the longest wait first."""
    calls = (call for call, _ in delays.calls(component))
    ranked = sorted(calls, key=lambda call: (max(delays.of_call[call]), delays.hangs(call)), reverse=True)
    return [call.targets[0] for call in ranked]


def _follow_path(
    start: Component, rankings: dict[Component, list[Component]], rank_targets: Callable[[Component], list[Component]]
) -> list[Component]:
    """Return the path from `start` that always goes on to the best-ranked target that it hasn't visited.

    `rankings` has the rankings that are already computed, and `rank_targets` computes any other.
    """
    path = {start: None}
    last = start
    while True:
        candidates = rankings[last] if last in rankings else rank_targets(last)
        for target in candidates:
            if target not in path:
                path[target] = None
                last = target
                break
        else:
            return list(path)
