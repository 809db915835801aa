"""Checks whether a declared protection of a partition or its consumers is plausible.

Each record holds a protection and the facts to compare it with. `believe` returns the effective value, and the reason
if that differs from the declared one. The messages are in `analysis/protections/ceilings.py`.
"""

from __future__ import annotations

import math
from typing import NamedTuple

from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.protections import ceilings as gaps
from archlint.analysis.protections.model import Shortfall
from archlint.manifest.units import format_duration, format_quantity
from archlint.system.elements import stated

ROUNDING = 0.9
"""A declared value within this factor of the derived one counts as rounded, such as 33% for a third."""

ZIPF_FIT = 0.5
"""A fitted distribution is rough at its first rank. A measured share may be this part of it."""


class EffectiveValue(NamedTuple):
    """The effective value of a protection, and the reason if it falls short of the declared one."""

    value: float
    shortfall: Shortfall | None = None


class HottestShare(NamedTuple):
    """The declared `share` of a key's hottest value, to compare with its cardinality and Zipf distribution."""

    share: float
    values: float | None
    by_zipf: float | None


class GrowingKey(NamedTuple):
    """The declared `share` of an increasing key's hottest value. `believe` returns its share of the writes.

    `first` is the part that grows, if the key has several and is kept in order.
    """

    share: float
    name: str
    first: str = ""


class KeyOfMessages(NamedTuple):
    """The declared `share` of a key's hottest value, to compare with its share `in_topic` upstream.

    `of_writes` is the share of this component's writes that the topic's messages cause.
    """

    share: float
    name: str
    topic: str
    in_topic: float
    of_writes: float


class Split(NamedTuple):
    """A key that is split into `parts`, or None if only a pattern declares the split."""

    parts: int | None
    keeps_order: bool


class Partitions(NamedTuple):
    """A topic's partition and consumer counts. `believe` returns how many of them share the work."""

    partitions: int
    consumers: int | None


class Assignment(NamedTuple):
    """Consumers that each read whole partitions. `believe` returns the busiest one's share of the messages."""

    partitions: int
    consumers: int


class MoreConsumers(NamedTuple):
    """How many consumers are `needed`, are `running`, and can be active `at_once`.

    `limit` describes what caps them, unless it is the partition count.
    """

    needed: float
    running: int
    at_once: int
    limit: str | None


class Backlog(NamedTuple):
    """A queue of `length` messages that overflows unless its consumers reach the `needed` rate."""

    topic: str
    length: float
    needed: float
    handled: float


class ConsumerRate(NamedTuple):
    """A consumer's declared `rate`, to compare with its `concurrency` and its `time` per message.

    With `in_calls`, that time is what a message waits for its calls.
    """

    rate: float
    concurrency: float
    time: float
    in_calls: bool = False


class ConsumerGroup(NamedTuple):
    """Consumers with a combined `rate`, in a service whose rate limit allows `admitted`."""

    consumer: str
    rate: float
    admitted: float


class SharedService(NamedTuple):
    """Consumers that need a combined `rate`, on replicas whose capacity is `served`."""

    consumer: str
    rate: float
    served: float


class ParallelWork(NamedTuple):
    """A consumer whose `rate` relies on threads or batches, although each key must be processed in order."""

    rate: float
    time: float
    in_batches: bool


class CacheInFront(NamedTuple):
    """A cache that receives the share `passing` of a datastore's reads or writes."""

    cache: str
    of_reads: bool
    passing: float
    hit_ratio: float


class RateLimit(NamedTuple):
    """A service whose rate limit allows `admitted` of the `peak` that is sent to it."""

    limiter: str
    admitted: float
    peak: float


class StatedLoad(NamedTuple):
    """The `rate` declared in a component's `field`, and the load that is known to be `sent` to it."""

    component: str
    field: str
    rate: float
    sent: float


DeclaredProtection = (
    HottestShare
    | GrowingKey
    | KeyOfMessages
    | Split
    | Partitions
    | Assignment
    | MoreConsumers
    | Backlog
    | ConsumerRate
    | ConsumerGroup
    | SharedService
    | ParallelWork
    | CacheInFront
    | RateLimit
    | StatedLoad
)


