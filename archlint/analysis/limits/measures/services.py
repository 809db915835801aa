"""Computes the measures of services, functions and jobs. archlint/knowledge/measures.py defines them."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.analysis.formulas.tail import covers_p99, slowest_statistic
from archlint.analysis.limits.figures import (
    Figure,
    Found,
    MeasureTable,
    Relation,
    Subject,
    Term,
    missing_if,
    of_field,
    ratio,
)
from archlint.analysis.limits.measures.providers import provider_request_rate
from archlint.analysis.limits.measures.stores import store_request_rate
from archlint.analysis.limits.slow_answers import slow_answers, slowest_answer
from archlint.analysis.load.connections.callers import most_instances, of_processes
from archlint.analysis.load.consumers import stated_batch
from archlint.analysis.timing.usual_times import slot_time_field
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import (
    Cache,
    Call,
    Caller,
    Component,
    Consume,
    Datastore,
    External,
    Job,
    Network,
    Service,
    stated,
)
from archlint.system.naming import name_targets

TIME_WAIT = 60.0
"""Seconds for which Linux keeps the port of a closed connection: TCP_TIMEWAIT_LEN in include/net/tcp.h."""


def instances(subject: Subject) -> Found:
    """Yield the maximum instances that the component runs, including those added during a deploy."""
    component = subject.component
    most = most_instances(subject.component)
    if isinstance(most, Unknown):
        yield Unknown(*(name.removeprefix("services.*.") for name in most.fields))
        return
    yield Figure(
        most.value, component, "replicas", "most",
        formula="max instances + deploy surge",
    )  # fmt: skip


def service_request_rate(subject: Subject) -> Found:
    """Yield the component's requests per second at peak; a lower bound if the load of some callers is unknown."""
    component = subject.component
    load = subject.load
    requests = load.requests(component)
    least = load.at_least(component)
    if isinstance(requests, Unknown) and not least:
        yield requests
        return
    rate = requests.value if isinstance(requests, Known) else least
    yield Figure(
        rate, component, "load.peak", "request_rate",
        missing=requests.fields if isinstance(requests, Unknown) else (),
        relation=Relation(unit="/s") if stated(component.spec, "load.peak") is not None else None,
    )  # fmt: skip


def request_rate(subject: Subject) -> Found:
    """Yield the requests per second at peak to a store, cache, service, network or external."""
    if isinstance(subject.component, External):
        return provider_request_rate(subject)
    is_store = isinstance(subject.component, Datastore | Cache)
    return store_request_rate(subject) if is_store else service_request_rate(subject)


def concurrent_executions(subject: Subject) -> Found:
    """Yield how many requests or messages are handled at once, by Little's law: rate x mean time."""
    component = subject.component
    if not isinstance(component, Service) and not component.incoming_calls:
        return  # a platform, whose services are measured separately
    if isinstance(component, Service) and subject.load.only_consumes(component):
        yield from _concurrent_message_executions(subject, component)
        return
    field = "latency.mean"
    if stated(component.spec, field) is None:
        field = slot_time_field(component)
    mean = stated(component.spec, field)
    for rate in service_request_rate(subject):
        if isinstance(rate, Unknown) or mean is None:
            yield Unknown(
                *(rate.fields if isinstance(rate, Unknown) else ()), *missing_if(mean is None, "latency.mean")
            )
            continue
        yield Figure(
            rate.value * mean, component, field, "concurrent_executions",
            terms=(Term("requests", rate.value, "/s"), Term("mean time of one", mean, "s")),
            formula="requests x mean time", missing=rate.missing,
            relation=Relation(factor=rate.value, unit="s") if rate.value else None,
        )  # fmt: skip


def _concurrent_message_executions(subject: Subject, service: Service) -> Found:
    """Yield the executions at once of a service that only consumes: messages x processing time / batch."""
    total = 0.0
    missing = set[str]()
    for consume in service.consumes:
        mean = stated(consume.spec, "processing.mean")
        rate = subject.load.of_topic(consume.topic) if consume.topic is not None else Unknown("consumes.from")
        missing.update(rate.fields if isinstance(rate, Unknown) else ())
        missing.update(missing_if(mean is None, "consumes.processing.mean"))
        if isinstance(rate, Known) and mean is not None:
            total += rate.value * mean / max(1, stated_batch(consume) or 1)
    if total:
        yield Figure(
            total, service, "consumes", "concurrent_executions",
            formula="sum of messages in x processing time / batch", missing=tuple(sorted(missing)), certain=False,
        )  # fmt: skip
    elif missing:
        yield Unknown(*missing)


