"""The request graph: what requests need, and what stops if components are lost."""

from __future__ import annotations

import heapq
from collections.abc import Callable, Collection, Container, Iterable, Iterator, Sequence
from functools import cache, cached_property

from msgspec import Struct

from archlint.analysis.formulas.closures.bits import Bits
from archlint.analysis.formulas.closures.widest import Closures, Edges
from archlint.analysis.memo import once
from archlint.analysis.requests.paths import (
    Entry,
    alternatives,
    is_on_path,
    needing_share,
    only_provider,
    passed_by,
    providers,
    share_of,
)
from archlint.analysis.requests.units import request_makes, restriction_of
from archlint.system.elements import Cache, Call, Caller, Component, Dependency, Element, Flow, Outside, Publish, System
from archlint.system.implied_calls import to_broker


class Reached(Struct, frozen=True):
    """The entry and flow whose requests reach a component, and the share of those requests that need it."""

    entry: Component
    flow: Flow | None
    share: float


class SameFlows:
    """Finds flows whose requests take the same edges below a component. Most flows are named by no call there."""

    def __init__(self) -> None:
        """Set up caches in which each edge that only some flows take is one bit of a mask."""
        self._bits = Bits[Dependency]()
        self._edge_bits_below = Closures[Component](_edges_to_providers, self._flow_specific_edge_bits)
        self._flow_specific_bits: dict[Component, int] = {}
        self._edge_bits_by_name: dict[str, int] = {}
        self._representatives: dict[tuple[Component, System | None, int], Flow] = {}

    def first(self, flow: Flow, component: Component) -> Flow:
        """Return one flow that represents all flows which take the same edges below the component as `flow`.

        This holds for flows that do not enter at the component.
        """
        if component not in self._flow_specific_bits:
            self._flow_specific_bits[component] = self._edge_bits_below.of([component])
        edges_naming_flow = self._flow_specific_bits[component] & self._edge_bits_by_name.get(flow.name, 0)
        # Without flow-specific edges below the component, even flows of different systems are equivalent.
        system = flow.system if self._flow_specific_bits[component] else None
        return self._representatives.setdefault((component, system, edges_naming_flow), flow)

    def _flow_specific_edge_bits(self, component: Component) -> int:
        """Return the bits of the component's edges that only some flows take, and record which flows these are."""
        edges = [edge for edge in component.outgoing if restriction_of(edge.item)]
        for edge in edges:
            for name in restriction_of(edge.item):
                self._edge_bits_by_name[name] = self._edge_bits_by_name.get(name, 0) | self._bits.of(edge)
        return self._bits.of(*edges)


class Dependants:
    """Counts what `RequestGraph.dependants` lists. In a ring of systems, each list has all components of the run."""

    def __init__(self) -> None:
        """Set up bit masks of components: those of each system, and those that fail with each component."""
        self._bits = Bits[Component]()
        self._mask_by_system: dict[System, int] = {}
        self._failing_with = Closures[Component](_edges_to_dependants, self._register)

    def count(self, component: Component, system: System) -> int:
        """Return how many components of the system fail with this component, including itself."""
        return (self._failing_with.of([component]) & self._mask_by_system.get(system, 0)).bit_count()

    def _register(self, component: Component) -> int:
        """Return the component's bit, and add the bit to the mask of its system."""
        bit = self._bits.of(component)
        self._mask_by_system[component.system] = self._mask_by_system.get(component.system, 0) | bit
        return bit


def _edges_to_dependants(needed: Component) -> Edges[Component]:
    """Yield an edge of weight 1 to each component whose requests fail directly with `needed`."""
    for edge in _edges_leading_to(needed):
        if needed in needed_providers(edge, with_timers=False, with_alternatives=False):
            yield 1.0, edge.source


def _edges_to_providers(component: Component) -> Edges[Component]:
    """Yield an edge of weight 1 to each component that may serve an edge of this one, fallbacks included."""
    return ((1.0, provider) for edge in component.outgoing for provider in providers(edge, edge.fallbacks))