def believe(protection: DeclaredProtection) -> EffectiveValue:
    """Return a protection's effective value, and the reason if it falls short of the declared one."""
    match protection:
        case HottestShare():
            return _possible_share(protection)
        case GrowingKey():
            return _share_of_newest(protection)
        case KeyOfMessages():
            return _share_of_messages(protection)
        case Split():
            return _parts_of_key(protection)
        case Partitions():
            return _parts_at_work(protection)
        case Assignment():
            return _share_of_busiest(protection)
        case MoreConsumers():
            return _consumers_at_work(protection)
        case Backlog():
            return _rate_for_backlog(protection)
        case ConsumerRate():
            return _reachable_rate(protection)
        case ConsumerGroup():
            return _admitted_rate(protection)
        case SharedService():
            return _served_rate(protection)
        case ParallelWork():
            return _rate_in_sequence(protection)
        case CacheInFront():
            return _share_behind_cache(protection)
        case RateLimit():
            return _load_to_serve(protection)
        case StatedLoad():
            return _load_that_arrives(protection)


def states_order(spec: object) -> bool:
    return stated(spec, "ordering") in ("per-key", "total")


def _possible_share(key: HottestShare) -> EffectiveValue:
    """Return the hottest value's share, raised if it is implausibly low for the key's cardinality or Zipf exponent."""
    written = format_quantity(key.share, "fraction")
    # An even distribution has share x values = 1, and the hottest value can't have less.
    is_at_least_even = key.share * (key.values or 0) >= ROUNDING
    if is_at_least_even and key.by_zipf is not None and key.share < ZIPF_FIT * key.by_zipf:
        least = format_quantity(key.by_zipf, "fraction")
        return EffectiveValue(key.by_zipf, gaps.BELOW_ZIPF.shortfall(stated=written, least=least))
    if key.values is None or key.values < 1 or is_at_least_even:
        return EffectiveValue(key.share)
    if key.share == 0 and key.by_zipf is None:  # `0%` declares even traffic
        return EffectiveValue(1 / key.values)
    share = key.by_zipf or 1 / key.values
    least = format_quantity(share, "fraction")
    return EffectiveValue(
        share, gaps.BELOW_EVEN_SHARE.shortfall(stated=written, values=f"{key.values:,.0f}", least=least)
    )


def _share_of_newest(key: GrowingKey) -> EffectiveValue:
    """Return the newest value's share of writes. An increasing key sends all writes there, whatever is declared."""
    if key.share >= ROUNDING:
        return EffectiveValue(key.share)
    written = format_quantity(key.share, "fraction")
    if key.first:
        return EffectiveValue(1.0, gaps.RISING_PART_FIRST.shortfall(stated=written, first=key.first))
    return EffectiveValue(1.0, gaps.KEY_ONLY_GROWS.shortfall(stated=written, key=key.name))


def _share_of_messages(key: KeyOfMessages) -> EffectiveValue:
    """Return the hottest value's share of writes, raised to the share that it inherits from the topic."""
    carried = key.in_topic * key.of_writes
    if key.share >= ROUNDING * carried:
        return EffectiveValue(key.share)
    in_topic = format_quantity(key.in_topic, "fraction")
    return EffectiveValue(carried, gaps.KEY_OF_MESSAGES.shortfall(topic=key.topic, key=key.name, share=in_topic))


def _parts_of_key(split: Split) -> EffectiveValue:
    """Return how many parts share a key's load. A split doesn't count if it breaks ordering or has no size."""
    if split.parts != 1 and split.keeps_order:
        return EffectiveValue(1, gaps.SPLIT_BREAKS_ORDER.shortfall())
    if split.parts is None:
        return EffectiveValue(1, gaps.SPLIT_WITHOUT_COUNT.shortfall())
    return EffectiveValue(split.parts)


def _parts_at_work(topic: Partitions) -> EffectiveValue:
    """Return how many partitions are processed in parallel, which the consumer count caps."""
    if not topic.consumers or topic.consumers >= topic.partitions:
        return EffectiveValue(topic.partitions)
    shortfall = gaps.FEWER_CONSUMERS.shortfall(consumers=f"{topic.consumers:,}", partitions=f"{topic.partitions:,}")
    return EffectiveValue(topic.consumers, shortfall)


def _share_of_busiest(group: Assignment) -> EffectiveValue:
    """Return the busiest consumer's share of messages, with a shortfall if partitions don't divide evenly."""
    max_assigned = math.ceil(group.partitions / group.consumers)
    if max_assigned == 1 or not group.partitions % group.consumers:
        return EffectiveValue(max_assigned / group.partitions)
    counts = {"consumers": f"{group.consumers:,}", "partitions": f"{group.partitions:,}", "most": f"{max_assigned:,}"}
    return EffectiveValue(max_assigned / group.partitions, gaps.UNEVEN_CONSUMERS.shortfall(**counts))