def execution_time(subject: Subject) -> Found:
    """Yield the seconds of one run: of a job, of each consumer's batch, and of each kind of request."""
    component = subject.component
    if isinstance(component, Job):
        yield from of_field("duration_max", "duration", "s", needed=True)(subject)
        return
    consumes = component.consumes if isinstance(component, Caller) else []
    for consume in consumes:
        yield batch_time(consume)
    if latencies := slow_answers(component):
        _, slowest_field = latencies[0]
        missing = missing_if(not covers_p99(slowest_field), "latency.p99")
        for time, field in latencies:
            yield Figure(time, component, field, "latency", missing=missing, relation=Relation(unit="s"))
    elif not consumes:
        # LIM180 compares the calls that have a timeout.
        calls = component.calls if isinstance(component, Caller) else []
        yield longest_wait(call for call in calls if call.timeout is None) or Unknown("latency.p99")


def response_time(subject: Subject) -> Found:
    """Yield the seconds of each kind of response that a flow or a caller waits for."""
    component = subject.component
    is_awaited = component.entered_by or any(not call.spec.asynchronous for call in component.incoming_calls)
    for time, field in slow_answers(component) if is_awaited else ():
        yield Figure(time, component, field, "latency", relation=Relation(unit="s"))


def longest_wait(calls: Iterable[Call]) -> Figure | None:
    """Return a lower bound on the caller's latency: that of the slowest target that it waits for, up to a timeout."""
    waits: dict[Call, float] = {}
    for call in calls:
        if not call.follows_request or call.target is None:
            continue
        if slowest := slowest_answer(call.target):
            seconds, _ = slowest
            waits[call] = min(seconds, call.timeout) if isinstance(call.timeout, float) else seconds
    if not waits:
        return None
    call = max(waits, key=waits.__getitem__)
    return Figure(waits[call], call.caller, "latency.p99", "request_time_by_call",
                  of=(call.caller, name_targets(call)), missing=("latency.p99",), certain=False)  # fmt: skip


def batch_time(consume: Consume) -> Figure | Unknown:
    """Return the seconds that a consumer takes for a batch: mean x batch size, or its slowest message if longer."""
    slowest = slowest_statistic(consume.spec.processing)
    if slowest is None:
        return Unknown("consumes.processing.mean")
    statistic, time = slowest
    mean = stated(consume.spec, "processing.mean")
    batch = stated_batch(consume) or 1
    is_single = batch == 1
    is_lower_bound = mean is None and not (is_single and covers_p99(statistic))
    if mean is not None and mean * batch > time:
        time = mean
    else:
        batch = 1  # only the slowest message counts
    return Figure(
        time * batch, consume, "processing", "batch_processing_time", of=(consume.consumer, consume),
        terms=(Term("time of one message", time, "s"), Term("messages in a batch", batch)) if batch > 1 else (),
        formula="processing time x batch" if batch > 1 else "", certain=is_single, owners=(consume.consumer,),
        missing=missing_if(is_lower_bound, "consumes.processing.mean"),
    )  # fmt: skip


def instance_memory(subject: Subject) -> Found:
    for field in ("memory.limit", "scheduling.limits.memory"):
        if isinstance(stated(subject.component.spec, field), int | float):
            yield from of_field(field, "instance_resources", "B")(subject)
            return
    yield used_memory(subject.component) or Unknown("memory.limit")


def used_memory(component: Component) -> Figure | None:
    """Return the bytes that an instance needs for one request, or None if they aren't set."""
    base = stated(component.spec, "memory.working_set") or 0.0
    per_request = stated(component.spec, "memory.per_request") or 0.0
    if not base and not per_request:
        return None
    # Point the fix at the larger of the two fields.
    field, rest = ("memory.per_request", base) if per_request > base else ("memory.working_set", per_request)
    return Figure(base + per_request, component, field, "memory_use", relation=Relation(rest=rest, unit="B"))


def instance_cpu(subject: Subject) -> Found:
    for field in ("scheduling.limits.cpu", "scheduling.requests.cpu"):
        if isinstance(stated(subject.component.spec, field), int | float):
            yield from of_field(field, "instance_resources")(subject)
            return


def memory_share(subject: Subject) -> Found:
    """Yield the share of its memory limit that an instance uses when all its workers are busy."""
    component = subject.component
    names = ("memory.working_set", "memory.limit", "memory.per_request", "capacity.concurrency")
    working_set, limit, per_request, concurrency = (stated(component.spec, name) for name in names)
    if working_set is None or not limit:
        yield Unknown(*missing_if(working_set is None, "memory.working_set"), *missing_if(not limit, "memory.limit"))
        return
    request_bytes = per_request * concurrency if per_request is not None and concurrency is not None else 0.0
    yield Figure(
        (working_set + request_bytes) / limit, component, "memory.limit",
        "memory_share",
        terms=(Term("working set", working_set, "B"), Term("requests", request_bytes, "B"), Term("memory", limit, "B")),
        formula="(working set + per request x concurrency) / limit",
        relation=Relation(factor=working_set + request_bytes, inverse=True, unit="B"),
    )  # fmt: skip


