"""Finds partitions that fit today but will fill up with growth, where no catalogue measure covers them."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.limits.forecasts import Forecast, forecast_for
from archlint.analysis.limits.growth import SOON, Growth, growth_of
from archlint.analysis.limits.key_ceilings import DocumentedLane, lanes_of_keys
from archlint.analysis.load.partition_keys import HotKey
from archlint.analysis.load.partitions.hot_keys import hot_key, partitions_of
from archlint.analysis.load.partitions.key_data import largest_shard
from archlint.analysis.load.partitions.lanes import Lane
from archlint.analysis.load.topics.consumer_demand import must_handle
from archlint.analysis.technology import runs_on_one_of
from archlint.analysis.usage.consumers import has_hot_key
from archlint.checks.findings.forecast_evidence import forecast_evidence
from archlint.checks.fixes.shard_counts import round_shard_count
from archlint.checks.limits.partitions.overloads import NEAR
from archlint.checks.limits.partitions.sizes import ELASTICSEARCH, OPENSEARCH, recommended_shard_size
from archlint.common.phrases import upper_first
from archlint.fix import manual_step
from archlint.plugin import Component, Datastore, Evidence, Finding, Remedy, Topic, edit, given, show, stated


class GrowingPartition(Struct, frozen=True, kw_only=True):
    """The busiest partition's `demand` today and its `limit`, in `unit`. `key` is its hot key, if that decides."""

    component: Component
    demand: float
    limit: float
    unit: str
    growth: Growth
    key: HotKey | None = None
    assumes: str = ""
    is_sustained: bool = False

    @property
    def months(self) -> float:
        """Return the months until the partition is full."""
        return self.growth.months_to(self.limit / self.demand)


def growing_partition_finding(component: Component, analyses: Analyses, horizon: float) -> Finding | None:
    """Return the finding about the partition that is full first, if that is within `horizon` months."""
    partitions = [*_loaded_partitions(component, analyses), *_search_shards(component, analyses)]
    if any(exceeds(partition.demand, partition.limit) for partition in partitions):
        return None  # already overloaded, which other checks report
    first = min(partitions, key=lambda partition: partition.months, default=None)
    if first is None:
        return None
    forecast = forecast_for(component, first.months, analyses.today)
    return _finding(first, forecast, horizon) if forecast.is_within(horizon) else None


def _loaded_partitions(component: Component, analyses: Analyses) -> Iterator[GrowingPartition]:
    """Yield the busiest partition under each kind of load ("lane"), if the component's request rate is growing."""
    growth = growth_of(component, "request_rate")
    if not isinstance(growth, Growth):
        return
    count = partitions_of(component)
    for lane in lanes_of_keys(component, analyses.measures):
        # Readers of a topic see the keys that were written to it.
        uses_write_key = lane.access != "reads" or isinstance(component, Topic)
        key = hot_key(component, of_writes=uses_write_key)
        if not lane.load or not _is_left_to_this_check(lane, key):
            continue

        # Divide by partitions, not by today's consumers: those can be added, up to one for each partition.
        busiest = lane.busiest(key, count)
        total_demand = lane.load
        if lane.consume is not None and not has_hot_key(lane.consume):
            # The queue can absorb peaks, so use the rate that consumers must sustain, as LAW133 does.
            total_demand = must_handle(lane.consume, analyses.load)
        demand = busiest.share * total_demand
        # Blame the key if it makes up more than half of its partition's load.
        is_hot = exceeds(busiest.of_key, busiest.share / 2)
        if demand:
            yield GrowingPartition(
                component=component,
                demand=demand,
                limit=lane.limit,
                unit=lane.unit,
                growth=growth,
                key=key if is_hot else None,
                assumes=lane.assumes,
                is_sustained=exceeds(lane.load, total_demand),
            )


def _is_left_to_this_check(lane: Lane, key: HotKey | None) -> bool:
    """Return whether growth towards this partition limit is checked here, rather than by the general limit checks.

    A documented limit is checked here only if it is per node and there is a hot key.
    """
    if isinstance(lane, DocumentedLane):
        return lane.is_of_node and key is not None
    # Without a hot key, a store's overall capacity isn't a partition problem.
    return key is not None or not lane.field.startswith(("capacity.reads", "capacity.writes"))


def _search_shards(store: Component, analyses: Analyses) -> Iterator[GrowingPartition]:
    """Yield the largest shard of a search cluster whose data grows."""
    if not isinstance(store, Datastore) or not runs_on_one_of(store, ELASTICSEARCH | OPENSEARCH):
        return
    growth = growth_of(store, "database_size")
    if isinstance(growth, Growth) and stated(store.spec, "shards"):
        shard = largest_shard(store, analyses.load)
        yield GrowingPartition(
            component=store,
            demand=stated(store.spec, "size") * shard.share,
            limit=recommended_shard_size(store, analyses),
            unit="B",
            growth=growth,
            key=shard.key if shard.is_by_key else None,
            assumes="" if shard.key is None else shard.key.assumes,
        )


def _finding(partition: GrowingPartition, forecast: Forecast, horizon: float) -> Finding:
    name = partition.component.label
    growth = partition.growth
    monthly = show(growth.rate, "fraction") if growth.compound else show(growth.rate * partition.demand, partition.unit)
    exposure = partition.demand / partition.limit * growth.factor_after(forecast.months_passed + horizon)
    has_load = "has a sustained load of" if partition.is_sustained else "has a load of"
    limit = f"its {show(partition.limit, partition.unit)} limit"
    field = "partitions" if isinstance(partition.component, Topic) else "shards"
    return Finding(
        at=partition.component,
        field=field if partition.key is None else partition.key.place,
        message=(
            f"The busiest partition of '{name}' {'holds' if partition.unit == 'B' else has_load} "
            f"{show(partition.demand, partition.unit)}{forecast.as_of}, growing by {monthly} per month. "
            f"It {forecast.reaches(limit)}"
        ),
        summary=f"'{name}' {forecast.reaches('a partition limit')}",
        exposure=exposure,
        evidence=(
            Evidence("busiest partition", partition.demand, partition.unit),
            Evidence("limit of a partition", partition.limit, partition.unit),
            Evidence("growth a month", growth.rate, "fraction"),
            forecast_evidence("months until reached", forecast.months, forecast),
            forecast_evidence("reached", given(forecast.month), forecast),
        ),
        remedy=_remedy(partition, field, upper_first(forecast.deadline), exposure),
        assumes=partition.assumes,
        key="partition",
        when=0 if forecast.months > SOON else None,  # a distant date ranks last
    )


def _remedy(partition: GrowingPartition, field: str, deadline: str, exposure: float) -> Remedy:
    component = partition.component
    if partition.key is not None:
        advice = f"{deadline}, use a more granular key (`partition_key`). More partitions won't help a single key."
        return manual_step(advice, changes="partition_key.name")
    count = partitions_of(component) or 1
    if hot_key(component) is not None or (isinstance(component, Datastore) and partition.unit != "B"):
        return f"{deadline}, add `{field}` and matching capacity, and use a key that spreads load across them."
    return f"{deadline}, raise `{field}` to " + edit(field, round_shard_count(component, count * exposure / NEAR)) + "."
