"""Finds which flows cause work at each element, and which of them need the element."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from functools import cache

from archlint.analysis.requests.graph import RequestGraph
from archlint.analysis.requests.units import Step, Unit, Units, starts_of, units_of
from archlint.system.elements import Call, Element, Flow, System


class FlowSets:
    """The flows that load or need each element. Flows are given by their labels, in the order of the run."""

    def __init__(self, systems: Mapping[str, System], graph: RequestGraph) -> None:
        self._systems = systems
        self._units = units_of(next(iter(systems.values()))) if systems else Units(systems)
        self._labels_by_bits: dict[int, tuple[str, ...]] = {}
        needs = cache(graph.needs_of)
        starts = starts_of(flow for system in systems.values() for flow in system.flows.values())
        networks = [(flow, Unit(network)) for flow, _ in starts for network in flow.through]
        # Both mappings give a bit mask of flows for each element. Fallbacks get no load in normal operation.
        self._loading = self._flows_at(starts, follows=lambda step: step.kind != "fallback")
        self._needing = self._flows_at(
            starts + networks, follows=lambda step: step.is_among(needs(step.source.component))
        )
        self._requiring = self._flows_at(starts, follows=_is_required)
        # A flow also loads its own system and the networks in front of its entry.
        for flow, _ in starts:
            flow_bit = self._units.origins.of(flow)
            for element in (flow.system, *flow.through):
                self._loading[element] |= flow_bit
                self._requiring[element] |= flow_bit

    def loading(self, element: Element) -> tuple[str, ...]:
        """Return the labels of the flows that cause work at the element, or else at its component."""
        return self._flow_labels(self._loading_bits(element))

    def needing(self, element: Element) -> tuple[str, ...]:
        """Return the labels of the flows that cause work at the element and need its component."""
        return self._flow_labels(self._loading_bits(element) & self._needing.get(element.component or element, 0))

    def limited_by(self, element: Element) -> tuple[str, ...]:
        """Return the labels of the flows whose requests or background work load the element, and can't skip it."""
        component = element.component or element
        required = self._requiring.get(component, 0) | self._needing.get(component, 0)
        return self._flow_labels(self._loading_bits(element) & required)

    def systems(self, element: Element) -> list[System]:
        """Return the systems of the flows that cause work at the element."""
        bits = self._loading_bits(element)
        return [system for system in self._systems.values() if self._loading_bits(system) & bits]

    def _loading_bits(self, element: Element) -> int:
        """Return the bit mask of the flows that cause work at the element, or else at its component."""
        return self._loading.get(element) or self._loading.get(element.component or element, 0)

    def _flow_labels(self, bits: int) -> tuple[str, ...]:
        if bits not in self._labels_by_bits:
            self._labels_by_bits[bits] = tuple(flow.label for flow in self._units.flows_in(bits))
        return self._labels_by_bits[bits]

    def _flows_at(self, starts: Sequence[tuple[Flow, Unit]], follows: Callable[[Step], bool]) -> dict[Element, int]:
        """Return the bit mask of the flows that get to each element over the steps that `follows` accepts."""
        flows_at: dict[Element, int] = defaultdict(int)
        for flow, unit in starts:
            flows_at[unit.component] |= self._units.origins.of(flow)
        for step, flows in self._units.walk(starts, follows):
            for element in filter(None, (step.item, step.end.component)):
                flows_at[element] |= flows
        return flows_at


def _is_required(step: Step) -> bool:
    is_optional_call = isinstance(step.item, Call) and not step.item.spec.required
    return step.kind != "fallback" and not is_optional_call
