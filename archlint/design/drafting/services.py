"""Drafts the services of a design, and their calls."""

from __future__ import annotations

import math
from collections.abc import Iterator

from archlint.design.assumed import Assumed
from archlint.design.consumers import ConsumerGroup
from archlint.design.drafting.fields import (
    EDGE_TEAM,
    MEASURE,
    SERVICE_TEAM,
    Fields,
    access_of,
    flows_of,
    mark_if_assumed,
    owner,
    product_fields,
    size_fields,
    timeout_of,
)
from archlint.design.drafting.indexes import concurrent_searches, index_call, search_call
from archlint.design.drafting.messages import PUBLISH_TIMEOUT, consumes, publishes
from archlint.design.plan import (
    BATCH,
    BATCHED_CPU_SHARE,
    COLD_START,
    HANDSHAKE,
    QUEUED_TIMEOUT_FACTOR,
    RECONNECT,
    SCALING_TARGET,
    Plan,
    records_per_write,
    share_from_queue,
)
from archlint.design.quantities import exact, rounded_up, written, written_share
from archlint.design.requirements import External
from archlint.design.sizing import FUNCTIONS_BUSY, FleetSize
from archlint.design.storage import HIT_RATIO, search_latency

_IDEMPOTENCY_KEY = {"key": "request-id", "ttl": "30d"}


def services(plan: Plan) -> Iterator[tuple[str, Fields]]:
    """Yield the name and manifest fields of each service: `api`, and `worker`, `retrier` and `gateway` if needed."""
    yield "api", _api(plan)
    for group in plan.consumers:
        if group.topic == "changes":
            yield "worker", _consumer(plan, group, list(_worker_calls(plan, group.machines)))
        else:
            yield "retrier", _retrier(plan, group)
    if plan.gateway is not None:
        yield "gateway", _gateway(plan, plan.gateway)


