"""Follows work from unit to unit. A unit is a component with what brought the work: a request, or one consume.

Only `makes` says what `in` means, and `Units.walk` is the one walk. All flows walk together, as the bits of a number:
a thousand flows may share a thousand services.
"""

from __future__ import annotations

from collections import OrderedDict, defaultdict
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from functools import cache, cached_property, lru_cache, partial, reduce
from operator import or_
from typing import Literal, NamedTuple

from archlint.analysis.formulas.closures.bits import Bits, chosen
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.memo import first_system_of
from archlint.analysis.requests.links import Link, RequestLinks, links_from
from archlint.manifest.absent import present
from archlint.system.elements import (
    Cache,
    Call,
    Caller,
    Client,
    Component,
    Consume,
    Datastore,
    Element,
    Flow,
    Publish,
    Send,
    System,
    Topic,
    stated,
)

ANY_ORIGIN = -1
"""The bit mask with all origins. An origin is a flow, or a component that stands for any of its work."""

NO_FLOW = 1
"""The bit of the work that no flow starts: that of timers, jobs, clients, and senders that the manifest lacks."""


class Unit(NamedTuple):
    """A component and what brought its work: a consume, a "timer", or None for a request.

    For a store or cache it is "read" or "write", if that is known. A "host" is only needed, and gets no work.
    """

    component: Component
    via: Consume | str | None = None

    @property
    def consume(self) -> Consume | None:
        return self.via if isinstance(self.via, Consume) else None


class Step(NamedTuple):
    """A way from one unit to the next, which the work of these `origins` may take.

    A "link" brings work, and a "fallback" does so after a loss. A "need" brings none, such as that of a broker or host.
    """

    source: Unit
    end: Unit
    kind: Literal["link", "fallback", "need"]
    item: Element | None
    link: Link | None
    origins: int = ANY_ORIGIN

    def is_among(self, needs: Container[tuple[Element | None, Component]]) -> bool:
        """Return whether `needs` has this step's (item, target) pair. A topic's broker counts as a target too."""
        return (self.item, self.end.component) in needs or (self.item, self.end.component.host) in needs


def makes(
    send: Send, flow: Flow | None, consume: Consume | None = None, *, is_back: bool = False, entered: bool | None = None
) -> bool | None:
    """Return whether a flow's request, or its message from `consume`, makes this call or publish. None is maybe.

    `send.made_for` has the flows, operations and topics that the manifest's `in` field restricts the send to. `is_back`
    means that the sender itself caused the message. `entered` means that the request comes straight from the flow's
    users, so its operation is known.
    """
    if not send.made_for or consume in send.in_consumes:
        return True
    is_from_other_system = flow is not None and flow.system is not send.system
    if flow is not None and not is_from_other_system and flow.name in send.made_for:
        return not is_back  # a reply doesn't repeat the send that caused it
    if consume is not None:
        if is_only_for_users(send):
            return False
        is_from_other_system = is_from_other_system or consume.topic is None or consume.topic.system is not send.system
    elif flow is not None and flow.spec.operation and send.in_operations:
        is_at_entry = flow.entry is send.owner if entered is None else entered
        if is_at_entry:
            return flow.spec.operation in send.made_for
    if send.in_operations:
        return None  # the operation is unknown here
    if is_from_other_system and send.in_flows:
        return None  # what another system sends may be a part of any flow of this one
    return False


def is_only_for_users(send: Send) -> bool:
    """Return whether the call or publish is restricted to flows that enter at its sender, or to their operations."""
    asked_for = {name for flow in send.owner.entered_by for name in (flow.name, flow.spec.operation)}
    return bool(send.made_for) and asked_for.issuperset(send.made_for)


def starts_of[Origin: Element](entries: Iterable[Origin]) -> list[tuple[Origin, Unit]]:
    """Return each flow or component with the unit that its requests start."""
    components = ((entry, entry.entry if isinstance(entry, Flow) else entry) for entry in entries)
    return [(entry, first_unit(component)) for entry, component in components if isinstance(component, Component)]


def first_unit(component: Component) -> Unit:
    """Return the unit of the requests that enter at the component."""
    return Unit(component, access_at(component))


def access_at(entry: Component) -> str | None:
    """Return the kind of access that a flow has to its entry: "read" for a cache, and otherwise None."""
    return "read" if isinstance(entry, Cache) else None


