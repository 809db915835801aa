"""Lists the limits on a component's throughput besides its `capacity`: documented rates, hot keys, locks and ceilings.

Cascades, catch-up times and PRM112 read this list through `Capacity.limits_of`. The checks behind `headroom` report the
same comparisons, lanes and lock rates.
"""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from archlint.analysis.formulas.thresholds import quotient
from archlint.analysis.limits.comparison import Breach, Measures
from archlint.analysis.limits.measures.topics import polling_consumes
from archlint.analysis.limits.measures.units import relative_units, units_by_access
from archlint.analysis.load.capacity import CONTENTION_FIELDS, HOT_KEY, ThroughputLimit
from archlint.analysis.load.consumers import sharing
from archlint.analysis.load.instances import copies_read, greatest
from archlint.analysis.load.partitions.hot_keys import hot_key, is_partitioned, partitions_of
from archlint.analysis.load.partitions.lanes import lanes_of
from archlint.analysis.load.partitions.row_locks import may_have_many_rows, row_lane
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.load.topics.inflow import TopicInflow
from archlint.analysis.technology import receivers
from archlint.analysis.values import Known
from archlint.knowledge.measures import MEASURES
from archlint.system.elements import Broker, Component, Consume, Topic, stated
lazy from archlint.analysis.limits.ceilings import LOAD
lazy from archlint.analysis.load.locks import declared_rate, rate_of_holders
lazy from archlint.analysis.load.scaling import capacity_with_contention

_OF_CONNECTIONS_AND_POLLS = ("connection_rate", "partition_read_calls")
"""Rates that don't follow the number of requests or messages."""

_OF_READERS = ("broker_fan_out_rate", "broker_read_throughput", "delivery_rate", "partition_read_throughput")
"""Rates that count only the messages that consumers read."""


def throughput_limits(component: Component, measures: Measures) -> Iterator[ThroughputLimit]:
    """Yield the limits that the component's load counts towards. A topic also has those of its broker."""
    for owner in dict.fromkeys((component, component.host)):
        comparison = measures.compare_rates(owner)
        for compared in (*comparison.compared, *comparison.mildest) if comparison else ():
            if _limits_load(compared):
                yield _catalogue_limit(compared)
    yield from _partition_limits(component, measures.load)
    yield from _lock_limits(component, measures.load)
    yield from _declared_ceilings(component)


def _limits_load(compared: Breach) -> bool:
    """Return whether the limit is an enforced rate, or the recommended rate of one partition, and has load."""
    measure = compared.bound.limit.bounds
    if measure is None or not measure.dimension.endswith("per_second") or measure.name in _OF_CONNECTIONS_AND_POLLS:
        return False
    return bool(compared.exposure and (compared.is_enforced_rate or compared.measured.busiest))


def _catalogue_limit(compared: Breach) -> ThroughputLimit:
    measured = compared.measured
    busiest = measured.busiest
    hot_share = busiest.share if busiest and busiest.is_by_key else None
    limit = ThroughputLimit(
        setting=HOT_KEY if hot_share else compared.bound.said,
        costs={},
        affects=hot_share or 1.0,
        throttles=True,
        is_firm=compared.bound.is_firm and measured.certain and not measured.assumes,
        is_provisioned=bool(compared.bound.said) and busiest is None,
    )
    with_costs = _with_message_costs if isinstance(compared.subject.component, Broker | Topic) else _with_request_costs
    return with_costs(limit, _sharing_limit(compared), compared)


def _sharing_limit(compared: Breach) -> list[Component]:
    """Return the components whose load counts towards the limit: one, a broker's topics, or those of an account."""
    subject = compared.subject
    is_of_account = MEASURES[compared.bound.limit.measure or ""].subject == "account"
    members = subject.others.account_of(subject).members if is_of_account else (subject,)
    return [part for member in members for part in receivers(member.component)]


def _with_request_costs(limit: ThroughputLimit, parts: list[Component], compared: Breach) -> ThroughputLimit:
    """Return the limit with today's usage divided among the requests that it counts, by their capacity units."""
    subject = compared.subject
    measure = compared.bound.limit.measure or ""
    units = units_by_access(subject, measure) or {compared.access or "total": 1.0}
    weights = {(part, access): count for part in parts for access, count in units.items()}
    total_units = sum(count * _rate(part, access, subject.load) for (part, access), count in weights.items())
    unit_cost = compared.exposure / total_units if total_units else 0.0
    # A call with larger items than the others counts as more than one request.
    extra_costs = {
        call: unit_cost * units.get(f"{call.access}s", 0.0) * (relative_units(subject, measure, call) - 1)
        for call in subject.component.incoming_calls
    }
    return replace(limit, costs={key: unit_cost * count for key, count in weights.items()}, extra_costs=extra_costs)