def _consumers_at_work(group: MoreConsumers) -> EffectiveValue:
    """Return how many of the needed consumers can be active at once."""
    if group.needed <= group.at_once:
        return EffectiveValue(group.needed)
    if group.limit is not None:
        return EffectiveValue(group.at_once, gaps.FEW_SEQUENCES.shortfall(limit=group.limit))
    if group.running <= group.at_once:
        return EffectiveValue(group.at_once)
    shortfall = gaps.IDLE_CONSUMERS.shortfall(active=str(group.at_once), consumers=str(group.running))
    return EffectiveValue(group.at_once, shortfall)


def _rate_for_backlog(queue: Backlog) -> EffectiveValue:
    """Return the consumers' rate, raised to the rate that keeps the queue from overflowing."""
    if not exceeds(queue.needed, queue.handled):
        return EffectiveValue(queue.handled)
    length = f"{queue.length:,.0f}"
    return EffectiveValue(queue.needed, gaps.QUEUE_IS_FULL.shortfall(topic=queue.topic, length=length))


def _reachable_rate(consumer: ConsumerRate) -> EffectiveValue:
    """Return the consumer's declared rate, or the lower rate that its concurrency allows, with the reason."""
    most = consumer.concurrency / consumer.time  # Little's law
    if most >= ROUNDING * consumer.rate:
        return EffectiveValue(consumer.rate)
    gap = gaps.RATE_BEYOND_CALLS if consumer.in_calls else gaps.RATE_BEYOND_CONCURRENCY
    shortfall = gap.shortfall(
        stated=format_quantity(consumer.rate, "rate"),
        slots=f"{consumer.concurrency:,.3g}",
        time=format_duration(consumer.time),
    )
    return EffectiveValue(most, shortfall)


def _admitted_rate(group: ConsumerGroup) -> EffectiveValue:
    if not exceeds(group.rate, group.admitted):
        return EffectiveValue(group.rate)
    admitted = format_quantity(group.admitted, "rate")
    return EffectiveValue(
        group.admitted, gaps.CONSUMERS_THROTTLED.shortfall(consumer=group.consumer, admitted=admitted)
    )


def _served_rate(service: SharedService) -> EffectiveValue:
    if not exceeds(service.rate, service.served):
        return EffectiveValue(service.rate)
    served = format_quantity(service.served, "rate")
    return EffectiveValue(service.served, gaps.SERVICE_TOO_SLOW.shortfall(consumer=service.consumer, served=served))


def _rate_in_sequence(work: ParallelWork) -> EffectiveValue:
    """Return the rate for one ordered key, whose messages can't be processed in parallel."""
    if ROUNDING * work.rate <= 1 / work.time:
        return EffectiveValue(work.rate)
    gap = gaps.BATCH_IN_ORDER if work.in_batches else gaps.THREADS_IN_ORDER
    return EffectiveValue(1 / work.time, gap.shortfall(time=format_duration(work.time)))


def _share_behind_cache(cache: CacheInFront) -> EffectiveValue:
    """Return the share of requests that still reach the datastore, because they miss or bypass the cache."""
    if not cache.of_reads:
        return EffectiveValue(1.0, gaps.CACHE_PASSES_WRITES.shortfall(cache=cache.cache))
    misses = cache.passing * (1 - cache.hit_ratio)
    bypassing = 1 - cache.passing
    if bypassing > misses:
        share = format_quantity(cache.passing, "fraction")
        return EffectiveValue(bypassing + misses, gaps.CACHE_BYPASSED.shortfall(share=share, cache=cache.cache))
    return EffectiveValue(bypassing + misses, gaps.CACHE_MISSES.shortfall(cache=cache.cache))


def _load_to_serve(limit: RateLimit) -> EffectiveValue:
    """Return the full peak load, with a shortfall if the rate limit would reject part of it."""
    if not exceeds(limit.peak, limit.admitted):
        return EffectiveValue(limit.peak)
    rejected = format_quantity(1 - limit.admitted / limit.peak, "fraction")
    return EffectiveValue(limit.peak, gaps.PEAK_REJECTED.shortfall(limiter=limit.limiter, refused=rejected))


def _load_that_arrives(load: StatedLoad) -> EffectiveValue:
    if not exceeds(load.sent, load.rate):
        return EffectiveValue(load.rate)
    shortfall = gaps.SENDERS_SEND_MORE.shortfall(
        component=load.component,
        field=load.field,
        stated=format_quantity(load.rate, "rate"),
        sent=format_quantity(load.sent, "rate"),
    )
    return EffectiveValue(load.sent, shortfall)
