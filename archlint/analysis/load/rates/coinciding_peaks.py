"""Computes how much of a derived load surely arrives, because peaks add up only if they coincide."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping
from functools import cached_property

from archlint.analysis.formulas.graph import Graph, strongly_connected_components
from archlint.analysis.load.rates.offered_load import STORES
from archlint.analysis.load.rates.propagation import Traffic
from archlint.analysis.load.rates.traffic import TrafficMap
from archlint.analysis.memo import LazyMapping
from archlint.system.elements import Component, System, stated

Node = tuple[Component, str]
"""A component and the part of its load that counts: "total", "reads" or "writes"."""


class CoincidingPeaks:
    """The origins of loads (flows, clients, timers, declared loads), and what each sends to a component."""

    def __init__(self, systems: Mapping[str, System], terms: Mapping[Component, Traffic] | None = None) -> None:
        """Prepare the analysis. Pass `terms` to reuse peak traffic that has already been collected."""
        self._systems = systems
        self._terms = terms
        self._map = TrafficMap(systems)

    def reread(self) -> CoincidingPeaks:
        """Return a new analysis that lazily reads the manifest's current rates."""
        terms = LazyMapping(self._traffic, lambda component: self._map.reread(self._traffic[component]))
        return CoincidingPeaks(self._systems, terms)

    @cached_property
    def _traffic(self) -> Mapping[Component, Traffic]:
        return self._terms or self._map.collect()

    def certain(self, component: Component, part: str = "total") -> float:
        """Return the load that arrives even if no peaks coincide: the highest peak, or all means if that is more."""
        highest, means = 0.0, 0.0
        for node, factor in self._requests_per_upstream_request((component, part)).items():
            for peak, mean in self._origins(node, is_target=node == (component, part)):
                highest = max(highest, peak * factor)
                means = means + mean * factor
        return max(highest, means)

    def _requests_per_upstream_request(self, target: Node) -> dict[Node, float]:
        """Return, for each upstream node, the requests that one of its requests causes at the target.

        Cycles count once.
        """
        graph: Graph[Node] = Graph((target,))
        stack = [target]
        sources = {}
        while stack:
            node = stack.pop()
            if node in sources:
                continue
            # A declared peak overrides everything upstream of it, so the search stops there.
            sources[node] = [] if node != target and _stated_peak(node) is not None else list(self._inflows(node))
            for source, _ in sources[node]:
                graph.add_edge(node, source)
                stack.append(source)
        factors: dict[Node, float] = defaultdict(float, {target: 1.0})
        settled: set[Node] = set()
        for members in reversed(strongly_connected_components(graph)):
            for node in members:
                settled.add(node)
                for source, factor in sources[node]:
                    if source not in settled:
                        factors[source] += factors[node] * factor
        return factors

    def _inflows(self, node: Node) -> Iterator[tuple[Node, float]]:
        """Yield each node that sends load to this one, with the requests that it sends for each of its own."""
        component, part = node
        for inflow in self._traffic[component].inflows:
            if inflow.factor and part in ("total", f"{inflow.access}s"):
                yield (inflow.source, inflow.part), inflow.factor

    def _origins(self, node: Node, is_target: bool) -> Iterator[tuple[float, float]]:
        """Yield the peak and the mean of each load that begins at the node. A mean that isn't set is 0.

        A declared peak replaces all other loads, except at the target, whose declared peak is what is being checked.
        """
        component, part = node
        stated_peak = None if is_target else _stated_peak(node)
        if stated_peak is not None:
            yield stated_peak, stated(component.spec, "load.mean") or 0.0
            return
        for rate, access in self._traffic[component].constant:
            if rate is not None and part in ("total", f"{access}s"):
                yield rate, 0.0
        if part == "total":
            # The flows' peaks are among the constant rates above, so only their means remain.
            yield 0.0, sum(flow.spec.mean or 0.0 for flow in component.entered_by)


def _stated_peak(node: Node) -> float | None:
    """Return the peak that a component declares for this part of its load, or None."""
    component, part = node
    if part == "total" and isinstance(component, STORES):
        reads = stated(component.spec, "load.reads")
        writes = stated(component.spec, "load.writes")
        return None if reads is None or writes is None else float(reads + writes)
    peak = stated(component.spec, "load.peak" if part == "total" else f"load.{part}")
    return None if peak is None else float(peak)