class RequestGraph:
    """Answers what requests need, and what stops with a component, from the `alternatives` of each edge.

    A gateway may have an edge for each of thousands of flows, so the edges of one flow are found by an index.
    """

    def __init__(self) -> None:
        self._for_all: dict[Component, bool] = {}
        self._asked: dict[Component, list[tuple[float, Component]]] = {}
        self._to_brokers: dict[Publish, Call | None] = {}
        self._positions = cache(_index_edges_by_flow)
        self._needed_providers = cache(needed_providers)

    @cached_property
    def same(self) -> SameFlows:
        """Return the finder of flows that take the same edges below a component."""
        return SameFlows()

    @cached_property
    def failing(self) -> Dependants:
        """Return the counter of the components that fail with a component."""
        return Dependants()

    def needed_by(
        self,
        entries: Iterable[Entry],
        *,
        with_timers: bool = False,
        with_alternatives: bool = False,
        besides: Container[Component] = (),
        follows: Callable[[Dependency], bool] | None = None,
    ) -> dict[Component, Entry]:
        """Return the components that the entries depend on, nearest first, each mapped to the first such entry.

        Passing a component as an entry covers all flows' requests to it. `with_timers` adds the dependencies of
        periodic calls. `with_alternatives` adds alternatives where any one is enough. The traversal skips components in
        `besides`, and only takes edges that `follows` accepts.
        """
        starts = list(entries)
        providers_of = self._needed_providers
        needed_for: dict[Component, Entry] = {}
        seen: set[tuple[Component, Flow | None]] = set()
        for entry in starts:
            flow = entry if isinstance(entry, Flow) else None
            # Each item is (component, whether the requests enter there).
            to_visit = [(first, True) for first in _arrival_points(entry)]
            for component, entered in to_visit:
                # Flows that take the same edges below a component only need to visit it once.
                representative = flow
                if flow is not None and not entered and len(starts) > 1:
                    representative = self.same.first(flow, component)
                if component in besides or (component, representative) in seen:
                    continue
                # At its entry, a flow only takes its own operation's edges, so a later visit may find more.
                if flow is None or not entered:
                    seen.add((component, representative))
                needed_for.setdefault(component, entry)
                edges = filter(follows, self.out_of(component, flow, entered=entered))
                to_visit += [
                    (target, False) for edge in edges for target in providers_of(edge, with_timers, with_alternatives)
                ]
        return needed_for

    def dependants(
        self, components: Iterable[Component], *, with_alternatives: bool = False
    ) -> dict[Component, Component]:
        """Return the given components and everything that fails with any one of them.

        Each is mapped to the nearest given component that it depends on. `with_alternatives` adds components that could
        use an alternative instead.
        """
        with_timers = False
        causes = {component: component for component in components}
        to_visit = list(causes)
        for needed in to_visit:
            for edge in _edges_leading_to(needed):
                if edge.source not in causes and needed in self._needed_providers(edge, with_timers, with_alternatives):
                    causes[edge.source] = causes[needed]
                    to_visit.append(edge.source)
        return causes

    def stopped_by(
        self, components: Iterable[Component], follows: Callable[[Dependency], bool] = lambda _: True
    ) -> set[Component]:
        """Return the given components and everything that goes down when they fail together.

        A component goes down if any of its requests has no alternative left.
        """
        stopped = set(components)
        to_visit = list(stopped)
        for lost in to_visit:
            for edge in _edges_needing(lost):
                if edge.source not in stopped and self._is_cut(edge, stopped) and follows(edge):
                    stopped.add(edge.source)
                    to_visit.append(edge.source)
        return stopped

    def stopped_flows(self, flows: Iterable[Flow], components: Collection[Component]) -> list[Flow]:
        """Return the flows whose requests fail if the components fail together."""
        flows = list(flows)
        lost = set(components)
        if not any(lost.isdisjoint(_arrival_points(flow)) for flow in flows):
            return flows  # every flow enters at a lost component, so no traversal is needed
        # Two bounds decide most flows: what fails over any edge, and what fails over the edges that all flows take.
        stopped_for_some = self.stopped_by(components)
        stopped_for_all = self.stopped_by(components, lambda edge: not restriction_of(edge.item))

        def is_stopped(flow: Flow) -> bool:
            if not stopped_for_all.isdisjoint(_arrival_points(flow)):
                return True

            def may_stop_flow(edge: Dependency) -> bool:
                """Return whether the edge is cut for some flows, while its source is not stopped for all."""
                return edge.source not in stopped_for_all and self._is_cut(edge, stopped_for_some)

            # The answer depends on flow-specific calls, so propagate the failure along this flow's edges only.
            used = self.needed_by([flow], with_alternatives=True, follows=may_stop_flow)
            flow_edges = {edge for source in used for edge in self.out_of(source, flow, entered=source is flow.entry)}
            return flow.entry in self.stopped_by(stopped_for_all.intersection(used), flow_edges.__contains__)

        return [flow for flow in flows if not stopped_for_some.isdisjoint(_arrival_points(flow)) and is_stopped(flow)]

    def out_of(self, component: Component, flow: Flow | None, *, entered: bool) -> Sequence[Dependency]:
        """Return the component's outgoing edges that a request of the flow may take, in their order.

        A flow of None means any flow. `entered` says that the component is the flow's entry.
        """
        edges = component.outgoing
        if flow is None or self.are_for_all(component):
            return edges
        if flow.system is component.system:
            # A gateway may have edges for thousands of flows, so narrow them down by index first.
            positions = self._positions(component)
            shared_positions = positions.get(None, [])
            flow_positions = positions.get(flow.name, [])
            edges = [edges[position] for position in sorted(shared_positions + flow_positions)]
        return [edge for edge in edges if is_on_path(edge, flow, entered=entered)]

    def awaited_on(self, edge: Dependency) -> Call | None:
        """Return the edge's call, or the implied call to the broker for a publish that requests wait for."""
        publish = edge.item
        if not isinstance(publish, Publish):
            return edge.call
        if publish not in self._to_brokers:
            self._to_brokers[publish] = to_broker(publish, unstated=True)
        return self._to_brokers[publish]

    def calls_of(self, component: Component, flow: Flow | None, *, entered: bool) -> list[Call]:
        """Return the component's calls that a request of the flow may wait for, the implied ones last."""
        calls = []
        for edge in self.out_of(component, flow, entered=entered):
            call = edge.call
            if call is not None and call.follows_request:
                calls.append(call)
        if isinstance(component, Caller):
            calls += [
                implied
                for implied in component.implied_waits
                if flow is None or request_makes(implied, flow, entered=entered) is not False
            ]
        return calls

    def asked(self, component: Component, flow: Flow | None, *, entered: bool) -> list[tuple[float, Component]]:
        """Return (share, component) for each component that the flow's requests reach next while all is healthy."""
        if flow is not None and not self.are_for_all(component):
            return self._next(component, flow, entered=entered)
        # The result is the same for every flow, so cache it.
        if component not in self._asked:
            self._asked[component] = self._next(component, flow=None, entered=False)
        return self._asked[component]

    def needs_of(self, component: Component) -> set[tuple[Element, Component]]:
        """Return (item, target) for each dependency that the component's requests use while all is healthy."""
        return {(edge.item, target) for edge in component.outgoing for target in _healthy_targets(edge)}

    def asked_by_all(self, component: Component) -> list[tuple[float, Component]] | None:
        """Return the shares and components that any flow's requests reach next, or None if flows differ."""
        return self.asked(component, flow=None, entered=False) if self.are_for_all(component) else None

    def _next(self, component: Component, flow: Flow | None, *, entered: bool) -> list[tuple[float, Component]]:
        """Return (share, component) for each target inside the run that the flow's requests reach next."""
        return [
            (needing_share(edge, flow if entered else None), target)
            for edge in self.out_of(component, flow, entered=entered)
            for target in _healthy_targets(edge)
            if not isinstance(target, Outside)
        ]

    def are_for_all(self, component: Component) -> bool:
        """Return whether every request may take each edge of the component, whatever its flow or operation."""
        if component not in self._for_all:
            self._for_all[component] = not any(restriction_of(edge.item) for edge in component.outgoing)
        return self._for_all[component]

    def _is_cut(self, edge: Dependency, lost: set[Component]) -> bool:
        """Return whether the edge is needed, and all its alternatives are lost."""
        with_timers, with_alternatives = False, True  # positional, so that all callers share the cache's entries
        options = self._needed_providers(edge, with_timers, with_alternatives)
        return bool(options) and lost.issuperset(options)


