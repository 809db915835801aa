"""Finds limits that cannot be checked because one value isn't set, and the value that would fill each.

Questions and `headroom` both show these ceilings. Publishes without a share count with their default, as in the checks.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from typing import Literal

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.growing.open_writes import open_writes
from archlint.analysis.limits.figures import Figure
from archlint.analysis.limits.growth import WITH_LOAD
from archlint.analysis.limits.key_ceilings import KeyCeiling, key_ceilings
from archlint.analysis.limits.measures.units import KIB
from archlint.analysis.load.concurrency import default_concurrency
from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.load.consumers import (
    active_consumers,
    consumer_concurrency,
    least_rate_in_group,
    may_batch,
    parallelism,
)
from archlint.analysis.load.instances import estimated_rate, most_runs, replica_concurrency
from archlint.analysis.load.partition_keys import key_of
from archlint.analysis.load.partitions.busiest_units import busiest_unit
from archlint.analysis.load.partitions.hot_keys import is_spread_by_key, keys_of_unknown_spread, partitions_of
from archlint.analysis.load.partitions.key_data import lacks_largest_value, most_under_one_key, record_size
from archlint.analysis.load.rates.known_load import assumed_load
from archlint.analysis.load.topics.consumer_demand import must_handle
from archlint.analysis.technology import keeps_objects, mode_of
from archlint.analysis.timing.usual_times import usual_time
from archlint.analysis.usage.consumers import busiest_share, usage_while_up
from archlint.analysis.usage.survivors import LARGEST_ZONE
from archlint.analysis.values import Known
from archlint.system.elements import Cache, Component, Consume, Datastore, Element, Service, Topic, stated

Missing = Literal["key", "key alone", "largest", "share", "time", "rate", "size", "writes"]
"""What the threshold is: the share of the hottest key; without a load, what one key may have; the bytes of the
largest key; the share of requests that publish; the seconds of one message or request; the rate of one consumer; the
bytes of one message or item; the writes per second among calls without `access`."""

_UNIT_MEASURES = {
    "write_units": ("write", "payload", KIB),
    "hottest_key_write_units": ("write", "payload", KIB),
    "read_units": ("read", "response", 4 * KIB),
}
"""For each measure in capacity units: its access, the call's field for the size, and the bytes of a unit."""


class OpenCeiling(Struct, frozen=True):
    """A limit that `component` reaches if the unset `field` of the element `at` is beyond `threshold`.

    `load` is the component's load in `unit`, and `what` names that load. `limit` is what the component can take: in
    that unit, or as a number handled at once. `part` names what one key fills.
    """

    component: Component
    at: Element
    field: str
    missing: Missing
    threshold: float
    load: float
    limit: float
    what: str
    unit: str = "/s"
    part: str = "partition"
    is_of_consumers: bool = False