def units_at(component: Component) -> list[Unit]:
    """Return the unit of the requests to the component, and then one for each of its consumes."""
    return [first_unit(component), *(Unit(component, consume) for consume in getattr(component, "consumes", ()))]


class Causes:
    """The work that makes a call or publish. Each part is computed on first use, because some need the whole walk.

    `names` are those under `in`, or none if these leave out no work. `operations` are those among the names.
    """

    def __init__(self, send: Send, units: Units) -> None:
        """Note the flows, operations and topics that the send is restricted to, unless they cover all work anyway."""
        self._send = send
        self._units = units
        self.names = () if self._names_all_work() else send.made_for
        self.operations = send.in_operations if self.names else []

    def _names_all_work(self) -> bool:
        """Return whether the send's restriction (`made_for`) covers every request and message that its sender gets."""
        send = self._send
        if not send.made_for:
            return True
        # A request's operation is only certain at a flow's entry.
        may_be_sure = send.owner.entered_by or send.in_consumes or send.system.flows.keys() & send.made_for
        if not may_be_sure or not self._arriving_flows:
            return False
        flows_known_to_send = self.sure
        return flows_known_to_send == self._arriving_flows

    @cached_property
    def _arriving_flows(self) -> Mapping[Consume | None, int]:
        """Return the bit mask of the origins that reach the owner, by consume, or under None for requests."""
        return {unit.consume: origins for unit in units_at(self._send.owner) if (origins := self._units.work_at(unit))}

    @cached_property
    def sure(self) -> Mapping[Consume | None, int]:
        """Return bit masks of the flows that definitely make the send, by consumed topic or under None for requests."""
        if not self._send.made_for:
            return self._arriving_flows
        return {
            via: origins & self._units.makers(self._send, via).sure for via, origins in self._arriving_flows.items()
        }

    @cached_property
    def possible(self) -> Mapping[Consume | None, int]:
        """Return bit masks of the flows that may make the send, by consumed topic or under None for requests."""
        is_restricted = bool(self.names)
        if not is_restricted:
            return self._arriving_flows
        possible = {}
        for consume, flow_mask in self._arriving_flows.items():
            flow_mask &= self._units.makers(self._send, consume).possible
            # A flow may arrive by a path that the manifest lacks, and would then show up as work without a flow.
            if self._flows_without_path or (consume is not None and _may_start_a_flow(consume, self._send)):
                flow_mask |= NO_FLOW
            if flow_mask:
                possible[consume] = flow_mask
        return possible

    @property
    def origins(self) -> int:
        """Return the bit mask of all flows that may make the send, for a request or a message."""
        return reduce(or_, self.possible.values(), 0)

    @cached_property
    def consumes(self) -> Sequence[Consume]:
        """Return the `consumes` entries whose every message makes this restricted send; none if it is unrestricted."""
        consumes = getattr(self._send.owner, "consumes", ()) if self.names else ()
        return [
            consume
            for consume in consumes
            if consume in self._arriving_flows and self.sure[consume] == self._arriving_flows[consume]
        ]

    @cached_property
    def flows(self) -> Sequence[Flow]:
        """Return the flows that the send is restricted to, except those whose messages `consumes` already counts.

        A flow with no declared path to the sender is included.
        """
        named = self._send.in_flows if self.names else []
        if not named:
            return []
        uncounted_mask = 0
        for consume, flow_mask in self.sure.items():
            if consume not in self.consumes:
                uncounted_mask |= flow_mask
        return [
            flow for flow in named if flow in self._flows_without_path or uncounted_mask & self._units.origins.of(flow)
        ]

    @cached_property
    def entering_flows(self) -> Sequence[Flow]:
        """Return the flows that enter at the owner, and surely make the send."""
        owner = self._send.owner
        if not owner.entered_by:
            return []
        mask_for_requests = self.sure.get(None, 0)
        flows = self._units.flows_in(mask_for_requests)
        return [flow for flow in flows if flow.entry is owner]

    @cached_property
    def are_only_messages(self) -> bool:
        return bool(self.consumes) and not self.flows and not self.operations

    @cached_property
    def _flows_without_path(self) -> set[Flow]:
        """Return the named flows that no link brings to the owner."""
        return {flow for flow in self._send.in_flows if not self._units.reaches(flow, self._send.owner)}


