"""Computes the number of partitions that a fix advises, so that all checks agree on it."""

from __future__ import annotations

import math

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import NEAR, at_least
from archlint.analysis.limits.key_ceilings import documented_lanes
from archlint.analysis.load.partitions.hot_keys import hot_key
from archlint.analysis.load.partitions.lanes import Lane, lanes_of
from archlint.plugin import Component

MAX_KEY_FILL = 0.75
"""A key that takes more of a partition's room needs a split, because it would take over four times the partitions."""


def enough_partitions(topic: Component, needed: float, analyses: Analyses) -> int:
    """Return at least `needed` partitions, and enough for every known limit on a partition, even in a surge.

    Other limits never raise the count above the most partitions that the topic can have.
    """
    key = hot_key(topic)
    # Assume an even load if the hottest key's share is unknown, or only a lower bound.
    hottest = 0.0 if key is None or key.is_least else key.share
    # More partitions don't help with a limit that applies per key.
    counts = [_count_for(lane, hottest) for lane in _surged_lanes(topic, analyses) if not lane.is_of_key]
    for_other_limits = min(max(counts, default=0.0), most_partitions(topic, analyses))
    return int(at_least(max(needed, for_other_limits)).value)


def most_partitions(topic: Component, analyses: Analyses) -> float:
    """Return the hard limit on the topic's partitions, or infinity if none is known."""
    maxima = analyses.measures.limits_on(topic, "partitions_per_topic")
    return min((bound.amount for bound in maxima if bound.limit.kind == "hard"), default=math.inf)


def share_that_fits(topic: Component, analyses: Analyses) -> float:
    """Return the share of the topic's load that one partition or key can take within every known limit."""
    return min(map(_room, _surged_lanes(topic, analyses)), default=math.inf)


def _surged_lanes(topic: Component, analyses: Analyses) -> list[Lane]:
    """Return each load on the topic that has a per-partition limit (a lane), scaled up to the highest surge."""
    stated_lanes, _ = lanes_of(topic, analyses.load)
    lanes = (*stated_lanes, *documented_lanes(topic, analyses.measures))
    factor, surge_kind = analyses.surges.highest(topic)
    return [lane.in_surge(factor, surge_kind) for lane in lanes if lane.load and 0 < lane.limit < math.inf]


def _room(lane: Lane) -> float:
    """Return the share of the total load that one partition can take with headroom."""
    return NEAR * lane.limit / lane.load


def _count_for(lane: Lane, hottest: float) -> float:
    """Return the partitions at which the busiest one has headroom, if one key gets the share `hottest`."""
    room = _room(lane)
    # Such a hot key has to be split anyway, so size for an even load.
    if hottest > MAX_KEY_FILL * room:
        return 1 / room
    # This solves hottest + (1 - hottest) / partitions = room.
    return (1 - hottest) / (room - hottest)
