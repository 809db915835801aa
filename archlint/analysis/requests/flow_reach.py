"""Finds the flows that use, need or write to each element. Results are bit masks over `Units.origins`."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cache, cached_property, reduce
from operator import or_

from archlint.analysis.requests.graph import needed_providers
from archlint.analysis.requests.paths import passed_by
from archlint.analysis.requests.started_work import is_background_work, must_be_done
from archlint.analysis.requests.units import NO_FLOW, Step, Unit, Units, flows_named_by, starts_of
from archlint.system.elements import Broker, Cache, Call, Component, Consume, Element, Flow, Send, stated

_Follows = Callable[[Step], bool]


class FlowReach:
    """Looks up the flows that reach an element. Each kind of lookup walks the graph once for all flows."""

    def __init__(self, units: Units, flows: Sequence[Flow]) -> None:
        self._units = units
        self._starts = [*starts_of(flows), *((flow, Unit(front)) for flow in flows for front in passed_by(flow))]
        self._walked = cache(self._walk)
        self._needs_of = cache(_needs_of)

    def using(self, element: Element) -> int:
        """Return the flows that reach the element in any way, including optional calls and fallbacks."""
        return self._flows_at(_with_parts(element), follows=None)

    def sending_work_to(self, element: Element) -> int:
        """Return the flows whose required work reaches the element, now or behind a queue."""
        return self._flows_at(_with_parts(element), self._is_required_work)

    def making(self, send: Send) -> int:
        """Return the bit mask of the flows that need the sender and make this call or publish, even optionally."""
        return self.sending_work_to(send.owner) & self.using(send)

    def accessing(self, store: Component, access: str | None) -> int:
        """Return the flows whose required work has this access to a store or cache. None means that it is not set."""
        return self._flows_at((Unit(part, access) for part in (store, *store.hosted)), self._is_required_work)

    def needing(self, element: Element) -> int:
        """Return the flows that fail or fall behind without the element, because they have no alternative."""
        return self._flows_at(_with_parts(element), self._has_no_alternative)

    def needing_reads(self, component: Component) -> int:
        """Return the bit mask of the flows that need the component, or a store on it, for anything but writes."""
        uses = ("read", "host", None)  # None is an unknown access
        units = (Unit(part, via=use) for part in (component, *component.hosted) for use in uses)
        return self._flows_at(units, self._has_no_alternative)

    def waiting_for(self, elements: Iterable[Element]) -> int:
        """Return the flows whose requests fail immediately without one of the elements."""
        return self._flows_at(elements, self._fails_request)

    def calling(self, element: Element) -> int:
        """Return the flows that reach the element before they respond, including by optional calls and fallbacks."""
        return self._flows_at(_with_parts(element), _is_before_response)

    def _flows_at(self, places: Iterable[Element | Unit], follows: _Follows | None) -> int:
        """Return the bit mask of the flows that reach any of the places, over the steps that `follows` accepts."""
        reached = self._walked(follows)
        return reduce(or_, (reached.get(place, 0) for place in places), 0)

    def _walk(self, follows: _Follows | None) -> Mapping[Element | Unit, int]:
        """Return the bit mask of the flows that reach each element and unit, over the steps that `follows` accepts."""
        reached: dict[Element | Unit, int] = defaultdict(int)
        for flow, unit in self._starts:
            for start in (unit, unit.component):
                reached[start] |= self._units.origins.of(flow)
        for step, flows in self._steps(follows):
            for place in _places_of(step):
                reached[place] |= flows
        return reached

    def _steps(self, follows: _Follows | None) -> Iterator[tuple[Step, int]]:
        return self._units.walk(self._starts, follows)

    def _is_required_work(self, step: Step) -> bool:
        """Return whether a flow needs this step's work to be done, either during the request or later."""
        # A step without a link is a plain dependency, such as a host, a network or a saga step.
        if step.link is None:
            return self._fails_request(step) or is_background_work(step)
        if step.kind == "fallback" or step.link.kind == "shadow":
            return False
        if isinstance(step.item, Consume):
            return bool(stated(step.item.consumer.spec, "tier") != "best-effort")
        return not isinstance(step.item, Call) or must_be_done(step.item)

    def _has_no_alternative(self, step: Step) -> bool:
        """Return whether a flow needs this step's work, and no fallback or other target can do it."""
        call = step.item
        if isinstance(call, Call) and (call.has_fallback or len(call.targets) > 1):
            # The alternatives may still depend on this target, as a cache depends on its datastore.
            return self._fails_request(step)
        return self._is_required_work(step)

    def _fails_request(self, step: Step) -> bool:
        """Return whether a request fails if this step does."""
        needs = self._needs_of(step.source.component)
        target = step.end.component
        # The way to a needed store may lead through a cache that requests can bypass.
        return step.is_among(needs) or (isinstance(target, Cache) and (step.item, target.backed_by) in needs)


