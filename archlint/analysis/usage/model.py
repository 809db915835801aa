"""The record of how full one resource is."""

from __future__ import annotations

import math
from collections.abc import Iterable, Sequence

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.formulas.thresholds import at_least, exceeds, quotient
from archlint.analysis.load.instances import Scale
from archlint.system.elements import Consume, Element, Service, stated


class Growth(Struct, frozen=True):
    """How autoscaling follows the `requests` of a service, of which one replica serves `rate`."""

    service: Service
    size: Scale
    requests: float
    rate: float

    def count(self, multiple: float) -> int:
        """Return the replicas that autoscaling runs at this multiple of the requests, or else their maximum."""
        return self.size.at(self.requests * multiple, self.rate) or self.size.most

    def top_of(self, count: int) -> float:
        """Return the highest multiple of the requests at which autoscaling runs no more than `count` replicas."""
        return quotient(count * self.rate * (self.size.target or 1.0), self.requests)


class Basis(Struct, frozen=True):
    """How well a limit is known. Unless it `proves_room`, it can show an overload, but not that a load fits.

    `best_limit` is the limit with parallel batches and the best placement of a hot key, where these apply.
    """

    proves_room: bool = True
    assumes: str = ""
    best_limit: float = 0.0


EXACT = Basis()


class Usage(Struct, frozen=True):
    """The `peak` demand for a resource that `serving` instances provide, `each` the amount that `field` sets.

    `running` is the component's instances before any loss, or 0 if their number doesn't matter. `taken` is the share
    that other work uses. `sustained` is the demand that consumers must keep up with, while the queue absorbs the rest.
    `imbalance` is the load of the busiest instance as a multiple of the mean. `multiple` is the load that all these
    values are for, as a multiple of the declared peak.
    """

    element: Element
    resource: str
    field: str
    unit: str
    peak: float
    each: float
    serving: float = 1
    running: int = 0
    taken: float = 0.0
    growth: Growth | None = None
    sustained: float | None = None
    imbalance: float = 1.0
    basis: Basis = EXACT
    multiple: float = 1.0

    def at_multiple(self, multiple: float) -> Usage:
        """Return a healthy usage if all its load grows by this multiple, with the replicas that then run."""
        usage = self
        if self.growth is not None:
            running = self.growth.count(self.multiple * multiple)
            usage = replace(self, running=running, serving=running)
        return replace(
            usage,
            peak=self.peak * multiple,
            sustained=None if self.sustained is None else self.sustained * multiple,
            taken=self.taken * multiple,
            multiple=self.multiple * multiple,
        )

    @property
    def when(self) -> str:
        """Return "at peak", or a phrase such as "at 67% of peak load"."""
        return "at peak" if self.multiple == 1 else f"at {math.floor(100 * self.multiple + 1e-6)}% of peak load"

    @property
    def demand(self) -> float:
        """Return the demand that must fit: the sustained one for consumers, and otherwise the peak."""
        return self.peak if self.sustained is None else self.sustained

    @property
    def kind_of_demand(self) -> str:
        """Return which rate `demand` is: "sustained" if a queue absorbs a higher peak, and otherwise "peak"."""
        return "sustained" if exceeds(self.peak, self.demand) else "peak"

    @property
    def consumes(self) -> Sequence[Consume]:
        """Return the consumers whose messages wait for this resource; none if requests do."""
        if isinstance(self.element, Consume):
            return (self.element,)
        # Only the usage of a queue worker has a sustained demand.
        return self.element.consumes if isinstance(self.element, Service) and self.sustained is not None else ()

    @property
    def limit(self) -> float:
        """Return the total demand that saturates the busiest instance, without any other work."""
        return self.each * self.serving / self.imbalance

    @property
    def available(self) -> float:
        """Return what other work leaves of the limit. It is negative if that work alone is too much."""
        return self.limit * (1 - self.taken)

    @property
    def busiest_share(self) -> float:
        """Return the busiest instance's share of the load: its multiple of the mean, over the instance count."""
        return quotient(self.imbalance, self.serving)

    @property
    def is_uneven(self) -> bool:
        return exceeds(self.imbalance, 1.0)

    @property
    def if_even(self) -> Usage:
        """Return the usage of the instances as a group, as if they shared the load evenly."""
        return replace(self, imbalance=1.0)

    @property
    def used(self) -> float:
        """Return the utilisation of the busiest instance at `demand`; 1 is saturated."""
        return quotient(self.demand, self.limit) + self.taken

    @property
    def used_at_peak(self) -> float:
        """Return the busiest instance's utilisation at peak, including the share `taken` by other work."""
        return quotient(self.peak, self.limit) + self.taken

    @property
    def busy_instances(self) -> float:
        """Return how many instances the demand keeps at 100%, given the share of each that other work takes."""
        return self.demand / self.each / (1 - self.taken)

    @property
    def is_overloaded(self) -> bool:
        return exceeds(self.used, 1.0)

    def enough(self, target: float = 1.0) -> str:
        """Return the lowest value of `field` that keeps utilisation at `target`, or "" if the field isn't a size."""
        if self.field in ("instances", "connections.reuse", "settings"):
            return ""
        if not self.serving or self.taken >= 1:  # no size helps if no instance is left, or other work takes it all
            return ""
        current_value = stated(self.element.spec, self.field)
        needed_per_instance = self.demand / target / self.serving / (1 - self.taken)
        if self.resource == "memory":  # a memory limit also holds the working set, which doesn't grow
            value = current_value + needed_per_instance - self.each
        else:
            value = current_value * needed_per_instance / self.each
        return at_least(value, self.unit).text


def fullest(usages: Iterable[Usage]) -> Usage:
    """Return the usage with the highest utilisation."""
    # Reads and writes that share a datastore tie. Prefer the one with less `taken` by the other, then the lower limit.
    return max(usages, key=lambda usage: (round(usage.used, 9), -usage.taken, -usage.limit))


def resource_title(name: str) -> str:
    """Return a resource's name for display. JSON has `name` unchanged."""
    return "concurrency" if name == "slots" else name
