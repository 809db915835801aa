"""Capacities whose published range is too wide to choose a design, and the requirement keys that ask for them."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Literal

from msgspec import Struct

from archlint.design.offers import Offers
from archlint.design.quantities import written


class Measurement(Struct, frozen=True):
    """A capacity that the owners should measure. `capacity` is its technology, what it serves, and the unit.

    Most are asked for as a time, because people know times better than the rates of a vCPU.
    """

    question: str
    capacity: tuple[str, str, str]
    dimension: Literal["duration", "throughput"] = "duration"

    def published(self, offers: Offers) -> tuple[float, ...]:
        """Return the best, the usual and the worst published value, in the unit of the requirement key."""
        capacity = offers.capacity(*self.capacity)
        rates = [max(rate, 1e-3) for rate in (capacity.high, capacity.usual, capacity.low)]
        if self.dimension == "duration":
            return tuple(1 / rate for rate in rates)  # operations per second to seconds per operation
        return tuple(rate * 1e6 for rate in rates)  # MB/s to bytes per second

    def until_answered(self, offers: Offers) -> float:
        """Return the value to use until the owners set one: the usual time, or the worst throughput."""
        # Partitions cost nothing, so there are enough for the worst throughput.
        _, typical, worst = self.published(offers)
        return typical if self.dimension == "duration" else worst

    def shown(self, value: float) -> str:
        """Return a value of this measurement as text with its unit."""
        return written(value, self.dimension)


MEASUREMENTS: Mapping[str, Measurement] = {
    "request_time": Measurement("how much CPU time does a request take?", ("jvm", "requests", "vcpu")),
    "query_time": Measurement("how much CPU time does a read take in PostgreSQL?", ("postgresql", "reads", "vcpu")),
    "transaction_time": Measurement(
        "how much CPU time do 20 statements take in CockroachDB?", ("cockroachdb", "transactions", "vcpu")
    ),
    "search_time": Measurement("how much CPU time does a search take?", ("opensearch", "reads", "vcpu")),
    "partition_throughput": Measurement(
        "how fast does your consumer read a partition?", ("kafka", "data", "partition"), "throughput"
    ),
}
