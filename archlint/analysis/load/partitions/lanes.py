"""Finds each kind of load on a partitioned component, with the declared limit of one partition for it."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.load.consumers import active_consumers, lacks_time_of_key, pace_of, pace_of_key, rate_of_consumer
from archlint.analysis.load.instances import replication_factor
from archlint.analysis.load.partition_keys import HotKey, splits_by_range
from archlint.analysis.load.partitions.busiest_units import BusiestUnit, with_other_keys
from archlint.analysis.load.partitions.hot_keys import assumed_shards, hot_key, partitions_of
from archlint.analysis.load.plausibility import EffectiveValue, Partitions, believe
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.load.topics.consumer_demand import peak_for_consumer
from archlint.analysis.load.topics.inflow import TopicInflow
from archlint.analysis.load.topics.lag import seconds_of_allowed_lag
from archlint.analysis.protections.model import Shortfall
from archlint.analysis.technology import behaves, served_at
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Component, Consume, Topic, stated
lazy from archlint.analysis.formulas.skew import fullest_share

LaneAccess = Literal[
    "reads", "writes", "requests", "read units", "write units", "request units", "messages", "calls", "throughput"
]
"""What a lane counts. These are identifiers, and name its evidence in machine formats."""


class Lane(Struct, frozen=True):
    """One kind of load on a partitioned component, and its per-partition `limit`, both in `unit`.

    `field` is where the limit is set. If the limit is a consumer's throughput, `consumer` names the service, `consume`
    is its entry and `consumers` is the number of active consumers. With `is_of_key`, the limit applies per key.
    `shortfall` explains why a higher declared limit was overridden.

    `what` is display text, so branch on `access` instead. `surge` is the kind of surge included in the load, if any.
    """

    what: str
    load: float
    limit: float
    unit: str
    field: str
    assumes: str = ""
    consumer: str = ""
    consume: Consume | None = None
    consumers: int | None = None
    is_of_key: bool = False
    shortfall: Shortfall | None = None
    access: LaneAccess = "requests"
    surge: str = ""

    @property
    def is_of_writes(self) -> bool:
        """Return whether the load is that of writes, as requests or as capacity units."""
        return self.access in ("writes", "write units")

    def rises_by(self, factor: float) -> bool:
        """Return whether a surge by this factor raises the load that the partition must take at once."""
        # Messages can wait for their consumer.
        return factor > 1 and not self.consumer

    def in_surge(self, factor: float, name: str = "surge") -> Lane:
        """Return the lane with its load multiplied by a surge; unchanged if messages can wait."""
        if not self.rises_by(factor):
            return self
        return replace(self, what=f"{self.what} in a {name}", load=self.load * factor, surge=name)

    def of_partition(self, hottest: float, partitions: int) -> float:
        """Return the load on the partition of the hottest key: that key, and an even part of the others."""
        return self.load * with_other_keys(hottest, None if self.is_of_key else partitions)

    def busiest(self, key: HotKey | None, partitions: int | None) -> BusiestUnit:
        """Return the unit that this limit applies to: the hot key alone, or its partition."""
        if self.is_of_key or not partitions:
            return BusiestUnit("key", key)
        if partitions <= 1:
            return BusiestUnit("shard", key, count=1)
        # Several invocations of a function can share a shard, so there may be more active consumers than partitions.
        return BusiestUnit("shard", key, count=max(partitions, self.consumers or 0))

    def parts(self, partitions: int) -> EffectiveValue:
        """Return how many partitions, or consumers if there are fewer, share the load of the other keys."""
        return believe(Partitions(partitions, self.consumers))


def lanes_of(component: Component, load: Load) -> tuple[list[Lane], tuple[str, ...]]:
    """Return each kind of load with a known limit per partition, and the fields missing for the other kinds."""
    if isinstance(component, Topic):
        return _lanes_of_topic(component, load)
    lanes = list[Lane]()
    missing = list[str]()
    count = partitions_of(component) or _groups_of_nodes(component)
    assumes = assumed_shards(component)
    accesses: tuple[Literal["reads", "writes"], ...] = ("reads", "writes")
    for access in accesses:
        rate = load.reads(component) if access == "reads" else load.writes(component)
        capacity = stated(component.spec, f"capacity.{access}")
        if capacity is None:
            capacity = stated(served_at(component).spec, f"capacity.{access}")
        known_rate = rate.value if isinstance(rate, Known) else load.access_at_least(component, access)
        if capacity:
            lanes.append(Lane(access, known_rate, capacity / count, "/s", f"capacity.{access}", assumes, access=access))
        elif capacity is None and (known_rate or isinstance(rate, Unknown)):
            missing.append(f"capacity.{access}")
        if isinstance(rate, Unknown):
            missing.extend(rate.fields)
    # Requests that may be reads or writes are compared with the higher of the two limits.
    if used_share := load.use_without_access(component):
        highest_limit = max(lane.limit for lane in lanes)
        requests = used_share * highest_limit * count
        lanes.append(Lane("requests", requests, highest_limit, "/s", "capacity.reads", access="requests"))
    return lanes, tuple(missing)


def _groups_of_nodes(store: Component) -> int:
    """Return how many replica groups share a range-partitioned datastore's capacity, or 1 for other datastores."""
    nodes = stated(store.spec, "nodes")
    if not nodes or not splits_by_range(store) or behaves(store, "has-one-leader"):
        return 1
    usual_copies = 3 if behaves(store, "elects-by-majority") else 1
    return max(1, int(nodes // (replication_factor(store) or usual_copies)))


def _lanes_of_topic(topic: Topic, load: Load) -> tuple[list[Lane], tuple[str, ...]]:
    """Return the limits of one partition (each consumer's pace, the broker's throughput), and missing fields."""
    total = load.of_topic(topic)
    rate = load.at_least(topic)
    missing = total.fields if isinstance(total, Unknown) else ()
    if missing and not rate:
        return [], missing
    lanes = [lane for consume in topic.consumers for lane in _consumer_lanes(consume, topic, load)]
    if any(isinstance(rate_of_consumer(consume), Unknown) for consume in topic.consumers):
        missing += ("consumes.per_instance",)
    if any(map(lacks_time_of_key, topic.consumers)):
        missing += ("consumes.processing.mean",)
    if (throughput := stated_throughput(topic, load)) and throughput.load:
        lanes.append(throughput)
    if not lanes and not missing:
        missing = ("brokers.*.capacity.partition_throughput",)
    return [lane for lane in lanes if lane.limit], missing


def stated_throughput(topic: Topic, load: Load) -> Lane | None:
    """Return the topic's incoming bytes per second as a lane, if its broker sets a per-partition throughput."""
    field = "capacity.partition_throughput"
    limit = stated(topic.broker.spec, field)
    if limit is None:
        return None
    return Lane("throughput", TopicInflow(load, topic).bytes, limit, "B/s", field, access="throughput")


def _consumer_lanes(consume: Consume, topic: Topic, load: Load) -> Iterator[Lane]:
    """Yield a consumer's throughput limits: per ordered key if that is lower, and per partition."""
    count = active_consumers(consume)
    # The key comes first: if both limits are equal, its order is the better explanation.
    for throughput, is_of_key in ((pace_of_key(consume), True), (pace_of(consume), False)):
        for pace in throughput.readings if throughput is not None else ():
            yield Lane(
                what="messages",
                access="messages",
                load=peak_for_consumer(topic, load, seconds_of_allowed_lag(consume)),
                limit=pace.rate,
                unit="/s",
                field="consumes.per_instance",
                assumes=pace.assumes,
                consumer=consume.consumer.label,
                consume=consume,
                consumers=count.value if isinstance(count, Known) else None,
                is_of_key=is_of_key,
                shortfall=pace.shortfall,
            )


def share_of_fullest(component: Component, keys: float, partitions: int) -> float:
    """Return the busiest partition's load share when `keys` equally busy keys are hashed over `partitions`."""
    key = hot_key(component, of_writes=False)
    return max(fullest_share(keys, partitions), 0.0 if key is None or key.is_least else key.share)
