"""Computes the share of requests that still get a response after a loss.

The result is exact: shared parts and shares of requests count once.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from functools import cached_property
from itertools import product

from msgspec import Struct

from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.losses import Losses
from archlint.analysis.availability.losses import Node as LossNode
from archlint.analysis.availability.parts import Idle, Parts, skipping
from archlint.analysis.formulas.chances import Chances, Effort
from archlint.analysis.formulas.requirements import Group, all_of
from archlint.analysis.replication.leaders import StoreLeader
from archlint.analysis.requests.optional_caches import falls_back_to_store
from archlint.analysis.requests.paths import passed_by, with_callers
from archlint.analysis.requests.standbys import failover_controllers, failover_targets
from archlint.analysis.requests.units import NO_FLOW, Unit, causes_of, may_make, restriction_of, units_of
from archlint.analysis.usage.survivors import guests_of, lost_shards
from archlint.system.elements import Broker, Call, Component, Consume, Dependency, Flow, Send, Service, given


class Alone(Struct, frozen=True):
    """A node for a component without its failover targets."""

    of: Component


class Refusal(Struct, frozen=True):
    """A node that works for the share of requests that the component does not reject."""

    of: Component


class Gone(Struct, frozen=True):
    """A node for something lost, which never works."""


class AnyOf(Struct, frozen=True):
    """A node that works if one of its members answers."""

    members: tuple[Component, ...]


class InTime(Struct, frozen=True):
    """A node that works if the call's answer comes before its timeout; with a flow, only for that flow."""

    of: Call | tuple[Flow, Call]


class Connection(Struct, frozen=True):
    """A node that works if a request gets a connection from the call's full pool. The share `refused` gets none."""

    of: Call
    refused: float


class _NodeForFlow(Struct, frozen=True):
    """A node as the requests of one flow use it."""

    flow: Flow
    node: Node


class Message(Struct, frozen=True):
    """A node that works if the consumer handles a message, for which it uses only these edges."""

    consumer: Component
    edges: tuple[Dependency, ...]


type Node = LossNode | Message | InTime | Alone | Refusal | Gone | AnyOf | Idle | Connection | _NodeForFlow
type Asked = Flow | Component | AnyOf
type Late = Mapping[Call | Flow | Component | tuple[Flow, Call], float]
type Root = tuple[Chances[Node], Node]
"""A solver, and its node for some requests or messages. Both their failing share and its cause come from here."""

GONE = Gone()

APART = 3_000
"""Each flow is solved separately while affected components x entries of their systems is at most this."""


