"""Detects load that one row or one consumer must take in turn: writes of a hot row, and runs of keyless messages."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.partitions.busiest_units import busiest_unit
from archlint.analysis.load.partitions.hot_keys import is_split_somehow
from archlint.analysis.load.partitions.keyless_messages import sticky_runs
from archlint.analysis.load.partitions.row_locks import may_have_many_rows, row_lane
from archlint.analysis.load.topics.lag import seconds_of_allowed_lag
from archlint.checks.limits.partitions.overloads import HotRow, StickyPartition
from archlint.plugin import Component, Topic, Unknown

LONGEST_WAIT = 300.0
"""The seconds for which a message may wait while other consumers are idle, unless a lag is allowed."""


def hot_row(store: Component, analyses: Analyses) -> HotRow | None:
    """Return the overload if writes to the hottest row saturate its lock, at peak or in a surge."""
    lane = row_lane(store, analyses.load)
    key = busiest_unit(store, "row").key
    if lane is None:
        return None
    many_rows = may_have_many_rows(store)
    rise = analyses.surges.highest(store)
    for loaded, surge in ((lane, None), (lane.in_surge(*rise), rise)):
        if key is not None and exceeds(key.share * loaded.load, lane.limit):
            return HotRow(
                component=store,
                demand=key.share * loaded.load,
                limit=lane.limit,
                is_certain=False,
                rise=surge,
                may_be_split=is_split_somehow(store),
                key=key,
                lane=loaded,
                may_have_many_rows=many_rows,
            )
    if not many_rows and (key is None or key.is_least):
        raise Unknown("partition_key.hottest")
    return None


def sticky_partition(topic: Component, analyses: Analyses) -> StickyPartition | None:
    """Return the run of keyless messages on one partition that exceeds its allowed wait the most, or None."""
    if not isinstance(topic, Topic):
        return None
    overloads = [
        StickyPartition(
            component=topic,
            demand=run.wait,
            limit=seconds_of_allowed_lag(run.consume) or LONGEST_WAIT,
            is_certain=False,
            run=run,
        )
        for run in sticky_runs(topic, analyses.load)
    ]
    return max((overload for overload in overloads if not overload.fits), key=lambda late: late.exposure, default=None)
