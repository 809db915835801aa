"""Says how a design provides a required capability, or why it does not."""

from __future__ import annotations

from collections.abc import Mapping

from archlint.decision.plan import LAG, Plan
from archlint.decision.quantities import written
from archlint.decision.storage import INDEX_LAG, TTL, search_latency
from archlint.decision.workload import FRESH_NEEDS, QUEUE_NEEDS, STRONG_NEEDS
from archlint.phrases import counted

MEANS: Mapping[str, str] = {
    "LinearizableWrite": "reads and writes ask the leader",
    "SerializableTransaction": "isolation is serializable",
    **dict.fromkeys(FRESH_NEEDS, "no read asks a copy that lags"),
    "BoundedStaleness": "no copy lags longer",
    "EventualConsistency": "every copy gets every write",
    "PerKeyOrder": "the queue keeps order by key",
    "TotalOrder": "one order of all commits",
    "DurableWrite": "acknowledged after it is stored",
    "ExactlyOnceEffect": "idempotency keys, deduplication",
    "AtLeastOnceDelivery": "delivered until acknowledged",
    "AtMostOnceDelivery": "nothing is sent again",
    "SubMillisecondRead": "all data is in memory",
    "PredictableTail": "p99 is below 10 x the median",
    "ElasticScale": "can grow to 10 x the writes",
    "HighAvailability": "the objective is 99.9% or more",
    "FaultTolerance": "enough copies of each part",
    "GracefulDegradation": "reads have a reduced answer",
    "HorizontalScale": "the store is split by key",
    "ElasticCapacity": "instances follow the load",
    "MultiTenancy": "a quota for each tenant",
    "FullAuditTrail": "every change goes to an archive",
    "RealTimeMetrics": "4 signals, alerts within 10s",
    "DistributedTracing": "traces are among the signals",
}
IN_CODE: Mapping[str, tuple[str, str]] = {
    "Confidentiality": ("TLS, encrypted disks, tokens", "no account reads the records of another"),
    "Integrity": ("TLS, checksums on all data", "a record with 1 changed byte is refused"),
    "Authenticity": ("TLS, signed tokens", "a request without a valid token is refused"),
    "NonRepudiation": ("tokens, a locked archive", "each archived change has the signature of its user"),
    "ConstantTime": ("records are found by key", "10 times the data take at most 1.2 times as long"),
}
"""Capabilities that no design provides alone: the part that the design gives, and what the code must show."""


def how_provided(plan: Plan, capability: str) -> str:
    """Return a few words on how the plan provides a capability."""
    if capability in FRESH_NEEDS and plan.choice.from_replicas:
        return "replicas wait for the session"
    if capability in FRESH_NEEDS and plan.choice.homed:
        return "the home region answers"
    return MEANS.get(capability) or IN_CODE[capability][0]


def why_not_provided(plan: Plan, capability: str) -> str | None:
    """Return why the plan does not provide a capability, with the deciding figure, or None if it does."""
    return _consistency_gap(plan, capability) or _ordering_gap(plan, capability) or _quality_gap(plan, capability)


def _consistency_gap(plan: Plan, capability: str) -> str | None:
    """Return why the plan does not provide a capability of consistency, or None if it does or this is not one."""
    choice = plan.choice
    age = TTL + 300 + LAG if choice.cached else LAG if choice.from_replicas or choice.copies_later else 0.0
    stale = f"a read may be {written(TTL if age > LAG else age, 'duration')} old"
    if capability in STRONG_NEEDS and not choice.is_strong:
        return f"{stale}, and must see the last write" if age else "of 2 concurrent writes, the later clock wins"
    # A replica can wait until it has the last position that a session has seen; a cache cannot.
    at_home = choice.homed and not choice.cached and capability != "CausalOrder"
    if capability in FRESH_NEEDS and age and not choice.is_strong and choice.reads != "replicas" and not at_home:
        return f"{stale}, and must see the last write"
    if capability == "BoundedStaleness" and not choice.is_strong and age > (plan.asked.figure_of(capability) or 0):
        return stale
    if capability == "BoundedStaleness" and plan.index and (plan.asked.figure_of(capability) or 0) < INDEX_LAG:
        return f"a search may be {written(INDEX_LAG, 'duration')} behind"
    if capability == "CausalOrder" and plan.index:
        return f"searches see the changes of {written(INDEX_LAG, 'duration')} in any order"
    if capability == "SerializableTransaction" and choice.store.model != "relational":
        return "finds a record by 1 key; no transactions over queries"
    return None


def _ordering_gap(plan: Plan, capability: str) -> str | None:
    """Return why the plan does not provide TotalOrder or AtMostOnceDelivery, or None in all other cases."""
    if capability == "AtMostOnceDelivery" and (plan.load.needs & QUEUE_NEEDS or plan.retrier or plan.index):
        return "its queue delivers a message up to 5 times, so that none is lost"
    if capability != "TotalOrder":
        return None
    if plan.store.shards > 1 or plan.choice.store.is_table or (plan.choice.broker and not plan.log):
        return "orders within 1 partition, and has several"
    rate = plan.load.writes * plan.load.most
    partition = plan.load.partition / plan.load.record
    if plan.worker is not None and rate > (capacity := min(partition, plan.worker.each)):
        return f"1 partition and its consumer take {written(capacity, 'rate')}, not {written(rate, 'rate')}"
    return None


def _quality_gap(plan: Plan, capability: str) -> str | None:
    """Return why the plan misses a capability of latency, scale or fault tolerance, or None in all other cases."""
    store, load = plan.choice.store, plan.load
    one_writer = store.leader and plan.store.shards == 1
    if capability == "SubMillisecondRead" and plan.read.p99 >= 0.001:
        return f"1 of 100 reads takes {written(plan.read.p99, 'duration')} or more"
    if capability == "SubMillisecondRead" and load.searches:
        return f"1 of 100 searches takes {written(search_latency(load).p99, 'duration')} or more"
    if capability == "ConstantTime" and store.model == "time-series":
        return "a scan of 10 times the data takes 10 times as long"
    if capability == "PredictableTail" and plan.p99 >= 9.9 * plan.p50:
        return f"its p99 is {plan.p99 / plan.p50:.0f} x its median"
    if capability == "ElasticScale" and one_writer and 10 * load.store_writes > 0.99 * plan.store.writes:
        return f"1 node takes all writes, {written(plan.store.writes, 'rate')} at most"
    if capability == "FaultTolerance" and store.by_contract and len(plan.layout.places) == 1:
        return "has no standby within 1 zone"
    if capability == "FaultTolerance" and load.faults > 1 and (store.by_contract or not store.machines):
        return f"survives 1 failure, not {counted(load.faults, 'failure')}"
    return None