class WriteReach(FlowReach):
    """The same lookups for work that may write.

    A call with `access: read` causes no writes further down, except those that name its flow in `in`, and those that no
    other work can cause.
    """

    def _steps(self, follows: _Follows | None) -> Iterator[tuple[Step, int]]:
        """Yield the steps that may write, each with the bit mask of the flows that take it.

        The walk normally stops at a read. So a first pass finds the writes that happen even behind a read, and the walk
        also starts from their targets.
        """
        starts = list(self._starts)
        for step, flows in super()._steps(follows):
            readers = flows & self._readers_that_write(step)
            if readers:
                yield step, readers
                if self._units.steps_from(step.end):
                    starts += ((flow, step.end) for flow in self._units.flows_in(readers))
        yield from self._units.walk(starts, lambda step: _may_write(step) and (follows is None or follows(step)))

    def _readers_that_write(self, step: Step) -> int:
        """Return the bit mask of the flows that make the step's write even if they reach its sender by a read."""
        send = step.item
        if not isinstance(send, Send) or _access_of(step) != "write":
            return 0
        has_cause_besides_reads = send in self._made_without_reads or self._units.causes_of(send).origins & NO_FLOW
        if has_cause_besides_reads:
            # Reads then only count for the flows that the write names explicitly.
            return self._units.origins.of(*flows_named_by(send))
        return step.origins

    @cached_property
    def _made_without_reads(self) -> set[Element | None]:
        """Return the calls, publishes and other elements that some flow reaches without passing through a read."""
        return {step.item for step, _ in self._units.walk(self._starts, _may_write)}


def _is_before_response(step: Step) -> bool:
    is_asynchronous = isinstance(step.item, Call) and step.item.spec.asynchronous
    return not (is_asynchronous or isinstance(step.item, Consume) or is_background_work(step))


def _access_of(step: Step) -> str | None:
    return step.link.access if step.link else None


def _may_write(step: Step) -> bool:
    # A step to a network that a call passes has no access of its own, so check the call too.
    return _access_of(step) != "read" and not (isinstance(step.item, Call) and step.item.reads)


def _needs_of(component: Component) -> set[tuple[Element | None, Component]]:
    """Return an (item, provider) pair for each dependency that the component's requests can't do without."""
    return {
        (edge.item, provider)
        for edge in component.outgoing
        for provider in needed_providers(edge, with_timers=False, with_alternatives=False)
    }


def _places_of(step: Step) -> Iterator[Element | Unit]:
    """Yield the keys under which to record a step's flows: each server, each (server, access), and the step's item."""
    target = step.end.component
    servers = step.item.served_by(target) if isinstance(step.item, Call) else (target,)
    for server in servers:
        yield server
        access = step.link.access if step.link else step.end.via
        yield Unit(server, access)
    if step.link is not None and step.item is not None:
        yield step.item


def _with_parts(element: Element) -> tuple[Element, ...]:
    """Return the element with the topics or logical stores that it hosts."""
    if isinstance(element, Broker):
        return element, *element.topics.values()
    return (element, *element.hosted) if isinstance(element, Component) else (element,)
