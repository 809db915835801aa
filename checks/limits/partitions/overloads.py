"""The causes of an overloaded partition. Each has the busiest partition's demand and its limit."""

from __future__ import annotations

import math
from typing import Literal

from msgspec import Struct

from archlint.analysis.formulas.thresholds import exceeds
from archlint.plugin import Component
lazy from archlint.analysis.limits.comparison import Breach
lazy from archlint.analysis.limits.stated_limits import Limit
lazy from archlint.analysis.load.overload.surges import Rise
lazy from archlint.analysis.load.partition_keys import HotKey
lazy from archlint.analysis.load.partitions.busiest_units import BusiestUnit
lazy from archlint.analysis.load.partitions.key_data import KeyData
lazy from archlint.analysis.load.partitions.keyless_messages import StickyRun
lazy from archlint.analysis.load.partitions.lanes import Lane
lazy from archlint.analysis.load.partitions.pinned_queues import Cluster, Spread
lazy from archlint.analysis.protections.model import Shortfall

NEAR = 0.8
"""The share of its limit above which a partition has no headroom."""


class Overload(Struct, frozen=True, kw_only=True):
    """The base class for the causes of an overloaded partition, with the facts that decide the severity.

    - `demand` is the load on the busiest partition, and `limit` is what it can handle.
    - `is_firm`: the limit is a declared capacity or a hard limit, not a recommendation or default.
    - `is_certain`: the load rests on no assumption.
    - `rise` is the surge or burst without which the load fits.
    - `may_be_split`: a pattern spreads the key, but the manifest doesn't say how widely.
    - `full_lanes` lists every kind of load that doesn't fit, if only the worst is reported.
    """

    component: Component
    demand: float
    limit: float
    is_firm: bool = True
    is_certain: bool = True
    rise: Rise | None = None
    may_be_split: bool = False
    full_lanes: tuple[Lane, ...] = ()

    @property
    def exposure(self) -> float:
        return self.demand / self.limit if self.limit else math.inf

    @property
    def fits(self) -> bool:
        return not exceeds(self.demand, self.limit)

    @property
    def is_proven(self) -> bool:
        """Return whether the declared peak certainly exceeds a firm limit."""
        return not self.fits and self.is_firm and self.is_certain and self.rise is None


class HotPartition(Overload, frozen=True, kw_only=True):
    """The partition of the hottest key is full: by that key alone, or `with_other_keys`.

    With `few_consumers`, it is the consumer of that partition which is full, and `partitions` counts the consumers.
    This overload decides the severity. If other keys or a surge fill a unit further, that one is the `fullest`.
    """

    key: HotKey
    lane: Lane
    partitions: int
    with_other_keys: bool
    few_consumers: Shortfall | None = None
    fullest: HotPartition | None = None


class HotRow(Overload, frozen=True, kw_only=True):
    """Writes to the hottest key saturate its row lock, assuming that the key is a single row."""

    key: HotKey
    lane: Lane
    may_have_many_rows: bool


class StickyPartition(Overload, frozen=True, kw_only=True):
    """A `run` of keyless messages goes to one partition. `demand` and `limit` are wait times in seconds."""

    run: StickyRun


class TooFewPartitions(Overload, frozen=True, kw_only=True):
    """Each partition is full, even if the keys are spread evenly. `missing` are fields that would add load."""

    lane: Lane
    partitions: int
    missing: tuple[str, ...] = ()


class PinnedQueue(Overload, frozen=True, kw_only=True):
    """The one node or shard that serves a topic's busiest queue is full, although the `cluster` may not be.

    `benchmark` is the catalogue's limit, if no capacity is declared.
    """

    lane: Lane
    cluster: Cluster
    spread: Spread
    assumptions: tuple[str, ...]
    benchmark: Limit | None = None

    @property
    def queue_load(self) -> float:
        """Return the load of the busiest queue or key alone."""
        return self.lane.load * self.spread.least


class SkewedKey(Overload, frozen=True, kw_only=True):
    """No limit is known, and a key gets far more than its share of `count` partitions or consumers.

    `demand` and `limit` are shares of the load.
    """

    key: HotKey
    count: int
    parts: Literal["partitions", "consumers"]


class TooFewValues(Overload, frozen=True, kw_only=True):
    """A key that has `limit` values, but needs `demand` values to fill the partitions evenly."""

    partitions: int
    has_known_limit: bool


class ExceededLimit(Overload, frozen=True, kw_only=True):
    """A limit of the catalogue is exceeded. One change removes all of `same_cause`, which includes the `breach`."""

    breach: Breach
    same_cause: tuple[Breach, ...]


class LargePartitions(Overload, frozen=True, kw_only=True):
    """The datastore's `total` data, divided by its `partitions`, exceeds what one partition should hold.

    With `shard`, the mean fits, but not the shard of the largest key. `data` is the mean of the values of a key.
    """

    what: Literal["bytes", "documents", "records"]
    total: float
    partitions: float
    shard: BusiestUnit | None = None
    data: KeyData | None = None


class TooLittleHeap(Overload, frozen=True, kw_only=True):
    """A node that holds more shards (`demand`) than its `heap`, in GiB, allows (`limit`)."""

    heap: float
    per_gibibyte: float


def exceeded_limit(breach: Breach, *same_cause: Breach, may_be_split: bool = False) -> ExceededLimit:
    """Return the overload that stands for an exceeded limit of the catalogue."""
    return ExceededLimit(
        component=breach.subject.component,
        demand=breach.measured.value,
        limit=breach.bound.usable,
        is_firm=breach.bound.is_firm,
        is_certain=breach.measured.certain and not breach.measured.assumes,
        may_be_split=may_be_split and breach.measured.field == "partition_key",
        breach=breach,
        same_cause=same_cause or (breach,),
    )