class OpenCeilings:
    """Finds the limits that depend on one unset field.

    With `zone_loss`, the share of requests that may publish is limited by the consumers that survive losing a zone.
    """

    def __init__(self, analyses: Analyses, *, zone_loss: bool = False) -> None:
        self._zone_loss = zone_loss
        self._stated = analyses
        self._load = assumed_load(analyses.load, for_each_message=True)
        self._assumed = analyses.under(self._load)
        self._measures = analyses.measures.under(self._assumed)

    def of(self, component: Component) -> Iterator[OpenCeiling]:
        """Yield the component's limits that can't be checked because one value isn't set.

        Dead letter queues and buckets without a load are left out.
        """
        is_idle = not self._load.at_least(component)
        if is_idle and (component in self._stated.dead_letters.topics or keeps_objects(component)):
            return
        if isinstance(component, Topic | Datastore | Cache):
            yield from self._hot_key_ceilings(component)
        if isinstance(component, Datastore):
            yield from self._largest_value_ceiling(component)
        if is_idle:
            return
        if isinstance(component, Datastore | Cache) and (writes := open_writes(component, self._measures)):
            yield OpenCeiling(
                component,
                at=writes.at,
                field=writes.field,
                missing="writes",
                threshold=writes.most,
                load=writes.rate,
                limit=writes.most,
                what="requests",
            )
        if isinstance(component, Topic):
            yield from self._publish_share_ceiling(component)
            yield from filter(None, (self._consumer_ceiling(consume, component) for consume in component.consumers))
            yield from self._message_size_ceiling(component)
        elif isinstance(component, Datastore):
            yield from self._item_size_ceiling(component)
        elif isinstance(component, Service):
            yield from self._service_time_ceiling(component)

    def _hot_key_ceilings(self, component: Component) -> Iterator[OpenCeiling]:
        """Yield, for each key with an unknown spread, the share of the hottest key that would fill a partition."""
        fields = keys_of_unknown_spread(component, of_writes=True)
        if not fields or not is_spread_by_key(component):
            return
        ceilings = list(key_ceilings(component, self._measures, self._assumed.surges.highest(component)))
        index_ceilings = [ceiling for ceiling in ceilings if ceiling.of_indexes]
        for field in fields:
            yield from _ceilings_of_key(component, field, ceilings if field == "partition_key" else index_ceilings)

    def _largest_value_ceiling(self, store: Datastore) -> Iterator[OpenCeiling]:
        """Yield how much data under one key would fill its partition or shard, if `partition_key.largest` is unset."""
        most = most_under_one_key(store)
        if most is None or most <= 0 or not lacks_largest_value(store, self._load):
            return
        size = stated(store.spec, "size") or 0.0
        threshold = most * key_of(store).split.value
        # No key can reach the threshold if the whole datastore is known to be smaller.
        if not 0 < size <= threshold:
            yield OpenCeiling(
                store,
                at=store,
                field="partition_key.largest",
                missing="largest",
                threshold=threshold,
                load=size,
                limit=most,
                what="data",
                unit="B",
            )

    def _publish_share_ceiling(self, topic: Topic) -> Iterator[OpenCeiling]:
        """Yield the share of requests that may publish before the topic is full, if that share isn't set."""
        rate_with_defaults = self._load.at_least(topic)
        stated_rate = self._stated.load.at_least(topic)
        if rate_with_defaults <= stated_rate:
            return
        max_rate = min(self._message_rate_limits(topic, rate_with_defaults), default=math.inf)
        publishes_without_share = self._load.assumed_for([topic])
        if publishes_without_share and stated_rate < max_rate < math.inf:
            # Scale the assumed share until the assumed messages use up the remaining capacity.
            assumed_share = self._load.shares[publishes_without_share[0]]
            share = assumed_share * (max_rate - stated_rate) / (rate_with_defaults - stated_rate)
            is_of_consumers = max_rate in self._consumer_rates(topic)
            yield OpenCeiling(
                topic,
                at=publishes_without_share[0],
                field="share",
                missing="share",
                threshold=share,
                load=rate_with_defaults,
                limit=max_rate,
                what="messages",
                is_of_consumers=is_of_consumers,
            )

    def _consumer_rates(self, topic: Topic) -> list[float]:
        """Return the messages per second that each consumer group can handle, after a zone loss if requested."""
        loss = LARGEST_ZONE if self._zone_loss else None
        groups = (usage_while_up(consume, self._load, loss) for consume in topic.consumers)
        return [group.limit for group in groups if group is not None]

    def _message_rate_limits(self, topic: Topic, rate: float) -> Iterator[float]:
        """Yield the messages per second at which each limit of the topic is reached.

        The limits of the broker count for all its topics together.
        """
        yield from self._consumer_rates(topic)
        broker_rate = sum(map(self._load.at_least, topic.broker.topics.values()))
        for component, total_rate in ((topic, rate), (topic.broker, broker_rate)):
            comparison = self._measures.compare(component)
            if comparison is None:
                continue
            for compared in (*comparison.compared, *comparison.mildest):
                limit = compared.bound.limit
                grows_with_load = limit.measure in WITH_LOAD
                is_only_benchmark = limit.kind == "tested"
                if grows_with_load and not is_only_benchmark and compared.exposure:
                    rate_at_limit = total_rate / compared.exposure
                    rate_of_other_topics = total_rate - rate
                    yield rate_at_limit - rate_of_other_topics

    def _consumer_ceiling(self, consume: Consume, topic: Topic) -> OpenCeiling | None:
        """Return the time per message, or the rate per instance, that the consumer needs to keep up.

        The time is given if the number of concurrent messages is known and there are no batches. Return None if the
        rate is already known, or the number of consumers is not.
        """
        count = active_consumers(consume)
        max_parallelism = parallelism(consume)
        active_count = count.value if isinstance(count, Known) else max_parallelism and max_parallelism.consumers
        if not active_count or isinstance(least_rate_in_group(consume), Known):
            return None
        # Consumers that catch up after the peak do not have to handle all of it.
        rate = must_handle(consume, self._load) or self._load.at_least(topic)
        concurrency = consumer_concurrency(consume)
        rate_of_busiest_consumer = rate * busiest_share(consume, active_count)
        if not concurrency or may_batch(consume):
            return OpenCeiling(
                topic,
                at=consume,
                field="per_instance",
                missing="rate",
                threshold=rate_of_busiest_consumer,
                load=rate,
                limit=active_count,
                what="messages",
            )
        at_once = active_count * concurrency
        return OpenCeiling(
            topic,
            at=consume,
            field="per_instance",
            missing="time",
            threshold=concurrency / rate_of_busiest_consumer,
            load=rate,
            limit=at_once,
            what="messages",
        )

    def _message_size_ceiling(self, topic: Topic) -> Iterator[OpenCeiling]:
        """Yield the message size that would fill the busiest partition, if no size is set."""
        count = partitions_of(topic)
        if (
            not count
            or mode_of(topic) == "on-demand"
            or topic.spec.message_size is not None
            or any(publish.spec.size for publish in topic.publishers)
        ):
            return
        rate = self._load.at_least(topic) * busiest_unit(topic, "shard").least
        bounds = self._measures.limits_on(topic, "partition_write_throughput")
        limits = [bound.usable for bound in bounds if bound.limit.kind != "tested"]
        if limits:
            yield OpenCeiling(
                topic,
                at=topic,
                field="message_size",
                missing="size",
                threshold=min(limits) / rate,
                load=rate,
                limit=min(limits),
                what="messages",
            )

    def _item_size_ceiling(self, store: Datastore) -> Iterator[OpenCeiling]:
        """Yield the smallest item size that would use up the datastore's read or write units, if no size is set."""
        comparison = self._measures.compare(store)
        if comparison is None:
            return
        ceilings: list[OpenCeiling] = []
        for compared in comparison.compared:
            measure = compared.bound.limit.measure
            if measure is not None and measure in _UNIT_MEASURES:
                ceilings += self._item_size_at_limit(store, measure, compared.measured, compared.bound.usable)
        if ceilings:
            yield min(ceilings, key=lambda ceiling: ceiling.threshold)

    def _item_size_at_limit(self, store: Datastore, measure: str, used: Figure, limit: float) -> Iterator[OpenCeiling]:
        """Yield the item size at which the `used` capacity units reach the limit, if that size isn't set."""
        access, size_field, bytes_per_unit = _UNIT_MEASURES[measure]
        calls = [call for call in calls_to(store) if call.access == access]
        if not calls:
            return
        sizes = [stated(call.spec, size_field) for call in calls]
        lacks_call_sizes = f"services.*.calls.{size_field}" in used.missing and not any(sizes)
        # A small request may still change a large item, and is charged for all of it.
        lacks_entry_size = all(sizes) and record_size(store) is None and access == "write"
        if not lacks_call_sizes and not lacks_entry_size:
            return

        rate = self._load.access_at_least(store, f"{access}s")
        assumes_one_key = "partition_key.hottest" in used.missing
        if assumes_one_key:
            requests = rate
        elif lacks_entry_size:
            units_per_request = math.ceil(min(sizes) / bytes_per_unit)
            requests = used.value / units_per_request
        else:
            requests = used.value  # a request of unknown size was counted as one unit

        if 0 < requests <= limit < math.inf:
            yield OpenCeiling(
                store,
                at=store if lacks_entry_size else calls[0],
                field="entry_size" if lacks_entry_size else size_field,
                missing="size",
                threshold=limit // requests * bytes_per_unit,
                load=rate,
                limit=limit,
                what=f"{access}s, all on one key" if assumes_one_key else f"{access}s",
            )

    def _service_time_ceiling(self, service: Service) -> Iterator[OpenCeiling]:
        """Yield the time per request that would fill all workers of the service, if no time or rate is known."""
        replicas = most_runs(service)
        if replicas is None or isinstance(estimated_rate(service), Known) or usual_time(service):
            return
        default = default_concurrency(service)
        concurrency = replicas * (replica_concurrency(service) or (default.value if default else 0))
        if concurrency and not self._load.only_consumes(service):
            rate = self._load.at_least(service)
            yield OpenCeiling(
                service,
                at=service,
                field="capacity.service_time",
                missing="time",
                threshold=concurrency / rate,
                load=rate,
                limit=concurrency,
                what="requests",
            )


