"""Computes how the capacity of a service grows with replicas that share state, and with cells that share none."""

from __future__ import annotations

import math

from msgspec import Struct

from archlint.analysis.formulas.mesh import in_largest_cell
from archlint.analysis.formulas.scalability import Fit, Usl, fit
from archlint.analysis.formulas.thresholds import fewest
from archlint.analysis.load.instances import placement, rate_of_one, zones
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import NONE, Component, Service, given, stated

NOISE = 0.05
"""The share by which two load tests may differ without a cause."""


class Model(Struct, frozen=True):
    """The scalability law of a service. `fitted` is set if its coefficients come from load tests."""

    law: Usl
    fitted: Fit | None

    @property
    def bends_in_sight(self) -> bool:
        """Return whether the throughput peak is declared or within the tested sizes, so it isn't extrapolated."""
        return self.fitted is None or (self.law.peak or math.inf) <= self.fitted.largest


def shares_state(service: Service) -> bool:
    """Return whether the manifest declares how capacity grows with the replicas, by `usl` or load tests."""
    capacity = service.spec.capacity
    return capacity is not None and (capacity.usl is not None or capacity.measured is not None)


def scales_below_linear(service: Service) -> bool:
    """Return whether the service shares state between replicas, or a part of its work is serial."""
    return shares_state(service) or bool(stated(service.spec, "capacity.serial_fraction"))


def model_of(service: Service) -> Model:
    """Return the service's scalability law, declared or fitted. Raises Unknown if there are too few load tests."""
    usl = stated(service.spec, "capacity.usl")
    points = tuple((point.replicas, float(point.rate)) for point in stated(service.spec, "capacity.measured") or ())
    fitted = fit(points)
    if usl is not None:
        return Model(Usl(float(usl.alpha), float(usl.beta)), None)
    if not points and (serial := stated(service.spec, "capacity.serial_fraction")):
        return Model(Usl(float(serial), 0.0), None)  # Amdahl's law is the case without coherency
    if fitted is None:
        raise Unknown("capacity.usl", "capacity.measured")
    return Model(fitted.law, fitted)


def best_case_of(service: Service) -> Model:
    """Return the service's scalability law like `model_of`, but also from only one or two load tests.

    Two sizes show only contention, so the law is then an upper bound on what more replicas serve.
    """
    rates = {point.replicas: float(point.rate) for point in stated(service.spec, "capacity.measured") or ()}
    if len(rates) == 1 and (per_replica := stated(service.spec, "capacity.per_replica")):
        # The capacity per replica serves as a second load test, with one replica.
        rates.setdefault(1, float(per_replica))
    serial = stated(service.spec, "capacity.serial_fraction")
    if len(rates) == 1 and serial and stated(service.spec, "capacity.usl") is None:
        law = Usl(alpha=float(serial), beta=0.0)
        replicas, rate = rates.popitem()
        return Model(law, Fit(law, rate_of_one=rate / law.capacity(replicas), largest=replicas, error=0.0))
    if len(rates) != 2 or not all(rates.values()) or stated(service.spec, "capacity.usl") is not None:
        return model_of(service)
    return _amdahl_fit(rates) or model_of(service)


def _amdahl_fit(rate_by_replicas: dict[int, float]) -> Model | None:
    """Fit Amdahl's law to exactly two load tests, or return None if they contradict it."""
    fewer_replicas, more_replicas = sorted(rate_by_replicas)
    # By Amdahl's law, the time per request N / rate(N) is a straight line: (1 + alpha (N - 1)) / rate of one.
    time_with_more = more_replicas / rate_by_replicas[more_replicas]
    time_with_fewer = fewer_replicas / rate_by_replicas[fewer_replicas]
    slope = (time_with_more - time_with_fewer) / (more_replicas - fewer_replicas)
    time_of_one = time_with_fewer - slope * (fewer_replicas - 1)
    # The contention coefficient, alpha, must be between 0 and 1.
    if not 0 <= slope <= time_of_one:
        return None
    law = Usl(alpha=slope / time_of_one, beta=0.0)
    return Model(law, Fit(law, rate_of_one=1 / time_of_one, largest=more_replicas, error=0.0))