@once
def shared_graph() -> RequestGraph:
    """Return the one request graph of the run. What it finds below a component holds for all analyses."""
    return RequestGraph()


def _arrival_points(entry: Entry) -> tuple[Component, ...]:
    """Return the components at which the entry's requests arrive: the entry, and the networks before it."""
    return tuple(filter(None, (entry.entry, *passed_by(entry)))) if isinstance(entry, Flow) else (entry,)


def needed_providers(edge: Dependency, with_timers: bool, with_alternatives: bool) -> tuple[Component, ...]:
    """Return the provider that requests cannot do without on this edge or, `with_alternatives`, all of them."""
    if with_alternatives:
        needed = alternatives(edge, with_timers=with_timers)
    else:
        provider = only_provider(edge, with_timers=with_timers)
        needed = () if provider is None else (provider,)
    is_ever_used = needed and share_of(edge, flow=None)
    return needed if is_ever_used else ()


def _edges_leading_to(component: Component) -> Iterator[Dependency]:
    """Yield the component's incoming edges, and those of the caches before it, which may let requests pass."""
    for edge in component.incoming:
        yield edge
        if edge.kind == "backed_by":
            yield from edge.source.incoming


def _edges_needing(component: Component) -> Iterator[Dependency]:
    """Yield the component's incoming edges, and the network edges of incoming calls that have a fallback.

    Such a call has a separate edge to each network that it passes, where the component may serve as the fallback.
    """
    for edge in component.incoming:
        yield edge
        if edge.fallbacks and edge.call is not None and edge.call.through:
            yield from (other for other in edge.source.outgoing if other.item is edge.item and other is not edge)


