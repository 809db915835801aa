"""Finds the limits of the busiest row, key, prefix or shard, from the share of the load that this unit gets.

A run at the highest load may miss these: there, an average partition is full too, or the limit is only advice.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Mapping
from functools import cache, partial

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.limits.key_ceilings import unit_uses
from archlint.analysis.load.partitions.hot_keys import hot_key
from archlint.analysis.usage.consumers import as_hot_partition, consumer_usage, has_hot_key
from archlint.analysis.usage.survivors import LARGEST_ZONE
from archlint.engine.running.subsumption import place_of
from archlint.plugin import show
from archlint.queries.bottlenecks.capacity_limit import CapacityLimit, LimitBuilder, Resource, keep_first
from archlint.queries.bottlenecks.of_checks import crossing_limit
from archlint.queries.bottlenecks.probes import JUST_ABOVE, Multiple, exposure, multiple_of
from archlint.queries.bottlenecks.sweep import Crossing, Sweep
from archlint.system.elements import Cache, Component, Consume, Datastore, Topic, given

_RESOURCES = {"LAW080": "hot partition", "LIM004": "partition rate"}


def limits_of_partitions(component: Component, sweep: Sweep, builder: LimitBuilder) -> dict[Resource, CapacityLimit]:
    """Return the capacity limit of each row, key, prefix or shard that a check reports once it saturates."""
    limits: dict[Resource, CapacityLimit] = {}
    if isinstance(component, Topic | Datastore | Cache):
        for crossing in _crossings(component, sweep):
            finding = crossing.raised.finding
            resource = _RESOURCES[crossing.raised.check.code]
            limit = crossing_limit(crossing, resource, sweep, builder)
            keep_first(limits, (place_of(finding.at), resource, finding.key), limit)
    return limits


def hot_partitions_without_a_zone(sweep: Sweep, builder: LimitBuilder) -> Iterator[CapacityLimit]:
    """Yield the limit of each consumer that has a hot key, and takes over partitions from a lost zone."""

    def use(consume: Consume, multiple: float) -> float:
        with sweep.growing.at(multiple) as analyses:
            return as_hot_partition(given(consumer_usage(consume, analyses.load, LARGEST_ZONE)), analyses.load).used

    for consume in (consume for system in sweep.today.systems.values() for consume in system.consumes):
        healthy = consumer_usage(consume, sweep.today.load, loss=None)
        after_loss = consumer_usage(consume, sweep.today.load, LARGEST_ZONE)
        if not healthy or not after_loss or not after_loss.peak:
            continue
        loses_some_capacity = 0 < after_loss.limit < healthy.limit
        is_last_consumer = after_loss.serving == 1  # it gets every message, whatever the keys
        if not loses_some_capacity or is_last_consumer or not has_hot_key(consume):
            continue
        if start := multiple_of(partial(use, consume), sweep.end):
            limit = builder.build(given(consume.topic), "partition_key.hottest", _RESOURCES["LAW080"], start, "LAW080")
            group = f"'{consume.consumer.label}', which keeps {show(after_loss.serving, 'consumers')}"
            note = f"The hot partition of '{limit.component}' is limited by {group}"
            yield replace(limit, used=use(consume, 1.0), note=note)


def repeated_hot_partitions(topic: Topic, limits: Mapping[Resource, CapacityLimit]) -> list[Resource]:
    """Return a topic's hot partition limits that are redundant, because a consumer limit is reached no later."""
    lowest_consumer_limit = math.inf
    for consume in topic.consumers:
        # If the busiest key is just one among many, the consumer's limit already includes it.
        if has_hot_key(consume):
            continue
        key = place_of(consume), "consumers", ""
        if key in limits:
            lowest_consumer_limit = min(lowest_consumer_limit, limits[key].at)
    if lowest_consumer_limit == math.inf or not hot_key(topic):
        return []
    redundant = []
    for key, limit in limits.items():
        place, resource, _ = key
        is_hot_partition = resource == _RESOURCES["LAW080"] and place == place_of(topic)
        if is_hot_partition and limit.at * JUST_ABOVE >= lowest_consumer_limit:
            redundant.append(key)
    return redundant


def _crossings(component: Component, sweep: Sweep) -> Iterator[Crossing]:
    """Yield the load multiple at which each row, key, prefix or shard saturates, with the finding that reports it."""

    def uses_in(analyses: Analyses) -> list[float]:
        return unit_uses(component, analyses.measures, analyses.surges.highest(component).factor)

    uses_at = cache(lambda multiple: sweep.read(multiple, uses_in))

    # `position` is the index of a row, key, prefix or shard in the list from `unit_uses`.
    def use(position: int, multiple: float) -> float:
        uses: list[float] = uses_at(multiple)
        return uses[position] if position < len(uses) else 0.0

    for position, used_today in enumerate(uses_at(1.0)):
        start = multiple_of(partial(use, position), sweep.end) if used_today else None
        if start is None or not start.by_load:
            continue
        yield from _reported_crossings(component, sweep, start, used_today, partial(use, position))


def _reported_crossings(
    component: Component, sweep: Sweep, start: Multiple, used_today: float, use_at: Callable[[float], float]
) -> Iterator[Crossing]:
    """Yield a crossing for each finding on the partition that saturates at the load multiple `start`.

    A finding is about that partition if it reports the same utilisation as `use_at` just above that multiple.
    """
    for code in _RESOURCES:
        probe = sweep.probe(code, component)
        for key, raised in probe.at(start.at * JUST_ABOVE).items():
            if math.isclose(exposure(raised), use_at(start.at * JUST_ABOVE), rel_tol=JUST_ABOVE - 1):
                raised_today = probe.at(1.0).get(key) if start.at < 1 else None
                yield Crossing(start, used_today, raised_today or raised, is_of_today=raised_today is not None)