class SendOrigins(NamedTuple):
    """The origins that `in` lets make a send, whether or not their work gets to its owner."""

    possible: int
    sure: int


class Units:
    """The units of work of a workspace. The steps of a unit are found when a walk first gets to it."""

    def __init__(self, systems: Mapping[str, System], *, finds_returns: bool = True) -> None:
        """Give each flow a bit in `origins`, and set up caches. The flow None stands for work that no flow starts.

        With `finds_returns`, messages that loop back to the component that caused them are detected.
        """
        self.links = RequestLinks(systems)
        self.origins = Bits[Element | None]()
        self.steps_from = cache(self._steps_from)
        self.causes_of = cache(partial(Causes, units=self))
        self._systems = systems
        self._finds_returns = finds_returns
        self._flows = [None, *(flow for system in systems.values() for flow in system.flows.values())]
        self._all_flows = self.origins.of(*self._flows)
        self.flows_of_system = {system: self.origins.of(None, *system.flows.values()) for system in systems.values()}
        self.makers = cache(self._makers)
        self._flows_by_operation = cache(self._group_by_operation)

    def walk(
        self, starts: Iterable[tuple[Element | None, Unit]], follows: Callable[[Step], bool] | None = None
    ) -> Iterator[tuple[Step, int]]:
        """Yield the steps that work takes from each origin and its first unit, nearest first, with their origins.

        A step comes once for each origin. The walk takes only the steps that `follows` accepts.
        """
        reached: dict[Unit, int] = defaultdict(int)
        for origin, unit in starts:
            reached[unit] |= self.origins.of(origin)
        waiting = OrderedDict(reached)
        while waiting:
            unit, origins = waiting.popitem(last=False)
            for step in self.steps_from(unit):
                origins_taking = origins & step.origins
                if origins_taking and (follows is None or follows(step)):
                    yield step, origins_taking
                    if new_origins := origins_taking & ~reached[step.end]:
                        reached[step.end] |= new_origins
                        waiting[step.end] = waiting.get(step.end, 0) | new_origins

    def flows_in(self, origins: int) -> list[Flow]:
        """Return the flows in a bit mask of origins."""
        return list(filter(None, chosen(self._flows, origins & self._all_flows)))

    def work_at(self, unit: Unit) -> int:
        """Return the bit mask of the origins whose work reaches the unit."""
        origins_by_unit, _ = self._all_work
        return origins_by_unit.get(unit, 0)

    def steps_into(self, unit: Unit) -> Mapping[Step, int]:
        """Return the steps by which any work gets to the unit, each with its origins."""
        _, steps_by_unit = self._all_work
        return steps_by_unit.get(unit, {})

    def reaches(self, flow: Flow, component: Component) -> bool:
        """Return whether a request or message of the flow gets to the component."""
        return any(self.work_at(unit) & self.origins.of(flow) for unit in units_at(component))

    def _steps_from(self, unit: Unit) -> list[Step]:
        """Return the steps out of a unit: the links that pass work on, their fallbacks, then its plain dependencies."""
        steps: list[Step] = []
        for link in links_from(unit.component):
            if origins := self._origins_taking(link.item, unit, link.part):
                steps += (
                    Step(unit, _end_of(link, target), "link", link.item, link, origins) for target in link.targets
                )
                for fallback in filter(None, getattr(link.item, "fallbacks", ())):
                    steps.append(Step(unit, _end_of(link, fallback), "fallback", link.item, link, origins))
        if unit.via == "timer":
            return steps

        for edge in unit.component.outgoing:
            if edge.kind == "failover_to":
                steps += (Step(unit, Unit(standby), "fallback", edge.item, link=None) for standby in edge.targets)
                continue
            is_call_or_message = edge.kind in ("call", "publish", "consume", "dead_letter")
            if edge.phase != "runtime" or is_call_or_message:
                continue
            origins = self._origins_taking(edge.item, unit) if isinstance(edge.item, Send) else ANY_ORIGIN
            if not origins:
                continue
            for target in edge.targets:
                # A "host" only has to be up, and gets no work to pass on.
                via = "host" if edge.kind == "runs_on" or isinstance(target, Datastore) else None
                steps.append(Step(unit, Unit(target, via), "need", edge.item, link=None, origins=origins))
        return steps

    def _origins_taking(self, item: Element | None, unit: Unit, part: str = "total") -> int:
        """Return the bit mask of the origins whose work at the unit may take a link.

        `part` is what the link passes on: "reads", "writes" or the "total".
        """
        is_self_triggered = isinstance(item, Call) and item.trigger != "request"
        if unit.via == "host":
            return 0  # a host only has to be up, and gets no work to pass on
        # The timer unit makes exactly the calls that no request triggers.
        if is_self_triggered != (unit.via == "timer"):
            return 0
        if isinstance(item, Send) and item.made_for and not is_self_triggered:
            return self.makers(item, unit.consume).possible
        has_matching_access = part == "total" or unit.via in (None, part.removesuffix("s"))
        return ANY_ORIGIN if has_matching_access else 0

    def _makers(self, send: Send, consume: Consume | None) -> SendOrigins:
        """Return two bit masks: the flows that may make the call or publish, and those that certainly do."""
        named = [send.system.flows[name] for name in send.made_for if name in send.system.flows]
        returning = self._returning_flows(consume, named) if consume is not None and named else 0
        groups = self._equivalent_flow_groups(send, named)
        possible = sure = decided = 0
        for group in groups:
            flows = group & ~decided
            if not flows:
                continue
            decided |= flows
            # Any flow can represent its group, so take the one with the highest bit.
            representative = self._flows[flows.bit_length() - 1]
            is_made = makes(send, representative, consume, is_back=bool(flows & returning))
            if is_made is not False:
                possible |= flows
            if is_made:
                sure |= flows
        if possible:
            # The remaining bits are components, each of which stands for the work of any flow.
            possible |= ~self._all_flows
        return SendOrigins(possible, sure)

    def _equivalent_flow_groups(self, send: Send, named_flows: list[Flow]) -> list[int]:
        """Return bit masks of flows that the send's restriction treats alike. A flow's first group counts."""
        flows_by_operation = self._flows_by_operation(send.owner) if send.in_operations else {}
        each_named_flow = map(self.origins.of, named_flows)
        each_named_operation = [flows_by_operation.get(name, 0) for name in send.made_for]
        any_operation = sum(flows_by_operation.values())
        same_system = self.flows_of_system[send.system]
        return [*each_named_flow, *each_named_operation, any_operation, same_system, self._all_flows]

    def _group_by_operation(self, entry: Component) -> dict[str, int]:
        """Return, for each operation, the bit mask of the flows that enter the component with it."""
        flows_by_operation: dict[str, int] = defaultdict(int)
        for flow in entry.entered_by:
            if flow.spec.operation is not None:
                flows_by_operation[flow.spec.operation] |= self.origins.of(flow)
        return flows_by_operation

    def _returning_flows(self, consume: Consume, flows: list[Flow]) -> int:
        """Return the bit mask of the flows whose messages only reach the consumer after looping back from it."""
        consumer = consume.consumer
        if not self._finds_returns or not consume.topic or not self.links.are_in_one_cycle(consume.topic, consumer):
            return 0
        returning = self.origins.of(*flows)
        # Walk without leaving the consumer. Any flow that still arrives didn't loop back.
        around = self._without_returns.walk(starts_of(flows), lambda step: step.source.component is not consumer)
        for step, origins in around:
            if step.item is consume:
                returning &= ~origins
        return returning

    @cached_property
    def _without_returns(self) -> Units:
        """Return a copy that doesn't detect looping messages, so that the detection itself can walk the graph."""
        # It reaches the same units, because a returning message only repeats sends that its cause already made.
        return Units(self._systems, finds_returns=False)

    @cached_property
    def _all_work(self) -> tuple[dict[Unit, int], dict[Unit, dict[Step, int]]]:
        """Walk all work once, and return the bit masks of the flows at each unit, and on each step into each unit."""
        work: dict[Unit, int] = defaultdict(int)
        steps: dict[Unit, dict[Step, int]] = defaultdict(dict)

        def add(starts: Sequence[tuple[Flow | None, Unit]], follows: Callable[[Step], bool] | None) -> None:
            for origin, unit in starts:
                work[unit] |= self.origins.of(origin)
            for step, origins in self.walk(starts, follows):
                work[step.end] |= origins
                steps[step.end][step] = steps[step.end].get(step, 0) | origins

        add(starts_of(filter(None, self._flows)), follows=None)

        # Then add the work that no flow starts, such as timers. Its origin is None.
        components = (component for system in self._systems.values() for component in system.components.values())
        starts_without_flow = [
            (None, unit) for component in components for unit in self._starts_without_flow(component, work)
        ]
        # Skip a client's calls to an entry, because the entry's flows already cover them.
        add(
            starts_without_flow,
            lambda step: not (isinstance(step.source.component, Client) and step.end.component.entered_by),
        )
        return work, steps

    def _starts_without_flow(self, component: Component, flows_at: Mapping[Unit, int]) -> Iterator[Unit]:
        """Yield the component's units with work that no flow accounts for, such as timers or extra declared load."""
        units = units_at(component)
        request_unit, *consumer_units = units
        arriving_mask = reduce(or_, (flows_at.get(unit, 0) for unit in units))
        peak = stated(component.spec, "load.peak") or stated(component.spec, "load.reads")
        if peak and exceeds(peak, sum(flow.spec.peak or 0.0 for flow in self.flows_in(arriving_mask))):
            yield request_unit  # the declared load exceeds what the flows bring

        # A sender that no flow reaches still works: on its messages if it consumes any, and otherwise on requests.
        working = consumer_units or units
        if isinstance(component, Caller | Topic):
            yield from (unit for unit in working if not flows_at.get(unit))
        if isinstance(component, Caller):
            if any(call.trigger != "request" for call in component.calls):
                yield Unit(component, "timer")
            named = (flow for send in (*component.calls, *component.publishes) for flow in send.in_flows)
            # If a send names a flow that has no declared path here, that flow may arrive in any way.
            flows_without_path = self.origins.of(*named) & ~arriving_mask
            if flows_without_path:
                yield from working
                yield from (step.end for unit in units for step in self.steps_from(unit) if step.kind == "link")


