"""Finds sizes and capacities of 0. Checks can't divide by them, so a 0 would hide what a 1 reports."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.plugin import Element, System, stated

_OF_STORES = ("capacity.rate", "capacity.partition_throughput", "partition_key.cardinality", "replication.factor")
_NEVER_ZERO = {
    "service": ("capacity.concurrency", "memory.limit"),
    "datastore": _OF_STORES,
    "cache": _OF_STORES,
    "broker": _OF_STORES,
    "topic": ("partitions", "replication_factor", "partition_key.cardinality"),
    "network": ("connections.max",),
    "call": ("bulkhead.max_concurrent", "every"),
    "consume": ("per_instance",),
}
"""By kind of element, the fields that are above 0 in any working system."""


def impossible_zeros(system: System) -> Iterator[tuple[Element, str]]:
    """Yield each element and field that the manifest sets to 0, although nothing could work with that value."""
    for element in (*system.components.values(), *system.calls, *system.consumes):
        # In a technology's own settings, 0 often means unlimited or the default.
        written = getattr(element, "as_written", element.spec)
        for field in _NEVER_ZERO.get(element.kind, ()):
            if stated(written, field) == 0 and not element.has_imported(field):
                yield element, field
    for service in system.services.values():
        # Without a declared load, it may be switched off on purpose.
        if service.spec.replicas == 0 and stated(service.spec, "load.peak") and not service.has_imported("replicas"):
            yield service, "replicas"
