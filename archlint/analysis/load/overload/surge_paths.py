"""Finds the ways that a surge takes through a workspace. They are the same at any load."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cached_property

from archlint.analysis.formulas.graph import postorder
from archlint.analysis.load.rates.equations import LoadEquations
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.load.rates.propagation import NOTHING, Amount, Solution
from archlint.analysis.load.rates.traffic import TrafficMap
from archlint.system.elements import Component, Dependency, Job, Service, System, Topic, stated

_KINDS_WITH_REQUESTS = ("call", "backed_by", "through")


class SurgePaths:
    def __init__(self, systems: Mapping[str, System]) -> None:
        self._systems = systems
        self._reached: dict[frozenset[Component], frozenset[Component]] = {}

    def solve(self, traffic: TrafficMap) -> Solution:
        """Return the load that requests cause at the rates of `traffic`, ignoring declared loads."""
        return self._equations.solve(_load_passed_on, traffic)

    def reached_by_requests(self, load: Load) -> frozenset[Component]:
        """Return the components that requests reach, without those that only messages and jobs reach."""
        workers = frozenset(filter(load.only_consumes, self._consumers))
        if workers not in self._reached:
            starts = (component for component in self._starts if component not in workers)
            self._reached[workers] = frozenset(postorder(starts, _called_at_runtime))
        return self._reached[workers]

    def is_before(self, source: Component, target: Component) -> bool:
        """Return whether `source` precedes `target` in topological order. One edge of each cycle doesn't."""
        return self._positions[source] < self._positions[target]

    @cached_property
    def with_stated_burst(self) -> list[Component]:
        return [component for component in self._components if stated(component.spec, "load.burst")]

    @cached_property
    def _components(self) -> list[Component]:
        return [component for system in self._systems.values() for component in system.components.values()]

    @cached_property
    def _starts(self) -> list[Component]:
        """Return the components that a flow enters or nothing calls, except jobs, which set their own pace."""
        starts = (component for component in self._components if component.entered_by or not request_edges(component))
        return [component for component in starts if not isinstance(component, Job)]

    @cached_property
    def _consumers(self) -> list[Service]:
        return [component for component in self._starts if isinstance(component, Service) and component.consumes]

    @cached_property
    def _positions(self) -> dict[Component, int]:
        senders_first = postorder(self._components, lambda target: (edge.source for edge in request_edges(target)))
        return {component: position for position, component in enumerate(senders_first)}

    @cached_property
    def _equations(self) -> LoadEquations:
        return LoadEquations(TrafficMap(self._systems), _is_queue)


def request_edges(target: Component) -> list[Dependency]:
    """Return the edges by which requests come to a component."""
    return [edge for edge in target.incoming if edge.kind in _KINDS_WITH_REQUESTS]


def _called_at_runtime(source: Component) -> list[Component]:
    edges = (edge for edge in source.outgoing if edge.phase == "runtime" and edge.kind in _KINDS_WITH_REQUESTS)
    return [target for edge in edges for target in edge.targets]


def _is_queue(component: Component) -> bool:
    return isinstance(component, Topic)


def _load_passed_on(component: Component, arriving: Amount) -> Amount:
    """Return the load that a component passes on in a surge: all that arrives, or nothing for a queue."""
    return NOTHING if _is_queue(component) else arriving
