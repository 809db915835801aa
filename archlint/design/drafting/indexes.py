"""Drafts the search index of a design: a copy of the store that a worker keeps up to date."""

from __future__ import annotations

import math

from archlint.design.assumed import Assumed
from archlint.design.drafting.fields import (
    DATA_TEAM,
    MEASURE,
    Fields,
    growth_field,
    mark_if_assumed,
    mean_value,
    owner,
    size_fields,
    timeout_of,
)
from archlint.design.plan import Plan
from archlint.design.quantities import exact, written
from archlint.design.sizing import StoreSize, ceil_to_multiple
from archlint.design.storage import INDEX_LAG, search_latency

MAX_SHARD_BYTES = 30e9
"""The size limit of a shard if the latency of searches matters (Amazon OpenSearch Service Lens)."""
_NO_RETRIES = {"deadline": "propagated", "retries": "none", "idempotency": "natural"}


def index(plan: Plan, size: StoreSize) -> Fields:
    """Return the manifest fields of the search index."""
    load = plan.load
    latency = search_latency(plan.load)
    search = plan.cloud.search
    assert size.machine is not None
    capacity = {"reads": written(size.reads, "rate"), "writes": written(size.writes, "rate")}
    times = {"mean": latency.mean, "p99": latency.p99, "p999": latency.at(0.001)}
    return {
        "description": search.name + (", one in each region" if plan.layout.is_multi_region else ""),
        "owner": owner(plan, DATA_TEAM),
        "tier": "critical",
        "technology": search.technology,
        "model": "search",
        "nodes": size.nodes,
        "shards": ceil_to_multiple(
            max(2, load.indexed * load.yearly_growth_factor / MAX_SHARD_BYTES),
            ceil_to_multiple(size.nodes / size.copies),
        ),
        "zones": plan.layout.zones_for_nodes(size.nodes),
        "settings": {"instance_type": size.machine.item},
        "disk": {"size": written(size.disk, "bytes"), "alert_at": "75%"},
        "capacity": Assumed(capacity, "based on `search_time` and `archlint catalog capacities`"),
        "consistency": "eventual",
        "on_partition": "serve",
        **_replication_fields(plan, size),
        "failover": Assumed({"automatic": True, "fencing": True, "time": "10s"}, MEASURE),
        "size": mark_if_assumed(plan, exact(load.indexed, "bytes"), "indexed"),
        **growth_field(plan, load.indexed, "indexed"),
        "latency": Assumed({name: written(time, "duration") for name, time in times.items()}, latency.source),
        "load": {"reads_mean": mean_value(plan, load.searches), "writes_mean": mean_value(plan, load.writes)},
    }


def _replication_fields(plan: Plan, size: StoreSize) -> Fields:
    if not plan.layout.is_multi_region:
        return {"replication": {"mode": "sync", "factor": size.copies}}
    # Each region has a cluster of its own, in which the higher version of a record wins.
    return {"replication": {"mode": "multi-leader", "factor": size.copies}, "conflict_resolution": "application"}


def projections(plan: Plan) -> Fields:
    """Return the manifest's `projections` section: the one that fills the search index, or nothing."""
    if plan.index is None or plan.worker is None:
        return {}
    projection = {
        "from": "log/changes",
        "to": "search-index",
        "lag_p99": Assumed(written(INDEX_LAG, "duration"), "1s in the queue plus 1s for the index refresh"),
        "max_lag": "10m",
    }
    return {"searchable": projection}


def concurrent_searches(plan: Plan) -> int:
    """Return the most searches that one instance waits for at the same time."""
    load = plan.load
    rate = plan.service.each * load.searches / load.peak
    # Three times the mean number in flight (Little's law), plus a margin.
    return 4 + math.ceil(3 * rate * search_latency(load).mean) if rate else 0


def search_call(plan: Plan) -> Fields:
    """Return the manifest fields of the API's call that reads the search index."""
    return {
        "to": "search-index",
        "in": ["search"],
        "access": "read",
        "timeout": written(timeout_of(search_latency(plan.load)), "duration"),
        **_NO_RETRIES,
        "max_staleness": "10m",
        "bulkhead": {"max_concurrent": concurrent_searches(plan)},
        **({"fallback": {"use": "degrade"}} if "GracefulDegradation" in plan.load.needs else {}),
        **size_fields(plan, "read"),
    }


def index_call(plan: Plan, concurrency: int) -> Fields:
    """Return the manifest fields of the worker's call that writes to the search index."""
    timeout = written(timeout_of(search_latency(plan.load)), "duration")
    call = {"to": "search-index", "access": "write", "per_request": 1, "timeout": timeout, **_NO_RETRIES}
    return call | {"bulkhead": {"max_concurrent": concurrency}} | size_fields(plan, "write")
