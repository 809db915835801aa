"""Computes how fast the consumers of a topic handle its messages."""

from __future__ import annotations

import math
from typing import NamedTuple

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.load.instances import (
    copies_read,
    greatest,
    is_function,
    most_runs,
    rate_of_one,
    replica_concurrency,
)
from archlint.analysis.load.partition_keys import key_of
from archlint.analysis.load.plausibility import ConsumerGroup, ConsumerRate, ParallelWork, believe, states_order
from archlint.analysis.load.rate_limits import admitted
from archlint.analysis.memo import once
from archlint.analysis.protections.model import Shortfall
from archlint.analysis.requests.covers import runs_nothing
from archlint.analysis.settings.meanings import counts_for, switch_for
from archlint.analysis.technology import behaves, is_home_made, is_log, mode_of
from archlint.analysis.timing.usual_times import Batch, time_in_calls, usual_time
from archlint.analysis.values import Derived, Known, Unknown, combine
from archlint.common.phrases import counted
from archlint.manifest.units import format_quantity
from archlint.system.elements import Component, Consume, Topic, stated

MOST_RUNS_PER_SHARD = 10
"""The highest `ParallelizationFactor` of AWS Lambda."""


class Group(Struct, frozen=True):
    """The consumers of one group that have a partition, and the messages per second that each of them handles."""

    active: int
    rate_of_one: float

    @property
    def rate(self) -> float:
        """Return the messages per second that the whole group handles."""
        return self.active * self.rate_of_one


def sharing(consume: Consume) -> list[Consume]:
    """Return the entries that compete with this one for messages: its consumer group, or all of an SQS queue's."""
    topic = consume.topic
    group = consume.spec.group
    if topic is None or consume.spec.broadcast or (group is None and not behaves(topic, "has-no-consumer-groups")):
        return [consume]
    return [member for member in topic.consumers if member.spec.group == group and not member.spec.broadcast]


def rate_in_group(consume: Consume) -> Derived[float]:
    """Return the messages per second of one consumer, averaged over the services of its group."""
    members = sharing(consume)
    if len(members) == 1:
        return _exact_rate(consume, pace_as_member(consume))
    groups = (combine(Group, consumers(member), _exact_rate(member, pace_as_member(member))) for member in members)

    def mean_rate(*member_groups: Group) -> float:
        consumer_count = sum(group.active for group in member_groups)
        return sum(group.rate for group in member_groups) / max(1, consumer_count)

    return combine(mean_rate, *groups)


def is_stopped(component: Component) -> bool:
    """Return whether the component has no instance, and neither a request nor a message can start one."""
    return runs_nothing(component) or (is_function(component) and most_runs(component) == 0)


def has_no_instances(consume: Consume) -> bool:
    """Return whether the entry is switched off, or its service is."""
    return consume.spec.instances == 0 or is_stopped(consume.consumer)