class FailureRates:
    """The shares of requests that fail while some domains are lost and some components reject requests.

    `refused` has the rejected share by component, and 1 if the component is down. With `fully`, a response that a
    fallback reduces counts as a failure. `late` has the share of answers that come too late, by entry, by call, or by
    flow and call. `effort` is the budget of the run. `starved` has the full pools, by call and provider. `pending` are
    the components whose failover has not happened yet.
    """

    def __init__(
        self,
        losses: Losses,
        parts: Parts,
        lost: frozenset[Domain],
        refused: Mapping[Component, float],
        *,
        fully: bool = False,
        late: Late | None = None,
        effort: Effort | None = None,
        starved: Mapping[tuple[Call, Component], Connection] | None = None,
        pending: Sequence[Component] = (),
    ) -> None:
        self._scarce_connections = starved or {}
        self._pending = pending
        self._effort = effort or Effort()
        self._chances: dict[Flow | None, Chances[Node]] = {}
        self._late = late or {}
        self._losses = losses
        self._parts = parts
        self._lost = lost
        self._rejected = refused
        self._fully = fully
        self._failing: dict[Asked, float] = {}

    def failing(self, asked: Asked) -> float:
        """Return the share of the requests to a flow or a component that get no response."""
        if asked not in self._failing:
            share = self._solve_failing_share(asked)
            if not isinstance(asked, AnyOf) and asked in self._late:
                share += (1 - share) * self._late[asked]
            self._failing[asked] = share
        return self._failing[asked]

    def failing_messages(self, consume: Consume, flow: Flow | None = None) -> float:
        """Return the share of a flow's messages that the consumer fails to process, or of all messages if no flow."""
        consumer = consume.consumer
        if consumer not in self.touched or not self._flow_specific_components:
            return self.failing(consumer)
        if flow is not None:
            return _failing_share(self.message_root(consume, flow))
        return self._failing_messages_of_all_flows(consume)

    def _failing_messages_of_all_flows(self, consume: Consume) -> float:
        """Return the share of messages that fail, weighted by each flow's peak rate; the worst if a rate is unknown."""
        units = units_of(consume.system)
        origin_bits = units.work_at(Unit(consume.consumer, consume))
        flows = units.flows_in(origin_bits)
        shares = [(self.failing_messages(consume, flow), flow.spec.peak) for flow in flows]
        if origin_bits & NO_FLOW or not flows:
            # Messages that no flow causes, such as those of a job, have no known peak rate.
            shares.append((_failing_share(self.message_root(consume, flow=None)), None))
        if not all(peak for _, peak in shares):
            return max(share for share, _ in shares)
        return sum(share * given(peak) for share, peak in shares) / sum(given(peak) for _, peak in shares)

    def failing_in_flow(self, component: Component, flow: Flow | None) -> float:
        """Return the share of one flow's requests to the component that fail; without a flow, of all its requests."""
        if flow is None or component not in self.touched:
            return self.failing(component)
        return _failing_share(self.root_in_flow(component, flow))

    def root(self, subject: Asked) -> Root:
        """Return the solver and its node for all requests to a flow or component."""
        if isinstance(subject, Flow) and self._needs_own_solution(subject):
            return self._solver(subject), _NodeForFlow(flow=subject, node=subject)
        return self._solver(flow=None), subject

    def message_root(self, consume: Consume, flow: Flow | None) -> Root:
        """Return the solver and its node for the messages that a flow sends to a consumer."""
        consumer = consume.consumer
        if not self._flow_specific_components:
            return self.root(consumer)
        edges = tuple(edge for edge in consumer.outgoing if may_make(edge.item, flow, consume))
        return self.root_in_flow(Message(consumer, edges), flow)

    def root_in_flow(self, node: Component | Message, flow: Flow | None) -> Root:
        """Return the solver and the node as one flow uses it, or as any flow does if `flow` is None."""
        if flow is None:
            return self._solver(None), node
        component = node.consumer if isinstance(node, Message) else node
        solver = self._solver(flow)
        # Flows that make the same calls below the component share one node.
        representative_flow = self._losses.graph.same.first(flow, component)
        return solver, _NodeForFlow(representative_flow, node)

    def none_of(self, components: Sequence[Component]) -> float:
        """Return the share of requests that none of the components answers."""
        return self.failing(components[0] if len(components) == 1 else AnyOf(tuple(components)))

    def is_down(self, component: Component) -> bool:
        """Return whether the component itself answers nothing, regardless of its dependencies."""
        return self._rejected.get(component, 0.0) >= 1 or component in self.down_with_domains

    def is_stopped(self, component: Component) -> bool:
        """Return whether the component does no work, because it or what it runs on is down."""
        return self.is_down(component) or component in self.without_hosts

    @cached_property
    def without_hosts(self) -> dict[Component, None]:
        """Return the components that run on a host which is down, directly or indirectly."""
        to_visit = [part for part, share in self._rejected.items() if share >= 1]
        to_visit += self.down_with_domains
        guests: dict[Component, None] = {}
        for host in to_visit:
            for guest in guests_of(host):
                if guest not in guests and not self.taking_over(host):
                    guests[guest] = None
                    to_visit.append(guest)
        return guests

    def has_no_leader(self, store: Component) -> bool:
        """Return whether the store waits for a failover. Its replicas may still answer reads."""
        return store in self._pending

    def taking_over(self, component: Component) -> tuple[Component, ...]:
        """Return the components that answer in place of this one; none while its failover is pending."""
        return () if component in self._pending else failover_targets(component)

    def providers(self, edge: Dependency) -> tuple[Component | StoreLeader, ...]:
        """Return the components that can serve the edge."""
        return edge.targets if self._counts_stale_entries(edge) else self._losses.providers(edge, fully=self._fully)

    def share(self, edge: Dependency, flow: Flow | None) -> float:
        """Return the share of the requests to the edge's source that need the edge."""
        return 1.0 if self._counts_stale_entries(edge) else self._losses.needing_share(edge, flow, fully=self._fully)

    def _counts_stale_entries(self, edge: Dependency) -> bool:
        """Return whether a cache serves stale entries when this edge fails, and they count as failures."""
        is_cache_serving_stale = edge.kind == "backed_by" and not edge.hard
        degraded_counts_as_failed = self._fully
        return degraded_counts_as_failed and is_cache_serving_stale

    @cached_property
    def down_with_domains(self) -> dict[Component, None]:
        """Return the components that the lost domains take down because nothing takes over, in manifest order."""
        return dict.fromkeys(filter(self._is_stopped_by_domains, self._losses.components)) if self._lost else {}

    def _is_stopped_by_domains(self, component: Component) -> bool:
        """Return whether the lost domains take the component down, with no working controller to fail it over."""
        controllers = (node for node in failover_controllers(component) if node not in failover_targets(component))
        working = [
            controller for controller in controllers if not any(self._lost_domain_groups(controller, without=()))
        ]
        # Each group is a lost domain, followed by the component that can make up for it, if there is one.
        for group in self._lost_domain_groups(component, without=()):
            rescuer = group.alternatives[-1]
            if rescuer not in working:
                return True
        return False

    @cached_property
    def touched(self) -> dict[Component, None]:
        """Return all components that may answer fewer requests than before the loss."""
        # If late responses count, even an optional call can make its caller time out.
        if self._late:
            return self.callers
        return self._hit_and_their_callers(_may_be_needed)

    @cached_property
    def callers(self) -> dict[Component, None]:
        """Return the `touched` components and all their callers, also optional ones, which may still have to wait."""
        return self._hit_and_their_callers(lambda edge: True)

    @cached_property
    def differing(self) -> Container[Component]:
        """Return the affected components that are solved separately for each flow.

        In a large graph, these are only the ones that lead to a call which not all flows make.
        """
        # Solving per flow is more precise for call cycles, because each flow may enter a cycle at another point.
        if self._is_small:
            return self.callers
        return with_callers(caller for caller in self.callers if not self._losses.graph.are_for_all(caller))

    @cached_property
    def _is_small(self) -> bool:
        """Return whether the affected part is small enough to solve each flow separately."""
        systems = {caller.system for caller in self.callers}
        entries = sum(component.system in systems for _, component in self._losses.entries)
        flow_count = sum(len(system.flows) for system in systems)
        components_to_visit = max(flow_count, entries) * len(self.callers)
        return components_to_visit <= APART

    def _hit_and_their_callers(self, follows: Callable[[Dependency], bool]) -> dict[Component, None]:
        """Return the components that the loss hits, and their callers along the edges that `follows` accepts."""
        in_domains = (
            component for component in self._losses.components if self._lost and self._is_in_lost_domain(component)
        )
        callers_with_full_pools = (call.caller for call, _ in self._scarce_connections)
        awaiting_failover = self._pending
        return with_callers((*in_domains, *self._rejected, *awaiting_failover, *callers_with_full_pools), follows)

    def _is_in_lost_domain(self, component: Component) -> bool:
        return not self._lost.isdisjoint(self._losses.shares(component))

    def _solve_failing_share(self, subject: Asked) -> float:
        """Return the share of requests to `subject` that fail, without the late responses of `subject` itself."""
        starts: tuple[Component | None, ...]
        if isinstance(subject, AnyOf):
            starts = subject.members
        elif isinstance(subject, Flow):
            starts = (subject.entry,)
        else:
            starts = (subject,)
        is_network_hit = isinstance(subject, Flow) and any(network in self.touched for network in passed_by(subject))
        # One component that the loss doesn't affect is enough to serve all requests.
        if not is_network_hit and any(start is not None and start not in self.touched for start in starts):
            return 0.0
        return _failing_share(self.root(subject))

    def _solver(self, flow: Flow | None) -> Chances[Node]:
        """Return the probability solver for a flow. Flows share one unless the affected graph is small."""
        solver_key = flow if flow is not None and self._is_small else None
        if solver_key not in self._chances:
            self._chances[solver_key] = Chances[Node](self._needed_groups, self._own_availability, self._effort)
        return self._chances[solver_key]

    def _needs_own_solution(self, flow: Flow) -> bool:
        """Return whether the flow's requests may take other paths or times after the entry than those of any flow."""
        if flow in self._flows_with_late_calls:
            return True
        # The shared solution handles flow-specific calls at the entry itself, unless other components call the entry.
        return any(component is not flow.entry or component.incoming for component in self._flow_specific_components)

    @cached_property
    def _flows_with_late_calls(self) -> set[Flow]:
        """Return the flows for which the share of late responses is recorded separately, under a (flow, call) key."""
        return {key[0] for key in self._late if isinstance(key, tuple)}

    @cached_property
    def _flow_specific_components(self) -> list[Component]:
        """Return the touched components whose calls differ from flow to flow."""
        return [component for component in self.touched if not self._losses.graph.are_for_all(component)]

    @property
    def is_sampled(self) -> bool:
        """Return whether any share so far is an estimate from sample requests."""
        return any(chances.is_sampled for chances in self._chances.values())

    def _own_availability(self, node: Node) -> float | None:
        """Return the share of requests for which the node works, or None if it fails only through other nodes."""
        if isinstance(node, Refusal):
            return 1.0 - self._rejected[node.of]
        if isinstance(node, Connection):
            return 1.0 - node.refused
        if isinstance(node, InTime):
            return 1.0 - self._late[node.of]
        if isinstance(node, Idle):
            return 1.0 - node.share
        return 0.0 if node is GONE else None

    def _needed_groups(self, node: Node) -> Sequence[Group[Node]]:
        """Return the groups that the node needs. For a flow's node, the alternatives are specific to that flow."""
        if not isinstance(node, _NodeForFlow):
            return self._groups(node, flow=None)

        def for_flow(alternative: Node) -> Node:
            """Return the alternative as this flow uses it, or unchanged if all flows use it equally."""
            component = alternative.of if isinstance(alternative, StoreLeader | Alone) else alternative
            if not isinstance(component, Component) or component not in self.differing:
                return alternative
            if self._flows_with_late_calls:
                return _NodeForFlow(node.flow, alternative)  # timeouts differ by flow, so flows can't share a node
            representative_flow = self._losses.graph.same.first(node.flow, component)
            return _NodeForFlow(representative_flow, alternative)

        return [Group(tuple(map(for_flow, group.alternatives))) for group in self._groups(node.node, node.flow)]

    def _groups(self, node: Node, flow: Flow | None) -> Sequence[Group[Node]]:
        """Return the groups of alternatives that the node needs, for requests of the flow or of any flow."""
        if isinstance(node, AnyOf):
            return [Group(node.members)]
        if isinstance(node, Flow):
            assert node.entry is not None
            network_groups: list[Group[Node]] = all_of(passed_by(node))
            return [*network_groups, *self._component_groups(node.entry, node, entered=True)]
        if isinstance(node, Message):
            return list(self._component_groups(node.consumer, flow, entered=False, chosen=node.edges))
        if isinstance(node, Component):
            return list(self._component_groups(node, flow, entered=False)) if node in self.touched else ()
        if isinstance(node, StoreLeader):
            return [Group((node.of,)), *self._leader_groups(node.of)]
        return list(self._own_failure_groups(node.of, failover_targets(node.of))) if isinstance(node, Alone) else ()

    def _component_groups(
        self, component: Component, flow: Flow | None, *, entered: bool, chosen: Sequence[Dependency] | None = None
    ) -> Iterator[Group[Node]]:
        """Yield the groups that the component needs: itself or a failover target, and each of its dependencies.

        `entered` means that it is the flow's entry. `chosen` limits the dependencies to those that one message uses.
        """
        standbys = self.taking_over(component)
        if standbys:
            yield Group((Alone(component), *standbys))
        else:
            yield from self._own_failure_groups(component, failover_targets(component))
        edges = self._losses.graph.out_of(component, flow, entered=entered) if chosen is None else chosen
        for edge in edges:
            # An in-process queue needs its service to be running, but not that service's calls.
            if edge.kind == "runs_on" and isinstance(component, Broker) and isinstance(edge.targets[0], Service):
                yield Group((_process_of(edge.targets[0]),))
                continue
            share = self.share(edge, flow if entered else None)
            # For all flows together, an edge only counts for the load of the flows that use it.
            if flow is None and chosen is None:
                share *= _share_of_using_flows(edge)
            if share and (providers := self.providers(edge)):
                yield from self._edge_groups(edge, providers, skipping(edge, share), flow)

    def _edge_groups(
        self, edge: Dependency, providers: Sequence[Component | StoreLeader], idle: Sequence[Idle], flow: Flow | None
    ) -> Iterator[Group[Node]]:
        """Yield the groups for an edge: a provider must answer, in time, over a connection that the request got.

        `idle` has the event that a request skips the edge, which satisfies every group.
        """
        call = edge.item
        needs_by_provider = list[list[Node]]()
        for provider in providers:
            component = provider.of if isinstance(provider, StoreLeader) else provider
            needs: list[Node] = [provider] if component in self.touched else []
            if self._scarce_connections and isinstance(call, Call) and (call, component) in self._scarce_connections:
                needs.append(self._scarce_connections[call, component])
            if not needs:
                return  # the loss doesn't affect this provider, so the edge always works
            needs_by_provider.append(needs)
        # Convert "some provider has all that it needs" into groups that each need one alternative.
        yield from (Group((*chosen, *idle)) for chosen in product(*needs_by_provider))
        if self._late and isinstance(call, Call):
            lateness_key = (flow, call) if flow is not None and (flow, call) in self._late else call
            if self._late.get(lateness_key):
                # If the first provider responds too late, one of the others must serve the request.
                yield Group((InTime(lateness_key), *providers[1:], *idle))

    def _own_failure_groups(self, component: Component, without: tuple[Component, ...]) -> Iterator[Group[Node]]:
        """Yield the groups for the component's own failures: rejected requests, and lost domains."""
        if self._rejected.get(component):
            yield Group((Refusal(component),))
        yield from self._lost_domain_groups(component, without)

    def _lost_domain_groups(self, component: Component, without: tuple[Component, ...]) -> Iterator[Group[Node]]:
        """Yield a group for each lost domain that stops the component, and for several that do so together.

        The components in `without` do not count as alternatives.
        """
        losses = self._losses
        # Lost shards already count in the share of requests that the component rejects.
        if component in self._rejected and lost_shards(component, self._lost, losses.topologies):
            return
        read_groups = losses.read_groups.get(component)
        for group in losses.groups.get(component, ()) if read_groups is None else read_groups:
            if group.alternatives[0] in self._lost:
                # `GONE` never works, so one of the remaining alternatives must.
                yield Group((GONE, *(node for node in group.alternatives[1:] if node not in without)))
        if len(self._lost) > 1 and self._parts.leaves_too_few(component, self._lost):
            yield Group((GONE,))

    def _leader_groups(self, store: Component) -> Iterator[Group[Node]]:
        """Yield the groups that the store's writes need and its reads do not."""
        # Writes fail until the failover completes: `GONE` is a node that never works.
        if store in self._pending:
            yield Group((GONE,))
        for group in self._losses.groups[store]:
            domain, *rescuers = group.alternatives
            if domain in self._lost and group not in self._losses.read_groups[store]:
                yield Group((GONE, *rescuers))


