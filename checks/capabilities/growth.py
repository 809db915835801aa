"""Requirements on growth: whether more instances add capacity, and how much the load can grow."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.capabilities.journeys import Journey
from archlint.analysis.capabilities.requirements import Requirement
from archlint.analysis.formulas.scalability import greatest_speedup
from archlint.analysis.load.instances import greatest, rate_of_one
from archlint.analysis.load.scaling import has_cells, model_of, shares_state
from archlint.analysis.replication.writes import has_one_writer
from archlint.checks.capabilities.breaches import Breach
from archlint.fix import manual_step
from archlint.plugin import ERROR, Datastore, Evidence, Known, Related, Service, Unknown, either, show, stated

GROWTH = 10.0


def horizontal_scale(requirement: Requirement, journey: Journey, analyses: Analyses) -> Iterator[Breach | Unknown]:
    """Yield a breach of HorizontalScale for each service or written store to which more nodes add no capacity."""
    yield from replica_limit_breaches(journey, times=1.0)
    seen = set[Datastore]()
    for call, store in journey.writes():
        if not isinstance(store, Datastore) or store in seen or stated(store.spec, "shards") is None:
            continue
        seen.add(store)
        if has_one_writer(store):
            yield Breach(
                at=store,
                field="shards",
                message=f"A single node handles all writes to '{store.label}' (`shards: 1`), "
                "so adding nodes doesn't add write capacity",
                summary=f"writes to '{store.label}' can't scale out",
                remedy=manual_step(
                    "Shard the data by key (`shards`), with a separate writer for each shard.", changes="shards"
                ),
                severity=ERROR,
                related=(Related(call, "writes here"),),
            )


def serial_work_breaches(journey: Journey, analyses: Analyses) -> Iterator[Breach]:
    """Yield a breach for each service whose serial work caps it below ten times today's load (Amdahl's law)."""
    for service in journey.components:
        serial = stated(service.spec, "capacity.serial_fraction") if isinstance(service, Service) else None
        max_speedup = None if serial is None else greatest_speedup(float(serial))
        if not isinstance(service, Service) or serial is None or max_speedup is None:
            continue
        load = analyses.load.requests(service)
        replica_rate = rate_of_one(service)
        if not isinstance(load, Known) or not isinstance(replica_rate, Known) or not load.value:
            continue
        factor = replica_rate.value * max_speedup / load.value
        if factor < GROWTH:
            yield Breach(
                at=service,
                field="capacity.serial_fraction",
                message=(
                    f"{show(float(serial), 'fraction')} of the processing in '{service.label}' is serial, "
                    f"so throughput is capped at {show(replica_rate.value * max_speedup, '/s')} with any number "
                    f"of replicas. That is {show(factor, 'x')} the current load, not the required 10x"
                ),
                summary=f"serial work caps '{service.label}' at {show(factor, 'x')} load",
                remedy=either(
                    "Shorten the serial part (`capacity.serial_fraction`)", "Split it across shards or cells"
                ),
                severity=ERROR,
                exposure=GROWTH / factor if factor else None,
                evidence=(Evidence("load", load.value, "/s"), Evidence("most", replica_rate.value * max_speedup, "/s")),
                formula="rate per replica / serial fraction >= 10 x load",
            )


def replica_limit_breaches(journey: Journey, times: float) -> Iterator[Breach]:
    """Yield a breach for each service that cannot use a second replica, or whose throughput peaks too early.

    Too early is at or before `times` its largest number of replicas.
    """
    for service in journey.components:
        if not isinstance(service, Service) or has_cells(service):
            continue
        max_replicas = greatest(service)
        if not isinstance(max_replicas, Known):
            continue
        if service.spec.stateful and max_replicas.value == 1:
            yield Breach(
                at=service,
                field="stateful",
                message=f"'{service.label}' keeps state in its only replica, "
                "so a second replica wouldn't have that state",
                summary=f"stateful '{service.label}' can't scale out",
                remedy="Move the state to a datastore, or shard it by key.",
            )
            continue
        peak_replicas = _replicas_at_peak_throughput(service)
        if peak_replicas is not None and peak_replicas <= times * max_replicas.value:
            yield Breach(
                at=service,
                field="capacity",
                message=f"'{service.label}' has {show(max_replicas.value, 'replicas')}, "
                f"and scaling beyond {peak_replicas} reduces its throughput",
                summary=f"'{service.label}' can't scale past {show(peak_replicas, 'replicas')}",
                remedy="Remove the shared bottleneck, or split the replicas into independent cells (`cells`).",
                evidence=(Evidence("best number of replicas", peak_replicas),),
                explains=(service,),
            )


def _replicas_at_peak_throughput(service: Service) -> int | None:
    """Return the replica count with the highest throughput, or None if no drop is declared or measured."""
    try:
        model = model_of(service) if shares_state(service) else None
    except Unknown:
        return None
    if model is None:
        return None
    is_peak_declared_or_tested = model.bends_in_sight
    return model.law.peak_instances if is_peak_declared_or_tested else None


def weak_scaling_breaches(journey: Journey) -> Iterator[Breach]:
    """Yield a breach for each service whose measured throughput grew by less than half as much as its replicas."""
    for service in journey.components:
        points = sorted(
            (point.replicas, float(point.rate)) for point in stated(service.spec, "capacity.measured") or ()
        )
        if len(points) < 2:
            continue
        fewest_replicas, rate_at_fewest = points[0]
        most_replicas, rate_at_most = points[-1]
        if not rate_at_fewest or has_cells(service):
            continue
        replica_growth = most_replicas / fewest_replicas
        gain = rate_at_most / rate_at_fewest
        if gain < min(replica_growth, GROWTH) / 2:
            yield Breach(
                at=service,
                field="capacity",
                message=f"With {show(replica_growth, 'x')} as many replicas, '{service.label}' reached only "
                f"{show(gain, 'x')} the throughput",
                summary=f"'{service.label}' scales out poorly",
                remedy="Remove the shared bottleneck, or split the replicas into independent cells (`cells`).",
                evidence=(Evidence("replicas", replica_growth, "x"), Evidence("throughput", gain, "x")),
                formula="throughput growth >= min(replica growth, 10) / 2",
            )
