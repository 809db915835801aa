"""Computes when the disk of a store is full, from what one node holds today and what a month adds."""

from __future__ import annotations

import math

from msgspec import Struct

from archlint.analysis.replication.counts import replication_of
from archlint.analysis.settings.meanings import bytes_in, seconds_in, setting_for, switch_for
from archlint.analysis.technology import does
from archlint.analysis.values import Known, Unknown
from archlint.common.time_units import MONTH
from archlint.system.elements import Component, Datastore, stated


class DiskUse(Struct, frozen=True):
    """One node's disk size, its data on the `as_of` date, and its monthly growth, all in bytes."""

    disk: float
    data: float
    growth: float

    @property
    def months(self) -> float:
        """Return the months until the disk is full; infinity if the data does not grow."""
        if self.data >= self.disk:
            return 0.0
        return (self.disk - self.data) / self.growth if self.growth > 0 else math.inf

    def after(self, months: float) -> float:
        """Return the bytes of data on the node after so many months."""
        return self.data + self.growth * months


def disk_use(store: Datastore, size_if_unknown: float | None = None) -> Known[DiskUse] | Unknown:
    """Return the disk size, data and monthly growth of one node of the store, or Unknown if one isn't set.

    Shards and copies spread the data over the nodes. Without them, each node has all of it.
    """
    spec = store.spec
    disk = disk_of(store)
    growth = spec.growth
    data = size_if_unknown if spec.size is None else spec.size
    missing = [name for name, value in (("disk.size", disk), ("size", data), ("growth", growth)) if value is None]
    if disk is None or data is None or growth is None:
        return Unknown(*missing)
    node_share = share_of_a_node(store)
    rate = float(growth) * node_share
    # The disk never fills up if retention caps the data below its size.
    monthly = 0.0 if _bytes_at_retention_limit(store, rate) < disk else rate * MONTH
    return Known(DiskUse(disk, float(data) * node_share, monthly), "derived")


def is_enlarged(store: Datastore) -> bool:
    """Return whether the provider enlarges the disk without limit: always, or because a setting says so."""
    is_unlimited = switch_for("disk-grows", store) and not bytes_in(setting_for("disk-grows-to", store))
    return does(store, "shares-its-storage") is True or bool(is_unlimited)


def disk_of(store: Datastore) -> float | None:
    """Return one node's disk size in bytes, including any automatic growth, or None if unknown."""
    sizes = [bytes_in(setting_for("disk-size", store))]
    if switch_for("disk-grows", store) is not False:
        sizes.append(bytes_in(setting_for("disk-grows-to", store)))
    declared: float | None = stated(store.spec, "disk.size")
    # A setting of 0 is switched off, but a declared 0 is a size.
    return max((float(size) for size in (declared, *sizes) if size), default=declared)


def _bytes_at_retention_limit(store: Datastore, rate: float) -> float:
    """Return a node's steady-state size in bytes under its retention settings, or infinity without any.

    `rate` is what the node adds, in bytes per second.
    """
    time = seconds_in(setting_for("data-retention", store))
    size = bytes_in(setting_for("data-size", store))
    return min((bound for bound in (rate * (time or 0), size or 0) if bound > 0), default=math.inf)


def share_of_a_node(store: Component) -> float:
    """Return the share of the store's data that one node holds."""
    return 1 / (replication_of(store).nodes_per_copy or 1)
