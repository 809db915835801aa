"""Computes how fast a backlog drains: as the busiest consumer allows, and everything that its messages need."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Iterator, Mapping
from functools import partial
from typing import NamedTuple

from msgspec import Struct

from archlint.analysis.formulas.thresholds import exceeds, quotient
from archlint.analysis.load.capacity import Capacity, ThroughputLimit
from archlint.analysis.load.connections.callers import sharing_pool
from archlint.analysis.load.consumers import most_handled, sharing
from archlint.analysis.load.instances import copies_read, is_function
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.load.rates.propagation import NOTHING, Amount, RunningSum, Terms, solve_sums
from archlint.analysis.requests.links import link_of, stated_links_from
from archlint.analysis.requests.optional_caches import store_behind_optional_cache
from archlint.analysis.requests.units import causes_of, flows_into, is_for_each_message, may_make, restriction_of
from archlint.analysis.technology import served_at
from archlint.analysis.timing.latency import Latencies
from archlint.analysis.usage.capacities import Amounts, capacity_usages, limit_shares
from archlint.analysis.usage.consumers import consumer_usage
from archlint.analysis.usage.resources import has_mixed_work, held_by_requests
from archlint.analysis.values import lower_bound_sum
from archlint.system.elements import Cache, Call, Caller, Component, Consume, Publish, Service, given
lazy from archlint.analysis.usage.shared_replicas import busy_on_average, shared_usage, work_of

type _Node = Consume | Call | Publish | tuple[Component, str | None]
"""A message, a call or publish, or a request to a component with its kind of access."""


class Drain(Struct, frozen=True):
    """The messages per second that are `arriving`, and the `rate` at which they can be processed; infinite if unknown.

    `limited_by` is the component whose limit is below the busiest consumer's, if any.
    `best_rate` rests on no assumption or default.
    """

    arriving: float
    rate: float
    best_rate: float
    limited_by: Component | None = None

    @property
    def keeps_up(self) -> bool:
        return exceeds(self.rate, self.arriving)


class WorkPerMessage(NamedTuple):
    """The requests that one message causes at each component that it needs, and its calls to them."""

    amounts: Mapping[Component, Amount]
    calls: Mapping[Call, float]


class Limit(NamedTuple):
    """A limit with the share `used` by all load, and the share that one message per second `costs`."""

    used: float
    costs: float
    is_firm: bool = True


def drain(consume: Consume, capacity: Capacity, latencies: Latencies, *, at_peak: bool) -> Drain:
    """Return how fast the consumer's group can work while all other load is at its peak, or else at its mean."""
    load = capacity.load
    amounts = load.solution.handled.__getitem__ if at_peak else partial(_mean_amount, load)
    topic = given(consume.topic)
    arriving = load.at_least(topic) if at_peak else load.mean_of_topic_at_least(topic)
    # Start with the consumers' own throughput, then lower it to the tightest downstream limit.
    usage = consumer_usage(consume, load)
    rate = math.inf if usage is None else usage.limit
    best_rate = math.inf if usage is None else usage.basis.best_limit
    limited_by = None
    # The solved load already includes the calls of these messages.
    already_counted = sum(min(arriving, most_handled(member)) for member in sharing(consume))
    work, *work_of_other_members = (
        _work_per_message(member, load) for member in dict.fromkeys((consume, *sharing(consume)))
    )
    # The services of a group take over from each other, so only what they all need holds the group back.
    needed_by_all = [part for part in work.amounts if all(part in other.amounts for other in work_of_other_members)]

    limits: list[tuple[Component, Limit]] = []
    limits += ((topic, _message_limit(limit, consume, work, amounts)) for limit in capacity.limits_of(topic))
    limits += ((consume.consumer, limit) for limit in _shared_replicas(consume, load, arriving, at_peak=at_peak))
    for component in needed_by_all:
        held = _held_resources(component, work, load, latencies)
        own = (
            *_declared_limits(component, work, amounts, load),
            *(limit if at_peak else _at_mean(limit, component, load) for limit in held),
            *(_message_limit(limit, consume, work, amounts) for limit in capacity.limits_of(component)),
        )
        limits += ((component, limit) for limit in own)
    for component, limit in limits:
        if limit.costs <= 0:  # these messages don't use it
            continue
        allowed_rate = _rate_within(limit, already_counted)
        if limit.is_firm:  # the best case ignores limits that rest on an assumption
            best_rate = min(best_rate, allowed_rate)
        if exceeds(rate, allowed_rate):
            rate = allowed_rate
            limited_by = component
    return Drain(arriving, rate, best_rate, limited_by)