def _end_of(link: Link, target: Component) -> Unit:
    """Return the unit of work that a link reaches: a consumer, a datastore's reads or writes, or a component."""
    if isinstance(link.item, Consume):
        return Unit(target, link.item)
    return Unit(target, link.access if isinstance(target, Datastore | Cache) else None)


def _may_start_a_flow(consume: Consume, send: Send) -> bool:
    """Return whether messages from an unknown publisher may be the start of a flow that makes the send.

    Such a flow enters at the consumer, and has a `completion` SLO, which marks it as asynchronous.
    """
    if consume.topic is not None and (consume.topic.publishers or consume.topic.entered_by):
        return False
    return any(present(stated(flow.spec, "slo.completion")) and makes(send, flow) for flow in send.owner.entered_by)


def units_of(system: System) -> Units:
    """Return the units of the system's workspace."""
    return _units_of_workspace(first_system_of(system))


@lru_cache(maxsize=4)  # not `once`: analysis commands need it too, and units don't depend on the load
def _units_of_workspace(first_system: System) -> Units:
    return Units(first_system.workspace or {first_system.name: first_system})


def causes_of(send: Send) -> Causes:
    return _units_of_workspace(first_system_of(send.system)).causes_of(send)


def restriction_of(item: Element) -> tuple[str, ...]:
    """Return the flows, operations or topics that a call or publish is restricted to, or () if it isn't."""
    return causes_of(item).names if isinstance(item, Send) and item.made_for else ()


