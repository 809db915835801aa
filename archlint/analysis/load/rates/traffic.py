"""Collects the terms of each component's derived load, before they are added up."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cached_property
from itertools import repeat

from msgspec.structs import replace

from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.rates.messages import inflow_of, is_counted_already, may_be_for_batch, messages_in_batch
from archlint.analysis.load.rates.pace import (
    calls_per_request,
    count_of_named_work,
    gets_requests,
    has_rate_and_share,
    is_for_requests_alone,
    is_off_peak,
    is_rate_of_clients,
    mean_of_periodic,
    periodic_rate,
    run_of,
    stated_or_default_per_request,
)
from archlint.analysis.load.rates.propagation import MISSING, READ, WRITE, Inflow, RunningSum, Sender, Traffic
from archlint.analysis.memo import once
from archlint.analysis.requests.links import Link, RequestLinks, is_cached, stated_links_from
from archlint.analysis.requests.units import NO_FLOW, Unit, access_at, causes_of, restriction_of, units_of
from archlint.analysis.technology import does, server_of
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import (
    Cache,
    Call,
    Component,
    Consume,
    Datastore,
    Flow,
    Job,
    Publish,
    Service,
    System,
    Transaction,
    given,
    stated,
)
lazy from archlint.analysis.load.rates.visits import visits_per_request


class TrafficMap:
    """The constant rates and the inflows of every component of a workspace: at peak, or on average over 30 days."""

    splits_evenly = False
    """Whether a share that several flows pass is assumed to be the same for each of them."""

    def __init__(
        self, systems: Mapping[str, System], *, on_average: bool = False, times: Callable[[Flow], float] = lambda _: 1.0
    ) -> None:
        """Prepare the map. `times` gives a factor on the rate of each flow, such as its surge."""
        self._times = times
        self.systems = systems
        self.on_average = on_average
        self.open_links: dict[Call | Publish, dict[Link, None]] = defaultdict(dict)
        self._visits: dict[tuple[Flow, Unit], tuple[RunningSum, list[Link]]] = {}

    @cached_property
    def links(self) -> RequestLinks:
        """Return the links of the workspace. They are the same at each load."""
        return units_of(next(iter(self.systems.values()))).links

    def _of_flow(self, flow: Flow) -> float | None:
        """Return the flow's peak or mean rate multiplied by its factor, or None if the rate isn't set."""
        rate = flow.spec.mean if self.on_average else flow.spec.peak
        return None if rate is None else float(rate) * self._times(flow)

    def collect(self) -> dict[Component, Traffic]:
        """Return the terms of every component's load; they are empty if nothing is known to call it."""
        traffic: dict[Component, Traffic] = defaultdict(Traffic)
        components = [component for system in self.systems.values() for component in system.components.values()]
        traffic.update((component, Traffic()) for component in components)
        inferred_calls = []
        for component in components:
            for link in stated_links_from(component):
                if isinstance(link.item, Call) and link.item.is_inferred:
                    inferred_calls.append(link.item)
                else:
                    self._add_link(link, traffic)
        self._add_flows(traffic)
        self._add_messages(traffic)
        # These come last, so that they never take the place of a flow or of consumed messages.
        for call in inferred_calls:
            self._add_call(call, traffic)
        for store in [store for store in traffic if isinstance(store, Datastore | Cache)]:
            if (server := server_of(store)) is not None:
                _add_logical_store(store, traffic[store], traffic[server])
        return dict(traffic)

    def reread(self, traffic: Traffic) -> Traffic:
        """Return a copy of the terms with each constant rate recomputed, for a scaled load or a surge."""
        rates = (None if sender is None else self._rate_of(sender) for sender in traffic.senders)
        constant = [(rate, access) for rate, (_, access) in zip(rates, traffic.constant, strict=True)]
        return Traffic(constant, traffic.inflows, traffic.senders)

    def _rate_of(self, sender: Sender) -> float | None:
        """Return the constant rate per second that one target gets from a flow, transaction, call or publish."""
        if isinstance(sender.element, Flow):
            return self._of_flow(sender.element)
        if isinstance(sender.element, Transaction):
            return sender.element.spec.rate
        rate = self.constant_rate(sender.element)
        known_rate = rate.value if isinstance(rate, Known) else self.known_flows_rate(sender.element)
        return known_rate / sender.split

    def _add_link(self, link: Link, traffic: dict[Component, Traffic]) -> None:
        """Add the load of a link to the terms of its targets."""
        if isinstance(link.item, Call):
            self._add_call(link.item, traffic)
            return
        # What messages are to their consumer depends on its other work: `_add_messages` and `for_messages` add them.
        if link.kind == "consume":
            return
        for target in link.targets:
            if isinstance(link.item, Publish):
                self._add(link.item, traffic[target], 1, WRITE)
            else:
                traffic[target].inflows.append(Inflow(link.source, link.share, link.access, link.part))

    def _add_call(self, call: Call, traffic: dict[Component, Traffic]) -> None:
        """Add the load of a call to the terms of its targets and of the networks that it passes."""
        if is_off_peak(call):
            return
        pooled_accesses = _accesses_passed_by_pooler(call)
        access = call.access
        for target, split in self.reached(call):
            if pooled_accesses:
                # A connection pooler passes on its own reads as reads, and its writes as writes.
                for kind in pooled_accesses:
                    inflow = Inflow(call.caller, factor=1 / split, access=kind, part=f"{kind}s")
                    traffic[target].inflows.append(inflow)
            else:
                self._add(call, traffic[target], split, access)
        for network in call.through:
            passes_per_request = self.sent(call)
            divisor = 1 / passes_per_request
            self._add(call, traffic[network], divisor, access)

    def sent(self, call: Call) -> float:
        """Return how often one request passes the call's networks. Subclasses may override the default of 1."""
        return 1.0

    def reached(self, call: Call) -> list[tuple[Component, float]]:
        """Return each component that receives the call, with the divisor that gives its part of the call's rate."""
        servers: list[tuple[Component, float]] = []
        for target in call.targets:
            group = self.answering(call, target)
            if group:
                # The rate is divided evenly among the targets, and then among the servers of each.
                share_not_counted_as_cache_misses = beyond_misses(call)
                divisor = len(call.targets) * len(group) / share_not_counted_as_cache_misses
                servers += zip(group, repeat(divisor))
        return servers

    def answering(self, call: Call, target: Component) -> list[Component]:
        """Return the components that serve what the call sends to a target.

        The list is empty if a flow, or the misses of a cache, already count that load.
        """
        if _accesses_passed_by_pooler(call):
            return [target]
        is_counted_by_flows = target in self._entering and is_rate_of_clients(call) and self._has_flow_with_rate(target)
        if is_counted_by_flows:
            return []
        is_counted_as_cache_misses = not beyond_misses(call)
        if is_counted_as_cache_misses:
            return []
        if call.publishes:
            return [call.receiver(target)]  # the topic that gets a write to a broker
        return list(call.served_by(target))

    def _add(self, item: Call | Publish, traffic: Traffic, split: float, access: str | None) -> None:
        """Add the load of a call or publish, divided by `split`, to the terms of one target.

        There are up to three parts: a constant rate or a share of the sender's load, the extra rate of flows that the
        item is restricted to, and the messages that the sender consumes.
        """
        if isinstance(item, Call) and is_for_requests_alone(item):  # fast path for the common case
            traffic.inflows.append(Inflow(item.owner, calls_per_request(item.spec) / split, access))
            return
        if item.is_inferred:  # an address doesn't say how often it is used, so the rest of the load is a lower bound
            traffic.add_constant(rate=None, access=access)
            return
        rate = self.constant_rate(item)
        if rate is None:
            factor = self.factor(item)
            traffic.inflows.append(Inflow(item.owner, None if factor is None else factor / split, access))
        else:
            traffic.add_constant(rate.value / split if isinstance(rate, Known) else None, access, Sender(item, split))
        if flows_rate := self.known_flows_rate(item):
            traffic.add_constant(flows_rate / split, access, Sender(item, split))
        for inflow in self.for_messages(item):
            factor = None if inflow.factor is None else inflow.factor / split
            traffic.inflows.append(replace(inflow, factor=factor, access=access))

    def known_flows_rate(self, item: Call | Publish) -> float:
        """Return the part of a flow-specific call's or publish's rate that no other load term counts.

        This is the rate that its flows are known to cause, minus what its share of the sender's requests already
        covers.
        """
        if not restriction_of(item) or periodic_rate(item) is not None:
            return 0.0
        by_flows = self._rate_of_own_flows(item)
        if not by_flows:
            return 0.0
        constant_rate = self.constant_rate(item)
        if isinstance(constant_rate, Known):
            return 0.0  # that rate already includes the flows
        sends_per_request = self.factor(item) if constant_rate is None else None
        # A flow that names its operation sends its whole rate there, whatever the `share` of that operation is.
        by_share = sends_per_request * self._entering_rate(item.owner) if sends_per_request else 0.0
        return by_flows - by_share if exceeds(by_flows, by_share) else 0.0

    def known_rate_of_requests(self, item: Call | Publish, requests: float) -> float:
        """Return the item's minimum rate when its owner gets `requests` per second, ignoring its declared `rate`."""
        if not restriction_of(item):
            return requests * (self.factor(item) or 0.0)
        # Only some flows or operations make the item. Each of the two gives a lower bound.
        rate_by_operation_share = requests * (self.factor(item) or 0.0) if causes_of(item).operations else 0.0
        return max(rate_by_operation_share, self._rate_of_own_flows(item))

    def _rate_of_own_flows(self, item: Call | Publish) -> float:
        """Return the known rate of a call or publish that only certain flows make, summed over those flows.

        Each flow adds its request rate x its visits to the sender per request x the sends per visit.
        """
        causes = causes_of(item)
        flows = dict.fromkeys((*causes.flows, *causes.entering_flows))
        rates = ((self._of_flow(flow) or 0.0) * self.visits(flow, item).value for flow in flows)
        return sum(rates) * (self.per_request(item) or 0.0)

    def _entering_rate(self, entry: Component) -> float:
        """Return the requests per second that an entry serves, from its declared load or otherwise its flows."""
        rate = stated(entry.spec, "load.mean" if self.on_average else "load.peak")
        if rate is None:
            rate = sum(self._of_flow(flow) or 0.0 for flow in entry.entered_by)
        return float(rate) * self.serving(entry)

    def for_messages(self, item: Call | Publish) -> list[Inflow]:
        """Return the extra load terms of a call or publish for the messages that its sender consumes.

        There are none if the sender's own load, or a constant rate, already accounts for those messages.
        """
        service = item.owner
        if not isinstance(service, Service) or not service.consumes:
            return []
        is_restricted_to_topics = restriction_of(item) and causes_of(item).consumes
        if is_restricted_to_topics:
            return self._for_named_topics(item, service)
        # A service's declared load already includes its messages.
        states_load = stated(service.spec, "load.peak") is not None or (self.on_average and service.spec.load)
        # A pure consumer's load is already its messages, so only calls that may be batched need extra terms.
        if not gets_requests(service):
            if not self.may_be_for_batch(item):
                return []
            if states_load:
                largest_batch = max(map(messages_in_batch, service.consumes))
                return [Inflow(service, factor=1 / largest_batch, access=None)]
        per_message = self.per_message(item)
        if states_load or per_message is None:
            return []
        if restriction_of(item):
            return []  # it is restricted to flows or operations, which are counted separately
        if self.constant_rate(item) is not None:
            return []
        return list(self._inflows_of_messages(item, service, per_message * self.serving(service)))

    def _for_named_topics(self, item: Call | Publish, service: Service) -> list[Inflow]:
        """Return the load terms of a call or publish that only certain topics cause; none if it has its own rate."""
        has_own_mean = self.on_average and isinstance(item, Publish) and item.spec.mean is not None
        per_message = self.per_request(item)
        if per_message is None or has_own_mean or periodic_rate(item) is not None:
            return []
        return list(self._inflows_of_messages(item, service, per_message * self.serving(service)))

    def _inflows_of_messages(self, item: Call | Publish, service: Service, per_message: float) -> Iterator[Inflow]:
        """Yield the load that each topic the service consumes adds to one of its calls or publishes."""
        named = causes_of(item).consumes if restriction_of(item) else ()
        for consume in named or service.consumes:
            topic = consume.topic
            if topic is None or (not named and is_counted_already(topic, item, self.links)):
                continue
            batch = self.batch_of(item, consume)
            yield inflow_of(consume, topic, per_message / batch)
            if batch > 1:  # once per batch is a lower bound, so add an unknown term
                yield Inflow(topic, factor=None, access=None)

    def may_be_for_batch(self, item: Call | Publish) -> bool:
        """Return whether the manifest leaves open if the item runs per message or once per batch."""
        return isinstance(item, Call) and bool(item.caller.consumes) and may_be_for_batch(item)

    def per_request(self, item: Call | Publish) -> float | None:
        """Return how often one request that may make the call or publish does so; None if unknown."""
        count = stated_or_default_per_request(item)
        if count is not None and isinstance(item.owner, Job):
            return count * (item.owner.spec.replicas or 1)  # they start together
        return count

    def per_message(self, item: Call | Publish) -> float | None:
        """Return how often one consumed message causes the call or publish, or None if unset."""
        return count_of_named_work(item)

    def _add_flows(self, traffic: dict[Component, Traffic]) -> None:
        """Add the rate of each flow to its entry and its networks, unless their callers count for it."""
        for entry, flows in self._entering.items():
            is_counted_by_callers = (
                not self._has_flow_with_rate(entry) and traffic[entry] and self._callers_represent_flows(entry)
            )
            if not is_counted_by_callers:
                for flow in flows:
                    traffic[entry].add_constant(self.arriving(flow), access_at(entry), Sender(flow))
            for flow in flows:
                for network in flow.through:
                    if not traffic[network].inflows:  # otherwise its callers already count this load
                        traffic[network].add_constant(self._of_flow(flow), access=None, sender=Sender(flow))

    def _callers_represent_flows(self, entry: Component) -> bool:
        """Return whether the calls to an entry already account for its flows, when those have no rate."""
        calls = entry.incoming_calls
        if not calls:
            return True
        if any(map(is_rate_of_clients, calls)):
            return True  # clients and flows describe the same requests
        if any(flow.spec.peak is not None for flow in self._entering[entry]):
            return False  # only their mean is missing
        # Calls from jobs and timers aren't requests of a flow.
        return any(periodic_rate(call) is None for call in calls)

    def arriving(self, flow: Flow) -> float | None:
        """Return the flow's requests per second at its entry, or None if unset."""
        return self._of_flow(flow)

    def _add_messages(self, traffic: dict[Component, Traffic]) -> None:
        """Add the consumed messages as the load of each service that nothing calls."""
        for system in self.systems.values():
            for service in system.services.values():
                if not service.consumes or traffic[service] or gets_requests(service):
                    continue
                for consume in service.consumes:
                    if consume.topic is None:
                        traffic[service].add_constant(rate=None, access=None)
                    else:
                        traffic[service].inflows.append(inflow_of(consume, consume.topic))

    @cached_property
    def _entering(self) -> dict[Component, list[Flow]]:
        """Return the flows that enter at each component."""
        entering: dict[Component, list[Flow]] = defaultdict(list)
        for system in self.systems.values():
            for flow in system.flows.values():
                if flow.entry is not None:
                    entering[flow.entry].append(flow)
        return dict(entering)

    def is_entry(self, component: Component) -> bool:
        """Return whether a flow enters the component."""
        return component in self._entering

    def _has_flow_with_rate(self, component: Component) -> bool:
        """Return whether a flow with a declared rate enters the component."""
        return any(self._of_flow(flow) is not None for flow in self._entering.get(component, ()))

    def constant_rate(self, item: Call | Publish) -> Known[float] | Unknown | None:
        """Return the rate of a periodic or flow-specific call or publish; None if it follows its owner's load."""
        own_rate = self.own_rate(item)
        if own_rate is not None or not restriction_of(item):
            return own_rate
        if causes_of(item).are_only_messages:
            return Known(0.0, "derived")  # `for_messages` has all of it
        flows = self._flows_of(item)
        if flows is None:
            return None
        return self._summed_rate_of_flows(item, flows)

    def _summed_rate_of_flows(self, item: Call | Publish, flows: Sequence[Flow]) -> Known[float] | Unknown:
        """Return the sum of request rate x visits to the sender x sends per visit, over the flows."""
        known_rates: list[float] = []
        is_sender_reached = False
        for flow in flows:
            rate = self._of_flow(flow)
            visits = self.visits(flow, item)
            if visits.value:
                is_sender_reached = True
            if rate is not None and visits.complete:
                known_rates.append(rate * visits.value)
        sends_per_visit = self.per_request(item)
        if sends_per_visit is None or len(known_rates) < len(flows) or not is_sender_reached:
            return Unknown("rate" if isinstance(item, Publish) else "share")
        return Known(sum(known_rates) * sends_per_visit, "derived")

    def own_rate(self, item: Call | Publish) -> Known[float] | Unknown | None:
        """Return the rate from the item's own fields, timer or job schedule, or None if requests drive it."""
        periodic = periodic_rate(item)
        if self.on_average:
            if isinstance(item, Publish) and item.spec.mean is not None:
                return Known(float(item.spec.mean))
            if has_rate_and_share(item):
                return None  # `rate` is only its peak, and its mean follows from its share of requests
            return None if periodic is None else mean_of_periodic(item, periodic)
        if periodic is None:
            return None
        # A job peaks during a run, while `periodic` is averaged over the time between runs.
        job_run = run_of(item)
        return periodic if job_run is None else Known(job_run.rate, "derived")

    def factor(self, item: Call | Publish) -> float | None:
        """Return the calls or messages per request of the owner; None if that or an operation's share is unknown."""
        # `causes` has the operations and topics that the item is restricted to, if any.
        causes = causes_of(item) if restriction_of(item) else None
        if causes is not None and causes.are_only_messages:
            return 0.0
        if self.may_be_for_batch(item) and not gets_requests(item.owner):
            return None  # a pure consumer may send it per message or per batch
        factor = self.per_request(item)
        if factor is None or causes is None or not causes.operations:
            return factor
        operations = item.owner.operations
        shares = [operations[name].share for name in causes.operations]
        # A service's only operation gets all of its requests.
        if len(operations) == 1 and shares[0] is None:
            return factor
        return None if any(share is None for share in shares) else factor * sum(map(given, shares))

    def _flows_of(self, item: Call | Publish) -> Sequence[Flow] | None:
        """Return the flows whose rates add up to the rate of a call or publish that only some requests make.

        Return None to derive its rate from its sender's total load instead, and an empty list if neither works.
        """
        if not restriction_of(item):
            return None
        causes = causes_of(item)
        if causes.flows and not causes.operations:
            return causes.flows
        # A request's operation is only known where its flow enters.
        if any(flow.entry is not item.owner for flow in causes.flows):
            return []
        has_known_share_of_requests = self.factor(item) is not None
        if has_known_share_of_requests or not self._only_flows_enter(item.owner):
            return None
        return causes.entering_flows or None

    def serving(self, component: Component) -> float:
        """Return the share of its requests that a component works on: all, unless a subclass says otherwise."""
        return 1.0

    def visits(self, flow: Flow, item: Call | Publish) -> RunningSum:
        """Return how often one request of the flow triggers the work that makes the item.

        Messages that `for_messages` already counts are excluded.
        """
        causes = causes_of(item)
        units = units_of(item.system)
        total = RunningSum()
        # The flow can reach the sender as a request (None), or as a message of each topic that it consumes.
        for consume, flow_mask in causes.sure.items():
            unit = Unit(item.owner, consume)
            if consume in causes.consumes:
                continue  # `for_messages` counts this whole topic
            if not flow_mask & units.origins.of(flow):
                continue
            visits, open_links = self._visits_of_unit(flow, unit)
            batch = self.batch_of(item, consume)
            total.add(visits, 1 / batch)
            total.complete &= batch == 1  # once per batch is only a lower bound
            # Record the links whose rate needs a default, so that reports can list the assumptions.
            if open_links:
                self.open_links[item] |= dict.fromkeys(open_links)
        if not units.reaches(flow, item.owner) and getattr(item.owner, "consumes", None):
            return MISSING  # the request may arrive as a message from a publisher that isn't in the manifest
        return total

    def _visits_of_unit(self, flow: Flow, unit: Unit) -> tuple[RunningSum, list[Link]]:
        """Return how often one request of the flow reaches the unit, and the links that need a default."""
        if unit == Unit(given(flow.entry)):
            return RunningSum(self.serving(unit.component)), []
        if (flow, unit) not in self._visits:
            self._visits[flow, unit] = visits_per_request(flow, unit, self)
        return self._visits[flow, unit]

    def assumes(self, link: Link) -> bool:
        """Return whether the link's traffic comes from an assumed default. Only subclasses assume any."""
        return False

    def rate_of_flows(self, item: Call | Publish) -> float | None:
        """Return the total request rate of the flows that cause the item, or None if other work causes it too."""
        origins = causes_of(item).origins
        rates = [
            flow.spec.mean if self.on_average else flow.spec.peak for flow in units_of(item.system).flows_in(origins)
        ]
        return None if origins & NO_FLOW or None in rates else sum(map(given, rates))

    def is_counted_with_request(self, item: Call | Publish, consume: Consume | None) -> bool:
        """Return whether a message adds nothing to the item, because a request to its owner has caused it."""
        if consume is None or consume.topic is None:
            return False
        is_made_for_every_request = not restriction_of(item) and gets_requests(item.owner)
        return is_made_for_every_request and is_counted_already(consume.topic, item, self.links)

    def batch_of(self, item: Call | Publish, consume: Consume | None) -> float:
        """Return how many consumed messages may share one call or publish: the batch size, or 1."""
        return messages_in_batch(consume) if consume is not None and self.may_be_for_batch(item) else 1

    def _only_flows_enter(self, component: Component) -> bool:
        """Return whether all requests to the component come from flows that name their operation.

        Calls from clients are allowed, because they describe the same requests as the flows.
        """
        flows = self._entering.get(component, ())
        return (
            bool(flows)
            and all(flow.spec.operation is not None for flow in flows)
            and all(map(is_rate_of_clients, component.incoming_calls))
        )


