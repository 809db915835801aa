"""Finds the busiest of the units that a limit applies to, and its share of a component's load.

| unit | is | gets |
|---|---|---|
| row | one record, document or object | the accesses of the hottest value; a date or an index adds nothing to them |
| key | all records with one value of a key | these, and the writes of a period or of an index |
| range | neighbouring keys, which one node serves | these, and all new values of a key that rises |
| prefix | the objects whose names begin alike | as a range; as a shard, if `shards` counts the prefixes |
| shard | one of a declared number of partitions | its hottest key, and an even part of all other keys |
"""

from __future__ import annotations

import math
from typing import Literal

from msgspec import Struct

from archlint.analysis.load.partition_keys import HotKey, key_of
from archlint.analysis.load.partitions.hot_keys import hot_key, partitions_of
from archlint.analysis.technology import keeps_objects, mode_of
from archlint.system.elements import Component, Topic, stated
lazy from archlint.analysis.formulas.relief import parts_needed

Unit = Literal["row", "key", "range", "prefix", "shard"]
"""What a partition limit applies to."""


class Relief(Struct, frozen=True):
    """Two ways to relieve the busiest unit: split its key into `parts`, or use a key whose hottest value has `share`.

    Both require `count` units, if the number of units is fixed.
    """

    parts: int
    share: float
    count: int | None


class BusiestUnit(Struct, frozen=True):
    """The busiest unit, with its hot `key` if that is known. `count` is None if a hot key gets a unit of its own."""

    unit: Unit
    key: HotKey | None
    count: int | None = None

    @property
    def of_key(self) -> float:
        """Return the share of the hot key alone, or 0 if it is not known."""
        return 0.0 if self.key is None else self.key.share

    @property
    def even(self) -> float:
        return 1 / self.count if self.count else 0.0

    @property
    def least(self) -> float:
        """Return a lower bound on the unit's load share: its hot key's share, or an even share if that is higher."""
        return max(self.of_key, self.even)

    @property
    def share(self) -> float:
        """Return the share that the unit is expected to get: its key, and an even part of the others."""
        if self.key is None or self.key.is_least:
            return self.least
        return with_other_keys(self.of_key, self.count)

    @property
    def is_by_key(self) -> bool:
        """Return whether the key alone has more than an even share."""
        return self.key is not None and (not self.count or self.of_key > self.even)

    def relief(self, room: float, most_units: float = math.inf) -> Relief:
        """Return how to bring the busiest partition down to the share `room` of all load.

        Either the hot key is split into `parts`, or a new key's hottest value has at most `share`. Both need `count`
        partitions, which stays within `most_units` if possible.
        """
        if not self.count or room <= 0:
            return Relief(parts=max(2, parts_needed(self.of_key, room) or 2), share=room, count=self.count)
        count = self.count
        parts = parts_needed(self.of_key, key_share_at(room, count))
        # Splitting the key over the existing units isn't enough, so add units too.
        if parts is None or parts > count:
            count = max(count, math.ceil(2 / room))  # the other keys then take at most half of each unit
            # Only apply the cap if that many units could carry an evenly distributed load.
            if count > most_units > 1 / room:
                count = int(most_units)
            parts = parts_needed(self.of_key, key_share_at(room, count))
        return Relief(parts=max(2, parts or 2), share=room - 1 / count, count=count)


def with_other_keys(share: float, count: float | None) -> float:
    """Return a unit's load share, given its hot key's `share` and the other keys spread over `count` units."""
    return share + (1 - share) / count if count else share


def key_share_at(share: float, count: float | None) -> float:
    """Return the hot key's share that gives its unit `share` of the load. This inverts `with_other_keys`.

    The result isn't positive if evenly distributed keys already exceed `share`.
    """
    if not count:
        return share
    if count == 1:  # the only unit has everything, whatever the key has
        return share if share >= 1 else 0.0
    even = 1 / count
    return (share - even) / (1 - even)


def fewest_units(share: float, key_share: float) -> float:
    """Return how many units reduce the hot key's unit to `share` of the load, or infinity if no number does."""
    return (1 - key_share) / (share - key_share) if share > key_share else math.inf


def busiest_unit(component: Component, unit: Unit, *, of_writes: bool = True) -> BusiestUnit:
    """Return the unit of this kind that gets the largest share of the component's writes, or of its reads."""
    if unit == "row":
        return BusiestUnit(unit, None if is_keyed_by_prefix(component) else hot_key(component, of_writes=False))
    key = hot_key(component, of_writes=of_writes)
    # A stream on demand splits its shards until a hot key has its own.
    splits_itself = isinstance(component, Topic) and mode_of(component) == "on-demand"
    if unit in ("key", "range") or splits_itself:
        return BusiestUnit(unit, key)
    return BusiestUnit(unit, key, partitions_of(component) or None)


def is_keyed_by_prefix(store: Component) -> bool:
    """Return whether a value of the key of an object store is the prefix of many objects, and not one object."""
    key = key_of(store)
    if not keeps_objects(store):
        return False
    is_called_prefix = any(part.kind == "salt" for part in key.parts)
    return is_called_prefix or key.rises or not key.is_in_order or (stated(store.spec, "shards") or 1) > 1