def _ceilings_of_key(component: Component, key: str, ceilings: list[KeyCeiling]) -> Iterator[OpenCeiling]:
    """Yield the limit that a hot key reaches first or, if no load is known, the limit on a single key."""

    def as_open(ceiling: KeyCeiling, missing: Missing, threshold: float) -> OpenCeiling:
        field = f"{key}.hottest"
        return OpenCeiling(
            component,
            at=component,
            field=field,
            missing=missing,
            threshold=threshold,
            load=ceiling.load,
            limit=ceiling.limit,
            what=ceiling.what,
            unit=ceiling.unit,
            part=ceiling.part,
        )

    stated_key = key_of(component, key)
    even_share = 1 / stated_key.count if stated_key.count else 0.0
    loaded = []
    idle = []
    # A ceiling's share is the part of the load that one key value needs to reach it. A size limit that even an
    # average value reaches is left out, because a check reports it.
    for ceiling in ceilings:
        if not ceiling.load:
            idle.append(ceiling)
        elif ceiling.unit != "B" or ceiling.share > even_share:
            loaded.append(ceiling)
    if not loaded:
        if idle:
            yield as_open(idle[0], missing="key alone", threshold=idle[0].limit)
        return

    tightest = min(loaded, key=lambda ceiling: ceiling.share)
    if tightest.share > 0:  # otherwise even a uniform spread overloads it, which a check reports
        # A value may be hotter if it is split into parts, or if its index gets only some of the writes.
        share_of_writes = 1.0 if stated_key.share_of_writes is None else stated_key.share_of_writes
        max_share = tightest.share * stated_key.split.value / share_of_writes if share_of_writes else math.inf
        yield as_open(tightest, missing="key", threshold=max_share)
