"""Finds which flows cause work at each element, and which of them need the element.

All flows are followed together, as the bits of a number: a thousand flows may share a thousand services.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

from archlint.analysis.cascades.workers import causes_work, consumers_behind
from archlint.analysis.formulas.closures.bits import chosen
from archlint.analysis.requests.graph import RequestGraph
from archlint.renamed_parameters import old_keyword
from archlint.system.elements import Component, Element, Flow, System

_Next = Callable[[Component, Flow | None], Iterable[tuple[Element, bool]]]
"""Gives the elements that a flow's request reaches from a component, and whether it continues from each."""


class FlowSets:
    """The flows that load or need each element. Flows are given by their labels, in the order of the run."""

    @old_keyword("ways", now="graph")
    def __init__(self, systems: Mapping[str, System], graph: RequestGraph) -> None:
        self._flows = [flow for system in systems.values() for flow in system.flows.values() if flow.entry is not None]
        self._labels, self._graph = [flow.label for flow in self._flows], graph
        self._loading = self._propagate_flows(self._next_with_work, lambda flow: (flow.entry,))
        self._needing = self._propagate_flows(self._next_needed, lambda flow: (flow.entry, *flow.through))
        for number, flow in enumerate(self._flows):
            for element in (flow.system, *flow.through):
                self._loading[element] = self._loading.get(element, 0) | 1 << number
        self._systems = systems
        self._named: dict[int, tuple[str, ...]] = {}

    def loading(self, element: Element) -> tuple[str, ...]:
        """Return the labels of the flows that cause work at the element, or else at its component."""
        return self._flow_labels(self._loading_bits(element))

    def needing(self, element: Element) -> tuple[str, ...]:
        """Return the labels of the flows that cause work at the element and need its component."""
        return self._flow_labels(self._loading_bits(element) & self._needing.get(element.component or element, 0))

    def systems(self, element: Element) -> list[System]:
        """Return the systems of the flows that cause work at the element."""
        bits = self._loading_bits(element)
        return [system for system in self._systems.values() if self._loading_bits(system) & bits]

    def _loading_bits(self, element: Element) -> int:
        """Return the bit mask of the flows that cause work at the element, or else at its component."""
        return self._loading.get(element) or self._loading.get(element.component or element, 0)

    def _flow_labels(self, bits: int) -> tuple[str, ...]:
        if bits not in self._named:
            self._named[bits] = tuple(chosen(self._labels, bits))
        return self._named[bits]

    def _next_with_work(self, component: Component, flow: Flow | None) -> Iterator[tuple[Element, bool]]:
        """Yield the elements at which a request to the component causes work, and whether it continues there."""
        for edge in self._graph.out_of(component, flow, entered=flow is not None and flow.entry is component):
            if causes_work(edge):
                yield edge.item, False
                yield from ((target, True) for target in (*edge.targets, *consumers_behind(edge)))

    def _next_needed(self, component: Component, flow: Flow | None) -> Iterator[tuple[Element, bool]]:
        """Yield the components that a request to this component needs, each with True: the request continues."""
        entered = flow is not None and (flow.entry is component or component in flow.through)
        return ((target, True) for _, target in self._graph.asked(component, flow, entered=entered))

    def _propagate_flows(
        self, following: _Next, starts: Callable[[Flow], Sequence[Component | None]]
    ) -> dict[Element, int]:
        """Return the bit mask of the flows that reach each element from their `starts` along `following`."""
        flows_at: dict[Element, int] = {}
        # The flows that have reached a component and have not continued from it yet.
        pending: dict[Component, int] = {}
        queue: deque[Component] = deque()

        def arrive(element: Element, bits: int, continues: bool) -> None:
            """Add the flows to the element, and queue it if new flows continue from there."""
            before = flows_at.get(element, 0)
            flows_at[element] = before | bits
            if continues and bits & ~before and isinstance(element, Component):
                if element not in pending:
                    queue.append(element)
                pending[element] = pending.get(element, 0) | bits & ~before

        for number, flow in enumerate(self._flows):
            for start in filter(None, starts(flow)):
                arrive(start, 1 << number, True)
        while queue:
            component = queue.popleft()
            for flow_or_any, bits in self._split_by_flow(component, pending.pop(component)):
                for element, continues in following(component, flow_or_any):
                    arrive(element, bits, continues)
        return flows_at

    def _split_by_flow(self, component: Component, bits: int) -> list[tuple[Flow | None, int]]:
        """Return the flows one by one if the component's edges differ by flow, or else all together with None."""
        if self._graph.are_for_all(component):
            return [(None, bits)]
        return [(self._flows[number], 1 << number) for number in chosen(range(len(self._flows)), bits)]