def request_makes(send: Send, flow: Flow, *, entered: bool | None = None) -> bool | None:
    """Return whether a request of the flow that gets to the owner makes the send. None means maybe."""
    is_restricted = send.made_for and causes_of(send).names
    if is_restricted:
        return makes(send, flow, entered=entered)
    return True


def may_make(item: Element, flow: Flow | None, consume: Consume | None) -> bool:
    """Return whether the flow may make the call or publish: for a message of `consume`, or for a request if None.

    A flow of None is work that no flow starts.
    """
    if not isinstance(item, Send) or not restriction_of(item):
        return True
    possible_flows = causes_of(item).possible.get(consume, 0)
    flow_bit = units_of(item.system).origins.of(flow)
    return bool(possible_flows & flow_bit)


def flows_into(consume: Consume) -> list[Flow]:
    """Return the flows whose messages reach the consumer."""
    units = units_of(consume.system)
    return units.flows_in(units.work_at(Unit(consume.consumer, consume)))


def may_be_for(send: Send, consume: Consume | None) -> bool:
    """Return whether a message of the consume, or with None a request, can cause this call or publish."""
    if not send.made_for:
        return True
    causes = causes_of(send)
    is_restricted = bool(causes.names)
    return not is_restricted or consume in causes.possible


def is_for_each_message(send: Send, consume: Consume) -> bool:
    """Return whether no restriction keeps any of these messages from making the call or publish, ignoring `share`."""
    return not restriction_of(send) or consume in causes_of(send).consumes


