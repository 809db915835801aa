"""Requirements on speed, failures and growth. They're broken by a value, or by a safeguard declared absent."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.measurements import availability_bound
from archlint.analysis.capabilities.journeys import Journey
from archlint.analysis.capabilities.requirements import Requirement
from archlint.analysis.load.overload.mitigations import hides_failures
from archlint.analysis.primitives.admitted_load import is_limited_by_tenant
from archlint.analysis.replication.writes import has_one_writer
from archlint.analysis.requests.slo_scope import window_of
from archlint.checks.capabilities.breaches import Breach
from archlint.checks.capabilities.growth import replica_limit_breaches, serial_work_breaches, weak_scaling_breaches
from archlint.common.phrases import listed
from archlint.fix import manual_step
from archlint.plugin import (
    ERROR,
    Cache,
    Call,
    Clear,
    Component,
    Datastore,
    Element,
    Evidence,
    Known,
    Related,
    Service,
    Unknown,
    edit,
    either,
    quoted_edit,
    show,
    stated,
)
from archlint.system.naming import name_targets

MILLISECOND = 1e-3
MAX_TAIL_RATIO = 10.0
"""The limit for the 99th percentile divided by the median."""
HIGH_AVAILABILITY = 0.999
_AVAILABILITY_FIELDS = (
    ("measured.availability", "a measured availability"),
    ("own.availability", "an availability"),
    ("sla.availability", "an SLA"),
)
_TRACE_WORDS = ("trac", "span", "telemetry", "otel", "apm", "jaeger", "zipkin", "tempo", "x-ray", "xray")
GROWTH = 10.0


def sub_millisecond_read(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Breach | Unknown]:
    """Yield a breach of SubMillisecondRead for each read whose p99 is a millisecond or more."""
    for call, target in journey.possible_reads():
        field, p99 = _p99_lower_bound(target)
        reader = Related(call, "reads here")
        trip = _round_trip_from_farthest_caller(call, target, analyses)
        if trip is not None and trip >= MILLISECOND:
            yield Breach(
                at=target,
                field="zones",
                message=f"The round trip from '{call.caller.label}' to '{target.label}' is {show(trip, 's')}, "
                "so every read takes that long",
                summary=f"round trip to '{target.label}' takes {show(trip, 's')}",
                remedy=f"Place a replica of '{target.label}' in the same region as '{call.caller.label}' (`zones`).",
                severity=ERROR,
                exposure=trip / MILLISECOND,
                evidence=(Evidence("round trip", trip, "s"),),
                formula="round trip < 1 ms",
                related=(reader,),
            )
        if isinstance(p99, int | float) and p99 >= MILLISECOND:
            yield Breach(
                at=target,
                field=field,
                message=f"Reads from '{target.label}' have a p99 latency of {show(p99, 's')}",
                summary=f"reads from '{target.label}' take {show(p99, 's')} at p99",
                remedy="Keep the data in the caller's memory, or in a cache in the same zone.",
                exposure=p99 / MILLISECOND,
                evidence=(Evidence("p99", p99, "s"),),
                formula="p99 < 1 ms",
                related=(reader,),
            )
        elif isinstance(target, Cache):
            yield from _slow_misses_breach(target, reader)


def _p99_lower_bound(component: Component) -> tuple[str, float | None]:
    """Return (field, seconds) for the highest declared latency percentile up to p99, or ("", None)."""
    for field in ("latency.p99", "measured.latency_p99", "latency.p95", "latency.p90", "latency.p50"):
        seconds = stated(component.spec, field)
        if isinstance(seconds, int | float):
            return field, float(seconds)
    return "", None


def _round_trip_from_farthest_caller(call: Call, target: Component, analyses: Analyses) -> float | None:
    """Return the worst round trip, in seconds, from a caller's region to the target's nearest region, or None."""
    geography = analyses.geography
    trips = [geography.nearest(region, geography.regions(target)) for region in geography.regions(call.caller)]
    return max((trip for trip in trips if trip is not None), default=None)


def _slow_misses_breach(cache: Cache, reader: Related) -> Iterator[Breach]:
    """Yield a breach if more than 2% of reads miss the cache, and its source has a median of 1 ms or more."""
    hit_ratio = stated(cache.spec, "hit_ratio")
    source = cache.backed_by
    p50 = None if source is None else stated(source.spec, "latency.p50")
    if not isinstance(hit_ratio, int | float) or not isinstance(p50, int | float) or source is None:
        return
    if 1 - hit_ratio > 0.02 and p50 >= MILLISECOND:  # half of the misses are slower than the median
        yield Breach(
            at=cache,
            field="hit_ratio",
            message=(
                f"{show(1 - hit_ratio, 'fraction')} of reads miss the '{cache.label}' cache "
                f"and go to '{source.label}', "
                f"which has a median latency of {show(p50, 's')}. "
                "More than 1% of all reads take at least that long"
            ),
            summary=f"cache misses on '{cache.label}' take {show(p50, 's')}",
            remedy=either("Raise the hit ratio to " + edit("hit_ratio", "99%"), "Pre-warm the cache"),
            exposure=p50 / MILLISECOND,
            evidence=(Evidence("misses", 1 - hit_ratio, "fraction"), Evidence("median of the source", p50, "s")),
            formula="misses / 2 <= 1%, or source median < 1 ms",
            related=(reader,),
        )


def predictable_tail(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Breach | Unknown]:
    """Yield a breach of PredictableTail if the p99 of the entry component is ten times its median or more."""
    entry = journey.entrance.component
    p50 = stated(entry.spec, "latency.p50")
    (field, p99) = _p99_lower_bound(entry)
    if isinstance(p50, int | float) and isinstance(p99, int | float) and p50 and p99 / p50 >= MAX_TAIL_RATIO:
        yield Breach(
            at=entry,
            field=field,
            message=(
                f"'{entry.label}' has a p99 latency of {show(p99, 's')}, "
                f"{show(p99 / p50, 'x')} the median ({show(p50, 's')})"
            ),
            summary=f"p99 of '{entry.label}' is {show(p99 / p50, 'x')} its median",
            remedy="Limit each `queue` and set a `timeout` on slow calls. Use hedged requests for reads (`hedge`).",
            exposure=p99 / p50 / MAX_TAIL_RATIO,
            evidence=(Evidence("p50", p50, "s"), Evidence("p99", p99, "s")),
            formula="p99 / p50 < 10",
        )


def high_availability(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Breach | Unknown]:
    """Yield a breach of HighAvailability if the flow's SLO is below 99.9%.

    Without an SLO, yield a breach for each needed component whose availability is below 99.9%.
    """
    flow = journey.entrance.flow
    slo = None if flow is None else stated(analyses.promises.objective(flow), "availability")
    if flow is not None and isinstance(slo, int | float):
        if slo < HIGH_AVAILABILITY:
            yield Breach(
                at=flow,
                field="slo.availability",
                message=f"The '{flow.name}' flow has an availability SLO of {show(slo, 'fraction')}, "
                "but high availability means 99.9% or more",
                summary=f"the SLO of '{flow.name}' is below 99.9%",
                remedy=either(
                    "Raise the SLO to at least " + edit("slo.availability", "99.9%") + " (`slo.availability`)",
                    "Remove HighAvailability from `requires`",
                ),
                severity=ERROR,
                exposure=(1 - slo) / (1 - HIGH_AVAILABILITY),
                evidence=(Evidence("promised", slo, "fraction"),),
                clears=(Clear("slo.availability", HIGH_AVAILABILITY, "99.9%", ERROR),),
            )
        return  # LAW100 and LAW102 compare the SLO with the flow's dependencies
    for component in analyses.requests.needed_by([journey.entrance.entry]):
        field, noun, availability = _declared_availability(component)
        if isinstance(availability, int | float) and availability < HIGH_AVAILABILITY:
            yield Breach(
                at=component,
                field=field,
                message=(
                    f"'{component.label}' has {noun} of {show(availability, 'fraction')}, "
                    "and no request succeeds without it"
                ),
                summary=f"'{component.label}' offers only {show(availability, 'fraction')} uptime",
                remedy=f"Add a fallback for '{component.label}', or make it redundant.",
                exposure=(1 - availability) / (1 - HIGH_AVAILABILITY),
                evidence=(Evidence(field.partition(".")[0], availability, "fraction"),),
            )


def _declared_availability(component: Component) -> tuple[str, str, float | None]:
    """Return the field, description and value of the most reliable declared availability, or ("", "", None)."""
    proven_availability = availability_bound(component)
    has_too_few_requests = proven_availability is not None and proven_availability < HIGH_AVAILABILITY
    for field, noun in _AVAILABILITY_FIELDS:
        if field == "measured.availability" and has_too_few_requests:
            continue
        availability = stated(component.spec, field)
        if isinstance(availability, int | float):
            return field, noun, availability
    return "", "", None


def graceful_degradation(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Breach | Unknown]:
    """Yield a breach of GracefulDegradation for each read or best-effort call whose failure fails the request."""
    needed_components = analyses.requests.needed_by([journey.entrance.entry])
    for call in journey.calls:
        target = call.target
        spec = call.spec
        if call.caller not in needed_components or target is None or hides_failures(call):
            continue
        is_read = call.reads or (call.may_read and not isinstance(target, Datastore))
        # Calls that hide failures were skipped above, so a `fallback` that is set here is `none` or doesn't work.
        if (is_read and spec.fallback) or stated(target.spec, "tier") == "best-effort":
            reason = "`fallback: none`" if spec.fallback else "a best-effort dependency with no `fallback` set"
            yield Breach(
                at=call,
                field="fallback",
                message=f"'{call.caller.label}' can't respond at all while {name_targets(call)} is down ({reason})",
                summary=f"'{call.caller.label}' fails when {name_targets(call)} is down",
                remedy="Return a partial response while the dependency is down ("
                + quoted_edit("fallback: degrade")
                + ").",
            )


def elastic_scale(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Breach | Unknown]:
    """Yield a breach of ElasticScale for each service or store that cannot take ten times the load of today."""
    yield from serial_work_breaches(journey, analyses)
    yield from replica_limit_breaches(journey, GROWTH)
    yield from weak_scaling_breaches(journey)
    for store in dict.fromkeys(store for _, store in journey.writes()):
        writes = analyses.load.writes(store)
        capacity = stated(store.spec, "capacity.writes")
        if (
            not isinstance(store, Datastore)
            or not has_one_writer(store)
            or not isinstance(writes, Known)
            or not isinstance(capacity, int | float)
            or not capacity
        ):
            continue
        if GROWTH * writes.value > capacity:
            factor = capacity / writes.value
            yield Breach(
                at=store,
                field="shards",
                message=(
                    f"A single node handles all writes to '{store.label}', at most {show(capacity, '/s')}. That is "
                    f"{show(factor, 'x')} the current load, not the required 10x, and adding nodes doesn't help"
                ),
                summary=f"one writer caps '{store.label}' at {show(factor, 'x')} load",
                remedy=manual_step(
                    "Shard the data by key (`shards`), with a separate writer for each shard.", changes="shards"
                ),
                exposure=GROWTH * writes.value / capacity,
                evidence=(Evidence("writes", writes.value, "/s"), Evidence("capacity", capacity, "/s")),
                formula="10 x writes <= capacity of one writer",
            )


def elastic_capacity(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Breach | Unknown]:
    """Yield a breach of ElasticCapacity for each service that has the same size at any load."""
    for component in journey.components:
        if isinstance(component, Service) and component.spec.autoscaling == "none":
            yield Breach(
                at=component,
                field="autoscaling",
                message=f"'{component.label}' doesn't scale with load (`autoscaling: none`)",
                summary=f"'{component.label}' doesn't autoscale",
                remedy=(
                    "Autoscale on the number of in-flight requests (" + quoted_edit("autoscaling: concurrency") + ")."
                ),
            )
            continue
        max_replicas = stated(component.spec, "replicas.max")
        if max_replicas and max_replicas == stated(component.spec, "replicas.min"):
            yield Breach(
                at=component,
                field="replicas.max",
                message=f"'{component.label}' is fixed at {show(max_replicas, 'replicas')}, "
                "because `min` and `max` are equal",
                summary=f"'{component.label}' doesn't autoscale",
                remedy="Raise `replicas.max` enough to cover the highest load.",
            )


def multi_tenancy(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Breach | Unknown]:
    """Yield a breach of MultiTenancy for each component in which one tenant can starve the others."""
    for component in journey.components:
        # With `tenancy: none`, every subfield reads as "none" too, but there are no tenants.
        if stated(component.spec, "tenancy.isolation") == "none" and stated(component.spec, "tenancy") != "none":
            if is_limited_by_tenant(component):
                continue
            tenants = stated(component.spec, "tenancy.tenants")
            others = f"the other {show(tenants - 1, 'tenants')}" if tenants and tenants > 1 else "all other tenants"
            yield Breach(
                at=component,
                field="tenancy.isolation",
                message=f"One noisy tenant on '{component.label}' can starve {others} (`isolation: none`)",
                summary=f"'{component.label}' has no tenant isolation",
                remedy="Enforce per-tenant quotas (" + quoted_edit("isolation: quota", under="tenancy") + ").",
                severity=ERROR,
                explains=(component,),
            )


def real_time_metrics(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Breach | Unknown]:
    """Yield a breach of RealTimeMetrics if nothing is monitored, or alerts come after the error budget is spent."""
    yield from no_monitoring_breach(journey)
    flow = journey.entrance.flow
    system = journey.entrance.component.system
    detection_time = stated(system.manifest.operations, "monitoring.detection")
    slo = None if flow is None else stated(analyses.promises.objective(flow), "availability")
    if flow is None or not isinstance(detection_time, int | float) or not isinstance(slo, int | float):
        return
    budget = (1 - slo) * window_of(flow)
    if detection_time > budget:
        yield Breach(
            at=monitoring_of(journey),
            field="detection",
            message=(
                f"Alerts take {show(detection_time, 's')} to fire, "
                f"but the error budget of the '{flow.name}' flow is only {show(budget, 's')} "
                f"of downtime per {show(window_of(flow), 's')} SLO window"
            ),
            summary="alerts fire after the error budget is spent",
            remedy=manual_step(
                f"Add an alert on the user-facing error rate "
                f"that fires in well under {show(budget, 's')} (`detection`)."
            ),
            exposure=detection_time / budget if budget else None,
            evidence=(Evidence("detection", detection_time, "s"), Evidence("downtime allowed", budget, "s")),
            formula="detection <= (1 - availability) x window",
        )


def monitoring_of(journey: Journey) -> Element:
    """Return `operations.monitoring` of the journey's system as an element that a finding can point to."""
    system = journey.entrance.component.system
    return Element(system, "monitoring", ("operations", "monitoring"), stated(system.manifest.operations, "monitoring"))


