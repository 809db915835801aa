"""Pools and bulkheads that isolate nothing, or are too small."""

from __future__ import annotations

import math

from archlint.analysis.analyses import Analyses
from archlint.analysis.background import may_be_late
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.connections.callers import connections_of_one, sharing_pool, time_in_bulkhead
from archlint.analysis.load.overload.breakers import can_trip
from archlint.analysis.load.overload.mitigations import limits_calls
from archlint.analysis.load.overload.waiting import requests_making
from archlint.analysis.timing.slow_targets import time_waited
from archlint.analysis.usage.resources import up_to_peak
from archlint.checks.findings.counts import show_all
from archlint.common.phrases import upper_first
from archlint.plugin import (
    ERROR,
    WARNING,
    Call,
    Clear,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Related,
    Service,
    Trait,
    check,
    edit,
    either,
    given,
    need,
    present,
    show,
    stated,
)
from archlint.system.naming import name_targets


def _names_a_pool(call: Call) -> bool:
    return present(stated(call.spec, "pool.name")) is not None and isinstance(call.caller, Service)


@check(
    "PRM101",
    "shared-pool-across-dependencies",
    severity=WARNING,
    applies=_names_a_pool,
    mentions=("pool.name",),
    harm=3,
    when=2,
    causes=("component.slots",),
    traits=(Trait.PRACTICE,),
)
def shared_pool_across_dependencies(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """One slow dependency can exhaust a shared connection pool.

    What it finds: calls to different targets that share a pool (`pool.name`), where one slow target can tie up every
    connection (per-instance rate x longest wait). Some connections stay free if the call has a bulkhead smaller than
    the pool, an adaptive concurrency limit, or a circuit breaker that can trip. PRM092 reports calls without a timeout.

    Why it matters: when even a minor dependency slows down, calls to the others fail with "no free connection".

    At 3 AM: errors point to a dependency that is healthy. Find out which calls are holding the connections, and disable
    them.

    How to fix: use a separate pool for each target. In an HTTP client, set the per-host connection limit as well as the
    total.

    When it is wrong: the client already limits connections per host. Declare that as a `bulkhead`.

    Sources: M. Nygard, "Release It!", 2nd edition, 2018, chapter 5 (bulkheads); Apache HttpComponents, "HttpClient
    Tutorial", chapter 2: a pooling manager limits connections for each route and in total,
    https://hc.apache.org/httpcomponents-client-4.5.x/current/tutorial/html/connmgmt.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web:
            replicas: 4
            load: {peak: 200/s}
            calls:
              - {to: reviews, access: read, timeout: 2s, pool: {name: http, size: 50}}
              - {to: prices, access: read, timeout: 200ms, pool: {name: http, size: 50}}
          reviews: {}
          prices: {}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web:
            replicas: 4
            load: {peak: 200/s}
            calls:
              - {to: reviews, access: read, timeout: 2s, pool: {name: reviews, size: 50}}
              - {to: prices, access: read, timeout: 200ms, pool: {name: http, size: 50}}
          reviews: {}
          prices: {}
    """
    others = [other for other in sharing_pool(call) if other.targets != call.targets]
    if not others:
        raise NotApplicable
    call_with_pool_size = next(
        (sharer for sharer in (call, *others) if stated(sharer.spec, "pool.size") is not None), call
    )
    spec = call.spec
    size = connections_of_one(call, need(call_with_pool_size, "pool.size"))
    # A bulkhead smaller than the pool, or a circuit breaker that may trip, keeps connections free.
    if limits_calls(call, below=size) or can_trip(call, analyses.capacity) is not False:
        return
    rate, longest_wait, instances = need(
        call,
        analyses.load.of_call(call),
        time_waited(call, analyses.retries),
        analyses.capacity.most_at_peak(call.caller),
    )
    if longest_wait == math.inf or not instances:
        raise NotApplicable  # no-timeout reports the cause
    connections_held = requests_making(call, rate) / instances * longest_wait
    if not exceeds(connections_held, size):
        return
    yield Finding(
        at=call,
        field="pool.name",
        message=(
            f"When {name_targets(call)} is slow, it ties up {show_all(size, 'connections')} in each instance's "
            f"'{given(spec.pool).name}' pool ({show(requests_making(call, rate) / instances, '/s')} "
            f"x {show(longest_wait, 's')}), leaving none for calls to {name_targets(others[0])}"
        ),
        summary=f"a slow {name_targets(call)} blocks calls to {name_targets(others[0])}",
        exposure=connections_held / size if size else None,
        evidence=(
            Evidence("calls of one instance", requests_making(call, rate) / instances, "/s"),
            Evidence("longest wait", longest_wait, "s"),
            Evidence("connections", size),
        ),
        formula="call rate per instance x longest wait <= connections",
        remedy=either(
            f"Use a separate pool for {name_targets(call)} (`pool.name`)", "Add a `bulkhead` smaller than the pool"
        ),
        related=tuple(Related(other, "uses the same pool", "pool.name") for other in others),
    )


def _has_bulkhead_limit(call: Call) -> bool:
    return isinstance(call.caller, Service) and isinstance(stated(call.spec, "bulkhead.max_concurrent"), int | float)


@check(
    "PRM102",
    "bulkhead-below-normal-load",
    severity=ERROR,
    states=("bulkhead",),
    applies=_has_bulkhead_limit,
    harm=3,
    when=4,
    traits=(Trait.GROWS_WITH_LOAD, Trait.OVERLOAD),
)
def bulkhead_below_normal_load(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """A bulkhead is too small for normal load, so it rejects calls to a healthy dependency.

    What it finds: a call whose peak concurrency exceeds its bulkhead's `max_concurrent`. By Little's law, concurrency
    is the per-instance rate x the target's mean latency. If the mean is not set, the check uses the median or
    `service_time`, which is typically lower. A queue (`max_waiting`) adds no throughput.

    With a `fallback`, this drops to a warning. Optional calls aren't reported.

    Why it matters: a limit sized for last year's traffic now rejects calls at every daily peak, and the logs blame a
    healthy dependency.

    At 3 AM: you see "bulkhead full" at the daily peak, although the target is fast. Raise the limit, which helps
    immediately.

    How to fix: set `max_concurrent` to twice the normal concurrency (per-instance rate x latency).

    When it is wrong: the latency was measured on other, slower requests.

    Sources: J. D. C. Little, "A Proof for the Queuing Formula L = lambda W", Operations Research 9(3), 1961; M. Nygard,
    "Release It!", 2nd edition, 2018, chapter 5.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web: {replicas: 4, load: {peak: 800/s}, calls: [{to: stock, access: read, bulkhead: {max_concurrent: 10}}]}
          stock: {latency: {mean: 100ms}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web: {replicas: 4, load: {peak: 800/s}, calls: [{to: stock, access: read, bulkhead: {max_concurrent: 40}}]}
          stock: {latency: {mean: 100ms}}
    """
    hold_time = time_in_bulkhead(call)
    if hold_time is None:
        raise NotApplicable
    rate, count = need(call, analyses.load.of_call(call), analyses.capacity.most_at_peak(call.caller))
    if not count:
        raise NotApplicable
    max_concurrent = need(call, "bulkhead.max_concurrent")
    usage = up_to_peak(call, rate * hold_time, max_concurrent, count, analyses.load)
    rate_of_one = rate * usage.multiple / usage.running
    needed = rate_of_one * hold_time
    if not exceeds(needed, max_concurrent):
        return
    enough = math.ceil(needed)
    severity = WARNING if call.has_fallback or may_be_late(call.caller, analyses) else ERROR
    yield Finding(
        at=call,
        field="bulkhead.max_concurrent",
        severity=severity,
        message=(
            f"{upper_first(usage.when)}, each '{call.caller.label}' instance needs {show(round(needed, 1), 'calls')} "
            f"in flight to {name_targets(call)} ({show(rate_of_one, '/s')} x {show(hold_time, 's')}). "
            f"Its bulkhead allows only {show(max_concurrent)}, so calls are rejected even when the target is healthy"
        ),
        summary=f"bulkhead for {name_targets(call)} rejects normal load",
        exposure=needed / max_concurrent if max_concurrent else None,
        evidence=(
            Evidence("calls of one instance", rate_of_one, "/s"),
            Evidence("latency", hold_time, "s"),
            Evidence("calls in flight", needed),
            Evidence("calls allowed", max_concurrent),
        ),
        formula="calls in flight = call rate per instance x latency",
        clears=(Clear("bulkhead.max_concurrent", enough, str(enough), severity),),
        remedy=(
            "Raise `bulkhead.max_concurrent` to "
            + edit("bulkhead.max_concurrent", 2 * enough)
            + ", twice what normal load needs."
        ),
    )
