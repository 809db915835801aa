"""Waits at peak, and surges: a multiple of the peak that the system must survive."""

from __future__ import annotations

import math

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.queueing import MOST_SERVERS, MMc
from archlint.analysis.formulas.tail import NAMES
from archlint.analysis.formulas.thresholds import NEAR, at_least, exceeds, fewest, round_up
from archlint.analysis.formulas.utilisation import spread_wait
from archlint.analysis.limits.measures.topics import Inflow
from archlint.analysis.limits.quotas import quota_of
from archlint.analysis.load.instances import (
    estimated_rate,
    greatest,
    is_estimated,
    longest_in_queue,
    rate_of_one,
    scale,
    servers,
)
from archlint.analysis.load.overload.mitigations import refuses_excess, sheds_load
from archlint.analysis.load.rate_limits import admitted_in_a_second
from archlint.analysis.requests.objectives import LATENCY_GOALS, LatencyLimit, limits_of
from archlint.analysis.requests.slo_scope import SloScope
from archlint.analysis.technology import receivers
from archlint.analysis.timing.balancers import method_before
from archlint.analysis.usage.capacities import peak_usages
from archlint.analysis.usage.model import fullest
from archlint.analysis.usage.resources import usages
from archlint.checks.fixes.alternatives import SHED_LOAD, listed_changes
from archlint.checks.fixes.replica_counts import edit_instances, replica_count_field, scale_to
from archlint.checks.laws.load.broker_load import bytes_through
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Cache,
    Call,
    Clear,
    Component,
    Datastore,
    Evidence,
    Finding,
    Iterator,
    Known,
    NotApplicable,
    Related,
    Remedy,
    Service,
    Trait,
    Unknown,
    check,
    edit,
    either,
    need,
    show,
    stated,
)
from archlint.system.elements import Broker, External, Network
from archlint.system.naming import name_targets
lazy from archlint.analysis.load.scaling import capacity_with_contention, scales_below_linear

SHORT_BURST = 2.0
"""Typical queues absorb a one-second burst that takes up to this many seconds to serve."""
LONG_BURST = 10.0
"""Callers give up if a one-second burst takes more than this many seconds to serve."""


def _may_have_latency_objective(service: Service) -> bool:
    """Return whether the service, a flow that enters it, or one of its callers may have a latency SLO."""
    if service.incoming and isinstance(servers(service), Known):
        return True
    slo = stated(service.spec, "slo")
    if slo is not None and any(limits_of(service, slo)):
        return True
    return any(any(limits_of(flow, SloScope.objective(flow))) for flow in service.entered_by)


