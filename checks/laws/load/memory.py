"""Memory of an instance: its working set and the requests in flight."""

from __future__ import annotations

import math
from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import NEAR, exceeds, round_up
from archlint.analysis.load.instances import memory_limit
from archlint.analysis.load.overload.mitigations import sheds_load
from archlint.analysis.load.overload.waiting import most_waiting, places_of
from archlint.analysis.timing.usual_times import usual_time
from archlint.analysis.values import Derived, combine
from archlint.checks.findings.harms import OUTAGE
from archlint.plugin import (
    ERROR,
    WARNING,
    Clear,
    Evidence,
    Finding,
    Known,
    NotApplicable,
    Remedy,
    Service,
    Trait,
    Unknown,
    check,
    edit,
    either,
    need,
    quoted_edit,
    show,
    stated,
)

MEGABYTE = 1e6


@check(
    "LAW025",
    "memory-below-in-flight-work",
    severity=ERROR,
    needs=("memory.working_set", "memory.per_request"),
    harm=3,
    when=2,
    traits=(Trait.GROWS_WITH_LOAD, Trait.OVERLOAD),
)
def memory_below_in_flight_work(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """In-flight requests need more memory than an instance has.

    What it finds: A service where `memory.working_set` + in-flight requests x `memory.per_request` exceeds
    `memory.limit` (or `scheduling.limits.memory`).

    - Error: a normal peak exceeds the limit (peak load per instance x mean request time).
    - Warning: the limit is exceeded only when a dependency is slow, and there is no `load_shedding`. Requests then stay
      in memory for as long as their calls can take. They accumulate until they fill the workers
      (`capacity.concurrency`) and queue (`queue.depth`), or reach the call's own limit (`bulkhead`,
      `adaptive_concurrency` or a pool with an `acquire_timeout`).
    - Warning: a background worker exceeds the limit at full concurrency, which it reaches whenever there is a backlog.

    Why it matters: An instance that exceeds its memory limit is OOM-killed, and all its requests fail. Its load and the
    retries move to the other instances, which are killed next.

    At 3 AM: Shortly after a dependency slows down, instances restart one after another with "out of memory", each
    sooner than the last. Limit incoming requests. Add memory only if you can do it quickly.

    How to fix: Cap concurrency + queue depth at (memory limit - working set) / memory per request. Shorten the
    timeouts. Or raise the memory limit.

    When it is wrong: `per_request` is the largest request, and most requests are small.

    Sources: J. D. C. Little, "A Proof for the Queuing Formula L = lambda W", Operations Research 9(3), 1961; B. Beyer
    et al. (ed.), "Site Reliability Engineering", chapter 22, O'Reilly, 2016.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            replicas: 4
            load: {peak: 400/s}
            capacity: {concurrency: 200, service_time: 50ms}
            queue: {depth: 400}
            memory: {working_set: 1GB, per_request: 2MB, limit: 2GB}
            calls: [{to: ledger, access: write, timeout: 10s}]
        datastores:
          ledger: {}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            replicas: 4
            load: {peak: 400/s}
            capacity: {concurrency: 200, service_time: 50ms}
            queue: {depth: 200}
            memory: {working_set: 1GB, per_request: 2MB, limit: 2GB}
            calls: [{to: ledger, access: write, timeout: 1s}]
        datastores:
          ledger: {}
    """
    working_set, per_request = need(service, "memory.working_set", "memory.per_request")
    limit_field, limit = memory_limit(service)
    if limit is None:
        raise Unknown("memory.limit")
    admitted = places_of(service)
    if isinstance(admitted, Known) and per_request and not exceeds(working_set + admitted.value * per_request, limit):
        return  # all admitted requests fit, however slow the dependencies are

    # Memory can run out in three cases: at the normal peak, while working off a backlog, or with a slow dependency.
    usual, when_slow = _requests_in_flight(service, analyses) if per_request else (Known(0.0), Known(0.0))
    at_peak = min(_value_or_infinity(usual), _value_or_infinity(admitted))
    is_full_at_peak = isinstance(usual, Known) and exceeds(working_set + at_peak * per_request, limit)
    concurrency = stated(service.spec, "capacity.concurrency") or 0.0
    if is_full_at_peak:
        in_flight = at_peak
        start = "An"
        requests_formula = "peak load per instance x mean time"
    elif analyses.load.only_consumes(service) and exceeds(working_set + concurrency * per_request, limit):
        in_flight = concurrency
        start = "With a backlog, an"
        requests_formula = "concurrency"
    else:
        most_in_flight = min(_value_or_infinity(admitted), _value_or_infinity(when_slow))
        if not exceeds(working_set + most_in_flight * per_request, limit) or sheds_load(service):
            return
        in_flight = _least_requests_when_slow(service, admitted, when_slow, analyses)
        if not exceeds(working_set + in_flight * per_request, limit):
            need(service, admitted, when_slow)  # only the upper bound is too high, so ask for the missing fields
        start = "If a dependency is slow, an"
        requests_formula = "min(normal requests + requests waiting for the slow dependency, concurrency + queue depth)"
    if in_flight == math.inf:
        raise NotApplicable  # no-timeout and unbounded-queue report the causes

    total = working_set + in_flight * per_request
    needed_when_slow = working_set + per_request * _finite_requests_when_slow(service, admitted, when_slow, analyses)
    fitting = (limit - working_set) / per_request if per_request else 0.0
    max_requests = fitting if per_request else math.inf
    when = " at peak" if is_full_at_peak else ""
    unlimited = "" if concurrency or is_full_at_peak else ". `capacity.concurrency` is not set"
    yield Finding(
        at=service,
        field=limit_field,
        severity=ERROR if is_full_at_peak else WARNING,
        harm=OUTAGE if is_full_at_peak else None,  # each new instance is killed again
        when=4 if is_full_at_peak else None,  # most urgent: it happens at the declared load
        summary=f"'{service.label}' can run out of memory",
        message=(
            f"{start} instance of '{service.label}' needs {show(total, 'B')} with "
            f"{show(math.ceil(in_flight), 'requests')} in flight{when}, but its memory limit "
            f"is {show(limit, 'B')}{unlimited}"
        ),
        exposure=total / limit if limit else None,
        evidence=(
            Evidence("working set", working_set, "B"),
            Evidence("requests in an instance", in_flight),
            Evidence("memory of a request", per_request, "B"),
            Evidence("memory in use", total, "B"),
            Evidence("limit", limit, "B"),
        ),
        formula=(
            "memory in use = working set + requests per instance x memory per request; requests per instance = "
            + requests_formula
        ),
        clears=tuple(_memory_clears(limit_field, service, total, max_requests, is_full_at_peak)),
        remedy=_memory_remedy(limit_field, total, needed_when_slow, fitting, is_full_at_peak=is_full_at_peak),
    )


def _memory_remedy(
    limit_field: str, needed: float, when_slow: float, fitting: float, *, is_full_at_peak: bool
) -> Remedy:
    """Return the advice: more memory, or only the `fitting` number of requests in an instance."""
    raise_limit = f"Raise `{limit_field}` to " + edit(limit_field, round_up(max(needed, when_slow), "B").text)
    if exceeds(when_slow, needed):
        raise_limit += ", which also covers requests that pile up when a dependency is slow"
    concurrency = math.floor(fitting * NEAR)
    if concurrency < 1:
        return either(raise_limit)
    if is_full_at_peak:
        return either(raise_limit, "Use less memory per request, for example by streaming (`memory.per_request`)")
    return either(
        "Limit concurrent requests to what fits in memory ("
        + quoted_edit(f"capacity: {{concurrency: {concurrency}}}")
        + " and "
        + quoted_edit("queue: none")
        + ")",
        raise_limit,
    )


def _finite_requests_when_slow(
    service: Service, admitted: Derived[float], when_slow: Derived[float], analyses: Analyses
) -> float:
    """Return the requests in an instance while a dependency is slow, or 0 if their number has no bound."""
    requests = _least_requests_when_slow(service, admitted, when_slow, analyses)
    return requests if requests < math.inf else 0.0


def _least_requests_when_slow(
    service: Service, admitted: Derived[float], when_slow: Derived[float], analyses: Analyses
) -> float:
    """Return a lower bound of the requests in an instance while a dependency is slow.

    The queue and the normal requests are left out if they aren't declared.
    """
    if isinstance(when_slow, Unknown):
        when_slow = most_waiting(service, analyses.capacity.most_at_peak(service), analyses.load, analyses.retries)
    max_requests = admitted.value if isinstance(admitted, Known) else stated(service.spec, "capacity.concurrency")
    if max_requests is None and service.spec.queue is None:
        max_requests = math.inf  # no declared limit keeps requests out
    return min(when_slow.value, max_requests or 0.0) if isinstance(when_slow, Known) else 0.0


def _value_or_infinity(bound: Derived[float]) -> float:
    return bound.value if isinstance(bound, Known) else math.inf


def _requests_in_flight(service: Service, analyses: Analyses) -> tuple[Derived[float], Derived[float]]:
    """Return the requests in one instance at peak: on a normal day, and while its slowest dependency is slow."""
    load = analyses.load.requests(service)
    count = analyses.capacity.instances_at_peak(service)
    mean = usual_time(service)
    service_time = Unknown("capacity.service_time") if mean is None else Known(float(mean))
    usual = combine(lambda rate, number, time: rate / max(1, number) * time, load, count, service_time)
    waiting = most_waiting(service, count, analyses.load, analyses.retries)
    return usual, combine(lambda normal, extra: normal + extra, usual, waiting)


def _memory_clears(
    field: str, service: Service, total: float, max_requests: float, is_full_at_peak: bool
) -> Iterator[Clear]:
    """Yield the memory limit, and if possible the queue depth, that would each fix the finding."""
    megabytes = math.ceil(total / MEGABYTE - 1e-9)
    yield Clear(field, megabytes * MEGABYTE, f"{megabytes}MB", ERROR if is_full_at_peak else WARNING)
    concurrency = stated(service.spec, "capacity.concurrency")
    depth = stated(service.spec, "queue.depth")
    if (
        not is_full_at_peak
        and concurrency is not None
        and isinstance(depth, int | float)
        and concurrency <= max_requests < math.inf
    ):
        max_depth = math.floor(max_requests + 1e-9) - math.ceil(concurrency)
        yield Clear("queue.depth", max_depth, str(max_depth), WARNING)
