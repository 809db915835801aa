"""Computes how much of a declared ceiling (threads, open files, table rows) a component uses at its largest."""

from __future__ import annotations

from typing import Any, NamedTuple

from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.limits.figures import HasLoad, Term
from archlint.analysis.limits.growth import Growth, growth_of
from archlint.analysis.load.instances import greatest, surge
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Component, stated

NEAR = 0.8
"""The share of a ceiling from which its use is reported."""
INSTANCES = frozenset({"instances", "replicas", "nodes", "peers", "pods", "tasks", "hosts", "servers", "fleet"})
LOAD = frozenset({"load", "requests", "traffic", "rate", "rps", "qps", "throughput"})
DATA = frozenset({"data", "size", "storage", "data-size", "dataset"})


class Use(NamedTuple):
    """A ceiling's current usage, its growth factor at the largest scale, and the terms of that calculation."""

    today: float
    factor: float = 1.0
    terms: tuple[Term, ...] = ()

    @property
    def at_most(self) -> float:
        """Return the use at the largest scale."""
        return self.today * self.factor


def use_of(component: Component, ceiling: Any, analyses: HasLoad) -> Use | Unknown:
    """Return the use of a ceiling today and at the component's largest scale.

    If the use grows with something that the manifest does not bound, it counts as it is today.

    The ceiling declares a `use` that was measured `at` some scale, such as 500 threads at 10 instances, and a `max`.
    The use is extrapolated from that scale to the largest one.
    """
    if ceiling.use is None:
        return Unknown("ceilings.use")
    today = float(ceiling.use)
    grows_with = (ceiling.grows_with or "").lower()
    largest = _largest_scale(component, grows_with, analyses)
    # A ceiling that is already exceeded needs no extrapolation either.
    if largest is None or exceeds(today, float(ceiling.max)):
        return Use(today)
    if grows_with in DATA and not ceiling.at:
        return Use(today)  # assume it was measured at the current size
    if isinstance(largest, Unknown) or not ceiling.at:
        if exceeds(today, NEAR * float(ceiling.max)):
            return Use(today)  # already near the ceiling, so growth doesn't matter
        missing = largest.fields if isinstance(largest, Unknown) else ()
        return Unknown(*missing, *(() if ceiling.at else ("ceilings.at",)))
    growth = max(1.0, largest.value / float(ceiling.at))
    unit = ""
    if grows_with in LOAD:
        unit = "/s"
    elif grows_with in DATA:
        unit = "B"
    terms = (
        Term(f"{grows_with} then", float(ceiling.at), unit),
        Term(f"{grows_with} at most", largest.value, unit),
    )
    return Use(today, growth**2 if ceiling.scale == "quadratic" else growth, terms)


def _largest_scale(component: Component, grows_with: str, analyses: HasLoad) -> Known[float] | Unknown | None:
    """Return the maximum instances, load or data that the use grows with; None if the manifest has no bound."""
    if grows_with in INSTANCES:
        most = greatest(component)
        return most if isinstance(most, Unknown) else Known(float(most.value + surge(component, most.value)))
    if grows_with in LOAD:
        load = analyses.load.requests(component)
        return load if isinstance(load, Unknown) else Known(load.value * float(component.system.spec.surge or 1.0))
    size = stated(component.spec, "size") if grows_with in DATA else None
    return None if size is None else Known(float(size))


def growth_of_use(component: Component, ceiling: Any) -> Growth | Unknown | None:
    """Return the growth of the data or load that the use of a ceiling follows; None if it follows neither."""
    grows_with = (ceiling.grows_with or "").lower()
    if grows_with in DATA or grows_with in ("records", "rows"):
        return growth_of(component, "total_size")
    if grows_with in LOAD:
        return growth_of(component, "request_rate")
    return None
