"""Computes how full the busiest consumer of a group is."""

from __future__ import annotations

import math
from collections.abc import Iterable

from msgspec.structs import replace

from archlint.analysis.formulas.thresholds import exceeds, fewest, quotient
from archlint.analysis.load.consumers import (
    Group,
    consumers,
    pace_as_member,
    pace_in_group,
    pace_of,
    pace_of_key,
    parallelism,
    sharing,
)
from archlint.analysis.load.instances import greatest, is_function, possible_zones, rate_of_one
from archlint.analysis.load.partitions.busiest_units import fewest_units, with_other_keys
from archlint.analysis.load.partitions.hot_keys import can_have_hot_key, hot_key, partitions_of
from archlint.analysis.load.plausibility import Assignment, EffectiveValue, believe
from archlint.analysis.load.rate_limits import admitted, is_per_instance
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.load.topics.consumer_demand import must_handle, peak_for_consumer
from archlint.analysis.load.topics.lag import seconds_of_allowed_lag
from archlint.analysis.memo import once
from archlint.analysis.protections.model import Shortfall
from archlint.analysis.technology import is_log
from archlint.analysis.usage.model import Basis, Usage
from archlint.analysis.usage.survivors import LARGEST_ZONE, ONE_INSTANCE, InstanceDown, Scenario, ZonesDown, survivors
from archlint.analysis.values import Known
from archlint.system.elements import Component, Consume, Service, given
lazy from archlint.analysis.load.partitions.lanes import Lane

NOTABLE_KEY = 0.1
"""The part of an average partition's load from which one key counts as hot."""


@once
def consumer_usage(consume: Consume, load: Load, loss: Scenario = None) -> Usage | None:
    """Return the usage of the consumer's whole group at full scale, or None if its throughput is unknown."""
    if consume.topic is None or pace_in_group(consume) is None:
        return None
    # A loss such as "any one zone" has several cases. The one that leaves the least throughput counts.
    groups = dict.fromkeys(surviving_group(consume, case) for case in _specific_losses(consume, loss))
    usages = (_group_usage(consume, group, load, hot_share(consume)) for group in groups if group is not None)
    return min(usages, key=lambda usage: usage.limit, default=None)


def usage_with_even_keys(consume: Consume, load: Load) -> Usage | None:
    """Return the group's healthy usage if no key were hot, or None if its throughput is unknown."""
    group = surviving_group(consume, None) if pace_in_group(consume) else None
    return None if group is None else _group_usage(consume, group, load, hot=0.0)


def worker_usage(service: Component, load: Load) -> Usage | None:
    """Return a worker's replica usage across all its topics, if it is higher than that of each consumer group."""
    usage = replica_usage(service, load)
    if usage is None:
        return None
    groups = _unshared_group_usages(usage.consumes, load)
    return usage if groups and all(exceeds(usage.used, group.used) for group in groups) else None


def _unshared_group_usages(consumes: Iterable[Consume], load: Load) -> list[Usage]:
    """Return the usage of each consumer group that has no other member, assuming an even load."""
    groups = (consumer_usage(consume, load) for consume in consumes if len(sharing(consume)) == 1)
    return [group.if_even for group in groups if group is not None]


def replica_usage(service: Component, load: Load) -> Usage | None:
    """Return the usage of a worker's replicas by all its topics, or None if it is no worker with a known capacity."""
    replica_rate = rate_of_one(service)
    if not isinstance(replica_rate, Known) or not isinstance(service, Service) or not load.only_consumes(service):
        return None
    max_replicas = greatest(service)
    if is_function(service) or not isinstance(max_replicas, Known) or not max_replicas.value * replica_rate.value:
        return None
    groups = _unshared_group_usages(service.consumes, load)
    usage = Usage(service, "capacity", "replicas", "/s", sum(group.peak for group in groups), replica_rate.value)
    return replace(
        usage, serving=max_replicas.value, running=max_replicas.value, sustained=sum(group.demand for group in groups)
    )


def as_hot_partition(usage: Usage, load: Load) -> Usage:
    """Return a consumer's usage with the peak as its sustained demand if it has a hot key, or else unchanged.

    The check for hot partitions (LAW080) uses the same demand.
    """
    consume = usage.element
    if not isinstance(consume, Consume) or not has_hot_key(consume):
        return usage
    return replace(usage, sustained=peak_for_consumer(given(consume.topic), load, seconds_of_allowed_lag(consume)))


def usage_while_up(consume: Consume, load: Load, loss: Scenario) -> Usage | None:
    """Return the group's usage after the loss, or its healthy usage if the loss leaves no consumer."""
    usage = consumer_usage(consume, load, loss)
    return usage if usage is None or usage.serving else consumer_usage(consume, load)