def _index_edges_by_flow(component: Component) -> dict[str | None, list[int]]:
    """Return the positions of the component's flow-specific edges by flow name, and all others under None."""
    positions: dict[str | None, list[int]] = {}
    for position, edge in enumerate(component.outgoing):
        names = set(restriction_of(edge.item))
        names_only_flows = names and names.isdisjoint(component.operations)
        for name in names if names_only_flows else [None]:
            positions.setdefault(name, []).append(position)
    return positions


def reach(sources: Iterable[tuple[Component, Flow | None]], graph: RequestGraph) -> dict[Component, Reached]:
    """Return all components that the entries use, each with the share of requests that need it (widest path)."""
    best: dict[Component, Reached] = {}
    queue: list[tuple[float, int, Component]] = []
    for component, flow in sources:
        best.setdefault(component, Reached(component, flow, 1.0))
        queue.append((-1.0, len(queue), component))
    tie_breaker = len(queue)
    # Dijkstra's algorithm, largest share first. Shares are negated because `heapq` is a min-heap.
    while queue:
        negative_share, _, component = heapq.heappop(queue)
        current = best[component]
        if -negative_share < current.share:
            continue
        entered = component is current.entry
        for edge_share, target in graph.asked(component, current.flow, entered=entered):
            share = current.share * edge_share
            if target not in best or share > best[target].share:
                best[target] = Reached(current.entry, current.flow, share)
                tie_breaker += 1
                heapq.heappush(queue, (-share, tie_breaker, target))
    return best


def _healthy_targets(edge: Dependency) -> Iterable[Component]:
    """Return the components that requests reach along the edge in normal operation: a cache, not its store."""
    options = alternatives(edge)
    served_by = edge.served_by
    # Fast path: a single target without replicas, caches or fallbacks.
    if options is served_by:
        return options
    # The store behind a cache is only reached directly once the cache has failed.
    cached = [store for target in served_by for store in _stores_behind(target)]
    return [target for target in options if target in served_by or (target in edge.fallbacks and target not in cached)]


def _stores_behind(component: Component) -> list[Component]:
    """Return the chain of components that a cache's misses reach; nothing for other components."""
    stores: list[Component] = []
    while isinstance(component, Cache) and component.backed_by is not None and component.backed_by not in stores:
        component = component.backed_by
        stores.append(component)
    return stores