def has_trace_signal(monitoring: Element) -> bool:
    return any(word in signal for signal in _signals(monitoring) for word in _TRACE_WORDS)


def _signals(monitoring: Element) -> list[str]:
    """Return the signals that the monitoring section lists, in lower case."""
    return [str(signal).lower() for signal in getattr(monitoring.spec, "signals", None) or ()]


def no_monitoring_breach(journey: Journey) -> Iterator[Breach]:
    """Yield a breach if the system sets `operations.monitoring: none`."""
    monitoring = monitoring_of(journey)
    if monitoring.spec == "none":
        yield Breach(
            at=monitoring,
            field="",
            message="The system has no monitoring (`operations.monitoring: none`)",
            summary="the system has no monitoring",
            remedy="Monitor latency, traffic, errors and saturation (`operations.monitoring.signals`).",
            severity=ERROR,
        )


def distributed_tracing(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Breach]:
    """Yield a breach of DistributedTracing if nothing is monitored, or metrics or logs are, but no traces."""
    yield from no_monitoring_breach(journey)
    monitoring = monitoring_of(journey)
    signals = _signals(monitoring)
    # A list with metrics or logs would name traces too. A list of latency and errors says nothing about them.
    if {"metrics", "logs"}.intersection(signals) and not has_trace_signal(monitoring):
        yield Breach(
            at=monitoring,
            field="signals",
            message=f"Monitoring lists {listed(signals)} but not traces, so you can't follow a request end to end",
            summary="monitoring doesn't list traces",
            remedy="Propagate a trace ID with each call and message, and add `traces` to `signals`.",
        )