def sockets_per_instance(subject: Subject) -> Found:
    """Yield the sockets of one full instance: requests in service, queued requests and pooled connections.

    Pools without a declared size are not counted.
    """
    component = subject.component
    missing = set[str]()
    pooled = 0
    counted_pools: set[str] = set()
    for call in component.calls if isinstance(component, Caller) else ():
        size = stated(call.spec, "pool.size")
        name = stated(call.spec, "pool.name")
        missing.update(missing_if(size is None, "calls.pool.size"))
        if isinstance(size, int) and name not in counted_pools:
            pooled += size * of_processes(component)
        if name is not None:
            counted_pools.add(name)
    concurrency = stated(component.spec, "capacity.concurrency")
    depth = stated(component.spec, "queue.depth")
    missing.update(missing_if(concurrency is None, "capacity.concurrency"))
    # Only a finite depth counts (`depth == depth` excludes NaN).
    waiting = depth if isinstance(depth, int | float) and depth == depth and depth != float("inf") else 0
    total = pooled + (concurrency or 0) + waiting
    if not total:
        yield Unknown(*(missing or {"capacity.concurrency"}))
        return
    yield Figure(
        total, component, None, "sockets_per_instance",
        terms=(Term("in service", concurrency or 0), Term("waiting", waiting), Term("pools", pooled)),
        formula="concurrency + queue depth + pool size x processes", missing=tuple(sorted(missing)), certain=False,
    )  # fmt: skip


def connections_per_destination(subject: Subject) -> Found:
    """Yield the ports that one instance uses for each call: its pool, or those that closed connections hold."""
    component = subject.component
    most = most_instances(component)
    for call in component.calls if isinstance(component, Caller) else ():
        if stated(call.spec, "connections.reuse") is False:
            yield from _ports_in_time_wait(subject, call, most)
        elif isinstance(size := stated(call.spec, "pool.size"), int):
            yield Figure(
                size * of_processes(component), call, "pool.size", "connections_per_destination",
                formula="pool size x processes", certain=False, relation=Relation(factor=of_processes(component)),
                owners=(component,),
            )  # fmt: skip


def _ports_in_time_wait(subject: Subject, call: Call, instance_count: Known[float] | Unknown) -> Found:
    """Yield the ports that one instance's closed connections still hold, for a call that reuses none."""
    rate = subject.load.of_call(call)
    if isinstance(rate, Unknown) or isinstance(instance_count, Unknown) or not instance_count.value:
        unknown = [name for term in (rate, instance_count) if isinstance(term, Unknown) for name in term.fields]
        yield Unknown(*(unknown or ("replicas",)))
        return
    rate_per_instance = rate.value / instance_count.value
    yield Figure(
        rate_per_instance * TIME_WAIT, call, "connections.reuse",
        "ports", of=(call.caller, name_targets(call), rate_per_instance),
        terms=(Term("calls of one instance", rate_per_instance, "/s"),
               Term("time a closed port is held", TIME_WAIT, "s")),
        formula="calls per instance x TIME_WAIT duration", owners=(call.caller,),
    )  # fmt: skip


_SERVICES = (Service, Job)
_CALLED_KINDS = (Service, External, Network, Datastore, Cache)

SERVICE_MEASURES: MeasureTable = {
    "concurrent_executions": ((Service, Datastore, External), concurrent_executions),
    "connections_per_destination": (_SERVICES, connections_per_destination),
    "drain_time": ((Service,), of_field("deploy.drain", "drain_time", "s")),
    "execution_time": (_SERVICES, execution_time),
    "response_time": (_SERVICES, response_time),
    "instance_concurrency": ((Service,), of_field("capacity.concurrency", "instance_concurrency")),
    "instance_cpu": ((Service,), instance_cpu),
    "instance_memory": ((Service,), instance_memory),
    "instance_request_rate": ((Service,), ratio(service_request_rate, "", "instances",
                                                "instance_request_rate", unit="/s")),
    "instances": (_SERVICES, instances),
    "memory_share": ((Service,), memory_share),
    "request_rate": (_CALLED_KINDS, request_rate),
    "request_rate_per_node": (_CALLED_KINDS, ratio(request_rate, "", "nodes", "requests_per_node",
                                            unit="/s")),
    "service_request_rate": (_CALLED_KINDS, service_request_rate),
    "sockets_per_instance": ((Service,), sockets_per_instance),
    "startup_time": ((Service,), of_field("startup", "startup_time", "s")),
    "tenants": ((Service, Datastore), of_field("tenancy.tenants", "count")),
}  # fmt: skip
"""For each measure: the kinds of component that have it, and the function that computes it."""
