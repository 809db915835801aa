"""Computes how many consumers a topic needs. On a log, each handles batches in sequence and needs a partition."""

from __future__ import annotations

from msgspec import Struct

from archlint.design.sizing import FleetSize, ceil_to_multiple, count_to_survive_loss

CATCHING_UP = 1.5
"""Consumers are this many times faster than messages arrive, so that they catch up after an outage."""


class ConsumerGroup(Struct, frozen=True):
    """The consumers of `topic`. `rate`: the most messages a second. `time`: mean seconds for one message.

    The messages of a `batch` are handled together. `failure_domains` are the zones or regions, of which one may be
    lost.
    """

    topic: str
    machines: FleetSize
    rate: float
    time: float
    batch: int
    failure_domains: int

    @property
    def rate_per_consumer(self) -> float:
        """Return the messages a second that the consumer of one partition handles."""
        return self.batch / self.time

    @property
    def consumers_needed(self) -> int:
        """Return the number of consumers needed with a zone or region lost, the same number on each machine."""
        # Little's law: rate x time.
        busy_consumers = CATCHING_UP * self.rate / self.rate_per_consumer
        with_spares = count_to_survive_loss(busy_consumers, self.failure_domains)
        return ceil_to_multiple(with_spares, step=self.machines.fewest)
