"""Says how a design provides a required capability, or why it does not."""

from __future__ import annotations

from collections.abc import Mapping

from archlint.common.phrases import counted
from archlint.design.plan import LAG, Plan
from archlint.design.quantities import written
from archlint.design.storage import INDEX_LAG, TTL, search_latency
from archlint.design.workload import FRESH_NEEDS, QUEUE_NEEDS, STRONG_NEEDS

MEANS: Mapping[str, str] = {
    "LinearizableWrite": "leader serves reads and writes",
    "SerializableTransaction": "serializable isolation",
    **dict.fromkeys(FRESH_NEEDS, "no reads from lagging replicas"),
    "BoundedStaleness": "replica lag is within the bound",
    "EventualConsistency": "every replica gets every write",
    "PerKeyOrder": "the queue is ordered per key",
    "TotalOrder": "a single global commit order",
    "DurableWrite": "acknowledged after it is stored",
    "ExactlyOnceEffect": "idempotency keys, deduplication",
    "AtLeastOnceDelivery": "delivered until acknowledged",
    "AtMostOnceDelivery": "no redelivery",
    "SubMillisecondRead": "all data is in memory",
    "PredictableTail": "p99 is below 10x the median",
    "ElasticScale": "scales to 10x the writes",
    "HighAvailability": "the SLO is at least 99.9%",
    "FaultTolerance": "enough replicas per component",
    "GracefulDegradation": "reads have a degraded fallback",
    "HorizontalScale": "the datastore is sharded by key",
    "ElasticCapacity": "instances autoscale",
    "MultiTenancy": "per-tenant quotas",
    "FullAuditTrail": "every change is archived",
    "RealTimeMetrics": "4 signals, alerts within 10s",
    "DistributedTracing": "monitoring includes traces",
}
IN_CODE: Mapping[str, tuple[str, str]] = {
    "Confidentiality": ("TLS, encrypted disks, tokens", "no account can read another account's records"),
    "Integrity": ("TLS, checksums on all data", "a record with 1 changed byte is rejected"),
    "Authenticity": ("TLS, signed tokens", "a request without a valid token is rejected"),
    "NonRepudiation": ("tokens, a locked archive", "each archived change is signed by the user who made it"),
    "ConstantTime": ("records are looked up by key", "requests take at most 1.2x as long with 10x the data"),
}
"""Capabilities that no design provides alone: the part that the design gives, and what the code must show."""


def how_provided(plan: Plan, capability: str) -> str:
    """Return a few words on how the plan provides a capability."""
    if capability in FRESH_NEEDS and plan.choice.from_replicas:
        return "reads wait for replica catch-up"
    if capability in FRESH_NEEDS and plan.choice.has_home_regions:
        return "served by the home region"
    if capability in MEANS:
        return MEANS[capability]
    provided_by_design, _ = IN_CODE[capability]  # the rest is up to the application's code
    return provided_by_design


def why_not_provided(plan: Plan, capability: str) -> str | None:
    """Return why the plan does not provide a capability, with the deciding number, or None if it does."""
    return _consistency_gap(plan, capability) or _ordering_gap(plan, capability) or _quality_gap(plan, capability)


def _consistency_gap(plan: Plan, capability: str) -> str | None:
    """Return why the plan does not provide a capability of consistency, or None if it does or this is not one."""
    choice = plan.choice
    max_age, reported_age = 0.0, 0.0  # of the data that a read returns, in seconds
    if choice.cached:
        max_age = TTL + 300 + LAG  # the TTL has 5m of jitter
        reported_age = TTL
    elif choice.from_replicas or choice.replicates_async:
        max_age, reported_age = LAG, LAG
    stale = f"reads may be {written(reported_age, 'duration')} stale"
    if capability in STRONG_NEEDS and not choice.is_strong:
        return f"{stale}, but must see the latest write" if max_age else "resolves conflicts by last-write-wins"
    if capability in FRESH_NEEDS and max_age and not choice.is_strong:
        # A replica can wait until it has the last position that a session has seen; a cache cannot.
        can_wait = choice.reads == "replicas"
        reads_at_home = choice.has_home_regions and not choice.cached and capability != "CausalOrder"
        if not can_wait and not reads_at_home:
            return f"{stale}, but must see the latest write"
    if capability == "BoundedStaleness":
        allowed_age = plan.asked.parameter_of(capability) or 0
        if not choice.is_strong and max_age > allowed_age:
            return stale
        if plan.index and allowed_age < INDEX_LAG:
            return f"search results may lag by {written(INDEX_LAG, 'duration')}"
    if capability == "CausalOrder" and plan.index:
        return f"searches may see changes from the last {written(INDEX_LAG, 'duration')} out of order"
    if capability == "SerializableTransaction" and choice.store.model != "relational":
        return "only supports key lookups, with no transactions across queries"
    return None


def _ordering_gap(plan: Plan, capability: str) -> str | None:
    """Return why the plan does not provide TotalOrder or AtMostOnceDelivery, or None in all other cases."""
    if capability == "AtMostOnceDelivery" and (plan.load.needs & QUEUE_NEEDS or plan.retrier or plan.index):
        return "its queue delivers a message up to 5 times to avoid losing it"
    if capability != "TotalOrder":
        return None
    if plan.store.shards > 1 or plan.choice.store.is_managed_table or (plan.choice.broker and not plan.log):
        return "has several partitions, and only keeps order within each"
    rate = plan.load.writes * plan.load.sizing_factor
    partition = plan.load.partition_throughput / plan.load.record_size
    if plan.worker is not None and rate > (capacity := min(partition, plan.worker.each)):
        return f"1 partition and its consumer handle {written(capacity, 'rate')}, but need {written(rate, 'rate')}"
    return None


def _quality_gap(plan: Plan, capability: str) -> str | None:
    """Return why the plan misses a capability of latency, scale or fault tolerance, or None in all other cases."""
    store = plan.choice.store
    load = plan.load
    one_writer = store.has_leader and plan.store.shards == 1
    if capability == "SubMillisecondRead" and plan.read.p99 >= 0.001:
        return f"p99 read latency is {written(plan.read.p99, 'duration')}"
    if capability == "SubMillisecondRead" and load.searches:
        return f"p99 search latency is {written(search_latency(load).p99, 'duration')}"
    if capability == "ConstantTime" and store.model == "time-series":
        return "scanning 10x the data takes 10x as long"
    if capability == "PredictableTail" and plan.p99 >= 9.9 * plan.p50:
        return f"its p99 is {plan.p99 / plan.p50:.0f}x its median"
    if capability == "ElasticScale" and one_writer and 10 * load.store_writes > 0.99 * plan.store.writes:
        return f"all writes go to 1 node, which handles at most {written(plan.store.writes, 'rate')}"
    if capability == "FaultTolerance" and store.lacks_same_zone_standby and len(plan.layout.all_zones) == 1:
        return "has no standby in a single-zone deployment"
    if capability == "FaultTolerance" and load.faults > 1 and (store.lacks_same_zone_standby or not store.machines):
        return f"survives 1 failure, not {counted(load.faults, 'failure')}"
    return None