def _specific_losses(consume: Consume, loss: Scenario) -> list[Scenario]:
    """Return the specific losses that a scenario stands for. The services of a group lose the same zone."""
    if loss is ONE_INSTANCE:
        return [InstanceDown(member.consumer) for member in sharing(consume)]
    if loss is LARGEST_ZONE:
        zones = dict.fromkeys(zone for member in sharing(consume) for zone in possible_zones(member.consumer))
        return [ZonesDown((zone,)) for zone in zones] or [None]
    return [loss]


def _group_usage(consume: Consume, group: Group, load: Load, hot: float) -> Usage:
    """Return the consumer group's usage. `hot` is the hottest key's share of the messages."""
    pace = given(pace_in_group(consume))
    sustained = must_handle(consume, load)
    saturation_rate = _saturation_rate(consume, group, hot)
    is_count_known = all(isinstance(consumers(member), Known) for member in sharing(consume))
    return Usage(
        element=consume,
        resource="consumers",
        field="instances",
        unit="/s",
        peak=max(sustained, load.at_least(given(consume.topic))),
        sustained=sustained,
        each=group.rate_of_one,
        serving=group.active,
        imbalance=group.rate / saturation_rate if saturation_rate and exceeds(group.rate, saturation_rate) else 1.0,
        basis=Basis(
            pace.proves_room and is_count_known, pace.assumes, _saturation_rate(consume, group, hot, at_best=True)
        ),
    )


def _saturation_rate(consume: Consume, group: Group, hot: float, *, at_best: bool = False) -> float:
    """Return the topic's messages per second that saturate the group, its busiest consumer or its hottest key.

    `hot` is that key's share of the messages. `at_best` gives the optimistic bound: batches run in parallel, and a
    per-key limit only counts if it is exact.
    """
    if not group.rate:
        return 0.0
    consumer_limit = _rate_alone(consume, group) / busiest_share(consume, group.active, hot, at_best=at_best)
    limit = min(group.rate, consumer_limit)
    if at_best and (pace := pace_in_group(consume)):
        parallel_speedup = quotient(pace.fastest.rate, pace.rate)
        limit *= parallel_speedup
    # If one key's messages must be processed in order, that key may saturate first.
    key_pace = pace_of_key(consume) if hot else None
    if key_pace and (key_pace.is_exact or not at_best):
        return min(limit, key_pace.rate / hot)
    return limit


def _rate_alone(consume: Consume, group: Group) -> float:
    """Return one consumer's maximum rate, given that it can use the others' unused part of a shared rate limit."""
    rate_limit = admitted(consume.consumer)
    has_shared_limit = rate_limit != math.inf and not is_per_instance(consume.consumer)
    if not has_shared_limit:
        return group.rate_of_one
    unthrottled = pace_of(consume)
    return math.inf if unthrottled is None else unthrottled.rate


def surviving_group(consume: Consume, loss: Scenario) -> Group | None:
    """Return the consumers that get messages after a specific loss. If their number is unknown, one per partition."""
    limit = parallelism(consume)
    total = 0
    rate = 0.0
    for member in sharing(consume):
        count = consumers(member)
        pace = pace_as_member(member)
        if pace is None:
            return None
        if not isinstance(count, Known):
            return None if limit is None else Group(limit.consumers, pace.rate)
        left = surviving_consumers(member, count.value, loss)
        total += left
        rate += left * pace.rate
    active = total if limit is None else min(total, limit.consumers)  # idle consumers take over
    return Group(active, rate / total if total else given(pace).rate)


def surviving_consumers(consume: Consume, count: int, loss: Scenario) -> int:
    """Return how many of one service's `count` consumers are left, if they are spread as its replicas are."""
    if loss is None or not count:
        return count
    service = consume.consumer
    most = greatest(service)
    replicas = most.value if isinstance(most, Known) else count
    if consume.spec.broadcast:  # each replica is a whole group
        return count if survivors(service, replicas, loss) else 0
    hosts = min(replicas, count)
    return count * survivors(service, hosts, loss) // hosts if hosts else count


@once
def hot_share(consume: Consume) -> float:
    """Return the share of the messages that one key sends to a single consumer, or 0 if unknown."""
    topic = given(consume.topic)
    key = hot_key(topic) if can_have_hot_key(topic) else None
    if key is None or key.is_least:  # a share derived from the key's cardinality is only a lower bound
        return 0.0
    return key.share


def has_hot_key(consume: Consume) -> bool:
    """Return whether the hottest key is a notable part of its partition's load, and not just one key among many."""
    hot = hot_share(consume)
    partitions = partitions_of(given(consume.topic))
    if not hot:
        return False
    if not partitions:  # there is no partition load to compare it with
        return True
    if pace_of_key(consume):  # processing in order caps one key's throughput, so even a small share matters
        return True
    share_of_average_partition = hot * partitions
    return share_of_average_partition >= NOTABLE_KEY


