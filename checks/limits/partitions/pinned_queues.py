"""Detects queues that overload the one node or shard that serves them, although the cluster has spare capacity."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.partitions.hot_keys import hot_key, is_split_somehow
from archlint.analysis.load.partitions.lanes import Lane
from archlint.analysis.load.partitions.pinned_queues import Cluster, cluster_of, declared_lanes, rate_field, spread_of
from archlint.analysis.load.topics.inflow import TopicInflow
from archlint.analysis.technology import limits_in_plan
from archlint.checks.limits.partitions.overloads import NEAR, PinnedQueue
from archlint.plugin import Component, Topic, Unknown, stated


def pinned_queue(topic: Topic, server: Component, analyses: Analyses) -> PinnedQueue | None:
    """Return the worst overload of the node that serves the topic's busiest queue, or None if it has headroom."""
    cluster = cluster_of(topic, server)
    overloads = [_overload(topic, cluster, lane, analyses) for lane in declared_lanes(topic, cluster, analyses.load)]
    has_capacity = stated(server.spec, rate_field(server)) is not None
    if not has_capacity and cluster.count != 1:
        overloads += _beyond_benchmarks(topic, cluster, analyses)
    worst = max(filter(None, overloads), key=lambda overload: (overload.is_proven, overload.exposure), default=None)
    if worst is None and has_capacity and cluster.count is None:
        raise Unknown(f"{server.path[0]}.*.{cluster.noun}s")
    return worst


def _beyond_benchmarks(topic: Topic, cluster: Cluster, analyses: Analyses) -> Iterator[PinnedQueue]:
    """Yield the overloads of one queue by the catalogue's rate for one key."""
    for limit in limits_in_plan(cluster.server, "hottest_key_rate"):
        load = analyses.load.at_least(topic)
        lane = Lane("messages", load, limit.amount, "/s", field="", is_of_key=True, access="messages")
        if overload := _overload(topic, cluster, lane, analyses):
            yield replace(overload, is_firm=False, benchmark=limit)


def _overload(topic: Topic, cluster: Cluster, lane: Lane, analyses: Analyses) -> PinnedQueue | None:
    """Return the overload if this kind of load exceeds the limit at peak or in a surge, or comes close at peak."""
    rise = analyses.surges.highest(topic)
    nodes = cluster.count or 1
    # A single node is as full as its cluster, and LAW130 reports that.
    if not lane.load or (nodes == 1 and not lane.is_of_key):
        return None
    if not exceeds(lane.load * rise.factor, NEAR * lane.limit):
        return None
    spread, assumes = spread_of(topic)
    if not lane.is_of_key and not spread.is_uneven(nodes):
        return None

    key = hot_key(topic)
    # Replicas do a part of the work, so a cluster's capacity may be spread over fewer groups than it has nodes.
    most_for_one_queue = lane.limit if lane.is_of_key else lane.limit * min(cluster.copies, nodes)
    assumptions = [assumes, "" if key is None else key.assumes, "" if lane.is_of_key else cluster.assumes]
    if most_for_one_queue > lane.limit and not exceeds(lane.load * spread.least, most_for_one_queue):
        assumptions.append(f"`{lane.field}` was measured with the load spread over all {nodes:,} nodes")
    has_exact_load = lane.access == "messages" or TopicInflow(analyses.load, topic).certain
    at_peak = PinnedQueue(
        component=topic,
        demand=lane.load * (spread.busiest_queue if lane.is_of_key else spread.busiest_node(nodes)),
        limit=lane.limit,
        is_certain=has_exact_load and not any(assumptions),
        may_be_split=is_split_somehow(topic),
        lane=lane,
        cluster=cluster,
        spread=spread,
        assumptions=tuple(filter(None, assumptions)),
    )
    if not at_peak.fits:
        return at_peak
    in_surge = replace(at_peak, demand=at_peak.demand * rise.factor, lane=lane.in_surge(*rise), rise=rise)
    if not in_surge.fits:
        return in_surge
    return at_peak if exceeds(at_peak.exposure, NEAR) else None
