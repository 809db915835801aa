"""Little's law: requests in flight = rate x time. Each of them needs a worker."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.queueing import littles_concurrency
from archlint.analysis.formulas.thresholds import NEAR, at_least, at_most, exceeds
from archlint.analysis.formulas.utilisation import HEADROOM, Station
from archlint.analysis.load.concurrency import default_concurrency, trigger_concurrency
from archlint.analysis.load.instances import (
    Scale,
    is_function,
    most_runs,
    rate_of_one,
    replica_concurrency,
    scale,
    servers,
)
from archlint.analysis.timing.balancers import method_before
from archlint.analysis.timing.usual_times import slot_time_field, time_by_operations
from archlint.checks.findings.assumed_defaults import default_trait_if
from archlint.checks.findings.harms import overload_harm
from archlint.checks.fixes.replica_counts import run_replicas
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
    check,
    edit,
    either,
    need,
    show,
    stated,
)


@check(
    "LAW020",
    "concurrency-below-littles-law",
    severity=ERROR,
    subsumes=("LAW130",),
    harm=3,
    when=4,
    causes=("component.capacity",),
    traits=(Trait.GROWS_WITH_LOAD, Trait.OVERLOAD),
)
def concurrency_below_littles_law(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """Peak load needs more concurrency than a service's replicas provide.

    What it finds: More in-flight requests than workers, which is an error. Using over 75% of the workers is a warning,
    because requests arrive in bursts. By Little's law, in-flight requests = peak load x service time. The worker count
    is replicas x `capacity.concurrency`.

    If no service time is set, the check uses `latency.mean`, `latency.p50`, or the mean latency of the service's
    operations or synchronous calls. The finding is then a warning, unless the load also exceeds `capacity.per_replica`.

    If a flow enters at a function that is invoked only by triggers, exceeding trigger concurrency x batch size is also
    a warning.

    LAW130 reports the overload instead if `capacity.per_replica` is exceeded and is the tighter limit. LAW133 checks
    services that only consume messages.

    Why it matters: When no worker is free, requests queue. Each request then takes longer, so even more are in flight,
    and the queue grows until callers time out.

    At 3 AM: All workers are busy while the CPU is idle, latency rises and health checks start to fail. Add replicas or
    shed load. Longer timeouts make it worse.

    How to fix: Add replicas, or add workers to each replica if it has spare memory and CPU. You can also free workers
    sooner by making slow calls async, caching their responses or shortening timeouts.

    When it is wrong: The declared service time includes waits that don't occupy a worker, or the flows never peak at
    the same time.

    Sources: J. D. C. Little, "A Proof for the Queuing Formula L = lambda W", Operations Research 9(3), 1961.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            replicas: 12
            load: {peak: 10k/s}
            capacity: {concurrency: 64, service_time: 100ms}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            replicas: 24
            load: {peak: 10k/s}
            capacity: {concurrency: 64, service_time: 100ms}
    """
    time_field = slot_time_field(service)
    if analyses.load.only_consumes(service):
        raise NotApplicable
    load = analyses.load.requests(service)
    exact_count = analyses.capacity.instances_at_peak(service)
    rate = load.value if isinstance(load, Known) else analyses.load.at_least(service)

    # If the time per request isn't declared, the service's calls and operations give a lower bound.
    time_by_calls = 0.0
    if stated(service.spec, time_field) is None:
        time_by_calls = max(analyses.latencies.path_of(service).mean, time_by_operations(service))
    service_time = Known(time_by_calls) if time_by_calls else time_field
    known_time = time_by_calls or stated(service.spec, time_field) or 0.0
    if trigger_finding := _trigger_limit_finding(service, rate, known_time):
        yield trigger_finding

    # Little's law: requests in flight = rate x time.
    workers_each = _concurrency_per_replica(service)
    assumed_default = "".join(workers_each.sources) if isinstance(workers_each, Known) else ""
    time, concurrency, count = need(service, service_time, workers_each, analyses.capacity.most_at_peak(service))
    in_flight = littles_concurrency(rate, time)
    available = count * concurrency
    per_replica = stated(service.spec, "capacity.per_replica")
    overloaded = per_replica is not None and rate >= count * per_replica
    # If the rate per replica is exceeded and is the tighter limit, LAW130 reports that instead.
    is_rate_tighter = overloaded and per_replica * time < concurrency
    if not available or not exceeds(in_flight, HEADROOM * available) or is_rate_tighter:
        # Bounds and medians can't prove that the load fits, so ask for the exact values.
        need(service, load, exact_count, "capacity.service_time" if time_field == "latency.p50" else time_field)
        if assumed_default:
            need(service, "capacity.concurrency")  # a default value can't prove that the load fits
        return

    is_exact = isinstance(load, Known) and isinstance(exact_count, Known) and not time_by_calls
    has_service_time = time_field == "capacity.service_time" and not time_by_calls
    is_certain = overloaded or (exceeds(in_flight, available) and has_service_time)
    at_least_text = "" if is_exact else "at least "
    risk = "" if exceeds(in_flight, available) else ". Above 75% utilisation, bursts hit that limit"
    finding = Finding(
        at=service,
        field="capacity.concurrency",
        severity=ERROR if is_certain else WARNING,
        summary=f"'{service.label}' needs {show(in_flight / available, 'fraction')} of its workers at peak",
        message=(
            f"'{service.label}' has {at_least_text}{show(in_flight, 'requests')} in flight at peak "
            f"({show(rate, '/s')} x {show(time, 's')}), against a total concurrency limit of {show(available)} on "
            f"{show(count, 'replicas')}{risk}{_wait_note(service, rate, count, analyses)}"
        ),
        exposure=in_flight / available,
        evidence=(
            Evidence("peak load", rate, "/s"),
            Evidence("time in service", time, "s"),
            Evidence("requests in flight", in_flight),
            Evidence("replicas", count),
            Evidence("slots", available),
        ),
        formula="in flight = peak load x service time; limit = replicas x concurrency",
        clears=tuple(_concurrency_clears(service, rate, time, concurrency, count)) if is_exact else (),
        remedy=_advise_more_workers(service, in_flight, concurrency, count, analyses.surges.at(service)),
        harm=overload_harm(in_flight / available) if is_certain else 2,  # 2 ranks as a slowdown
        assumes=assumed_default,
        traits=default_trait_if(bool(assumed_default)),
    )
    is_single_request_function = is_function(service) and stated(service.spec, "capacity.concurrency") is None
    yield _adapt_for_function(finding, service, in_flight) if is_single_request_function else finding


def _trigger_limit_finding(function: Service, rate: float, time: float) -> Finding | None:
    """Return the finding that a serverless function's triggers allow too few concurrent invocations, or None."""
    concurrency = trigger_concurrency(function)
    in_flight = littles_concurrency(rate, time)
    if not concurrency or not exceeds(in_flight, concurrency):
        return None
    runs = most_runs(function)
    # The function's own limit is no higher, so the triggers are not the cause.
    if runs is not None and runs <= concurrency:
        return None
    return Finding(
        at=function.consumes[0] if function.consumes else function,
        field="instances" if function.consumes else "settings",
        key="triggers",
        severity=WARNING,
        summary=f"'{function.label}' is throttled by its triggers",
        message=(
            f"'{function.label}' must handle {show(in_flight, 'concurrent requests')} at peak ({show(rate, '/s')} x "
            f"{show(time, 's')}), but its triggers allow only {show(concurrency)}"
        ),
        exposure=in_flight / concurrency,
        evidence=(Evidence("requests in flight", in_flight), Evidence("slots", concurrency)),
        formula="in flight = peak load x service time; limit = trigger concurrency x batch size",
        remedy=either(
            f"Raise the trigger concurrency to {at_least(in_flight / HEADROOM).text}", f"Speed up '{function.label}'"
        ),
        assumes="the requests arrive through the function's triggers",
    )


