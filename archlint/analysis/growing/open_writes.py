"""Finds how many of the calls that may read or write can be writes before their store is full."""

from __future__ import annotations

import math
from collections.abc import Iterator
from typing import NamedTuple

from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.limits.comparison import Measures
from archlint.analysis.limits.key_ceilings import lanes_of_keys
from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.load.partitions.hot_keys import hot_key
from archlint.analysis.usage.capacities import usages_of_mix
from archlint.system.elements import Component, Element


class OpenWrites(NamedTuple):
    """Requests with no declared access arrive at `rate`, and at most `most` per second can be writes.

    Setting `field` on the element `at` would say how many are.
    """

    at: Element
    field: str
    rate: float
    most: float


def open_writes(store: Component, measures: Measures) -> OpenWrites | None:
    """Return how many requests without `access` (read or write) can be writes before the store is saturated.

    Return None if there are no such requests, or no limit on writes is known.
    """
    load = measures.load
    unclassified_rate = load.without_access(store)
    if not unclassified_rate:
        return None
    max_writes = min(_write_limits(store, unclassified_rate, measures), default=math.inf)
    # Without any room the store is full even if they all read, which is a finding.
    if not 0 < max_writes < math.inf:
        return None
    calls = [call for call in calls_to(store) if call.access is None]
    if not calls:  # a flow enters the store
        return OpenWrites(store, "load.writes", unclassified_rate, max_writes)
    busiest = max(calls, key=lambda call: getattr(load.of_call_at_least(call), "value", 0.0))
    return OpenWrites(busiest, "access", unclassified_rate, max_writes)


def _write_limits(store: Component, unclassified_rate: float, measures: Measures) -> Iterator[float]:
    """Yield the further writes per second that fill the declared capacity, a documented limit, or the hottest key."""
    load = measures.load
    writes = load.access_at_least(store, "writes")
    reads = load.access_at_least(store, "reads")
    if_all_read = usages_of_mix(store, reads + unclassified_rate, writes)
    if_all_write = usages_of_mix(store, reads, writes + unclassified_rate)
    for reading, writing in zip(if_all_read, if_all_write, strict=True):
        if exceeds(writing.used, reading.used):
            # Interpolate between all reads and all writes to where utilisation reaches 1.
            yield unclassified_rate * (1 - reading.used) / (writing.used - reading.used)
    for measure in ("write_rate", "write_units"):
        bounds = measures.limits_on(store, measure)
        yield from (bound.usable - writes for bound in bounds if bound.limit.kind != "tested")
    key = hot_key(store)
    if key is not None and key.share:
        for lane in lanes_of_keys(store, measures):
            if lane.is_of_writes and lane.unit == "/s":
                writes_that_saturate_key = lane.limit / key.share
                yield writes_that_saturate_key - lane.load