def consumers(consume: Consume) -> Derived[int]:
    """Return how many consumers a service has in its group. The default is one per replica.

    In a broadcast, each replica is a group.
    """
    if has_no_instances(consume):
        return Known(0)
    stated_count = consume.spec.instances
    if consume.spec.broadcast:
        return Known(max(1, (stated_count or 1) // copies_read(consume)), "derived")
    if is_function(consume.consumer):
        return _concurrent_function_runs(consume)
    if stated_count is not None:
        return Known(int(stated_count))
    replicas = greatest(consume.consumer)
    if isinstance(replicas, Unknown) or not replicas.value:  # it scales up from 0, to an unknown maximum
        return Unknown("instances")
    processes = stated(consume.consumer.spec, "processes")
    # Each single-threaded process joins the group as a consumer of its own.
    if processes and consume.spec.per_instance is None and _takes_one_at_a_time(consume):
        return Known(replicas.value * processes, "derived")
    return replicas


def _concurrent_function_runs(consume: Consume) -> Derived[int]:
    """Return a function's concurrent invocations: the lower of its trigger's limit and its own."""
    function = consume.consumer
    stated_limits = (*counts_for("concurrent-runs", function), consume.spec.instances, most_runs(function))
    limits = [limit for limit in stated_limits if limit is not None]
    return Known(min(limits)) if limits else Unknown("instances")


def _consumers_per_partition(consume: Consume, topic: Topic, partitions: int) -> int:
    """Return how many consumers can work on one partition: 1, unless a trigger divides a shard among functions."""
    if not is_function(consume.consumer) or not behaves(topic, "calls-partitions-shards"):
        return 1
    factors = counts_for("runs-per-shard", consume.consumer)
    if not factors:
        instances = consume.spec.instances or 0
        factors = [instances // max(1, partitions)]
    return max(1, min(MOST_RUNS_PER_SHARD, *factors))


class Parallelism(NamedTuple):
    """The most consumers of a group that can work at once, the topic's field that decides it, and a description."""

    consumers: int
    field: str
    words: str


def keeps_order(topic: Topic, *consumers: Component) -> bool:
    """Return whether the messages of one key are handled in sequence."""
    if topic.spec.ordering is not None:
        return topic.spec.ordering in ("per-key", "total")
    return (
        _is_fifo(topic, *consumers) or behaves(topic, "keeps-partitions") or behaves(topic, "calls-partitions-shards")
    )


def is_read_in_sequence(topic: Topic) -> bool:
    """Return whether all messages with the same key go to one consumer, because of ordering or partitioning."""
    return keeps_order(topic) or _is_fifo(topic) or behaves(topic, "keeps-partitions")


def _is_fifo(topic: Topic, *consumers: Component) -> bool:
    if topic.name.endswith(".fifo") or mode_of(topic) in ("fifo", "fifo-high-throughput"):
        return True
    return any(switch_for("ordered", owner) for owner in (*consumers, topic, topic.broker))


def parallelism(consume: Consume) -> Parallelism | None:
    """Return the tightest limit on the number of active consumers, or None if no limit is declared."""
    topic = consume.topic
    limits = list[Parallelism]()
    if topic is None:
        return None
    partitions = topic.spec.partitions
    if partitions is None and behaves(topic, "calls-partitions-shards"):
        partitions = topic.broker.spec.shards
    if partitions is not None:
        at_once = partitions * _consumers_per_partition(consume, topic, partitions)
        limits.append(Parallelism(at_once, "partitions", counted(partitions, "partition")))
    elif any(switch_for("single-consumer", owner) for owner in (topic, consume.consumer)):
        limits.append(Parallelism(1, "settings", "a single active consumer"))
    elif topic.spec.ordering == "total" and (_is_fifo(topic, consume.consumer) or is_home_made(topic.broker)):
        limits.append(Parallelism(1, "ordering", "total ordering"))
    keys = _key_count(topic)
    if keys >= 1 and (partitions is not None or keeps_order(topic, consume.consumer)):
        limits.append(Parallelism(int(keys), "partition_key.cardinality", counted(round(keys), "distinct key")))
    return min(limits, key=lambda limit: limit.consumers, default=None)


def active_consumers(consume: Consume) -> Derived[int]:
    """Return how many consumers of the group get messages: no more than can work at once."""
    count = combine(lambda *counts: sum(counts), *map(consumers, sharing(consume)))
    limit = parallelism(consume)
    if limit is None or isinstance(count, Unknown):
        return count
    return Known(min(count.value, limit.consumers), count.basis)


class Pace(Struct, frozen=True):
    """One consumer's throughput, in messages per second.

    Unless `is_exact` is set, the rate is a bound or depends on the assumption in `assumes`. Such a rate can show that
    consumers are too slow, but only a lower bound can show that they keep up. `shortfall` explains why a higher
    declared rate was overridden.

    A batch may be processed sequentially or in parallel. `rate` is then the sequential rate, and `parallel` holds the
    other, which is infinite if the batch size is unknown.
    """

    rate: float
    is_exact: bool = True
    assumes: str = ""
    shortfall: Shortfall | None = None
    is_lower_bound: bool = False
    parallel: Pace | None = None

    @property
    def fastest(self) -> Pace:
        """Return the throughput if a batch's messages are processed in parallel, or this one without batches."""
        return self.parallel or self

    @property
    def readings(self) -> list[Pace]:
        """Return the finite parallel and sequential throughputs, fastest first.

        A check reports the first one that is too slow for the load.
        """
        return [pace for pace in (self.parallel, self) if pace is not None and pace.rate < math.inf]

    @property
    def proves_room(self) -> bool:
        """Return whether a load below this rate is known to fit."""
        return self.is_exact or self.is_lower_bound


def rate_of_consumer(consume: Consume) -> Derived[float]:
    """Return the messages per second of one consumer; Unknown if only a bound or an estimate is known."""
    return _exact_rate(consume, pace_of(consume))


def _exact_rate(consume: Consume, pace: Pace | None) -> Derived[float]:
    if pace is None or not pace.is_exact:
        return Unknown("per_instance")
    return Known(pace.rate, "derived" if consume.spec.per_instance is None else "stated")


def pace_in_group(consume: Consume) -> Pace | None:
    """Return the messages per second of one consumer of the group, even if only a bound is known, or None."""
    if len(sharing(consume)) == 1:
        return pace_as_member(consume)
    members = []
    for member in sharing(consume):
        count = consumers(member)
        pace = pace_as_member(member)
        if isinstance(count, Unknown) or pace is None or not pace.proves_room:
            return None
        if count.value:
            members.append((count.value, pace))
    mean = _mean_pace(members)
    if mean.is_exact:
        return mean
    return replace(mean, is_lower_bound=True, parallel=_mean_pace([(size, each.fastest) for size, each in members]))


def _mean_pace(members: list[tuple[int, Pace]]) -> Pace:
    """Return the mean pace of a group, from the consumer count and pace of each service."""
    return Pace(
        sum(count * pace.rate for count, pace in members) / max(1, sum(count for count, _ in members)),
        is_exact=all(pace.is_exact for _, pace in members),
        assumes="; ".join(pace.assumes for _, pace in members if pace.assumes),
    )


def least_rate_in_group(consume: Consume) -> Derived[float]:
    """Return the messages per second that one consumer handles even if it processes batches sequentially."""
    pace = pace_in_group(consume)
    return Known(pace.rate, "derived") if pace is not None and pace.proves_room else rate_in_group(consume)


def pace_as_member(consume: Consume) -> Pace | None:
    """Return a consumer's throughput when all consumers are busy and share their service's rate limit."""
    pace = pace_of(consume)
    if pace is None and has_no_instances(consume):
        return Pace(0.0)
    service = consume.consumer
    limit = admitted(service)
    if limit == math.inf or not _is_worker(service) or consume.spec.broadcast:
        return pace
    count = active_consumers(consume) if len(sharing(consume)) == 1 else consumers(consume)
    if isinstance(count, Unknown) or not count.value:
        return pace
    return _throttled(pace, service, count.value)


def _throttled(pace: Pace | None, service: Component, count: int) -> Pace | None:
    """Return each consumer's throughput when `count` of them share their service's rate limit."""
    group_rate = math.inf if pace is None else pace.rate * count
    admitted_rate = believe(ConsumerGroup(service.label, group_rate, admitted(service)))
    if admitted_rate.shortfall is not None:
        is_exact = pace is not None and pace.proves_room
        return Pace(admitted_rate.value / count, is_exact=is_exact, shortfall=admitted_rate.shortfall)
    if pace is None or pace.parallel is None:
        return pace
    # The sequential rate is within the limit, but the rate with parallel batches may not be.
    return replace(pace, parallel=_throttled(pace.parallel, service, count))


@once
def pace_of(consume: Consume) -> Pace | None:
    """Return one consumer's throughput, capped by its concurrency and by message ordering, or None if unknown."""
    pace = _stated_pace(consume)
    if pace is None:
        return None
    work = work_at_once(consume)
    if work is None:
        return pace
    capped_rate = believe(ConsumerRate(pace.rate, work.concurrency, work.time, work.in_calls))
    return replace(pace, rate=capped_rate.value, shortfall=capped_rate.shortfall)


class WorkAtOnce(NamedTuple):
    """One consumer's maximum concurrency, and the seconds per message. `in_calls` means its calls set that time."""

    concurrency: float
    time: float
    in_calls: bool


def work_at_once(consume: Consume) -> WorkAtOnce | None:
    """Return the concurrency that a consumer's threads or the topic's ordering allow, or None if unbounded."""
    service = consume.consumer
    processing_time = time_of_message(consume) or 0.0
    # With other work, the calls of the service may not be those of this message.
    is_only_work = _is_worker(service) and len(service.consumes) == 1
    call_time = _time_of_calls(consume) if is_only_work else 0.0
    time = max(processing_time, call_time)
    if not time:
        return None
    has_threads = stated(service.spec, "capacity.concurrency") is not None
    concurrency = consumer_concurrency(consume) if has_threads else _sequences_per_consumer(consume)
    batch = stated_batch(consume) if may_batch(consume) else 1
    if not concurrency or not batch:
        return None
    return WorkAtOnce(concurrency * batch, time, in_calls=time > processing_time)


def time_of_message(consume: Consume) -> float | None:
    """Return the declared seconds per message. A worker with no other work falls back to its service time."""
    service = consume.consumer
    time: float | None = stated(consume.spec, "processing.mean") or stated(consume.spec, "processing.p50")
    if time or not _is_worker(service) or len(service.consumes) > 1 or is_function(service):
        return time
    service_time: float | None = stated(service.spec, "capacity.service_time")
    return service_time


def pace_of_key(consume: Consume) -> Pace | None:
    """Return the messages per second for a single key, whose messages must be processed one after another.

    Return None if the topic isn't ordered, the time per message is unknown, or the consumer is no faster overall.
    """
    if not _handles_in_order(consume):
        return None
    time = time_of_message(consume)
    if not time and _is_worker(consume.consumer):
        time = _time_of_calls(consume)
    in_batches = may_batch(consume)
    if not time:
        return None
    if in_batches and consume.spec.per_instance is not None:
        return None  # a measured rate shows that a batch is faster than its messages in sequence
    pace = pace_of(consume)
    all_keys_rate = math.inf if pace is None else pace.fastest.rate
    one_key_rate = believe(ParallelWork(all_keys_rate, time, in_batches))
    if one_key_rate.shortfall is None:
        return None
    assumes = _serial_batch_assumption(consume) if in_batches else ""
    return Pace(one_key_rate.value, is_exact=not in_batches, assumes=assumes, shortfall=one_key_rate.shortfall)


def lacks_time_of_key(consume: Consume) -> bool:
    """Return whether a multithreaded consumer of an ordered topic lacks the processing time for a per-key rate."""
    has_threads = (stated(consume.consumer.spec, "capacity.concurrency") or 1) > 1
    return has_threads and _handles_in_order(consume) and not (time_of_message(consume) or _time_of_calls(consume))


def _stated_pace(consume: Consume) -> Pace | None:
    """Return one consumer's throughput from the most direct value in the manifest, or None if there is none.

    Values on the `consumes` entry come first, then the service's, then the latency of its calls.
    """
    if consume.spec.per_instance is not None:
        return Pace(float(consume.spec.per_instance))
    service = consume.consumer
    mean = stated(consume.spec, "processing.mean")
    median = stated(consume.spec, "processing.p50")
    if _is_worker(service):
        pace = _pace_from_time(consume, mean)
        has_measured_rate = stated(service.spec, "capacity.per_replica") is not None
        # A measured rate per replica is more reliable than an assumption about how batches are processed.
        assumes_serial_batches = pace is not None and pace.parallel is not None
        if pace is None or (assumes_serial_batches and has_measured_rate):
            pace = _pace_from_capacity(consume) or pace or _pace_from_time(consume, median)
        if pace is not None:
            return pace
        if len(service.consumes) == 1:
            return _pace_from_service_time(consume)
    if pace := _pace_from_time(consume, mean or median):
        return pace
    return _pace_of_shared_service(consume)


def _pace_of_shared_service(consume: Consume) -> Pace | None:
    """Estimate a consumer's throughput from the overall capacity of a service that has other work too, or None."""
    service = consume.consumer
    pace = _pace_from_capacity(consume) or _pace_from_service_time(consume)
    if pace is None:
        return None
    assumes = f"messages cost '{service.label}' as much capacity as its other requests"
    if pace.parallel is None:
        return Pace(pace.rate, is_exact=False, assumes=assumes)
    parallel = replace(pace.parallel, assumes=assumes)
    return Pace(pace.rate, is_exact=False, assumes=f"{assumes}, and {pace.assumes}", parallel=parallel)


def _is_worker(service: Component) -> bool:
    """Return whether the service gets no requests, from flows or from calls."""
    return not service.entered_by and not service.incoming_calls


def stated_batch(consume: Consume) -> int | None:
    batch = consume.spec.batch
    return batch if isinstance(batch, int) or batch is None else batch.size


def may_batch(consume: Consume) -> bool:
    """Return whether the consumer may take more than one message at once."""
    return bool(consume.spec.batch) and stated_batch(consume) != 1


def batch_of_size(consume: Consume, size: int) -> Batch:
    """Return a batch of this size, which is processed sequentially unless the consumer declares its concurrency."""
    # A function's concurrency counts invocations, and each of them gets a whole batch.
    if size == 1 or is_function(consume.consumer):
        return Batch(size)
    concurrency = consumer_concurrency(consume)
    if concurrency is None and not _handles_in_order(consume):
        concurrency = replica_concurrency(consume.consumer)  # the number of consumers isn't set
    return Batch(size, max(1, int(concurrency or 1)))


def _takes_one_at_a_time(consume: Consume) -> bool:
    """Return whether the consumer reads a partitioned log, and its service declares no way to work in parallel."""
    service = consume.consumer
    topic = consume.topic
    if topic is None or stated(service.spec, "capacity.concurrency") is not None:
        return False
    if _is_worker(service) and stated(service.spec, "capacity.per_replica") is not None:
        return False
    return is_log(topic)


def consumer_concurrency(consume: Consume) -> float | None:
    """Return how many messages one consumer works on at once without batches, or None if unknown."""
    if _takes_one_at_a_time(consume):
        return 1.0
    per_replica = replica_concurrency(consume.consumer)
    per_consumer = None if per_replica is None else _share_of_one_consumer(consume, per_replica)
    ordering_limit = _sequences_per_consumer(consume)
    if ordering_limit is None:
        return per_consumer
    if per_consumer is None:
        return 1.0 if ordering_limit == 1 else None
    return min(per_consumer, ordering_limit)


def _sequences_per_consumer(consume: Consume) -> float | None:
    """Return how many messages the topic's order lets one consumer work on at once; None for no known limit."""
    sequences = _ordered_sequences(consume)
    if sequences is None or isinstance(active := active_consumers(consume), Unknown):
        return None
    return max(1.0, sequences / max(1, active.value))


def _handles_in_order(consume: Consume) -> bool:
    """Return whether a message must wait for the one before it with the same key."""
    topic = consume.topic
    return topic is not None and (states_order(topic.spec) or _is_fifo(topic, consume.consumer))


def _ordered_sequences(consume: Consume) -> float | None:
    """Return how many messages can be in work at once without breaking the topic's order; None for no limit."""
    topic = consume.topic
    if topic is None or not _handles_in_order(consume):
        return None
    return 1.0 if topic.spec.ordering == "total" else _key_count(topic) or None


def _key_count(topic: Topic) -> float:
    """Return the number of different partition keys of the topic, times their `split`, or 0 if unset."""
    return key_of(topic).count or 0.0


def _share_of_one_consumer(consume: Consume, amount: float) -> float | None:
    """Return one consumer's share of a replica's concurrency or rate, or None if the consumer count is unknown."""
    if is_function(consume.consumer):
        return amount
    count = consumers(consume)
    replicas = greatest(consume.consumer)
    if isinstance(count, Unknown) or not count.value:
        return None
    if consume.spec.broadcast:
        return amount / count.value
    return amount * replicas.value / count.value if isinstance(replicas, Known) else amount


def _pace_from_time(consume: Consume, time: float | None) -> Pace | None:
    """Return a consumer's throughput as concurrency / `time` per message, or None if either is unknown."""
    concurrency = consumer_concurrency(consume)
    if not time or concurrency is None:
        return None
    if not may_batch(consume) or stated(consume.consumer.spec, "capacity.concurrency") is not None:
        return Pace(concurrency / time)
    return _pace_of_batches(consume, concurrency / time)


def _pace_of_batches(consume: Consume, serial_rate: float) -> Pace:
    """Return the throughput if batches are processed sequentially, with the parallel throughput attached."""
    parallel = Pace(serial_rate * (stated_batch(consume) or math.inf), is_exact=False)
    note = "If not, set `per_instance` to the measured rate"
    if parallel.rate < math.inf:
        note += f" (up to {format_quantity(parallel.rate, 'rate')} per consumer in parallel)"
    assumes = f"{_serial_batch_assumption(consume)}. {note}"
    return Pace(serial_rate, is_exact=False, assumes=assumes, is_lower_bound=True, parallel=parallel)


def _serial_batch_assumption(consume: Consume) -> str:
    return f"'{consume.consumer.label}' processes each batch sequentially"


def _pace_from_capacity(consume: Consume) -> Pace | None:
    """Return a consumer's throughput as its share of a replica's declared capacity, or None."""
    service = consume.consumer
    if is_function(service) and stated(service.spec, "capacity.per_replica") is None:
        return None  # its service time is that of a run, which may take a batch
    rate = rate_of_one(service)
    consumer_rate = _share_of_one_consumer(consume, rate.value) if isinstance(rate, Known) else None
    return None if consumer_rate is None else Pace(consumer_rate)


def _pace_from_service_time(consume: Consume) -> Pace | None:
    """Return a consumer's throughput from the declared service time, or otherwise from its calls' latency."""
    service = consume.consumer
    if not is_function(service):
        return _pace_from_time(consume, stated(service.spec, "capacity.service_time") or _time_of_calls(consume))
    pace = _pace_from_time(consume, usual_time(service) or _time_of_calls(consume))
    if pace is None:
        return None
    # A function's time is that of one invocation, which handles a whole batch.
    whole_batch_at_once = pace.fastest
    is_batch_size_unknown = whole_batch_at_once.rate == math.inf
    if is_batch_size_unknown:
        return None
    if consume.spec.batch:
        return whole_batch_at_once
    return Pace(pace.rate, is_exact=False, assumes=f"each invocation of '{service.label}' handles one message")


def _time_of_calls(consume: Consume) -> float:
    """Return the minimum seconds per message spent in calls, or 0 with batches or unknown concurrency."""
    service = consume.consumer
    # The messages of a batch share their calls.
    if may_batch(consume) or stated(service.spec, "capacity.concurrency") is None:
        return 0.0
    return time_in_calls(service)


@once
def most_handled(consume: Consume) -> float:
    """Return the messages per second that the consumers of one service can take; infinity if unknown.

    Further messages wait in the topic, and cause no calls yet.
    """
    pace = pace_of(consume)
    count = consumers(consume)
    limit = parallelism(consume)
    # A function's rate isn't an upper bound if it depends on an assumed batch size.
    if pace is None or isinstance(count, Unknown) or (pace.fastest.assumes and is_function(consume.consumer)):
        return math.inf
    active = min(count.value, limit.consumers if limit else math.inf) * copies_read(consume)
    return pace.fastest.rate * active if active else 0.0


class CatchUp(Struct, frozen=True):
    """The backlog after an outage of the consumers: messages per second in and out, and the outage in seconds.

    Messages are handled in their order. One that arrives s seconds after the start of the outage then waits
    outage - s x (1 - arriving / rate): no message waits for longer than the outage itself.
    """

    arriving: float
    rate: float
    outage: float

    @property
    def backlog(self) -> float:
        """Return the number of messages that arrive during the outage."""
        return self.arriving * self.outage

    @property
    def time(self) -> float:
        """Return the seconds after the outage until the backlog is gone."""
        return self.backlog / (self.rate - self.arriving)

    def later_than(self, limit: float) -> float:
        """Return the length in seconds of the period whose messages wait longer than `limit` seconds."""
        # A message that arrives s seconds after the outage starts waits outage - s x (1 - arriving / rate).
        return max(0.0, self.outage - limit) / (1 - self.arriving / self.rate)

    def rate_for(self, time: float) -> float:
        """Return the messages per second that consumers must handle to catch up within `time` seconds."""
        return self.arriving + self.backlog / time