def _shared_replicas(consume: Consume, load: Load, arriving: float, *, at_peak: bool) -> Iterator[Limit]:
    """Yield the limit of the replicas that the consumer shares with requests or other topics, at full scale."""
    service = consume.consumer
    if not isinstance(service, Service) or not has_mixed_work(service, load) or len(sharing(consume)) > 1:
        return
    usage = shared_usage(service, load)
    work = {part.source: part for part in work_of(service, load)}
    if usage is None or consume not in work:
        return
    replicas = usage.serving if usage.growth is None else usage.growth.size.most
    costs = work.pop(consume).per_unit / replicas
    others = sum(part.at_peak for part in work.values()) if at_peak else busy_on_average(work.values(), load)
    counted = min(arriving, most_handled(consume))
    yield Limit(others / replicas + costs * counted, costs, is_firm=not usage.basis.assumes)


def _rate_within(limit: Limit, counted: float) -> float:
    """Return the messages per second that fit next to other load. `limit.used` already includes `counted` of them."""
    share_per_message = limit.costs
    if share_per_message == math.inf:
        return 0.0
    used_by_other_load = max(0.0, limit.used - share_per_message * counted)
    return max(0.0, 1 - used_by_other_load) / share_per_message


def _mean_amount(load: Load, component: Component) -> Amount:
    reads, writes = (RunningSum(load.mean_part_at_least(component, part)) for part in ("reads", "writes"))
    return Amount(RunningSum(load.mean_at_least(component)), reads, writes, sources=1)


def _at_mean(limit: Limit, component: Component, load: Load) -> Limit:
    """Return the limit with its usage scaled from the peak load to the mean load."""
    peak = load.solution.handled[component].total.value
    return limit._replace(used=limit.used * load.mean_at_least(component) / peak if peak else 0.0)


def _message_limit(limit: ThroughputLimit, consume: Consume, work: WorkPerMessage, amounts: Amounts) -> Limit:
    """Return the limit's current utilisation, and what one message per second adds by being read and handled."""
    per_message = limit.extra_costs.get(consume, 0.0)
    if limit.affects:  # otherwise it only slows those who read, and not those who publish
        caused = {**work.amounts, consume.consumer: Amount(RunningSum(copies_read(consume)))}
        per_message += sum(limit_shares(limit, lambda part: caused.get(part, NOTHING)).values())
        per_message += sum(count * limit.extra_costs.get(call, 0.0) for call, count in work.calls.items())
    return Limit(sum(limit_shares(limit, amounts).values()), per_message, limit.is_firm)


def _declared_limits(component: Component, work: WorkPerMessage, amounts: Amounts, load: Load) -> list[Limit]:
    """Return each declared capacity with its current utilisation, and what one message per second adds."""
    totals = capacity_usages(component, amounts, load=load)
    per_message = capacity_usages(component, lambda part: work.amounts.get(part, Amount()), load=load)
    return [Limit(total.used, one.used) for total, one in zip(totals, per_message, strict=True)]


def _held_resources(component: Component, work: WorkPerMessage, load: Load, latencies: Latencies) -> Iterator[Limit]:
    """Yield a limit for each of the component's pools, bulkheads and workers, at its maximum replica count."""
    for usage in held_by_requests(component, load, latencies):
        requests = load.at_least(component)
        per_message = work.amounts[component].total.value
        if isinstance(usage.element, Call):
            calls = sharing_pool(usage.element) if usage.resource == "pool" else [usage.element]
            known_rate, _ = lower_bound_sum(map(load.of_call_at_least, calls))
            requests = known_rate.value
            per_message = sum(work.calls.get(call, 0.0) for call in calls)
        share_of_max_replicas = usage.running / usage.growth.size.most if usage.growth else 1
        used = usage.used * share_of_max_replicas
        if per_message and requests:
            yield Limit(used, used * per_message / requests)