def busiest_share(consume: Consume, serving: int, hot: float = 0.0, *, at_best: bool = False) -> float:
    """Return the message share of the busiest of `serving` consumers, if the hottest key has the share `hot`.

    The key is on a consumer with the most partitions, or `at_best` on one with the fewest.
    """
    assigned = share_of_busiest(consume, serving).value
    if not hot or not partitions_of(given(consume.topic)):  # a queue gives the other keys to whoever is free
        return max(hot, assigned)
    if at_best and (partitions := _assigned_partitions(consume)):
        # The busiest is then either a consumer with the most partitions, or the one with the hot key.
        with_most_partitions = (1 - hot) * assigned
        fewest_partitions = partitions // serving
        with_hot_key = hot + (1 - hot) * fewest_partitions / partitions
        return max(with_most_partitions, with_hot_key)
    return with_other_keys(hot, 1 / assigned)


def share_of_other_keys(lane: Lane, partitions: int) -> float:
    """Return the share of all other keys that compete with a hot key.

    These are the keys on the busiest consumer, or on one partition if the consumers aren't known.
    """
    if lane.consume is None or not lane.consumers or partitions == 1:
        return 1 / partitions
    return busiest_share(lane.consume, lane.consumers)


def uneven_assignment(consume: Consume, serving: int) -> Shortfall | None:
    """Return why some of these consumers read more partitions than others, or None if they don't."""
    return share_of_busiest(consume, serving).shortfall


def consumers_needed(usage: Usage, loss: Scenario, target: float = 1.0) -> int | None:
    """Return how many consumers to run for at most `target` usage after the loss, or None if no number is enough."""
    consume = usage.element
    assert isinstance(consume, Consume)
    limit = parallelism(consume)

    def is_enough(count: int) -> bool:
        if consume.spec.instances is None:  # more consumers come with more replicas
            left = survivors(consume.consumer, count, loss)
        else:
            left = surviving_consumers(consume, count, loss)
        active = left if limit is None else min(left, limit.consumers)
        max_rate = _saturation_rate(consume, Group(active, usage.each), hot_share(consume))
        return not exceeds(usage.demand / target, max_rate)

    return fewest(is_enough, int(usage.serving) + 1)


def first_in_group(consume: Consume) -> Consume:
    """Return the member at which findings and rows about the whole group are reported."""
    return min(sharing(consume), key=lambda member: member.consumer.name)


def share_of_busiest(consume: Consume, active: int) -> EffectiveValue:
    """Return the message share of the busiest of `active` consumers, if all partitions have equal load."""
    partitions = _assigned_partitions(consume)
    if not partitions:
        return EffectiveValue(1 / active)
    # Partitions are assigned whole: with 3 partitions and 2 consumers, the busiest gets 2/3.
    return believe(Assignment(partitions, active))


def consumers_for(consume: Consume, busy: float, hot: float = 0.0) -> float:
    """Return how many consumers to run for a load that would saturate `busy` evenly loaded consumers.

    Partitions are added if necessary. The result is infinite if the key with the share `hot` saturates a consumer by
    itself.
    """
    if hot * busy >= 1:
        return math.inf
    if hot and busy and partitions_of(given(consume.topic)):
        # The hot key's consumer also gets its part of the other keys, so more consumers are needed to thin those out.
        max_share_per_consumer = 1 / busy
        busy = fewest_units(max_share_per_consumer, hot)
    partitions = _assigned_partitions(consume)
    if not partitions or not 0 < busy <= partitions:
        return busy
    # Each consumer reads a whole number of partitions.
    per_consumer = math.floor(partitions / busy + 1e-9)
    return math.ceil(partitions / per_consumer)


def replicas_that_relieve(consume: Consume, replicas: int) -> int | None:
    """Return the lowest replica count at which the busiest replica reads fewer partitions than with `replicas`.

    Return None if partition assignment isn't the bottleneck.
    """
    partitions = _assigned_partitions(consume)
    count = consumers(consume)
    has_one_consumer_per_replica = (
        consume.spec.instances is None and isinstance(count, Known) and count.value == replicas
    )
    if not partitions or not has_one_consumer_per_replica:
        return None
    if len(sharing(consume)) > 1:  # other services take partitions too
        return None
    if not 0 < replicas < partitions:
        return None
    per_replica = math.ceil(partitions / replicas)
    return math.ceil(partitions / (per_replica - 1))


def _assigned_partitions(consume: Consume) -> int | None:
    """Return the partitions of a log that the consumers divide among themselves, or None."""
    topic = consume.topic
    if topic is None or is_function(consume.consumer) or consume.spec.broadcast:
        return None
    limit = parallelism(consume) if is_log(topic) else None
    return limit.consumers if limit is not None and limit.field == "partitions" else None
