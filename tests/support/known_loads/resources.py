"""The true usage of a resource in each scenario, as a share of its limit."""

import math
from dataclasses import dataclass, field

from tests.support.known_loads.simulation import usage_with_retries

HEALTHY = "healthy"
INSTANCE_LOST = "instance lost"
ZONE_LOST = "zone lost"

# Checks have safety margins, so no verdict is expected between these two usages.
FITS = 0.88
OVERLOADED = 1.15


def survivors(count, zones):
    """Return the instances that remain in each scenario. They are spread evenly, and the largest zone fails."""
    return {HEALTHY: count, INSTANCE_LOST: count - 1, ZONE_LOST: count - math.ceil(count / len(zones))}


@dataclass
class Resource:
    component: str
    used: dict[str, float]  # at peak, by scenario
    loses: str | None = None  # the component that loses an instance
    topics: tuple[str, ...] = ()  # findings may name these instead of the component
    mean_share: float = 1  # of the peak; below 1 only where a queue absorbs the peak
    in_requests: bool = True
    behind_queue: bool = False
    grows: bool = True

    @property
    def names(self):
        return (self.component, *self.topics)

    def peak(self, scenario, multiple=1):
        return self.used[scenario] * (multiple if self.grows else 1)

    def sustained(self, scenario, multiple=1):
        return self.peak(scenario, multiple) * self.mean_share

    def best_case(self, multiple):
        """Return the healthy usage at peak under the most favourable reading of the manifest."""
        return self.peak(HEALTHY, multiple)

    def settled(self, scenario):
        """Return the usage at peak once autoscaling and retries have reacted to a loss."""
        return self.peak(scenario)

    def settled_at_most(self, scenario):
        return self.settled(scenario)

    def max_load(self, scenario, multiple, usage):
        return 1 / usage


@dataclass(kw_only=True)
class Consumers(Resource):
    """A consumer group, whose usage is that of its busiest member."""

    arrivals: list[float] = field(repr=False)
    per_consumer: float
    speedup: float = 1  # with parallel batches, or with the hot key on the consumer with the fewest partitions
    in_requests: bool = False
    behind_queue: bool = True

    def best_case(self, multiple):
        return self.peak(HEALTHY, multiple) / self.speedup


@dataclass(kw_only=True)
class RetriedService(Resource):
    """The reference doesn't say whether attempts fail independently, so the load with retries is a range."""

    attempts: int

    def settled(self, scenario):
        return usage_with_retries(self.peak(scenario), self.attempts, independent=True)

    def settled_at_most(self, scenario):
        return usage_with_retries(self.peak(scenario), self.attempts, independent=False)


@dataclass(kw_only=True)
class AutoscaledService(Resource):
    """A service whose `used` is at its maximum size. A loss hits the replicas that the peak runs."""

    minimum: int
    maximum: int
    target: float
    zones: list[str]

    def peak(self, scenario, multiple=1):
        if scenario == HEALTHY:
            return super().peak(HEALTHY, multiple)
        busy = self.peak(HEALTHY, multiple) * self.maximum
        running = min(max(math.ceil(busy / self.target), self.minimum), self.maximum)
        return busy / survivors(running, self.zones)[scenario]

    def settled(self, scenario):
        return self.used[scenario]

    def max_load(self, scenario, multiple, usage):
        """Return where the overload starts. Less load runs fewer replicas, so it isn't the inverse of the usage."""
        step = 0.999 if usage > 1 else 1.001
        factor = 1
        while (self.peak(scenario, multiple * factor) > 1) == (usage > 1):
            factor *= step
        return factor