def _work_per_message(consume: Consume, load: Load) -> WorkPerMessage:
    """Return the calls and downstream requests that one consumed message has to wait for."""
    counts = solve_sums(_causes_of_work(consume, load))
    amounts: dict[Component, Amount] = defaultdict(Amount)
    service = consume.consumer
    # The topics of a worker share its replicas. Other services have a capacity for their requests.
    is_worker = isinstance(service, Service) and load.only_consumes(service) and not is_function(service)
    amounts[service].add(counts[consume], access=None, factor=1.0 if is_worker else 0.0)
    for node, requests in counts.items():
        if isinstance(node, tuple):
            component, access = node
            amounts[component].add(requests, access)
    return WorkPerMessage(
        dict(amounts), {node: count.value for node, count in counts.items() if isinstance(node, Call)}
    )


def _causes_of_work(consume: Consume, load: Load) -> Terms[_Node]:
    """Map each call, publish and request that a message leads to, to its (cause, count per cause) pairs."""
    terms: Terms[_Node] = {consume: [(None, copies_read(consume))]}  # the message itself has no cause
    to_visit = list(terms)
    for node in to_visit:
        for following, count in _next_nodes(node, consume, load):
            if not count:
                continue
            if following not in terms:
                to_visit.append(following)
            terms.setdefault(following, []).append((node, count))
    return terms


def _next_nodes(node: _Node, consume: Consume, load: Load) -> Iterator[tuple[_Node, float]]:
    """Yield the work that one node has to wait for, each with its count.

    A message leads to calls and publishes. These lead to requests, which are (component, access) pairs. A request leads
    to the component's own calls, to the server of a logical datastore, or to what is behind a cache.
    """
    if isinstance(node, Consume):
        yield from ((send, _count_per_message(send, node, load)) for send in _awaited(node.consumer, load))
    elif isinstance(node, Publish):
        yield from (((topic, "write"), 1.0) for topic in link_of(node).targets)
    elif isinstance(node, Call):
        yield from (((target, node.access), 1 / split) for target, split in load.traffic.reached(node))
        yield from (((network, node.access), 1.0) for network in node.through)
    else:
        component, access = node
        if isinstance(component, Caller):
            sends = (send for send in _awaited(component, load) if _is_for_all_flows(send, consume))
            yield from ((send, load.traffic.factor(send) or 0.0) for send in sends)
            return
        server = served_at(component)
        if server is not component:
            yield (server, access), 1.0
        elif isinstance(component, Cache):
            for link in stated_links_from(component):
                if link.kind != "shadow" and link.access == access:
                    yield (link.targets[0], link.access), link.share or 0.0


def _awaited(caller: Caller, load: Load) -> Iterator[Call | Publish]:
    """Yield the calls and publishes that the caller's work needs, except publishes with a rate of their own.

    A call to an optional cache counts too, because its datastore is read if the cache fails.
    """
    yield from (call for call in caller.calls if call.is_hard or store_behind_optional_cache(call))
    yield from (publish for publish in caller.publishes if publish.is_hard and load.traffic.own_rate(publish) is None)


def _count_per_message(send: Call | Publish, consume: Consume, load: Load) -> float:
    """Return how often one consumed message causes the call or publish, on average."""
    count = (load.traffic.per_request(send) or 0.0) / load.traffic.batch_of(send, consume)
    if is_for_each_message(send, consume):
        return count
    is_only_cause = list(causes_of(send).possible) == [consume]
    if not is_only_cause:
        # Its rate can't be attributed to this consumer, so it only counts if all the consumer's flows make it.
        return count if _is_for_all_flows(send, consume, via=consume) else 0.0
    # Only some of these messages cause it, so divide its rate by that of all messages.
    rate = load.of_call_at_least(send) if isinstance(send, Call) else load.of_publish(send)
    known_rate, _ = lower_bound_sum([rate])
    return min(count, quotient(known_rate.value, load.at_least(given(consume.topic))))


def _is_for_all_flows(send: Call | Publish, consume: Consume, via: Consume | None = None) -> bool:
    """Return whether every flow that reaches the consumer may make this call or publish.

    Its `in` field may restrict it to certain flows. `via` is the `consumes` entry by which work reaches its sender.
    """
    if not restriction_of(send):
        return True
    flows = flows_into(consume)
    return all(may_make(send, flow, via) for flow in flows) if flows else may_make(send, None, via)