def _concurrency_per_replica(service: Service) -> Known[int] | str:
    """Return one replica's declared or default concurrency, or the name of the missing field."""
    concurrency = replica_concurrency(service)
    if concurrency is not None:
        return Known(concurrency)
    return default_concurrency(service) or "capacity.concurrency"


def _adapt_for_function(finding: Finding, function: Service, in_flight: float) -> Finding:
    """Return the finding with advice for a serverless function: raise its limit on instances."""
    # A function instance's concurrency can't be raised.
    field = "replicas" if isinstance(function.spec.replicas, int) else "replicas.max"
    needed = at_least(in_flight / HEADROOM)
    return replace(
        finding,
        field=field,
        message=f"{finding.message}. Each function instance handles one request at a time",
        clears=(Clear(field, needed.value, needed.text, WARNING),),
        remedy=either(
            f"Raise the concurrency limit of '{function.label}' to " + edit(field, needed.text), "Speed up the function"
        ),
    )


def _wait_note(service: Service, rate: float, count: int, analyses: Analyses) -> str:
    """Return the clause that the p99 wait in the queue breaks the latency SLO, or ""."""
    # LAW130 would report this, but this finding replaces its warning.
    objective = analyses.capacity.latency_objective(service)
    time = stated(service.spec, "capacity.service_time")
    server_count = servers(service)
    if objective is None or not time or not isinstance(server_count, Known):
        return ""
    workers = server_count.value
    if rate * time >= workers * count:
        return ""  # overloaded, so the wait is unbounded
    wait = Station(rate, workers / time, workers, time, None, method_before(service)).wait(count)
    if wait is None or not exceeds(wait + time, objective):
        return ""
    return (
        f". The slowest 1% of requests may queue for over {show(wait, 's')}, against a p99 SLO of "
        f"{show(objective, 's')}"
    )


