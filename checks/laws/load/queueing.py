"""Queueing: the closer the load is to the capacity, the longer requests wait."""

from __future__ import annotations

import math
from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import NEAR, at_least, at_most, exceeds, round_up
from archlint.analysis.formulas.utilisation import BUSY, Station
from archlint.analysis.load.concurrency import field_of_runs, is_switched_off
from archlint.analysis.load.instances import greatest, measured_rate, scale, servers, shared_capacities
from archlint.analysis.timing.balancers import method_before
from archlint.analysis.usage.capacities import peak_usages
from archlint.checks.findings.harms import overload_harm
from archlint.checks.fixes.replica_counts import replica_count_field, run_replicas
from archlint.checks.fixes.shard_counts import possible_shard_count, with_shard_layout
from archlint.checks.laws.load.broker_load import (
    busy_broker,
    busy_connections,
    busy_link,
    serves_nothing,
    states_capacity,
)
from archlint.fix import joined, manual_step
from archlint.plugin import (
    ERROR,
    WARNING,
    Broker,
    Cache,
    Clear,
    Component,
    Datastore,
    Evidence,
    Finding,
    Known,
    Network,
    NotApplicable,
    Related,
    Remedy,
    Service,
    Severity,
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
lazy from archlint.analysis.formulas.relief import parts_needed, share_to_answer
lazy from archlint.analysis.formulas.scalability import instances_for_speedup
lazy from archlint.analysis.load.partitions.hot_keys import partitions_of
lazy from archlint.analysis.replication.writes import has_one_writer
lazy from archlint.checks.findings.access_traits import access_traits


def _can_have_utilisation(component: Component) -> bool:
    """Return whether the component is a service, datastore or cache, or a broker or network with a capacity."""
    if isinstance(component, Broker | Network):
        return states_capacity(component)
    return isinstance(component, Service | Datastore | Cache)


@check(
    "LAW130",
    "utilisation",
    severity=ERROR,
    core=("too-few-shards", "no-capacity"),
    rules={
        "too-few-shards": "a partitioned component whose shards can't handle peak load",
        "no-capacity": "a required component that gets load but has a capacity of 0",
        "high-load": "any other component that is near or above its capacity",
    },
    applies=_can_have_utilisation,
    harm=3,
    when=4,
    causes=("component.capacity",),
    traits=(Trait.GROWS_WITH_LOAD, Trait.OVERLOAD, Trait.MARGIN, Trait.SLOWS_REQUESTS),
    asks="access",
)
def utilisation(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """Peak load is close to or above a component's capacity.

    What it finds: High utilisation at peak load. A service's capacity is replicas x per-replica throughput. That
    throughput is `capacity.per_replica`, or concurrency / service time if that is lower.

    - Error: utilisation is 100% or more at the maximum replica count.
    - Warning: for 1% of requests, queueing at the replica plus the service time exceeds the p99 latency SLO (Erlang C,
      random arrivals).
    - Warning: load is above 70% of `per_replica`, if the concurrency, service time or SLO is not set.

    There is no warning if `latency.p99`, measured at peak, meets the SLO. LAW020 reports insufficient concurrency.

    Other components get a warning above 70% utilisation:

    - Datastores and caches: reads / `capacity.reads` + writes / `capacity.writes`. Calls that don't set `access` count
      as whichever is cheaper. DynamoDB has separate read and write limits, so each is checked on its own.
    - Networks: requests, bytes, in-flight requests and new connections, each compared with `capacity`.
    - Brokers: incoming traffic across all topics, as messages / `capacity.rate` or bytes / `capacity.throughput`.

    `CORE` includes two cases: a sharded or partitioned datastore or cache at 100% or more, and a required component
    with a capacity of 0.

    Why it matters: At 100% utilisation, the queue never drains. Below that, waiting time grows as 1 / (1 -
    utilisation), so requests wait twice as long at 90% as at 80%.

    At 3 AM: Latency rises although nothing is broken. Queues fill up, requests start to time out, and retries add load.
    Shed low-priority traffic, add replicas and disable retries.

    How to fix: Add replicas, or add capacity to the datastore. You can also do less work per request, cache responses
    or shed the excess load.

    When it is wrong: `per_replica` was measured on a different version or machine, or the callers never peak at the
    same time.

    Sources: L. Kleinrock, Queueing Systems, Volume 1: Theory, 1975, chapter 3; A. K. Erlang, "Solution of some problems
    in the theory of probabilities of significance in automatic telephone exchanges", 1917.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          receipts:
            replicas: 5
            load: {peak: 320/s}
            capacity: {per_replica: 60/s}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          receipts:
            replicas: 8
            load: {peak: 320/s}
            capacity: {per_replica: 60/s}
    """
    for finding in _utilisation_findings(component, analyses):
        yield replace(finding, rule=_rule_of(finding, component, analyses))


def _rule_of(finding: Finding, component: Component, analyses: Analyses) -> str:
    """Return the name of the rule that a finding on the component's utilisation belongs to."""
    if finding.exposure is None:  # utilisation is undefined at a capacity of 0
        is_required = component.entered_by or len(analyses.requests.stopped_by([component])) > 1
        return "no-capacity" if is_required else "high-load"
    return "too-few-shards" if finding.exposure >= 1 and _has_shards(component) else "high-load"


def _has_shards(component: Component) -> bool:
    """Return whether the component divides its load among shards, even if only one is left."""
    if partitions_of(component) is not None:
        return True
    # Several writers each take some of the keys, unless they are leaders that all hold the same data.
    has_many_writers = isinstance(component, Datastore | Cache) and has_one_writer(component) is False
    return has_many_writers and stated(component.spec, "replication.mode") != "multi-leader"


def _utilisation_findings(component: Component, analyses: Analyses) -> Iterator[Finding]:
    if isinstance(component, Service):
        yield from _service_findings(component, analyses)
    elif isinstance(component, Broker):
        yield from busy_broker(component, analyses)
    elif isinstance(component, Network):
        yield from busy_connections(component, analyses)
        if stated(component.spec, "capacity.throughput"):
            yield from busy_link(component, analyses)
        if stated(component.spec, "capacity.rate") is not None:
            yield from _combined_load_findings(
                component, analyses, [_load_of_kind(component, analyses, "load.peak", "capacity.rate")]
            )
    else:
        yield from _store_findings(component, analyses)


def _store_findings(store: Component, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding for each group of the store's capacities that its load makes too busy."""
    parts = [_load_of_kind(store, analyses, f"load.{access}", f"capacity.{access}") for access in ("reads", "writes")]
    parts += _load_without_access(store, analyses)
    findings: list[Finding] = []
    missing: list[str] = []
    for fields in shared_capacities(store):
        try:
            findings += _combined_load_findings(
                store, analyses, [part for part in parts if part.capacity_field in fields]
            )
        except Unknown as unknown:
            missing += unknown.fields
    findings.sort(key=lambda finding: -(finding.exposure or math.inf))
    # The worst finding keeps the default key. The others need their own, to be told apart.
    yield from findings[:1]
    yield from (replace(finding, key=finding.field) for finding in findings[1:])
    if missing:
        raise Unknown(*missing)


def _service_findings(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if the service is overloaded at peak, or so busy that requests wait too long."""
    if is_switched_off(service) and (arriving := analyses.load.at_least(service)):
        field = field_of_runs(service) if service.spec.replicas is None else replica_count_field(service)
        yield serves_nothing(service, field, Evidence("load.peak", arriving, "/s"))
        return
    if analyses.load.only_consumes(service):
        raise NotApplicable
    # Bounds alone can decide: the load is at least this much, and the replicas are at most this many.
    load = analyses.load.requests(service)
    rate = measured_rate(service)
    max_replicas = greatest(service)
    offered = load.value if isinstance(load, Known) else analyses.load.at_least(service)
    if isinstance(rate, Unknown) or isinstance(max_replicas, Unknown) or not max_replicas.value * rate.value:
        need(service, load, rate, max_replicas)
        if not offered:
            raise NotApplicable
        # Nothing is missing, so the capacity is zero. Point at the field that makes it so.
        size_fields = ("capacity.per_replica", "capacity.concurrency")
        field = next((name for name in size_fields if stated(service.spec, name) == 0), replica_count_field(service))
        yield serves_nothing(service, field, Evidence("load.peak", offered, "/s"))
        return

    objective = analyses.capacity.latency_objective(service)
    station = _queueing_station(service, objective, offered, rate.value)
    if offered >= max_replicas.value * rate.value:
        yield _overload_finding(service, station, max_replicas.value, isinstance(load, Known), analyses)
        return
    need(service, load)
    if _meets_its_objective(service, objective, analyses):
        return

    # Check the queue wait if it can be computed, and otherwise the utilisation of a declared rate per replica.
    count = max_replicas.value
    if station.knows_waits:
        count = need(service, analyses.capacity.instances_at_peak(service))
    elif rate.value != stated(service.spec, "capacity.per_replica"):
        return
    if station.is_strained(count):
        yield _strain_finding(service, station, count, analyses)


def _queueing_station(service: Service, objective: float | None, offered: float, rate: float) -> Station:
    """Return the queueing model of the service at the offered load."""
    count = servers(service)
    service_time = stated(service.spec, "capacity.service_time")
    # The slack is the time that the SLO leaves after the mean service time.
    slack = max(0.0, objective - service_time) if objective is not None and service_time is not None else None
    return Station(
        offered, rate, count.value if isinstance(count, Known) else None, service_time, slack, method_before(service)
    )


def _meets_its_objective(service: Service, p99: float | None, analyses: Analyses) -> bool:
    """Return whether the service's declared latency at peak, including queueing, meets its p99 SLO.

    Without a p99 SLO, it must meet all SLOs for quantiles above the median.
    """
    if service.spec.latency is None:
        return False  # a measured latency is no proof: the peak may be under 1% of the requests that it covers
    latency = analyses.latencies.quantiles(service)
    if p99 is not None:
        return latency.most(0.99) <= p99
    limits = [limit for limit in analyses.objectives.latency_at(service) if limit.q > 0.5]
    return bool(limits) and all(latency.most(limit.q) <= limit.seconds for limit in limits)


def _overload_finding(
    service: Service, station: Station, count: int, is_load_known: bool, analyses: Analyses
) -> Finding:
    busy = station.utilisation(count)
    return Finding(
        at=service,
        field=replica_count_field(service),
        severity=ERROR,
        summary=f"'{service.label}' peaks at {show(busy, 'fraction')} of capacity",
        message=(
            f"'{service.label}' has a peak load of {'' if is_load_known else 'at least '}{show(station.load, '/s')}, "
            f"{_describe_capacity(station.load, count * station.rate_of_one, count)}"
        ),
        exposure=busy,
        evidence=_utilisation_evidence(station, count),
        formula="utilisation = peak load / (replicas x rate per replica)",
        clears=tuple(_utilisation_clears(service, station, count, WARNING)) if is_load_known else (),
        remedy=_advise_replicas(service, station, analyses) + ".",
        harm=overload_harm(busy),
    )


def _strain_finding(service: Service, station: Station, count: int, analyses: Analyses) -> Finding:
    """Return the warning that the service is below its capacity, but so busy that requests have to wait."""
    wait = station.wait(count)
    busy = station.utilisation(count)
    if wait is None or station.slack is None:
        effect = f"Above {show(BUSY, 'fraction')}, bursts cause queueing"
        exposure = busy / BUSY
        wait_evidence: tuple[Evidence, ...] = ()
        targets: tuple[Related, ...] = ()
    else:
        is_balanced = station.method in ("round-robin", "least-connections")
        arrivals = f"{station.method} load balancing" if is_balanced else "random arrivals"
        effect = (
            f"With {arrivals}, 1% of requests queue for over {show(wait, 's')}, but the latency SLO leaves only "
            f"{show(station.slack, 's')} for queueing"
        )
        exposure = wait / station.slack if station.slack else busy / BUSY
        wait_evidence = (Evidence("p99 wait", wait, "s"), Evidence("slack", station.slack, "s"))
        limits = (limit for limit in analyses.objectives.latency_at(service) if limit.name == "p99")
        targets = tuple(Related(limit.at, "sets the SLO", limit.field) for limit in limits)
    return Finding(
        at=service,
        field=replica_count_field(service),
        severity=WARNING,
        summary=f"'{service.label}' peaks at {show(busy, 'fraction')} of capacity",
        message=(
            f"'{service.label}' reaches {show(busy, 'fraction')} utilisation at peak with {show(count, 'replicas')}. "
            f"{effect}"
        ),
        exposure=exposure,
        evidence=(*_utilisation_evidence(station, count), *wait_evidence),
        formula="utilisation = peak load / (replicas x rate per replica); M/M/c wait per replica (Erlang C)",
        clears=tuple(_utilisation_clears(service, station, count, WARNING)),
        remedy=_advise_replicas(service, station, analyses) + ".",
        harm=2,
        related=targets,
        affects=(),
    )


def _advise_replicas(service: Service, station: Station, analyses: Analyses) -> Remedy:
    needed = station.instances_needed()
    if needed is None:
        return "Raise `replicas`"
    if serial := stated(service.spec, "capacity.serial_fraction"):
        needed = max(needed, instances_for_speedup(serial, station.load / station.rate_of_one / BUSY) or 0)
    return run_replicas(service, needed, station.load / station.rate_of_one, analyses.surges.at(service))


def _utilisation_evidence(station: Station, count: int) -> tuple[Evidence, ...]:
    return (
        Evidence("peak load", station.load, "/s"),
        Evidence("replicas", count),
        Evidence("rate of one", station.rate_of_one, "/s"),
        Evidence("utilisation", station.utilisation(count), "fraction"),
    )


def _utilisation_clears(service: Service, station: Station, count: int, severity: Severity) -> Iterator[Clear]:
    """Yield the replicas and the peak load that would each fix the finding, if the number of replicas is fixed."""
    size = scale(service)
    needed = station.instances_needed()
    if not isinstance(size, Known) or not size.value.is_fixed:
        return
    if needed is not None and isinstance(stated(service.spec, "replicas"), int):
        yield Clear("replicas", needed, str(needed), severity)
    if stated(service.spec, "load.peak") is not None and not station.knows_waits:
        peak = at_most(BUSY * count * station.rate_of_one, "/s")
        yield Clear("load.peak", peak.value, peak.text, severity)


class _LoadOfKind(Struct, frozen=True):
    """One kind of load on a whole component, such as reads: at least `load` of `capacity`.

    `missing` lists the unset fields.
    """

    load_field: str
    capacity_field: str
    load: float = 0.0
    capacity: float | None = None
    missing: tuple[str, ...] = ()

    @property
    def busy(self) -> float:
        """Return the load as a share of the capacity, or 0 without a capacity."""
        return self.load / self.capacity if self.capacity else 0.0

    @property
    def text(self) -> str:
        """Return the load and capacity in words, such as "reads at 80/s against a capacity of 100/s"."""
        kind = self.load_field.rpartition(".")[2]
        prefix = "" if kind == "peak" else f"{kind} at "
        return f"{prefix}{show(self.load, '/s')} against a capacity of {show(self.capacity or 0, '/s')}"


def _load_of_kind(component: Component, analyses: Analyses, load_field: str, capacity_field: str) -> _LoadOfKind:
    """Return one kind of load on the component, with its capacity and the fields that are missing."""
    capacity = stated(component.spec, capacity_field)
    access = load_field.rpartition(".")[2]
    if isinstance(component, Network):
        load = analyses.load.requests(component)
        least_load = analyses.load.at_least(component)
    else:
        load = analyses.load.reads(component) if access == "reads" else analyses.load.writes(component)
        least_load = analyses.load.access_at_least(component, access)
    if isinstance(load, Known) and load.value == 0:
        return _LoadOfKind(load_field, capacity_field)
    missing = () if isinstance(load, Known) else load.fields
    if capacity is None:
        missing = (*missing, capacity_field)
    return _LoadOfKind(load_field, capacity_field, least_load, capacity, missing)


def _load_without_access(store: Component, analyses: Analyses) -> Iterator[_LoadOfKind]:
    """Yield the load of the calls that declare no `access`. They count as the cheaper of reads and writes."""
    if busy := analyses.load.use_without_access(store):
        field = max(("capacity.reads", "capacity.writes"), key=lambda name: stated(store.spec, name) or 0.0)
        capacity = stated(store.spec, field)
        yield _LoadOfKind("load.requests", field, busy * capacity, capacity)


def _combined_load_findings(component: Component, analyses: Analyses, parts: list[_LoadOfKind]) -> Iterator[Finding]:
    """Yield a finding if all kinds of load together make the component too busy."""
    for part in parts:
        if part.capacity == 0 and part.load:
            yield serves_nothing(component, part.capacity_field, Evidence(part.load_field, part.load, "/s"))
            return
    fields = {part.capacity_field for part in parts if part.capacity}
    usages = peak_usages(component, analyses.load) if fields else ()
    busy = max((usage.used for usage in usages if usage.field in fields), default=0.0)
    missing = [name for part in parts for name in part.missing]
    if not exceeds(busy, BUSY):
        if missing:
            raise Unknown(*missing)
        return
    largest = max(parts, key=lambda part: part.busy)
    load_text = ", plus ".join(part.text for part in parts if part.capacity and part.load)
    clears = tuple(_clears_of_parts(component, largest, busy))
    surge = analyses.surges.at(component)
    target = min(BUSY, NEAR / surge)
    raise_capacity = _advise_capacity(component, parts, target)
    if target < BUSY:
        raise_capacity += f", enough for a surge of {show(surge, 'x')}"
    relief = (
        _advise_cache_or_shards(component, largest, busy, target)
        or "reduce the load with caching, batching or fewer calls per request"
    )
    yield Finding(
        at=component,
        field=largest.capacity_field,
        severity=ERROR if busy >= 1 else WARNING,
        summary=f"'{component.label}' peaks at {show(busy, 'fraction')} of capacity",
        message=(
            f"'{component.label}' reaches {'at least ' if missing else ''}{show(busy, 'fraction')} utilisation at peak "
            f"({load_text}){'' if busy >= 1 else '. Above 70%, bursts cause queueing'}"
        ),
        exposure=busy,
        evidence=(
            *(Evidence(part.load_field, part.load, "/s") for part in parts if part.capacity),
            *(Evidence(part.capacity_field, part.capacity, "/s") for part in parts if part.capacity),
            Evidence("utilisation", busy, "fraction"),
        ),
        formula="utilisation = sum of load / capacity",
        clears=() if missing else clears,
        remedy=either(raise_capacity, relief),
        harm=overload_harm(busy),
        traits=access_traits(part.capacity_field.removeprefix("capacity.") for part in parts if part.capacity),
    )


def _leaves_room(other_utilisation: float, target: float) -> bool:
    """Return whether changing one kind of load can sensibly reach the target. Near it, that takes a huge change."""
    return other_utilisation <= NEAR * target


def _advise_capacity(component: Component, parts: list[_LoadOfKind], target: float) -> Remedy:
    """Return advice to reach `target` utilisation by raising the busiest capacity, or all if that isn't enough."""
    largest = max(parts, key=lambda part: part.busy)
    busy = sum(part.busy for part in parts)
    other_utilisation = busy - largest.busy
    if _leaves_room(other_utilisation, target):
        rates = {largest.capacity_field: largest.load / (target - other_utilisation)}
    else:
        rates = {part.capacity_field: part.capacity * busy / target for part in parts if part.capacity and part.load}
    changes = (edit(field, round_up(rate, "/s").text) + f" (`{field}`)" for field, rate in rates.items())
    return f"Scale '{component.label}' to handle " + joined(" and ", changes)


def _advise_cache_or_shards(component: Component, largest: _LoadOfKind, busy: float, target: float) -> Remedy:
    """Return the advice to add enough shards or caching to bring a datastore's utilisation to `target`, or ""."""
    current_capacity = largest.capacity or 0.0
    utilisation_by_other_kinds = busy - largest.busy
    allowed_load = target * current_capacity - utilisation_by_other_kinds * current_capacity
    if not isinstance(component, Datastore) or allowed_load <= 0 or component.spec.replica_of is not None:
        return ""
    if not _leaves_room(utilisation_by_other_kinds, target):
        return ""
    if largest.load_field == "load.writes":
        shards = stated(component.spec, "shards") or 1
        needed_shards = parts_needed(largest.load, allowed_load / shards)
        if not needed_shards:
            return ""
        needed_shards = possible_shard_count(component, needed_shards)
        capacity = round_up(current_capacity * needed_shards / shards, "/s").text
        return (
            "split the data by key into "
            + edit("shards", needed_shards)
            + " shards"
            + with_shard_layout(component, needed_shards)
            + ", and declare their total capacity ("
            + quoted_edit(f"{largest.capacity_field}: {capacity}")
            + ")"
        )
    share = share_to_answer(largest.load, allowed_load)
    if share is None:
        return ""
    advice = f"serve {show(share, 'fraction')} of reads from a cache or read replicas"
    if stated(component.spec, largest.load_field) is None:
        return manual_step(advice)
    return advice + " (" + quoted_edit(f"{largest.load_field}: {at_most(allowed_load, '/s').text}") + ")"


def _clears_of_parts(component: Component, largest: _LoadOfKind, total_utilisation: float) -> Iterator[Clear]:
    """Yield the capacity and the load that would each fix the finding, for the largest kind of load."""
    utilisation_by_other_kinds = total_utilisation - largest.busy
    allowed_share = BUSY - utilisation_by_other_kinds
    if not _leaves_room(utilisation_by_other_kinds, BUSY):
        return
    capacity = at_least(largest.load / allowed_share, "/s")
    yield Clear(largest.capacity_field, capacity.value, capacity.text, WARNING)
    if stated(component.spec, largest.load_field) is not None:
        load = at_most(allowed_share * (largest.capacity or 0.0), "/s")
        yield Clear(largest.load_field, load.value, load.text, WARNING)


def _describe_capacity(load: float, capacity: float, count: int) -> str:
    """Return the clause that compares the load with what `count` replicas can serve."""
    replicas = show(count, "replicas")
    # Two equal numbers look fine, so say why they are not.
    if show(load, "/s") == show(capacity, "/s"):
        return f"which is the full capacity of its {replicas}. At 100% utilisation, its queue never drains"
    return f"but can serve only {show(capacity, '/s')} with {replicas}"
