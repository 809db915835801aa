"""Chooses the fix for a documented limit on one row, key, prefix, shard or entry."""

from __future__ import annotations

import math

from archlint.analysis.formulas.thresholds import NEAR
from archlint.analysis.limits.comparison import Breach
from archlint.analysis.limits.measures.topics import as_topic, count_groups, polling_consumes
from archlint.checks.fixes.settings import set_settings
from archlint.checks.fixes.split_keys import copies_of_entry, split_of_entry
from archlint.plugin import Remedy, Topic, either, given
lazy from archlint.checks.limits.hot_key_fixes import Hotspot, repair_hot_key
lazy from archlint.checks.limits.partition_size_fixes import repair_large_key

_ONE_READER = "Read the stream from a single service that forwards messages to the others"


def repair_of_unit(breach: Breach) -> Remedy | None:
    """Return the fix for a limit that one key or its readers exceed, or None if the limit is on something else."""
    measured = breach.measured
    component = breach.subject.component
    # The usage has to shrink by this factor to end up at 80% of the limit.
    reduction_factor = breach.exposure / NEAR
    if not math.isfinite(reduction_factor):
        return None
    if measured.data is not None:
        return repair_large_key(component, breach.subject.load, measured.data, reduction_factor)
    if measured.busiest is not None:
        return repair_hot_key(hotspot_of(breach))
    if measured.field == "hottest_key":
        return copies_of_entry(component, reduction_factor)
    if measured.means == "largest_entry":
        parts, statement = split_of_entry(component, reduction_factor)
        return f"Split the entry into {parts} keys, for example by hashing its members (" + statement + ")."
    if measured.means == "partition_polls":
        return either(_dedicated_reads(breach), _ONE_READER)
    return either(_ONE_READER) if breach.bound.limit.measure == "dedicated_readers" else None


def hotspot_of(breach: Breach) -> Hotspot:
    """Return the row, key or shard that exceeds the limit, with the largest share of the load that it can handle."""
    component = breach.subject.component
    busiest = given(breach.measured.busiest)
    measure = breach.bound.limit.measure or ""
    load = breach.subject.load
    is_mostly_read = load.access_at_least(component, "writes") < load.at_least(component) / 2
    limits_reads = "read" in measure or (measure == "hottest_key_rate" and is_mostly_read)

    current_share = busiest.share if measure == "database_size" else (busiest.of_key or 1.0)
    # `exposure` is the current usage divided by the limit. Scale the share until it uses only part of that limit.
    target_utilisation = NEAR
    tolerable_share = current_share * target_utilisation / breach.exposure
    return Hotspot(
        component, load, busiest, tolerable_share, of_reads=limits_reads and not isinstance(component, Topic)
    )


def _dedicated_reads(breach: Breach) -> Remedy:
    """Return advice to use enhanced fan-out, or "" if nothing polls or the stream allows too few such consumers."""
    topic = as_topic(breach.subject)
    limits = [limit for limit in breach.subject.technology.limits if limit.measure == "dedicated_readers"]
    if not polling_consumes(topic) or any(count_groups(topic) > limit.amount for limit in limits):
        return ""
    return "Register the consumers for enhanced fan-out: " + set_settings(topic, {"EnhancedFanOut": "true"})
