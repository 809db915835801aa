"""The universal scalability law: each replica adds less than the last, and beyond a peak it costs throughput."""

from __future__ import annotations

from dataclasses import dataclass  # noqa: TID251

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.scalability import Usl
from archlint.analysis.formulas.thresholds import at_least, at_most, exceeds
from archlint.analysis.load.instances import fewest, greatest, instances_field, rate_of_one, zones
from archlint.analysis.load.scaling import (
    Model,
    best_case_of,
    best_size,
    has_cells,
    in_cell,
    measured_fall,
    model_of,
    needed_with_a_lost_zone,
    scales_below_linear,
    shares_state,
)
from archlint.analysis.values import first_known, unless_undecided
from archlint.checks.findings.counts import edit_count
from archlint.checks.findings.harms import OUTAGE, overload_harm
from archlint.plugin import (
    ERROR,
    WARNING,
    Clear,
    Evidence,
    Finding,
    Iterator,
    Known,
    Options,
    Service,
    Trait,
    check,
    either,
    need,
    show,
    stated,
)

FORMULA = "C(N) = N / (1 + alpha (N - 1) + beta N (N - 1)), peaking at sqrt((1 - alpha) / beta)"


@dataclass(frozen=True, slots=True)
class Gain(Options):
    """The options of the check. `least` is what the last replica must add, as a share of what one replica serves."""

    least: float = 0.25


def _max_replicas_field(service: Service) -> str:
    name = instances_field(service)
    return name if isinstance(stated(service.spec, name), int) else f"{name}.max"


def _coefficient_evidence(model: Model) -> tuple[Evidence, ...]:
    rows = (Evidence("alpha", float(f"{model.law.alpha:.4g}")), Evidence("beta", float(f"{model.law.beta:.4g}")))
    if model.fitted is None:
        return rows
    return (*rows, Evidence("fit misses by", model.fitted.error, "fraction"))