def _advise_more_workers(service: Service, in_flight: float, concurrency: float, replicas: int, surge: float) -> Remedy:
    needed = in_flight / HEADROOM
    if not concurrency or not replicas:
        return f"Raise `replicas` and `capacity.concurrency` to allow {at_least(needed).text} concurrent requests."
    more_replicas = run_replicas(service, int(at_least(needed / concurrency).value), in_flight / concurrency, surge)
    needed_concurrency = at_least(max(needed, in_flight * surge / NEAR) / replicas)
    return either(
        more_replicas, "Raise `capacity.concurrency` to " + edit("capacity.concurrency", needed_concurrency.text)
    )


def _concurrency_clears(service: Service, rate: float, time: float, concurrency: float, count: int) -> Iterator[Clear]:
    """Yield the values that would each fix the finding: concurrency, replicas, time in service or peak load."""
    size = scale(service)
    if not isinstance(size, Known):
        return
    replicas = at_least(rate * time / HEADROOM / concurrency)
    # If autoscaling sets the number of replicas, only its bounds can be changed.
    if not size.value.is_fixed:
        replica_rate = rate_of_one(service)
        uncapped_scale = replace(size.value, most=10**9)
        autoscaled = uncapped_scale.at(rate, replica_rate.value) if isinstance(replica_rate, Known) else None
        yield from _clears_of_bounds(size.value, int(replicas.value), autoscaled or 0)
        return
    needed = at_least(rate * time / HEADROOM / count)
    yield Clear("capacity.concurrency", needed.value, needed.text, WARNING)
    if stated(service.spec, "replicas") is not None:
        yield Clear("replicas", replicas.value, replicas.text, WARNING)
    shorter_time = at_most(HEADROOM * count * concurrency / rate, "s")
    yield Clear(slot_time_field(service), shorter_time.value, shorter_time.text, WARNING)
    if stated(service.spec, "load.peak") is not None:
        peak = at_most(HEADROOM * count * concurrency / time, "/s")
        yield Clear("load.peak", peak.value, peak.text, WARNING)


def _clears_of_bounds(size: Scale, needed: int, autoscaled: int) -> Iterator[Clear]:
    """Yield the higher minimum or maximum of replicas that gives the `needed` number.

    `autoscaled` is how many replicas autoscaling would run without a maximum.
    """
    # Up to the maximum, a higher minimum helps. Beyond it, the maximum must rise and autoscaling must use it.
    if needed <= size.most:
        yield Clear("replicas.min", needed, str(needed), WARNING)
    elif autoscaled >= needed:
        yield Clear("replicas.max", needed, str(needed), WARNING)