def _failing_share(root: Root) -> float:
    solver, node = root
    return 1.0 - solver.of(node)


def component_of(node: Node) -> Component | None:
    """Return the component that a node stands for, or None for a failure such as a rejection."""
    if isinstance(node, _NodeForFlow):
        node = node.node
    if isinstance(node, Flow):
        return node.entry
    if isinstance(node, Message):
        return node.consumer
    if isinstance(node, StoreLeader | Alone):
        return node.of
    return node if isinstance(node, Component) else None


def _process_of(service: Component) -> Message:
    """Return the node that an in-process queue needs: a running service, even if the service's calls fail."""
    return Message(service, tuple(edge for edge in service.outgoing if not isinstance(edge.item, Send)))


def _may_be_needed(edge: Dependency) -> bool:
    """Return whether a failure can spread over the edge: any but an optional call with no datastore as its fallback."""
    return edge.hard or edge.call is None or edge.call.spec.required or falls_back_to_store(edge)


def _share_of_using_flows(edge: Dependency) -> float:
    """Return the share of the system's peak load that comes from the flows that use the edge, or 1 if unknown."""
    item = edge.item
    if not isinstance(item, Send) or not restriction_of(item):
        return 1.0
    causes = causes_of(item)
    peaks = [flow.spec.peak for flow in item.system.flows.values()]
    is_limited_to_flows = causes.flows and not causes.operations
    are_peaks_known = None not in peaks and any(peaks)
    if not is_limited_to_flows or not are_peaks_known:
        return 1.0
    return sum(given(flow.spec.peak) for flow in causes.flows) / sum(map(given, peaks))