@check(
    "LAW030",
    "past-scalability-peak",
    severity=ERROR,
    applies=shares_state,
    subsumes=("LAW031",),
    mentions=("usl", "capacity.measured"),
    harm=2,
    when=4,
    purpose="To make the extra replicas add throughput",
)
def past_scalability_peak(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """A service has so many replicas that each new one lowers its throughput.

    What it finds: A replica count at peak (per cell, if there are cells) above N*, the count that gives the highest
    throughput. This is an error. It is a warning if only the autoscaling maximum is above N*, or if N* is larger than
    any measured size.

    By the universal scalability law, N* = sqrt((1 - alpha) / beta). For example, alpha 0.03 and beta 0.0001 give 98
    replicas. With beta = 0, throughput never falls. The coefficients come from `capacity.usl`, or are fitted to three
    or more sizes under `capacity.measured`. If measured throughput is over 5% lower at a larger size than at a smaller
    one, N* is the best measured size.

    Why it matters: Replicas that share state have to coordinate, and each pair adds overhead. Past a certain count, a
    new replica adds more overhead than capacity, so autoscaling makes an overload worse.

    At 3 AM: The service scaled out to its maximum and throughput fell. Scale in to the replica count with the highest
    throughput, and shed the excess load.

    How to fix: Keep the maximum replica count below the point where throughput peaks (N*), and grow by adding
    shared-nothing cells or shards. Then reduce coordination between replicas, such as locks, counters, invalidations
    and full meshes.

    When it is wrong: The coefficients were measured on a different version. Or the replicas share nothing, and the load
    generator or a database was the bottleneck in the test.

    Sources: N. J. Gunther, "Guerrilla Capacity Planning", 2007, chapters 4 to 6; N. J. Gunther, "A simple capacity
    model of massively parallel transaction systems", CMG 1993.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          sessions:
            replicas: 120
            capacity: {usl: {alpha: 0.03, beta: 0.0001}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          sessions:
            replicas: 90
            capacity: {usl: {alpha: 0.03, beta: 0.0001}}
    """
    # Look at load tests first: a fitted curve needs three sizes, and hides a sudden fall.
    load_test_finding = _throughput_drop_in_load_test(service, analyses)
    if load_test_finding is None:
        yield from _past_peak_findings(service, analyses)
    else:
        yield load_test_finding


def _throughput_drop_in_load_test(service: Service, analyses: Analyses) -> Finding | None:
    """Return the finding that more replicas served less in a load test, or None."""
    max_replicas = greatest(service)
    running = first_known(analyses.capacity.instances_at_peak(service), fewest(service))
    if not isinstance(max_replicas, Known) or stated(service.spec, "capacity.usl") is not None:
        return None
    if (drop := measured_fall(service, in_cell(service, max_replicas.value))) is None:
        return None
    (best_size, best_rate), (larger_size, lower_rate) = drop
    running_count = running.value if isinstance(running, Known) else 0
    is_past_peak = measured_fall(service, in_cell(service, running_count)) is not None
    instances = in_cell(service, running_count if is_past_peak else max_replicas.value)
    return Finding(
        at=service,
        field=_max_replicas_field(service),
        severity=ERROR if is_past_peak else WARNING,
        summary=f"'{service.label}' slows down beyond {show(best_size, 'replicas')}",
        message=(
            f"'{service.label}' {'runs' if is_past_peak else 'can scale to'} "
            f"{show(instances, 'replicas')}{' per cell' if has_cells(service) else ''}, but in load tests its "
            f"throughput fell from {show(best_rate, '/s')} with {show(best_size, 'replicas')} to "
            f"{show(lower_rate, '/s')} with {show(larger_size)}"
        ),
        exposure=instances / best_size,
        evidence=(Evidence("replicas", instances), Evidence("replicas at the peak of capacity", best_size)),
        formula="measured rate with more replicas < 95% of the highest measured rate",
        remedy=(
            "Run at most "
            + edit_count(_max_replicas_field(service), _best_count(service, best_size), "replicas")
            + " that share state. To scale further, add `cells`."
        ),
    )


def _best_count(service: Service, best_tested: int) -> int:
    """Return the tested size that served most, or fewer replicas if the curve through the tests peaks earlier."""
    with unless_undecided():  # too few sizes for a curve
        return min(best_tested, model_of(service).law.peak_instances or best_tested)
    return best_tested


def _past_peak_findings(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if the service runs, or can scale to, more replicas than give the highest throughput."""
    model = model_of(service)
    best_count = model.law.peak_instances
    if best_count is None:
        return
    max_replicas = need(service, greatest(service))
    at_peak = analyses.capacity.instances_at_peak(service)
    if in_cell(service, max_replicas) <= best_count:
        return
    running = at_peak if isinstance(at_peak, Known) else fewest(service)
    count = running.value if isinstance(running, Known) else None
    is_past_peak = isinstance(count, int) and in_cell(service, count) > best_count
    instances = in_cell(service, count if is_past_peak and count is not None else max_replicas)
    field = _max_replicas_field(service)
    share_of_best = model.law.capacity(instances) / model.law.capacity(best_count)
    peak_is_extrapolated = not model.bends_in_sight
    yield Finding(
        at=service,
        field=field,
        severity=ERROR if is_past_peak and not peak_is_extrapolated else WARNING,
        summary=f"'{service.label}' slows down beyond {show(best_count, 'replicas')}",
        message=(
            f"'{service.label}' {'runs' if is_past_peak else 'can scale to'} "
            f"{show(instances, 'replicas')}{' per cell' if has_cells(service) else ''}, but its throughput peaks at "
            f"{show(best_count, 'replicas')}. With {show(instances)}, it drops to "
            f"{show(share_of_best, 'fraction')} of that maximum"
        ),
        exposure=instances / best_count,
        evidence=(
            Evidence("replicas", instances),
            Evidence("replicas at the peak of capacity", best_count),
            Evidence("capacity of the replicas", model.law.capacity(instances), "x"),
            Evidence("greatest capacity", model.law.capacity(best_count), "x"),
            *_coefficient_evidence(model),
        ),
        formula=FORMULA,
        clears=() if has_cells(service) else (Clear(field, best_count, str(best_count), WARNING),),
        remedy="Run at most "
        + edit_count(field, best_count, "replicas")
        + " that share state. To scale further, add `cells`.",
    )


@check(
    "LAW031",
    "diminishing-returns",
    severity=WARNING,
    applies=scales_below_linear,
    options=Gain,
    mentions=("usl", "capacity.measured", "serial_fraction"),
    harm=1,
    when=2,
)
def diminishing_returns(service: Service, analyses: Analyses, options: Gain) -> Iterator[Finding]:
    """Extra replicas cost money but add little throughput.

    What it finds: A service whose last replica adds less than 25% (the `least` option) of a standalone replica's
    throughput. The check uses the universal scalability law, or Amdahl's law for a `serial_fraction`.

    Replicas aren't reported if they are needed to handle peak load and surge after losing a zone (or one replica, if no
    zones are declared). LAW030 reports replicas that lower throughput.

    Why it matters: Every replica costs the same, but the last ones add little. Once a new replica adds under 25% of its
    standalone throughput, 10% more load needs almost 50% more replicas.

    At 3 AM: The service doubled its replicas during a surge, but throughput rose by only a few percent. Shed load.

    How to fix: Run fewer replicas. To grow, split the service into shared-nothing cells or shards, or remove the source
    of contention, such as a lock, counter or shared cache.

    When it is wrong: The coefficients were measured on a different version, or the replicas are there for a surge that
    the manifest doesn't declare.

    Sources: N. J. Gunther, "Guerrilla Capacity Planning", 2007, chapter 6 (effective capacity and its derivative).

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          sessions:
            replicas: 60
            load: {peak: 1000/s}
            capacity: {per_replica: 100/s, usl: {alpha: 0.03, beta: 0.0001}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          sessions:
            replicas: 20
            load: {peak: 1000/s}
            capacity: {per_replica: 100/s, usl: {alpha: 0.03, beta: 0.0001}}
    """
    model = best_case_of(service)
    law = model.law
    at_peak = analyses.capacity.instances_at_peak(service)
    count = need(service, first_known(at_peak, fewest(service)))
    instances = in_cell(service, count)
    last_gain = _gain_of_last_replica(law, instances)
    # Past the peak, replicas lower the throughput, which `past_scalability_peak` reports.
    if last_gain is None or last_gain >= options.least or instances > (law.peak_instances or instances):
        need(service, at_peak)
        return

    # Inefficient replicas are only a waste if the load does not need them.
    replica_rate = rate_of_one(service) if model.fitted is None else Known(model.fitted.rate_of_one)
    load, rate = need(service, analyses.load.requests(service), replica_rate)
    needed = needed_with_a_lost_zone(service, law, load * analyses.surges.at(service) / rate) if rate else None
    if needed is None or count <= needed:
        need(service, at_peak)
        return

    useful = _largest_useful_count(law, options.least, instances)
    is_fixed = isinstance(stated(service.spec, "replicas"), int) and not has_cells(service)
    yield Finding(
        at=service,
        field=_min_replicas_field(service),
        summary=f"{show(instances)} '{service.label}' replicas do the work of {show(law.capacity(instances))}",
        message=(
            f"'{service.label}' runs {show(instances, 'replicas')}, but the last one adds only "
            f"{show(last_gain, 'fraction')} of a replica's throughput. "
            f"Peak load needs just {show(needed, 'replicas')}, "
            f"even with one {'zone' if len(zones(service)) > 1 else 'replica'} down"
        ),
        exposure=options.least / last_gain if last_gain > 0 else None,
        evidence=(
            Evidence("replicas", instances),
            Evidence("added by the last", last_gain, "fraction"),
            Evidence("capacity of the replicas", law.capacity(instances), "x"),
            Evidence("least that it should add", options.least, "fraction"),
            Evidence("replicas that the peak needs", needed),
            *_coefficient_evidence(model),
        ),
        formula=f"{FORMULA}; added = C(N) - C(N - 1)",
        clears=(Clear("replicas", max(useful, needed), str(max(useful, needed)), WARNING),) if is_fixed else (),
        remedy=either(
            "Run " + edit_count(_min_replicas_field(service), max(needed, useful), "replicas"),
            f"Split '{service.label}' into shared-nothing `cells`",
        ),
    )


def _min_replicas_field(service: Service) -> str:
    name = instances_field(service)
    return name if isinstance(stated(service.spec, name), int) else f"{name}.min"


def _gain_of_last_replica(law: Usl, instances: int) -> float | None:
    """Return the capacity that the last replica adds, as a share of one replica, or None for a single replica."""
    return None if instances < 2 else law.capacity(instances) - law.capacity(instances - 1)


def _largest_useful_count(law: Usl, min_gain: float, max_count: int) -> int:
    """Return the largest number of replicas below `max_count` whose last replica adds at least `min_gain`."""
    low, high = 1, max_count
    # A binary search works: up to the peak, each replica adds less than the one before.
    while high - low > 1:
        middle = (low + high) // 2
        gain = _gain_of_last_replica(law, middle) or 0.0
        if gain >= min_gain:
            low = middle
        else:
            high = middle
    return low


@check(
    "LAW032",
    "usl-capacity-below-peak",
    severity=ERROR,
    applies=shares_state,
    subsumes=("LAW040", "LAW130"),
    mentions=("usl", "capacity.measured"),
    harm=3,
    when=4,
    traits=(Trait.GROWS_WITH_LOAD, Trait.OVERLOAD),
)
def usl_capacity_below_peak(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """Contention between replicas keeps a service from handling peak load.

    What it finds: Peak load above the service's maximum capacity under the universal scalability law: C(N) x
    per-replica throughput, where C(N) is the speedup from N replicas.

    - With autoscaling, N is the best replica count up to the maximum. Capacity is summed across cells.
    - Per-replica throughput is fitted along with the coefficients. If the coefficients are declared, it is
      `capacity.per_replica`.
    - Two measured sizes are enough, or one with a `serial_fraction`.
    - For a service that only consumes messages, the mean message rate is used.

    Nothing is reported if a measurement at that size shows that it handled the load.

    Why it matters: Capacity plans assume that throughput scales linearly with replicas. With 3% contention, 20 replicas
    do the work of 12, so you get only 60% of the planned capacity.

    At 3 AM: Every replica is busy, throughput is far below what the replica count suggests, and profiles show waits for
    a lock or for other replicas. Shed load, because more replicas won't help much.

    How to fix: Add replicas as long as each one still increases throughput. Split the service into cells. Or remove
    serial work.

    When it is wrong: The coefficients or `per_replica` were measured on a different version or machine.

    Sources: N. J. Gunther, "Guerrilla Capacity Planning", 2007, chapters 5 and 6; B. Schwartz, "Practical Scalability
    Analysis with the Universal Scalability Law", 2015.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          sessions:
            replicas: 20
            load: {peak: 1500/s}
            capacity: {per_replica: 100/s, usl: {alpha: 0.03, beta: 0.0001}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          sessions:
            replicas: 20
            load: {peak: 1200/s}
            capacity: {per_replica: 100/s, usl: {alpha: 0.03, beta: 0.0001}}
    """
    model = best_case_of(service)
    replica_rate = Known(model.fitted.rate_of_one) if model.fitted is not None else rate_of_one(service)
    offered, load = analyses.load.to_keep_up_with(service)
    when = "on average" if analyses.load.only_consumes(service) else "at peak"
    max_replicas, rate = need(service, greatest(service), replica_rate)
    cells = stated(service.spec, "cells.count") if has_cells(service) else None
    count, capacity = best_size(service, model, rate, max(1, max_replicas))
    if not exceeds(offered, capacity):
        # `offered` may be only a lower bound, so passing requires the exact load.
        need(service, load)
        return
    at_least_text = "" if isinstance(load, Known) else "at least "
    yield Finding(
        at=service,
        field=_max_replicas_field(service),
        summary=f"contention limits '{service.label}' to {show(capacity, '/s')}",
        message=(
            f"'{service.label}' has a load of {at_least_text}{show(offered, '/s')} {when}, but can serve only "
            f"{show(capacity, '/s')} with {show(count, 'replicas')}. Contention and coordination cut each replica to "
            f"{show(capacity / rate / count if rate else 0.0, 'fraction')} of its standalone throughput"
        ),
        exposure=offered / capacity if capacity else None,
        evidence=(
            Evidence("peak load", offered, "/s"),
            Evidence("replicas", count),
            Evidence("rate of one", rate, "/s"),
            Evidence("capacity", capacity, "/s"),
            *_coefficient_evidence(model),
        ),
        formula=f"{FORMULA}; capacity = rate per replica x C(N)",
        clears=tuple(_capacity_clears(service, model, rate, offered, capacity))
        if isinstance(load, Known) and not cells
        else (),
        remedy=either(
            f"Split '{service.label}' into shared-nothing `cells`", "Remove the work that is serialised across replicas"
        ),
        harm=overload_harm(offered / capacity) if capacity else OUTAGE,
    )


def _capacity_clears(service: Service, model: Model, rate: float, offered: float, capacity: float) -> Iterator[Clear]:
    """Yield the values that would each fix the finding: more replicas, a lower peak or faster replicas."""
    needed = model.law.instances_for(offered / rate) if rate else None
    if needed is not None and stated(service.spec, "replicas") is not None:
        yield Clear(_max_replicas_field(service), needed, str(needed), WARNING)
    if stated(service.spec, "load.peak") is not None:
        peak = at_most(capacity, "/s")
        yield Clear("load.peak", peak.value, peak.text, WARNING)
    if model.fitted is None and rate and rate == stated(service.spec, "capacity.per_replica"):
        concurrency = stated(service.spec, "capacity.concurrency")
        service_time = stated(service.spec, "capacity.service_time")
        faster = at_least(offered / (capacity / rate), "/s")
        if concurrency is None or not service_time or faster.value <= concurrency / service_time:
            yield Clear("capacity.per_replica", faster.value, faster.text, WARNING)