def is_always_made(call: Call | Publish) -> bool:
    """Return whether each request and message of the owner makes the call or publish."""
    return call.has_full_share and not restriction_of(call)


def accompanies(other: Send, send: Send) -> bool:
    """Return whether every request or message that may make `send` also makes `other`, ignoring their shares."""
    names = restriction_of(send)
    if not restriction_of(other):
        return True
    if names and set(names) <= set(other.made_for):
        return True
    # Compare the bit masks of flows, separately for requests and for each consumed topic.
    flows_sure_to_make_other = causes_of(other).sure
    flows_that_may_send = causes_of(send).possible
    for trigger, flows in flows_that_may_send.items():
        flows_without_other = flows & ~flows_sure_to_make_other.get(trigger, 0)
        if flows_without_other:
            return False
    return bool(flows_that_may_send)


def flows_named_by(send: Send) -> list[Flow]:
    """Return the flows that the send's `in` field lists, even if that list covers all of the sender's work."""
    return send.in_flows


def are_apart(first: Send, second: Send) -> bool:
    """Return whether no request or message makes both calls or publishes of one owner."""
    if not restriction_of(first) or not restriction_of(second):
        return False  # one of them is made for all work
    if set(first.made_for) & set(second.made_for):
        return False  # both name the same flow, operation or topic
    if _name_different_work({*first.made_for, *second.made_for}, first.owner):
        return True
    # Look for a common flow in the bit masks, separately for requests and for each consumed topic.
    origins_of_second = causes_of(second).possible
    return not any(origins & origins_of_second.get(via, 0) for via, origins in causes_of(first).possible.items())


def _name_different_work(names: set[str], owner: Component) -> bool:
    """Return whether the names are all operations of the owner or all flows, so that no two mean the same work."""
    # A request belongs to exactly one operation and one flow, even if it isn't known which.
    return names <= owner.operations.keys() or names <= owner.system.flows.keys()


def is_made_with(other: Send, send: Send) -> bool:
    """Return whether `other` is made whenever `send` is, or both are restricted to some of the same work."""
    if accompanies(other, send):
        return True
    if not restriction_of(send):
        return False
    if not set(send.made_for).isdisjoint(other.made_for):
        return True
    # Different names can mean the same work, so look for a common flow in the bit masks of each trigger.
    origins_of_other = causes_of(other).sure
    return any(origins & origins_of_other.get(via, 0) for via, origins in causes_of(send).sure.items())


def group_by_work(calls: Sequence[Call], certain: Sequence[str] = ()) -> list[list[Call]]:
    """Group one caller's calls by the flow, operation or topic that they are restricted to.

    Unrestricted calls are in every group. So are calls for a name in `certain`, such as the request's known flow.
    """
    for_all: list[Call] = []
    by_name: dict[str, list[Call]] = defaultdict(list)
    for call in calls:
        names = restriction_of(call)
        if not names or any(name in certain for name in names):
            for_all.append(call)
            continue
        for name in names:
            by_name[name].append(call)
    groups = list(by_name.values())
    if len(groups) > 1 and not _name_different_work(set(by_name), calls[0].owner):
        # A flow, its operation and its topic may be three names for the same work.
        restricted = [call for call in calls if call not in for_all]
        groups = _without_subsets([*groups, *_group_by_origin(restricted)])
    return [[*for_all, *group] for group in groups] or [for_all]


def _group_by_origin(calls: Iterable[Call]) -> Iterable[list[Call]]:
    """Return the calls that each flow surely makes, separately for its requests and for each consume."""
    groups: dict[tuple[Consume | None, Flow], list[Call]] = defaultdict(list)
    for call in calls:
        for via, origins in causes_of(call).sure.items():
            for flow in units_of(call.system).flows_in(origins):
                groups[via, flow].append(call)
    return groups.values()


def _without_subsets(groups: Iterable[list[Call]]) -> list[list[Call]]:
    distinct = {frozenset(group): group for group in groups}
    return [group for members, group in distinct.items() if not any(members < other for other in distinct)]