def _with_message_costs(limit: ThroughputLimit, parts: list[Component], compared: Breach) -> ThroughputLimit:
    """Return the limit with today's usage divided among the messages that are sent and read, by number or size."""
    load = compared.subject.load
    measure = MEASURES[compared.bound.limit.measure or ""]
    counts_sends = measure.name not in _OF_READERS
    counts_reads = not counts_sends or measure.name == "broker_operation_rate"
    weights: dict[Topic, float] = {}
    reads: dict[Consume, float] = {}
    for topic in (part for part in parts if isinstance(part, Topic)):
        inflow = TopicInflow(load, topic)
        size = inflow.bytes / inflow.messages if inflow.messages and measure.dimension == "bytes_per_second" else 1.0
        groups = polling_consumes(topic) if counts_reads else []
        weights[topic] = size * (counts_sends + sum(map(copies_read, groups)))
        reads.update({member: size * copies_read(group) for group in groups for member in sharing(group)})
    total = sum(weight * load.at_least(topic) for topic, weight in weights.items())
    if measure.name == "delivery_rate":  # it is compared with the mean rate
        total = compared.measured.value
    unit_cost = compared.exposure / total if total else 0.0
    return replace(
        limit,
        costs={(topic, "total"): unit_cost * weight for topic, weight in weights.items()},
        extra_costs={consume: unit_cost * weight for consume, weight in reads.items()},
        affects=limit.affects if counts_sends else 0.0,
    )


def _partition_limits(component: Component, load: Load) -> Iterator[ThroughputLimit]:
    """Yield the declared limits of the busiest shard or partition, and the lock on the hottest row."""
    lanes = lanes_of(component, load)[0] if is_partitioned(component) or isinstance(component, Topic) else []
    if (row := row_lane(component, load)) and not may_have_many_rows(component):
        lanes.append(row)
    for lane in (lane for lane in lanes if lane.consume is None):  # `consumer_usage` has the consumers' own limits
        key = hot_key(component, of_writes=lane.access != "reads")
        share = lane.busiest(key, partitions_of(component)).share
        access: str = lane.access if lane.access in ("reads", "writes") else "total"
        request_size = lane.load / load.at_least(component) if lane.unit == "B/s" else 1.0
        costs = {(component, access): quotient(share * request_size, lane.limit)}
        yield ThroughputLimit(HOT_KEY if key else "", costs, affects=share)


def _lock_limits(component: Component, load: Load) -> Iterator[ThroughputLimit]:
    """Yield the locks that follow the component's load: that of their holders, or otherwise their store's writes."""
    for lock in component.system.locks.values():
        spec = lock.spec
        users = [part for name in spec.holders or [spec.store or ""] if (part := lock.system.components.get(name))]
        access = "total" if spec.holders else "writes"
        requests = sum(_rate(user, access, load) for user in users)
        if component not in users or not requests or not spec.hold or spec.scope == "leader":
            continue
        declared = declared_rate(lock)
        per_request = (declared.value if isinstance(declared, Known) else rate_of_holders(lock, load)) / requests
        costs = {(user, access): per_request * spec.hold for user in users}
        yield ThroughputLimit("", costs, affects=min(1.0, per_request))


def _declared_ceilings(component: Component) -> Iterator[ThroughputLimit]:
    """Yield the `ceilings` that grow linearly with load, and the rate that contention leaves of the replicas."""
    for ceiling in stated(component.spec, "ceilings") or ():
        if (ceiling.grows_with or "").lower() in LOAD and ceiling.use and ceiling.at and ceiling.scale != "quadratic":
            yield ThroughputLimit("ceilings", {(component, "total"): quotient(ceiling.use / ceiling.at, ceiling.max)})
    if not any(stated(component.spec, field) for field in CONTENTION_FIELDS):
        return
    most = greatest(component)
    if isinstance(most, Known) and (rate := capacity_with_contention(component, most.value)):
        yield ThroughputLimit("", {(component, "total"): 1 / rate})


def _rate(component: Component, access: str, load: Load) -> float:
    if access == "total":
        return load.at_least(component)
    return load.without_access(component) if access == "other" else load.access_at_least(component, access)