@check(
    "LAW131",
    "queueing-delay-over-slo",
    severity=ERROR,
    applies=_may_have_latency_objective,
    subsumes=("LAW130",),
    mentions=LATENCY_GOALS,
    harm=2,
    when=4,
    causes=("component.capacity",),
    traits=(Trait.GROWS_WITH_LOAD, Trait.MARGIN, Trait.SLOWS_REQUESTS),
)
def queueing_delay_over_slo(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """Requests queue for a free worker for longer than the latency SLO allows.

    What it finds: Queueing delay (Erlang C) at the SLO's percentile that exceeds the SLO minus the mean service time.
    The SLO is the service's own, or that of a flow or caller that waits for it on every request.

    - Error: the delay is too long even with one queue shared by all replicas.
    - Warning: the delay is too long with one queue per replica and random arrivals. For the service's own p99 SLO,
      LAW130 gives this warning.

    The check needs `capacity.concurrency` and `capacity.service_time`. Each replica has min(concurrency, per-replica
    throughput x service time) effective workers. Nothing is reported if the queue is too short for such a delay, or if
    the latency measured at peak meets the SLO. LAW130 reports overload.

    Why it matters: Queueing delay doesn't show up when you test one request at a time. It starts well below full
    utilisation, grows as 1 / (1 - utilisation), and is the first thing users notice.

    At 3 AM: Tail latency is very high, service times are normal, and CPUs are busy. Add replicas. Speeding up a query
    reduces both the service time and the queueing delay.

    How to fix: Add replicas, shorten the service time, or share one queue between several replicas.

    When it is wrong: Service times vary little. With constant service times the wait is half as long.

    Sources: A. K. Erlang, "Solution of some problems in the theory of probabilities of significance in automatic
    telephone exchanges", 1917; L. Kleinrock, Queueing Systems, Volume 1: Theory, 1975, chapter 3.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            replicas: 2
            load: {peak: 37/s}
            capacity: {concurrency: 2, service_time: 100ms}
            slo: {latency_p99: 400ms}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            replicas: 5
            load: {peak: 37/s}
            capacity: {concurrency: 2, service_time: 100ms}
            slo: {latency_p99: 400ms}
    """
    slos = analyses.objectives.latency_on(service)
    if not slos or analyses.load.only_consumes(service):
        raise NotApplicable
    measured = analyses.latencies.quantiles(service)
    slos_at_risk = [limit for limit in slos if measured.most(limit.q) > limit.seconds]
    if not slos_at_risk:
        return
    load, servers_each, service_time, replicas = need(
        service,
        analyses.load.requests(service),
        servers(service),
        "capacity.service_time",
        analyses.capacity.most_at_peak(service),
    )
    if not replicas or not service_time:
        raise NotApplicable
    all_workers_are_busy = load * service_time >= replicas * servers_each
    if all_workers_are_busy or load >= replicas * need(service, rate_of_one(service)):
        raise NotApplicable  # the utilisation check reports a saturated service
    if replicas * servers_each > MOST_SERVERS:
        raise NotApplicable  # too many for the queueing formula
    for limit in slos_at_risk:
        is_own = limit in analyses.objectives.latency_at(service)
        finding = _queue_wait_finding(service, limit, load, servers_each, service_time, replicas, is_own=is_own)
        if finding is not None and exceeds(longest_in_queue(service) + service_time, limit.seconds):
            yield finding
            return
    # The replica count above is an upper bound, so passing requires the exact one.
    need(service, analyses.capacity.instances_at_peak(service))


def _queue_wait_finding(
    service: Service,
    limit: LatencyLimit,
    load: float,
    servers_each: int,
    service_time: float,
    count: int,
    *,
    is_own: bool,
) -> Finding | None:
    """Return the finding that the wait for a free server breaks the latency limit, or None.

    `is_own` says that the SLO is the service's, and not a caller's.
    """
    slack = limit.seconds - service_time
    shared_wait = MMc(load, service_time, servers_each * count).wait_quantile(limit.q)

    def replica_wait_with(replicas: int) -> float:
        queue = MMc(load / replicas, service_time, servers_each)
        return spread_wait(queue, replicas, method_before(service), limit.q)

    def fits_in_own_queues(replicas: int) -> bool:
        # LAW130 already checks the per-replica wait against the service's own p99 SLO.
        return (is_own and limit.q == NAMES["p99"]) or not exceeds(replica_wait_with(replicas), slack)

    # One queue for all replicas is the best case, so a wait that is too long even then is certain.
    is_certain = exceeds(shared_wait, slack)
    if slack <= 0 or (not is_certain and fits_in_own_queues(count)):
        return None

    replica_wait = replica_wait_with(count)
    wait = shared_wait if is_certain else replica_wait
    queueing = "even if all replicas share one queue" if is_certain else "with one queue per replica"
    clears = tuple(_replica_clears(service, limit, load, servers_each, service_time)) if is_certain else ()
    more_replicas: Remedy = "Raise `replicas`"
    if clears and (enough := fewest(fits_in_own_queues, int(clears[0].value))):
        more_replicas = "Run " + edit_instances(service, "replicas", enough, "replicas")
    return Finding(
        at=service,
        field=replica_count_field(service),
        severity=ERROR if is_certain else WARNING,
        summary=f"'{service.label}' {limit.name} queue wait of {show(wait, 's')} breaks the SLO",
        message=(
            f"At peak, {show(1 - limit.q, 'fraction')} of requests to '{service.label}' wait over {show(wait, 's')} "
            f"{queueing} ({show(count, 'replicas')} x {show(servers_each, 'workers')}). The {limit.name} SLO leaves "
            f"only {show(slack, 's')} for queueing"
        ),
        exposure=wait / slack,
        evidence=(
            Evidence("peak load", load, "/s"),
            Evidence("replicas", count),
            Evidence("servers of a replica", servers_each),
            Evidence("service time", service_time, "s"),
            Evidence("wait with one queue", shared_wait, "s"),
            Evidence("wait with one queue per replica", replica_wait, "s"),
            Evidence("slack", slack, "s"),
        ),
        formula="M/M/c wait at the SLO quantile (Erlang C); slack = SLO - mean service time",
        clears=clears,
        remedy=either(more_replicas, "Shorten the service time" if is_certain else "Share one queue across replicas"),
        related=(Related(limit.at, "sets the SLO", limit.field),) if limit.at is not service else (),
    )


def _replica_clears(
    service: Service, limit: LatencyLimit, load: float, servers_each: int, service_time: float
) -> Iterator[Clear]:
    """Yield the smallest number of replicas whose wait meets the limit, if the number is fixed."""
    if not isinstance(stated(service.spec, "replicas"), int):
        return

    def meets_limit(count: int) -> bool:
        if count <= 0:
            return False
        wait = MMc(load, service_time, servers_each * count).wait_quantile(limit.q)
        return not exceeds(wait, limit.seconds - service_time)

    needed = fewest(meets_limit, 1)
    if needed is not None:
        yield Clear("replicas", needed, str(needed), ERROR)


def _total_rate_limit(component: Component) -> tuple[str, float] | None:
    """Return the field that limits the requests to a network, broker or vendor, and that limit, or None."""
    if isinstance(component, External) and component.spec.rate_limit is not None:
        quota = quota_of(component)
        if quota is not None and quota.rate and not quota.counts_mean:
            return quota.field, quota.rate
    rate = stated(component.spec, "capacity.rate") if isinstance(component, Network | Broker | External) else None
    return ("capacity.rate", float(rate)) if rate else None


def _has_capacity_to_check(component: Component) -> bool:
    """Return whether the component is a service or store, or declares a limit of requests or bytes."""
    return (
        isinstance(component, Service | Datastore | Cache)
        or _total_rate_limit(component) is not None
        or bool(stated(component.spec, "capacity.throughput"))
    )


@check(
    "LAW135",
    "surge-not-survivable",
    severity=ERROR,
    applies=_has_capacity_to_check,
    mentions=("surge", "burst"),
    harm=3,
    when=3,
    traits=(Trait.GROWS_WITH_LOAD, Trait.MARGIN),
)
def surge_not_survivable(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A declared traffic surge exceeds a component's capacity.

    What it finds: Peak load x surge (`flows.*.surge` or `system.surge`) above a component's capacity.

    - Services: capacity is the maximum replica count x per-replica throughput, or less if replicas share state or
      serial work (LAW032, LAW040).
    - Datastores and caches: utilisation is reads / `capacity.reads` + writes / `capacity.writes`. DynamoDB has separate
      read and write limits, so only the busier one counts.
    - Networks, brokers and vendors: the limits are `capacity.rate`, `capacity.throughput` and a vendor's `rate_limit`,
      unless its period is a day or longer.

    Utilisation above 100% is an error. It is a warning if a vendor, load shedding, a rate limit or a bounded queue
    rejects the excess, so that only some requests fail. It is also a warning if per-replica throughput is estimated as
    concurrency / latency, or if a pool is exhausted only during the surge. A rate limit or load shedding protects the
    components behind it. LAW130 and LIM009 report overload without a surge.

    A declared `burst` above twice the capacity is reported as info, unless the component rejects the excess. It is a
    warning if one second of the burst takes over ten seconds to process, or if a vendor rejects it.

    Why it matters: A campaign, a sale or recovery from an outage makes requests arrive all at once, so capacity for a
    normal peak isn't enough.

    At 3 AM: Traffic spikes, and everything behind the bottleneck fails, even components with spare capacity. Shed load
    at the entry point until the bottleneck can keep up.

    How to fix: Raise the maximum replica count or capacity, and check that quotas and datastores can support it. Or
    shed the excess load at the entry point.

    When it is wrong: The surge does not reach this component, because a cache or a queue in front of it absorbs it.

    Sources: L. Kleinrock, Queueing Systems, Volume 1: Theory, 1975, chapter 2 (stability); B. Beyer et al. (ed.),
    "Site Reliability Engineering", chapters 21 and 22, O'Reilly, 2016.

    Risky:
        archlint: 1
        system: {name: shop, surge: 3x}
        services:
          checkout:
            replicas: {min: 4, max: 8}
            load: {peak: 300/s}
            capacity: {per_replica: 100/s}

    Safe:
        archlint: 1
        system: {name: shop, surge: 3x}
        services:
          checkout:
            replicas: {min: 4, max: 12}
            load: {peak: 300/s}
            capacity: {per_replica: 100/s}
    """
    if isinstance(component, Service) and analyses.load.only_consumes(component):
        raise NotApplicable
    yield from _burst_findings(component, analyses)
    factor = analyses.surges.at(component)
    if factor <= 1:
        raise NotApplicable
    yield from _surged_pool_findings(component, factor, analyses)

    field, tightest_usage = max(_usage_by_limit(component, analyses), key=_utilisation_of_limit)
    utilisation, evidence, missing = tightest_usage
    if exceeds(utilisation, 1.0):
        raise NotApplicable  # overloaded even without a surge, which LAW130 reports
    if not exceeds(utilisation * factor, 1.0):
        if missing:
            raise Unknown(*missing)
        return
    rejects_excess = isinstance(component, External) or refuses_excess(component)

    rejection_note = (
        f", so it rejects {show(1 - 1 / (utilisation * factor), 'fraction')} of requests" if rejects_excess else ""
    )
    clears = tuple(_surge_replica_clears(component, factor, analyses))
    yield Finding(
        at=component,
        field=field,
        severity=WARNING if rejects_excess or is_estimated(component) else ERROR,
        summary=f"a surge of {show(factor, 'x')} overloads '{component.label}'",
        message=(
            f"A surge of {show(factor, 'x')} takes '{component.label}' to {show(utilisation * factor, 'fraction')} "
            f"of its maximum capacity{rejection_note}. Normal peak load uses {show(utilisation, 'fraction')}"
        ),
        exposure=utilisation * factor,
        evidence=(
            *evidence,
            Evidence("surge", factor, "x"),
            Evidence("utilisation in the surge", utilisation * factor, "fraction"),
        ),
        formula="utilisation in the surge = peak load x surge / capacity at maximum scale",
        clears=clears,
        remedy=_surge_remedy(component, field, utilisation * factor / NEAR, factor, analyses),
    )


def _burst_findings(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if the busiest second is far more than the component can serve, and nothing limits it."""
    factor = analyses.surges.burst_at(component)
    if factor <= analyses.surges.at(component):
        return  # the surge is at least as high, and is checked separately
    if not isinstance(component, External) and refuses_excess(component):
        return
    try:
        field, (busy, evidence, _) = max(_usage_by_limit(component, analyses), key=_utilisation_of_limit)
    except Unknown:
        return
    seconds_of_work = busy * factor
    is_rejected = field.startswith("rate_limit")
    if is_rejected:
        seconds_of_work *= _share_of_one_second(component)
    if exceeds(busy, 1.0) or not exceeds(seconds_of_work, SHORT_BURST):
        return
    outcome = f"each second of the burst delays all requests by {show(seconds_of_work - 1, 's')}"
    if is_rejected:
        outcome = f"it rejects {show(1 - 1 / seconds_of_work, 'fraction')} of the burst's requests"
    remedy: Remedy = f"Buffer bursts in a queue in front of '{component.label}', or rate-limit them upstream."
    if isinstance(component, Service):
        field = "load_shedding"
        remedy = either(SHED_LOAD)
    yield Finding(
        at=component,
        field=field,
        severity=WARNING if is_rejected or exceeds(seconds_of_work, LONG_BURST) else INFO,
        summary=f"bursts reach {show(seconds_of_work, 'x')} the capacity of '{component.label}'",
        message=(
            f"Load in the busiest second (`burst`) is {show(seconds_of_work, 'x')} the capacity of "
            f"'{component.label}', so {outcome}"
        ),
        exposure=seconds_of_work,
        evidence=(*evidence, Evidence("burst over peak", factor, "x")),
        formula="seconds of work = burst / capacity",
        remedy=remedy,
        key="burst",
    )


def _share_of_one_second(vendor: Component) -> float:
    """Return one second of the vendor's rate limit, as a share of the largest burst that it admits."""
    quota = quota_of(vendor) if isinstance(vendor, External) else None
    if quota is None:
        return 1.0
    return quota.rate / max(admitted_in_a_second(vendor), quota.rate * quota.seconds)


def _surge_remedy(
    component: Component, field: str, needed_multiple: float, factor: float, analyses: Analyses
) -> Remedy:
    """Return the advice to add the capacity that a surge by `factor` needs, with headroom."""
    if replicas := next(_surge_replica_clears(component, factor / NEAR, analyses), None):
        return scale_to(component, int(replicas.value)) + "."
    rate = stated(component.spec, field)
    if not isinstance(rate, float):
        return f"Raise `{field}` on '{component.label}' before the surge."
    unit = "B/s" if field.endswith("throughput") else "/s"
    rates = {field: rate}
    # Reads and writes both rise, so more of one capacity alone may not be enough.
    other_access = {"capacity.reads": "writes", "capacity.writes": "reads"}.get(field)
    if other_access:
        other_rate = stated(component.spec, f"capacity.{other_access}")
        if other_rate and analyses.load.access_at_least(component, other_access):
            rates[f"capacity.{other_access}"] = other_rate
    changes = [
        f"`{name}` to " + edit(name, round_up(current * needed_multiple, unit).text) for name, current in rates.items()
    ]
    return f"Scale up '{component.label}' before the surge, raising " + listed_changes(changes) + "."


def _surged_pool_findings(service: Component, factor: float, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding for each pool that is enough at peak but not in the surge, even with all replicas."""
    if not isinstance(service, Service) or sheds_load(service) or all(call.spec.pool is None for call in service.calls):
        return
    for pool in usages(service, analyses.load, analyses.latencies):
        call = pool.element
        if pool.resource != "pool" or not isinstance(call, Call):
            continue
        rise = min([factor, *map(analyses.surges.at, call.targets)])
        surged = pool.at_multiple(rise)
        used = surged.used
        if exceeds(used, 1) and not pool.is_overloaded:
            size = surged.limit
            larger = at_least(used * stated(call.spec, "pool.size") / NEAR).text
            yield Finding(
                at=call,
                field=pool.field,
                severity=WARNING,
                summary=f"a surge exhausts '{service.label}' connections",
                message=(
                    f"In a surge of {show(rise, 'x')}, '{service.label}' needs {show(surged.demand, 'connections')} to "
                    f"{name_targets(call)}, but its pools have only {show(size)}"
                ),
                exposure=used,
                evidence=(Evidence("connections in the surge", surged.demand), Evidence("pools", size)),
                formula="connections = peak load x surge x hold time",
                remedy=either(
                    "Raise `pool.size` to "
                    + edit("pool.size", larger)
                    + f", if {name_targets(call)} accepts that many",
                    SHED_LOAD,
                ),
            )


_LimitUsage = tuple[float, tuple[Evidence, ...], tuple[str, ...]]
"""The share of a limit that the peak uses, its evidence, and the missing fields."""


def _utilisation_of_limit(field_and_usage: tuple[str, _LimitUsage]) -> float:
    _, (utilisation, _, _) = field_and_usage
    return utilisation


def _usage_by_limit(component: Component, analyses: Analyses) -> Iterator[tuple[str, _LimitUsage]]:
    """Yield the field of each limit of the component, with the share of that limit that the peak uses."""
    if isinstance(component, Service):
        yield replica_count_field(component), _service_usage(component, analyses)
    elif isinstance(component, Datastore | Cache):
        yield _store_usage(component, analyses)
    if (limit := _total_rate_limit(component)) is not None:
        field, max_rate = limit
        yield field, _rate_limit_usage(component, max_rate, analyses)
    if throughput := stated(component.spec, "capacity.throughput"):
        yield "capacity.throughput", _throughput_usage(component, throughput, analyses)


def _throughput_usage(component: Component, throughput: float, analyses: Analyses) -> _LimitUsage:
    """Return the share of the throughput that the peak uses, its evidence and the missing fields."""
    if isinstance(component, Broker):
        inflows = [Inflow(analyses, topic) for topic in component.topics.values()]
        byte_rate = sum(inflow.bytes for inflow in inflows)
        missing = [name for inflow in inflows for name in inflow.lacks_bytes]
    else:
        byte_rate, missing = bytes_through(component, analyses)
    return (
        byte_rate / throughput,
        (Evidence("peak load", byte_rate, "B/s"), Evidence("capacity", throughput, "B/s")),
        tuple(missing),
    )


def _service_usage(service: Component, analyses: Analyses) -> _LimitUsage:
    """Return the share of the service's largest capacity that the peak uses, its evidence and the missing fields."""
    rate, max_replicas = need(service, estimated_rate(service), greatest(service))
    load = analyses.load.requests(service)
    offered = load.value if isinstance(load, Known) else analyses.load.at_least(service)
    evidence = (
        Evidence("peak load", offered, "/s"),
        Evidence("replicas", max_replicas),
        Evidence("rate of one", rate, "/s"),
    )
    missing = load.fields if isinstance(load, Unknown) else ()
    if contended := capacity_with_contention(service, max_replicas):
        return offered / contended, (*evidence, Evidence("capacity with contention", contended, "/s")), missing
    return (offered / (max_replicas * rate) if max_replicas * rate else math.inf), evidence, missing


def _rate_limit_usage(component: Component, limit: float, analyses: Analyses) -> _LimitUsage:
    """Return the share of the rate limit that the peak uses, its evidence and the missing fields."""
    parts = receivers(component)
    offered = sum(map(analyses.load.at_least, parts))
    missing = (name for load in map(analyses.load.requests, parts) if isinstance(load, Unknown) for name in load.fields)
    return offered / limit, (Evidence("peak load", offered, "/s"), Evidence("capacity", limit, "/s")), tuple(missing)


def _store_usage(store: Component, analyses: Analyses) -> tuple[str, _LimitUsage]:
    """Return the store's fullest capacity, with the share that the known load uses, evidence and missing fields."""
    evidence = []
    missing: list[str] = []
    for access in ("reads", "writes"):
        load = analyses.load.reads(store) if access == "reads" else analyses.load.writes(store)
        if isinstance(load, Known) and not load.value:
            continue
        capacity = stated(store.spec, f"capacity.{access}")
        offered = analyses.load.access_at_least(store, access)
        if isinstance(load, Unknown):
            missing += load.fields
        if capacity:
            evidence += [Evidence(access, offered, "/s"), Evidence(f"capacity for {access}", capacity, "/s")]
        else:
            missing.append(f"capacity.{access}")
    if not (declared := peak_usages(store, analyses.load)):
        return "capacity.reads", (0.0, (), tuple(missing))
    usage = fullest(declared)
    return usage.field, (usage.used, tuple(evidence), tuple(missing))


def _surge_replica_clears(component: Component, factor: float, analyses: Analyses) -> Iterator[Clear]:
    """Yield the number of replicas that would serve the surge, if it can be computed."""
    size = scale(component)
    rate = estimated_rate(component)
    load = analyses.load.requests(component)
    if not (isinstance(size, Known) and isinstance(rate, Known) and isinstance(load, Known)):
        return
    if not isinstance(component, Service) or "replicas" not in replica_count_field(component):
        return
    if scales_below_linear(component):
        return  # more replicas may never be enough
    needed = at_least(load.value * factor / rate.value)
    yield Clear(replica_count_field(component), needed.value, needed.text, WARNING)
