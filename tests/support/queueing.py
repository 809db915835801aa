"""Values of an M/M/c queue that follow from its wait probability, to compare that with tables and simulations."""

from __future__ import annotations

import math

from archlint.analysis.formulas.queueing import MMc


def mean_wait(queue: MMc) -> float:
    """Return the mean wait of all arrivals at a stable queue, in seconds."""
    return queue.wait_probability * queue.service_time / (queue.servers - queue.offered_load)


def wait_exceeds(queue: MMc, time: float) -> float:
    """Return the share of arrivals at a stable queue that wait longer than `time`."""
    return queue.wait_probability * math.exp(-(queue.servers - queue.offered_load) * time / queue.service_time)
