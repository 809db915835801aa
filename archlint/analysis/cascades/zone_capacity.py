"""Computes what the replicas of a service can serve after the loss of its fullest zone."""

from __future__ import annotations

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.formulas.thresholds import fewest
from archlint.analysis.load.instances import greatest
from archlint.analysis.usage.model import Usage
from archlint.analysis.usage.survivors import LARGEST_ZONE, survivors
from archlint.analysis.values import Known
from archlint.system.elements import Service, stated


class ZoneLoss(Struct, frozen=True):
    """The loss of a service's fullest zone: `lost` of the `count` replicas fail. Rates are per second.

    The `offered` load is this `multiple` of the peak.
    """

    service: Service
    offered: float
    rate_of_one: float
    count: int
    lost: int
    multiple: float = 1.0

    @classmethod
    def of(cls, service: Service, offered: float, rate_of_one: float, count: int) -> ZoneLoss:
        """Return the loss of the fullest zone of a service that runs `count` replicas."""
        return cls(service, offered, rate_of_one, count, count - survivors(service, count, LARGEST_ZONE))

    @classmethod
    def of_usage(cls, service: Service, healthy: Usage) -> ZoneLoss:
        """Return the loss of the fullest zone at the load and replica count of a usage of the service's rate."""
        return replace(cls.of(service, healthy.demand, healthy.each, healthy.running), multiple=healthy.multiple)

    @property
    def left(self) -> int:
        """Return the number of replicas in the other zones."""
        return self.count - self.lost

    @property
    def capacity(self) -> float:
        """Return the requests per second that the remaining replicas serve."""
        return self.usage(self.left).limit

    @property
    def is_enough(self) -> bool:
        """Return whether the remaining replicas can serve the load."""
        return not self.usage(self.left).is_overloaded

    @property
    def can_grow(self) -> bool:
        """Return whether the service may scale up, and its maximum is enough without the fullest zone."""
        most = greatest(self.service)
        return isinstance(most, Known) and most.value > self.count and self._is_enough_without_fullest_zone(most.value)

    @property
    def field(self) -> str:
        """Return the field to change: `replicas`, its `min` or `max`, or `zones` if no replicas are set."""
        replicas = stated(self.service.spec, "replicas")
        if replicas is None:
            return "zones"
        if isinstance(replicas, int):
            return "replicas"
        return "replicas.min" if self.can_grow else "replicas.max"

    @property
    def needed(self) -> int | None:
        """Return the fewest replicas that serve the load without the fullest zone, or None if no number does."""
        return fewest(self._is_enough_without_fullest_zone, self.count)

    def _is_enough_without_fullest_zone(self, count: int) -> bool:
        return not self.usage(survivors(self.service, count, LARGEST_ZONE)).is_overloaded

    def usage(self, replicas: int) -> Usage:
        """Return the service's request rate against its capacity, if only this many replicas serve."""
        return Usage(
            self.service,
            resource="rate",
            field="replicas",
            unit="/s",
            peak=self.offered,
            each=self.rate_of_one,
            serving=replicas,
            running=self.count,
            multiple=self.multiple,
        )

    @property
    def fails_before(self) -> bool:
        """Return whether the most replicas cannot serve the load even with all zones."""
        most = greatest(self.service)
        return isinstance(most, Known) and self.offered >= self.usage(most.value).limit

    @property
    def growth_time(self) -> float | None:
        """Return the seconds until autoscaling has replaced the lost replicas, or None if not set."""
        return growth_time(self.service)

    def queue_holds(self, seconds: float) -> bool:
        """Return whether the queues can hold the excess requests for so many seconds, without timing out."""
        depth = stated(self.service.spec, "queue.depth")
        timeout = stated(self.service.spec, "queue.timeout")
        if not isinstance(depth, float) or not isinstance(timeout, float):
            return False
        excess = (self.offered - self.capacity) * seconds
        return excess <= self.left * depth and self.capacity * timeout >= excess


def growth_time(service: Service) -> float | None:
    """Return the seconds until autoscaling has added replicas; None unless reaction and start-up are set."""
    reaction = stated(service.spec, "autoscaling.reaction")
    startup = stated(service.spec, "autoscaling.startup")
    startup = stated(service.spec, "startup") if startup is None else startup
    if not isinstance(reaction, float) or not isinstance(startup, float):
        return None
    return reaction + startup