def measured_fall(service: Service, instances: int) -> tuple[tuple[int, float], tuple[int, float]] | None:
    """Return the best and the largest load test up to `instances` replicas if throughput clearly fell, else None.

    Each test is a pair of replicas and rate.
    """
    points = stated(service.spec, "capacity.measured") or ()
    tests = sorted((point.replicas, float(point.rate)) for point in points if point.replicas <= instances)
    if not tests:
        return None
    best = max(tests, key=lambda test: test[1])
    largest = tests[-1]
    _, best_rate = best
    _, largest_rate = largest
    return (best, largest) if largest_rate < (1 - NOISE) * best_rate else None


def best_size(service: Service, model: Model, rate: float, most: int) -> tuple[int, float]:
    """Return the number of replicas, up to `most`, that gives the highest capacity, and that capacity.

    `rate` is the capacity of one replica. Each cell scales on its own. A fixed replica count can't stop at the model's
    throughput peak. A load test of a possible size wins if it shows more capacity than the model.
    """
    is_fixed = isinstance(stated(service.spec, "replicas"), int)
    cells = (given(service.spec.cells).count or 1) if has_cells(service) else 1
    max_per_cell = max(1.0, most / cells)
    best_per_cell = max_per_cell if is_fixed else min(max_per_cell, model.law.peak or max_per_cell)
    modelled = rate * model.law.capacity(best_per_cell) * min(cells, most)
    load_tests = stated(service.spec, "capacity.measured") or ()
    measured = [
        float(test.rate) for test in load_tests if test.replicas == most or (not is_fixed and test.replicas <= most)
    ]
    return round(best_per_cell * cells), max([modelled, *measured])


def capacity_with_contention(service: Component, most: int) -> float | None:
    """Return the requests per second that up to `most` replicas serve, or None unless contention is set."""
    if not isinstance(service, Service) or not most or not scales_below_linear(service):
        return None
    try:
        model = best_case_of(service)
    except Unknown:
        return None
    replica_rate = rate_of_one(service) if model.fitted is None else Known(model.fitted.rate_of_one)
    if not isinstance(replica_rate, Known):
        return None
    _, capacity = best_size(service, model, replica_rate.value, most)
    return capacity


def has_cells(component: Component) -> bool:
    return stated(component.spec, "cells") not in (None, NONE)


def in_cell(component: Component, instances: int) -> int:
    """Return how many of the instances share state: those of the largest cell, or all without cells."""
    cells = stated(component.spec, "cells")
    if cells is None or cells == NONE or not cells.count:
        return max(1, instances)
    return max(1, in_largest_cell(instances, cells.count, cells.largest_share))


def share_of_cell(component: Component) -> float:
    """Return the share of the load that the largest cell gets; 1 without cells."""
    cells = stated(component.spec, "cells")
    if cells is None or cells == NONE or not cells.count:
        return 1.0
    return float(cells.largest_share or 1 / cells.count)


def needed_with_a_lost_zone(service: Service, law: Usl, times_one: float) -> int | None:
    """Return the replicas needed to do the work of `times_one` replicas after losing the fullest zone.

    Without zones, one replica is lost. Each zone gets at least one. Returns None if no number does the work.
    """
    needed_in_largest_cell = law.instances_for(times_one * share_of_cell(service))
    if needed_in_largest_cell is None:
        return None
    needed = math.ceil(needed_in_largest_cell / share_of_cell(service) - 1e-9)
    if len(zones(service)) < 2:
        return needed + 1

    def survives_zone_loss(replicas: int) -> bool:
        in_fullest_zone = max(placement(service, replicas).values(), default=0)
        return replicas - in_fullest_zone >= needed

    return fewest(survives_zone_loss, start=max(needed, len(zones(service))))
