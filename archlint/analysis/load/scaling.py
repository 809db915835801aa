"""Computes how the capacity of a service grows with replicas that share state, and with cells that share none."""

from __future__ import annotations

import math

from archlint.analysis.formulas.mesh import in_largest_cell
from archlint.analysis.formulas.scalability import Fit, Usl, fit
from archlint.analysis.formulas.thresholds import fewest
from archlint.analysis.load.instances import placement, rate_of_one, zones
from archlint.analysis.values import Known, Unknown
from archlint.records import dataclass
from archlint.system.elements import NONE, Component, Service, given, stated

NOISE = 0.05
"""The share by which two load tests may differ without a cause."""


@dataclass(frozen=True, slots=True)
class Model:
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
        rates.setdefault(1, float(per_replica))
    serial = stated(service.spec, "capacity.serial_fraction")
    if len(rates) == 1 and serial and stated(service.spec, "capacity.usl") is None:
        law = Usl(float(serial), 0.0)
        (size, rate) = rates.popitem()
        return Model(law, Fit(law, rate / law.capacity(size), size, 0.0))
    if len(rates) != 2 or not all(rates.values()) or stated(service.spec, "capacity.usl") is not None:
        return model_of(service)
    fewer_replicas, more_replicas = sorted(rates)
    # By Amdahl's law N / rate(N) is a straight line: (1 + alpha (N - 1)) / rate of one.
    slope = (more_replicas / rates[more_replicas] - fewer_replicas / rates[fewer_replicas]) / (
        more_replicas - fewer_replicas
    )
    time_of_one = fewer_replicas / rates[fewer_replicas] - slope * (fewer_replicas - 1)
    # The contention coefficient, slope / time_of_one, must be between 0 and 1.
    if not 0 <= slope <= time_of_one:
        return model_of(service)
    law = Usl(slope / time_of_one, 0.0)
    return Model(law, Fit(law, 1 / time_of_one, more_replicas, 0.0))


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
    """Return the number of replicas, up to `most`, that gives the highest capacity, and that capacity."""
    is_fixed = isinstance(stated(service.spec, "replicas"), int)
    cells = (given(service.spec.cells).count or 1) if has_cells(service) else 1
    per_cell = max(1.0, most / cells)
    size = per_cell if is_fixed else min(per_cell, model.law.peak or per_cell)
    modelled = rate * model.law.capacity(size) * min(cells, most)
    points = stated(service.spec, "capacity.measured") or ()
    measured = [
        float(point.rate) for point in points if point.replicas == most or (not is_fixed and point.replicas <= most)
    ]
    return round(size * cells), max([modelled, *measured])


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
    needed = law.instances_for(times_one * share_of_cell(service))
    if needed is None:
        return None
    needed = math.ceil(needed / share_of_cell(service) - 1e-9)
    if len(zones(service)) < 2:
        return needed + 1
    start = max(needed, len(zones(service)))
    return fewest(lambda count: count - max(placement(service, count).values(), default=0) >= needed, start)
