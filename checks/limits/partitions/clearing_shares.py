"""Finds the share of the hottest key up to which a hot partition is not reported."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import takewhile

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import Threshold, at_most
from archlint.analysis.limits.key_ceilings import documented_lanes
from archlint.analysis.load.partitions.busiest_units import key_share_at
from archlint.analysis.load.partitions.hot_keys import partitions_of, with_hottest_share
from archlint.analysis.load.partitions.lanes import lanes_of
from archlint.analysis.usage.consumers import share_of_other_keys
from archlint.checks.limits.partitions.keys import overload_by_key, skew_threshold
from archlint.checks.limits.partitions.overloads import NEAR, HotPartition, SkewedKey
from archlint.checks.limits.partitions.severities import JUST_BELOW_LARGE, severity_of
from archlint.plugin import WARNING, Clear, Component, Severity, Unknown, stated

_FIELD = "partition_key.hottest"


def cooler_key_clears(overload: HotPartition | SkewedKey, severity: Severity, analyses: Analyses) -> tuple[Clear, ...]:
    """Return the largest share of the hottest key that leaves no warning, or no finding if this one is info."""
    component = overload.component
    declared = stated(component.spec, _FIELD)
    parts = overload.key.parts
    if declared is None or overload.key.place != _FIELD:
        return ()
    cardinality = stated(component.spec, "partition_key.cardinality")
    even_share = 1 / cardinality if cardinality else 0.0
    # The thresholds are per sub-key, but `hottest` is the share before the key is split.
    unsplit = sorted({share * parts for share in _turning_points(component, analyses) if share > 0})
    rounded = (at_most(share, "fraction") for share in unsplit if share < declared)
    candidates = [share for share in rounded if share.value > even_share]
    cleared = min(severity, WARNING)
    largest = _largest_below(cleared, candidates, component, analyses)
    return (Clear(_FIELD, largest.value, largest.text, cleared),) if largest else ()


def _turning_points(component: Component, analyses: Analyses) -> Iterator[float]:
    """Yield each share of the hottest key at which the severity can change."""
    yield skew_threshold(component)
    yield JUST_BELOW_LARGE
    partitions = partitions_of(component) or 1
    yield 1 / partitions
    rise = analyses.surges.highest(component)
    stated_lanes, _ = lanes_of(component, analyses.load)
    for lane in (*stated_lanes, *documented_lanes(component, analyses.measures)):
        if not lane.load:
            continue
        max_share = lane.limit / lane.load
        # The key alone reaches the limit.
        yield max_share
        # With its part of the other keys, it fills its partition or its consumer.
        yield key_share_at(max_share, partitions)
        yield key_share_at(max_share, 1 / share_of_other_keys(lane, partitions))
        # Its partition is nearly full at peak, or full in a surge.
        yield key_share_at(max_share * NEAR, partitions)
        yield key_share_at(lane.limit / lane.in_surge(*rise).load, partitions)


def _largest_below(
    severity: Severity, shares: list[Threshold], component: Component, analyses: Analyses
) -> Threshold | None:
    """Return the largest of the ascending `shares` up to which findings stay below this severity, or None."""

    def is_milder(share: Threshold) -> bool:
        return all(
            remaining_severity < severity for remaining_severity in _severities_at(share.value, component, analyses)
        )

    return max(takewhile(is_milder, shares), key=lambda share: share.value, default=None)


def _severities_at(share: float, component: Component, analyses: Analyses) -> Iterator[Severity]:
    """Yield the severity of each hot partition that would be left if `hottest` had this value."""
    read_key = with_hottest_share(component, share, of_writes=False)
    write_key = with_hottest_share(component, share, of_writes=True)
    for key in dict.fromkeys((read_key, write_key)):
        try:
            overload = overload_by_key(key, component, analyses, has_reads=key == read_key)
        except Unknown:
            continue  # the check would ask for the missing fields, and report nothing
        if overload:
            yield severity_of(overload)