def _retrier(plan: Plan, group: ConsumerGroup) -> Fields:
    """Return the manifest fields of the service that calls external services from the queue."""
    externals = plan.asked.externals
    total = math.fsum(map(share_from_queue, externals))
    concurrency = _concurrency(group.machines, group.time)
    bulkhead = {} if plan.choice.serverless else {"bulkhead": {"max_concurrent": concurrency * 3 // 4}}
    calls = []
    for external in externals:
        share = (
            {"share": written_share(float(f"{share_from_queue(external) / total:.3g}"))} if len(externals) > 1 else {}
        )
        calls.append(_external_call(plan, external, "write", QUEUED_TIMEOUT_FACTOR) | share | bulkhead)
    return _consumer(plan, group, calls)


def _gateway(plan: Plan, size: FleetSize) -> Fields:
    """Return the manifest fields of the service that holds the open connections."""
    concurrency = _concurrency(size, HANDSHAKE)
    fields = _instance_fields(plan, size, HANDSHAKE, concurrency)
    fields["capacity"]["per_replica"] = Assumed(written(size.each, "rate"), "2ms per new connection; measure it")
    return {
        "description": "Holds client connections and pushes messages from 'worker'",
        "owner": owner(plan, EDGE_TEAM),
        "tier": "critical",
        "replicas": size.fewest,
        **fields,
        "latency": Assumed({"p50": "2ms", "p99": "10ms"}, MEASURE),
        **_serving_fields(size, concurrency, RECONNECT),
    }


def _serving_fields(size: FleetSize, concurrency: int, drain: float) -> Fields:
    """Return the queue, health check, deploy and idle timeout of a service. `drain` is in seconds."""
    surge = max(1, size.count // 20)
    time = written(drain, "duration")
    return {
        "queue": {"depth": concurrency, "timeout": "200ms", "on_full": "reject"},
        "health_check": {"kind": "readiness", "deep": False, "interval": "5s", "failures": 3, "startup_grace": "60s"},
        "deploy": {"strategy": "rolling", "max_unavailable": 0, "max_surge": surge, "drain": time},
        "idle_timeout": "10m",
    }


def store_connections(plan: Plan) -> int:
    """Return the connections that all instances together may open to the store, including those of a deploy."""
    size = plan.service
    load = plan.load
    per_instance = sum(
        _pool_size(plan, name, size.each * rate / load.peak) for name, rate in _flows_to_store(plan).items()
    )
    workers = plan.worker.fewest * _pool_size(plan, "write", plan.worker.each) if plan.worker and load.streamed else 0
    # A rolling deploy adds 5% more instances, and at least one.
    return (size.count + max(1, size.count // 20)) * per_instance + workers


def _flows_to_store(plan: Plan) -> dict[str, float]:
    """Return the peak rate of each flow in which the API calls the store directly."""
    names = ("read",) if plan.load.streamed else ("write", "read")
    return {name: rate for name, rate in flows_of(plan).items() if name in names}


def _pool_size(plan: Plan, access: str, rate: float) -> int:
    """Return the pool size of an instance: twice the connections that its highest request rate uses, plus a margin."""
    return 1 if plan.choice.serverless else 3 + math.ceil(2 * rate * plan.load.queries * _hold_time(plan, access))


def _hold_time(plan: Plan, access: str) -> float:
    """Return the mean seconds that a connection to the store is held for one record."""
    return plan.read.mean if access == "read" else plan.write.mean / records_per_write(plan.choice)


def _concurrency(size: FleetSize, service_time: float) -> int:
    """Return an instance's concurrency: three times the requests in flight at its highest rate, plus a margin."""
    return round(rounded_up(16 + 3 * size.each * service_time, 2))


def _function_fields(plan: Plan, size: FleetSize, service_time: float) -> Fields:
    """Return the manifest fields of a service that runs as functions instead of machines.

    Each instance handles one request at a time, and no instance runs without load.
    """
    functions = plan.cloud.functions
    start = written(COLD_START, "duration")
    scaling = {"metric": "rate", "target": written_share(FUNCTIONS_BUSY), "reaction": "0s", "startup": start}
    time = Assumed(written(service_time, "duration"), "processing time plus mean dependency latency")
    return {
        "description": functions.name,
        **product_fields(functions),
        "replicas": {"min": 0, "max": size.count},
        "zones": list(plan.layout.all_zones),
        "autoscaling": Assumed(scaling, "the provider starts an instance whenever a request finds none idle"),
        "capacity": {"per_replica": written(size.each, "rate"), "concurrency": 1, "service_time": time},
        "latency": Assumed({"mean": time.value, "p99": written(COLD_START + 5 * service_time, "duration")}, MEASURE),
        "memory": Assumed({"limit": "1GiB"}, MEASURE),
    }


def _instance_fields(plan: Plan, size: FleetSize, service_time: float, concurrency: int) -> Fields:
    """Return the zones, machine type, capacity and memory of a service, or its fields as functions."""
    if plan.choice.serverless:
        return _function_fields(plan, size, service_time)
    memory = size.machine.memory or 4 * 2**30
    per_request = written(min(1e6, memory / 8 / concurrency), "bytes")
    return {
        "zones": list(plan.layout.all_zones),
        "settings": {"instance_type": size.machine.item},
        "restart": "always",
        "capacity": {
            "per_replica": mark_if_assumed(plan, written(size.each, "rate"), "request_time"),
            "concurrency": concurrency,
            "service_time": Assumed(written(service_time, "duration"), "processing time plus mean dependency latency"),
        },
        "memory": Assumed(
            {
                "working_set": written(memory / 4, "bytes"),
                "per_request": per_request,
                "limit": written(0.9 * memory, "bytes"),
            },
            MEASURE,
        ),
    }


def _api(plan: Plan) -> Fields:
    """Return the manifest fields of the service `api`."""
    size = plan.service
    needs = plan.load.needs
    concurrency = _concurrency(size, plan.held) + sum(
        _bulkhead_size(plan, external) for external in plan.asked.awaited_externals
    )
    # A slow log or search engine must leave workers for the other requests.
    concurrency += concurrent_searches(plan)
    if plan.load.streamed:
        concurrency += math.ceil(size.each * PUBLISH_TIMEOUT)
    max_replicas = size.count
    fields: Fields = {"owner": owner(plan, SERVICE_TEAM), "tier": "critical", "replicas": max_replicas}
    if size.fewest < max_replicas:
        fields["replicas"] = {"min": size.fewest, "max": max_replicas}
        scaling = {"metric": "rate", "target": written_share(SCALING_TARGET), "reaction": "60s", "startup": "30s"}
        fields["autoscaling"] = Assumed(scaling, "the times are guesses; measure them")
    latency = {"p50": written(plan.p50, "duration"), "p99": written(plan.p99, "duration")}
    fields |= _instance_fields(plan, size, plan.held, concurrency)
    if plan.choice.serverless:
        latency["mean"] = written(plan.held, "duration")
    else:
        fields |= _serving_fields(size, concurrency, drain=30.0)
    fields |= {
        "latency": Assumed(latency, "processing time, queueing (M/M/c) and dependency latency"),
        "rate_limit": exact(plan.load.peak, "rate") if plan.asked.excess else None,
        "load_shedding": {"policy": "priority", "threshold": "90%"} if plan.asked.excess else None,
        "depends_on": None if plan.cache else [{"on": "store", "phase": "startup", "required": False}],
        "cells": {"count": plan.cells} if plan.cells > 1 else None,
        "tenancy": {"isolation": "quota"} if "MultiTenancy" in needs or "tenant" in plan.load.domain_words else None,
        "calls": list(_api_calls(plan)),
        "publishes": list(publishes(plan)),
    }
    return {name: value for name, value in fields.items() if value}


def _api_calls(plan: Plan) -> Iterator[Fields]:
    """Yield the manifest fields of each call of the API: to the cache, the store, the search index and externals."""
    flows = flows_of(plan)
    for name in _flows_to_store(plan):
        rate = plan.service.each * flows[name] / plan.load.peak
        call = {"to": "store", "in": [name]} | _store_call(plan, name, rate)
        if name == "read" and "GracefulDegradation" in plan.load.needs:
            call["fallback"] = {"use": "degrade"}
        if plan.cache is not None:  # a cold cache must not take the store with it
            call["adaptive_concurrency"] = {"min": 1, "max": _pool_size(plan, name, rate)}
        if name == "read" and plan.cache is not None:
            yield from _calls_through_cache(plan, call)
        else:
            yield call
    if plan.index is not None:
        yield search_call(plan)
    name = next(iter(flows))  # writes call the externals, or reads if there are no writes
    for external in plan.asked.awaited_externals:
        guards = {
            "circuit_breaker": _breaker(plan, flows[name]),
            "bulkhead": {"max_concurrent": _bulkhead_size(plan, external)},
        }
        yield _external_call(plan, external, access_of(name), p99_multiple=1) | {
            "in": [name],
            **({} if plan.choice.serverless else guards),
            "fallback": {"use": "queue", "to": "log/deferred"} if name == "write" else {"use": "degrade"},
        }


def _store_call(plan: Plan, access: str, rate: float) -> Fields:
    """Return the manifest fields of a call to the store. `rate` is the highest rate of one instance."""
    batch = records_per_write(plan.choice) if access == "write" else 1
    hold = batch * _hold_time(plan, access)
    pool = {"size": _pool_size(plan, access, rate), "hold": written(hold, "duration"), "acquire_timeout": "100ms"}
    return {
        "access": access,
        "timeout": written(timeout_of(plan.write if access == "write" else plan.read), "duration"),
        "deadline": "propagated",
        **({"locality": "region"} if plan.choice.has_home_regions else {}),
        "retries": "none",
        "idempotency": "natural" if access == "read" else _IDEMPOTENCY_KEY,
        **({"pool": Assumed(pool, "held for the mean datastore latency")} if plan.choice.store.machines else {}),
        "per_request": _queries_value(plan, batch),
        **size_fields(plan, access, batch * plan.load.record_size),
    }


def _queries_value(plan: Plan, batch: int = 1) -> object:
    """Return the `per_request` of a call that takes `batch` queries at once, marked if it is assumed."""
    calls = plan.load.queries / batch
    return mark_if_assumed(plan, int(calls) if calls.is_integer() else calls, "queries_per_request")


def _calls_through_cache(plan: Plan, store_call: Fields) -> Iterator[Fields]:
    """Yield the call to the cache, and then the call to the store for the share of reads that miss."""
    read = {"in": ["read"], "access": "read", "timeout": "20ms", "retries": "none", "idempotency": "natural"}
    # Twice the connections in use at a hold time of 0.5ms, plus a margin.
    connections = 3 + math.ceil(2 * plan.service.each * plan.load.queries * 0.0005)
    # A request with many queries waits for a slow cache once for each of them.
    bulkhead = {"bulkhead": {"max_concurrent": connections}} if plan.load.queries > 1 else {}
    yield {
        "to": "cache",
        **read,
        "fallback": {"use": "alternate", "to": "store"},
        "pool": Assumed({"size": connections, "hold": "0.5ms"}, MEASURE),
        "per_request": _queries_value(plan),
        **bulkhead,
        **size_fields(plan, "read"),
    }
    yield store_call | {"share": Assumed(written_share(1 - HIT_RATIO), "cache misses")}


def _external_call(plan: Plan, external: External, access: str, p99_multiple: int) -> Fields:
    """Return the manifest fields of a call to an external service, with a timeout of `p99_multiple` x its p99."""
    timeout = exact(p99_multiple * external.p99, "duration")
    call = {
        "to": external.name,
        "access": access,
        "timeout": timeout,
        "retries": "none",
        "idempotency": _IDEMPOTENCY_KEY,
    }
    return call | size_fields(plan, access)


def _bulkhead_size(plan: Plan, external: External) -> int:
    """Return the concurrent calls that an instance needs to an external, if each takes its whole timeout."""
    load = plan.load
    return 4 + math.ceil(plan.service.each * load.external_call_rate / load.peak * external.p99)


def _breaker(plan: Plan, peak: float) -> Fields:
    """Return the fields of a circuit breaker whose window has enough calls at the mean rate of one instance."""
    rate = peak * plan.load.mean_share / plan.service.count
    # Long enough for 20 calls, within 10s to 1h.
    seconds = math.ceil(min(3600, max(10, 20 / rate)))
    # The breaker counts the calls of one instance. Half of the calls in the window must be enough.
    min_calls = max(2, min(50, int(rate * seconds / 2)))
    return {"error_rate": "50%", "window": f"{seconds}s", "min_calls": min_calls, "half_open_after": "5s"}


def _worker_calls(plan: Plan, size: FleetSize) -> Iterator[Fields]:
    """Yield the manifest fields of each call of the worker: to the store, the index, the gateway and the archive."""
    if plan.load.streamed:
        bulkhead = {"bulkhead": {"max_concurrent": _pool_size(plan, "write", size.each)}}
        yield {"to": "store"} | _store_call(plan, "write", size.each) | bulkhead
    if plan.index is not None:
        # Twice the mean number of calls in flight (Little's law), plus a margin.
        yield index_call(plan, concurrency=4 + math.ceil(2 * size.each * search_latency(plan.load).mean))
    no_retries = {"timeout": "1s", "retries": "none", "idempotency": "natural"}
    if plan.gateway is not None:
        calls = mark_if_assumed(plan, float(f"{plan.load.fan_out * BATCHED_CPU_SHARE:.3g}"), "fan_out")
        pushes_in_flight = size.each * plan.load.fan_out * BATCHED_CPU_SHARE * HANDSHAKE
        bulkhead = {"bulkhead": {"max_concurrent": 4 + math.ceil(pushes_in_flight)}}
        push = {"to": "gateway", "access": "write", "per_request": calls, **no_retries, **bulkhead}
        yield push | size_fields(plan, "write")
    if "FullAuditTrail" in plan.load.needs:
        yield {"to": "archive", "access": "write", "per_request": 1 / BATCH, **no_retries} | size_fields(
            plan, "write", BATCH * plan.load.record_size
        )


def _consumer(plan: Plan, group: ConsumerGroup, calls: list[Fields]) -> Fields:
    """Return the manifest fields of the service that runs a consumer group and makes these calls."""
    size = group.machines
    if group.batch > 1:  # make it explicit that there is one call per message, not one per batch
        calls = [call if "per_request" in call else call | {"per_request": 1} for call in calls]
    return {
        "owner": owner(plan, SERVICE_TEAM),
        "tier": "important",
        "replicas": size.fewest,
        **_instance_fields(plan, size, group.time, _concurrency(size, group.time)),
        "queue": "none",
        "consumes": [consumes(plan, group)],
        **({"calls": calls} if calls else {}),
    }
