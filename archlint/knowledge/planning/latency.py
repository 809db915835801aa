"""How long a technology takes to answer a simple request within a region."""

from __future__ import annotations

import math
from typing import NamedTuple

REPLICATIONS = ("none", "sync", "quorum")


def key_of(technology: str, replication: str) -> str:
    """Return the key of a latency: the slug for a read, `slug/replication` for a write that waits for copies."""
    return technology if replication == "none" else f"{technology}/{replication}"


class Latency(NamedTuple):
    """Seconds at the median and the 99th percentile. Other percentiles follow the logarithm of the slower share."""

    p50: float
    p99: float
    source: str

    def at(self, rest: float) -> float:
        """Return the latency in seconds that a share `rest` of responses exceeds: 0.01 gives the p99."""
        # Assumes an exponential tail that passes through the p50 and the p99.
        return self.p50 + (self.p99 - self.p50) * math.log(0.5 / rest) / math.log(0.5 / 0.01)

    @property
    def mean(self) -> float:
        """Return the mean of the exponential distribution with this median, in seconds."""
        return self.p50 / math.log(2)

    def farther(self, seconds: float) -> Latency:
        """Return the latency with `seconds` added to both percentiles, as over a longer distance."""
        return Latency(self.p50 + seconds, self.p99 + seconds, self.source)