def _add_logical_store(store: Component, of_store: Traffic, of_server: Traffic) -> None:
    """Add the load of a logical store to its server: as the store declares it, else what arrives at the store."""
    if stated(store.spec, "load") is not None:
        of_server.inflows.extend(Inflow(store, factor=1.0, access=kind, part=f"{kind}s") for kind in (READ, WRITE))
    else:
        of_server.constant.extend(of_store.constant)
        of_server.senders.extend(of_store.senders)
        of_server.inflows.extend(of_store.inflows)


def _accesses_passed_by_pooler(call: Call) -> tuple[str, ...]:
    """Return (READ, WRITE) if the caller is a pooler that passes on its callers' reads and writes; else ().

    This is for a pooler that is declared as a service, and whose callers all set `access`.
    """
    pooler = call.caller
    if call.is_inferred or len(pooler.calls) > 1 or not isinstance(pooler, Service) or pooler.spec.technology is None:
        return ()
    if call.access is not None or not does(pooler, "pools-connections"):
        return ()
    if pooler.spec.load or pooler.spec.rate_limit or pooler.entered_by:
        return ()
    if not all(incoming.access for incoming in pooler.incoming_calls):
        return ()
    forwards_each_request = calls_per_request(call.spec) == 1 and periodic_rate(call) is None
    return (READ, WRITE) if forwards_each_request else ()


