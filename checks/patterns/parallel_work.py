"""Scatter-gather, bulkheads and batches: work that is split, separated or collected."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.measurements import availability_bound, has_too_few_requests, measured_availability
from archlint.analysis.cascades.held_slots import is_held_apart
from archlint.analysis.limits.measures.topics import consumers
from archlint.analysis.load.instances import fewest
from archlint.analysis.load.overload.mitigations import hides_slow_answers, limit_in_flight
from archlint.analysis.load.overload.waiting import limit_at_pool, requests_waiting
from archlint.analysis.load.topics.lag import allowed_lag
from archlint.analysis.settings.configuration import time
from archlint.analysis.technology import runs
from archlint.analysis.timing.retry_policy import retries_errors
from archlint.checks.findings.counts import show_all
from archlint.plugin import (
    ERROR,
    INFO,
    NONE,
    WARNING,
    Call,
    Clear,
    Consume,
    Evidence,
    Finding,
    Iterator,
    Known,
    NotApplicable,
    Related,
    Trait,
    Unknown,
    check,
    edit,
    quoted_edit,
    show,
    stated,
)
from archlint.system.naming import name_targets


def _may_need_all_answers(call: Call) -> bool:
    """Return whether the call sets `partial_results`, or fans out in parallel with the fallback `none`."""
    spec = call.spec
    return spec.partial_results is not None or ((spec.parallel or 1) > 1 and stated(spec, "fallback.use") == "none")


@check(
    "PAT090",
    "scatter-gather-all-or-nothing",
    severity=WARNING,
    applies=_may_need_all_answers,
    mentions=("partial_results", "parallel"),
    harm=3,
    when=4,
    traits=(Trait.FAILS_REQUESTS,),
)
def scatter_gather_all_or_nothing(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """A request needs every call in a fan-out to succeed, so it fails too often.

    What it finds: an all-or-nothing fan-out that misses the availability SLO of one of the caller's flows. This applies
    to calls with `partial_results: false`, and to `parallel` calls with `fallback: none`.

    The condition is a^n < SLO, where n is the number of calls (`per_request`) and a is the measured availability of one
    call. Without a measurement, the target's `own`, `sla` or `slo` is used. Nothing is reported if the call has a
    fallback, retries or a hedge.

    Why it matters: with 100 shards that are each 99.9% available, one request in ten hits a failed shard. Retries don't
    help much while a shard is down.

    At 3 AM: one of many shards is down, and every search fails. Return results without that shard.

    How to fix: return the results that arrive in time, and mark the response as partial (`partial_results: true`).

    When it is wrong: `measured.availability` describes the whole fan-out rather than a single call.

    Sources: J. Dean and L. A. Barroso, "The Tail at Scale", Communications of the ACM 56(2), 2013 ("good enough"
    results).

    Risky:
        archlint: 1
        system: {name: search}
        services:
          front: {calls: [{to: shards, access: read, per_request: 100, parallel: 100, partial_results: false}]}
          shards: {measured: {availability: 99.95%}}
        flows: {find: {entry: front, slo: {availability: 99.9%, window: 30d}}}

    Safe:
        archlint: 1
        system: {name: search}
        services:
          front: {calls: [{to: shards, access: read, per_request: 100, parallel: 100, partial_results: true}]}
          shards: {measured: {availability: 99.95%}}
        flows: {find: {entry: front, slo: {availability: 99.9%, window: 30d}}}
    """
    count = float(call.spec.per_request)
    target = call.target
    if count < 2 or target is None or not call.is_required:
        raise NotApplicable
    if call.has_fallback or hides_slow_answers(call) or retries_errors(call):
        return
    if availability_bound(target) is not None and not has_too_few_requests(target):
        raise NotApplicable

    declared = (stated(target.spec, f"{source}.availability") for source in ("own", "sla", "slo"))
    candidates = (measured_availability(target), *declared)
    availability = next((value for value in candidates if isinstance(value, float)), None)
    slo = analyses.objectives.availability(call.caller)
    if slo is None or not isinstance(availability, int | float):
        raise NotApplicable

    objective = slo.value
    flow = slo.flow
    share_that_fans_out = min(1.0, slo.share * float(call.spec.share))
    chance_any_call_fails = 1 - availability**count
    combined = 1 - share_that_fans_out * chance_any_call_fails
    if combined >= objective:
        return
    yield Finding(
        at=call,
        field="partial_results",
        message=(
            f"Each '{flow.name}' request needs all of its {show(count, 'calls')} to '{target.label}' to succeed. At "
            f"{show(availability, 'fraction')} availability per call, {show(1 - combined, 'fraction')} of requests "
            f"fail, but the SLO allows only {show(1 - objective, 'fraction')}"
        ),
        summary=f"{show(1 - combined, 'fraction')} of '{flow.name}' requests fail due to fan-out",
        exposure=(1 - combined) / (1 - objective) if objective < 1 else None,
        evidence=(
            Evidence("answers needed", count),
            Evidence("availability of one", availability, "fraction"),
            Evidence("all of them", combined, "fraction"),
            Evidence("promised", objective, "fraction"),
        ),
        formula="availability per call ^ calls >= SLO",
        remedy="Return the results that arrive in time (" + quoted_edit("partial_results: true") + ").",
        related=(Related(flow, "sets the SLO", "slo.availability"),),
    )


@check("PAT130", "bulkhead-not-isolated", severity=WARNING, states=("bulkhead",), harm=2, when=2)
def bulkhead_not_isolated(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """A bulkhead is so large that one slow dependency can still tie up every worker.

    What it finds: a `bulkhead` whose `max_concurrent` is at least the worker count per instance
    (`capacity.concurrency`), in a service that also calls other targets. Queued calls (`max_waiting`) hold a worker
    too. If `adaptive_concurrency.max` is lower, it is used instead. A `pool` is safe if its connections plus its
    waiting calls (peak rate x `acquire_timeout`) are fewer than the workers.

    This drops to info if the load and timeout show that some workers stay free, or if a circuit breaker or deadline
    limits the wait. `bulkhead: none` is reported too, unless LAW024 has enough data to check it.

    Why it matters: a slow target ties up every worker, so calls to other targets fail too.

    At 3 AM: one dependency is slow, and everything hangs despite the bulkheads. Lower the limit, which helps
    immediately.

    How to fix: set `max_concurrent` to twice the normal concurrency (per-instance rate x latency).

    When it is wrong: waiting requests don't hold a worker.

    Sources: M. Nygard, "Release It!", 2nd edition, 2018, chapter 5; Microsoft, "Bulkhead pattern", Azure Architecture
    Center, https://learn.microsoft.com/en-us/azure/architecture/patterns/bulkhead.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            capacity: {concurrency: 64}
            calls: [{to: bank, bulkhead: {max_concurrent: 64}}, {to: stock}]
          stock: {}
        externals: {bank: {}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            capacity: {concurrency: 64}
            calls: [{to: bank, bulkhead: {max_concurrent: 16}}, {to: stock}]
          stock: {}
        externals: {bank: {}}
    """
    declared_limit = stated(call.spec, "bulkhead.max_concurrent")
    workers = stated(call.caller.spec, "capacity.concurrency")
    others = [other for other in call.caller.calls if other.targets != call.targets and not other.spec.asynchronous]
    has_no_bulkhead = call.spec.bulkhead == NONE
    if declared_limit is None and not has_no_bulkhead:
        raise NotApplicable
    if workers is None or not others or call.spec.asynchronous:
        raise NotApplicable
    max_calls = limit_in_flight(call)
    queued = stated(call.spec, "bulkhead.max_waiting") or 0
    if min(max_calls, limit_at_pool(call, fewest(call.caller), analyses.load)) < workers:
        return  # the bulkhead or the connection pool keeps a worker free

    ties_up_all = _ties_up_all_workers(call, workers, analyses)
    if has_no_bulkhead:
        if ties_up_all is None:  # with a known load, LAW024 checks it
            yield _no_bulkhead_finding(call, others[0], workers)
        return
    severity = INFO if ties_up_all is False else WARNING
    largest_bulkhead = workers - queued - 1
    queue_text = f" (including {show(queued)} queued)" if queued else ""
    yield Finding(
        at=call,
        field="bulkhead.max_concurrent",
        severity=severity,
        message=(
            f"The bulkhead for {name_targets(call)} allows {show(max_calls, 'calls')} at once{queue_text}, but each "
            f"'{call.caller.label}' instance has only {show(workers, 'workers')}. If {name_targets(call)} is slow, "
            f"none are left for calls to {name_targets(others[0])}"
        ),
        summary=f"the bulkhead for {name_targets(call)} is too large",
        exposure=max_calls / workers if workers else None,
        evidence=(Evidence("calls allowed", max_calls), Evidence("slots", workers)),
        formula="bulkhead < workers per instance",
        clears=(Clear("bulkhead.max_concurrent", largest_bulkhead, str(int(largest_bulkhead)), severity),)
        if largest_bulkhead > 0
        else (),
        remedy="Lower `bulkhead.max_concurrent` to twice the normal concurrency (rate x latency).",
        related=(Related(call.caller, "sets the number of workers", "capacity.concurrency"),),
    )


def _ties_up_all_workers(call: Call, workers: float, analyses: Analyses) -> bool | None:
    """Return whether requests waiting for a slow target tie up all workers at peak, or None if unknown."""
    waiting = requests_waiting([call], analyses.load, analyses.retries)
    count = analyses.capacity.most_at_peak(call.caller)
    if is_held_apart(call, analyses.capacity, analyses.retries):
        return False
    if not isinstance(waiting, Known) or not isinstance(count, Known):
        return None
    return bool(waiting.value > workers * count.value)


def _no_bulkhead_finding(call: Call, other: Call, workers: float) -> Finding:
    return Finding(
        at=call,
        field="bulkhead",
        message=(
            f"'{call.caller.label}' has no bulkhead for {name_targets(call)}. If {name_targets(call)} is slow, it may "
            f"tie up {show_all(workers, 'workers')} in an instance, leaving none for calls to {name_targets(other)}"
        ),
        summary=f"no bulkhead for {name_targets(call)}",
        remedy="Set `bulkhead.max_concurrent` to twice the normal concurrency (rate x latency).",
    )


def _may_batch(consume: Consume) -> bool:
    """Return whether the consumer declares a batch, or runs on Lambda."""
    return consume.spec.batch is not None or runs(consume.consumer, "lambda")


@check(
    "PAT140",
    "batch-delay-over-objective",
    severity=ERROR,
    applies=_may_batch,
    mentions=("batch", "lambda"),
    harm=2,
    when=4,
    traits=(Trait.DELAYS_WORK,),
)
def batch_delay_over_objective(consume: Consume, analyses: Analyses) -> Iterator[Finding]:
    """A consumer waits so long for a full batch that it misses its lag target.

    What it finds: a `batch.delay`, or Lambda's `MaximumBatchingWindowInSeconds`, that exceeds the `max_lag` of the
    consumer or of a projection it updates. The delay is also compared with the service's or flow's `slo.completion`.
    Nothing is reported if every consumer's batch fills in time even at 1% of the mean rate.

    Why it matters: at low load a batch never fills, so messages wait until the delay expires. The lag is worst when
    traffic is lowest.

    At 3 AM: the lag alert fires at night when there is little traffic, and clears in the morning.

    How to fix: shorten `batch.delay`, or allow more lag.

    When it is wrong: batches fill in time at any hour. A shorter `delay` then costs nothing.

    Sources: Apache Kafka documentation, "Efficiency", https://kafka.apache.org/documentation/#maximizingefficiency.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {mailer: {consumes: [{from: events/orders, batch: {size: 500, delay: 60s}, max_lag: 30s}]}}
        brokers: {events: {topics: {orders: {}}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {mailer: {consumes: [{from: events/orders, batch: {size: 500, delay: 5s}, max_lag: 30s}]}}
        brokers: {events: {topics: {orders: {}}}}
    """
    delay = _batch_delay(consume, analyses)
    lag_limit = allowed_lag(consume, analyses.objectives)
    if not isinstance(delay, int | float):
        raise NotApplicable
    if lag_limit is None:
        raise Unknown("max_lag")
    allowed = lag_limit.seconds
    if delay <= allowed or _fills_within(consume, allowed, analyses):
        return
    yield Finding(
        at=consume,
        field="batch.delay",
        message=(
            f"'{consume.consumer.label}' waits up to {show(delay, 's')} for a batch to fill, but the allowed lag is "
            f"{show(allowed, 's')}, so at low load every message is late"
        ),
        summary=f"'{consume.consumer.label}' waits {show(delay, 's')} for a full batch",
        exposure=delay / allowed if allowed else None,
        evidence=(Evidence("wait for a batch", delay, "s"), Evidence("lag allowed", allowed, "s")),
        formula="batch.delay <= max_lag",
        clears=(Clear("batch.delay", allowed, show(allowed, "s"), ERROR),),
        remedy="Set `batch.delay` to " + edit("batch.delay", show(allowed / 2, "s")) + " or less.",
        related=(Related(lag_limit.at, "sets the allowed lag", lag_limit.field),),
        delay=delay,
    )


def _batch_delay(consume: Consume, analyses: Analyses) -> float | None:
    """Return the seconds that a consumer waits for a batch: `batch.delay`, or Lambda's batching window, or None."""
    if (delay := stated(consume.spec, "batch.delay")) is not None:
        return float(delay)
    window = analyses.measures.setting(consume.consumer, "MaximumBatchingWindowInSeconds")
    return None if window is None else time(window.value)


QUIET_SHARE = 0.01
"""The share of the mean rate that is assumed to arrive in the quietest hour."""


def _fills_within(consume: Consume, seconds: float, analyses: Analyses) -> bool:
    """Return whether each consumer gets a full batch within `seconds`, even in the quietest hour."""
    batch = consume.spec.batch
    size = batch if isinstance(batch, int) else stated(batch, "size")
    count = consumers(consume)
    if size == 1:
        return True
    if consume.topic is None or not size or not count:
        return False
    quiet_rate = QUIET_SHARE * analyses.load.mean_of_topic_at_least(consume.topic)
    return bool(quiet_rate * seconds >= size * count)