@once
def beyond_misses(call: Call) -> float:
    """Return the share of a call's rate that isn't already counted as cache misses through `backed_by`.

    In the cache-aside pattern, a read with a `share` is how the caller fetches what the cache misses. The datastore
    therefore gets the larger of the two rates, not their sum.
    """
    if call.spec.share == 1:
        return 1.0
    store = call.target
    if store is None or not is_cached(store):
        return 1.0
    # Comparing the call with itself only tests that it reads its target, and not a replica.
    if not _is_read_by_same_requests(call, call):
        return 1.0
    calls = call.caller.calls
    misses = _cache_misses_per_request(call, store)
    if not misses:
        return 1.0
    reads = (
        read for read in calls if read.target is store and read.spec.share < 1 and _is_read_by_same_requests(read, call)
    )
    direct_reads = math.fsum(calls_per_request(read.spec) for read in reads)
    return 1 - misses / direct_reads if exceeds(direct_reads, misses) else 0.0


def _cache_misses_per_request(call: Call, store: Component) -> float:
    """Return how often a request that makes the call misses a cache-aside cache of the store."""
    misses_per_read = []
    for read in call.caller.calls:
        cache = read.target
        if not isinstance(cache, Cache) or cache.backed_by is not store or not _is_read_by_same_requests(read, call):
            continue
        if cache.spec.hit_ratio is not None and not read.is_inferred and cache.spec.strategy in (None, "aside"):
            misses_per_read.append(calls_per_request(read.spec) * (1 - cache.spec.hit_ratio))
    return math.fsum(misses_per_read)


def _is_read_by_same_requests(read: Call, call: Call) -> bool:
    """Return whether the same requests make `read` as `call`, and it reads its target itself, not a replica."""
    if not read.reads or read.served_by(read.targets[0]) != read.targets:
        return False
    read_trigger = (restriction_of(read), read.spec.phase, read.spec.rate, read.spec.every)
    call_trigger = (restriction_of(call), call.spec.phase, call.spec.rate, call.spec.every)
    return read_trigger == call_trigger
