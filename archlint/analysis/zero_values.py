"""Finds counts, sizes and capacities of 0. Checks can't divide by them, so a 0 would hide what a 1 reports."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.machines import has_nodes
from archlint.analysis.replication.failover import spreads_itself
from archlint.analysis.requests.covers import zero_instances_field
from archlint.system.elements import Component, Element, System, stated

_COUNTS_OF_STORES = ("replication.factor", "shards", "connections.max")
_COUNTS = {
    "service": ("processes", "cells.count"),
    "datastore": _COUNTS_OF_STORES,
    "cache": _COUNTS_OF_STORES,
    "broker": _COUNTS_OF_STORES,
    "topic": ("partitions", "replication_factor"),
    "network": ("connections.max",),
}
"""By kind of component, the counts of its parts. Without any such part, it serves nothing."""

_SIZES_OF_STORES = ("capacity.rate", "capacity.partition_throughput", "partition_key.cardinality")
_SIZES = {
    "service": ("capacity.concurrency", "memory.limit"),
    "datastore": _SIZES_OF_STORES,
    "cache": _SIZES_OF_STORES,
    "broker": _SIZES_OF_STORES,
    "topic": ("partition_key.cardinality",),
    "call": ("bulkhead.max_concurrent", "every", "pool.size"),
    "consume": ("per_instance", "batch", "batch.size"),
}
"""By kind of element, the other fields that are above 0 in any working system."""

_NEVER_ZERO = {kind: (*_SIZES.get(kind, ()), *_COUNTS.get(kind, ())) for kind in (*_SIZES, *_COUNTS)}


def impossible_zeros(system: System) -> Iterator[tuple[Element, str]]:
    """Yield each element and field that the manifest sets to 0, although nothing could work with that value."""
    for element in (*system.components.values(), *system.calls, *system.consumes):
        for field in _written_zeros(element, _NEVER_ZERO.get(element.kind, ())):
            opens_more_connections = field == "pool.size" and stated(element.spec, "pool.bounded") is False
            if not opens_more_connections:
                yield element, field
    for component in system.components.values():
        count_field = stopping_field(component)
        # If nothing needs it, it may be switched off on purpose.
        if count_field and not component.has_imported(count_field) and _is_needed(component):
            yield component, count_field


def stopping_field(component: Component) -> str | None:
    """Return the field that leaves the component without any instance, or None if it runs or starts on demand."""
    field = zero_instances_field(component)
    if field is None or field == "replicas.max":
        return field
    is_serverless = not has_nodes(component) or spreads_itself(component)
    return None if is_serverless else field


def zero_count_field(component: Component) -> str | None:
    """Return the field that gives the component 0 shards, partitions, copies or other parts, or None."""
    zones = getattr(component.spec, "zones", None)
    if isinstance(zones, dict) and zones and not any(zones.values()) and stated(component.spec, "autoscaling") is None:
        return "zones"
    return next(iter(_written_zeros(component, _COUNTS.get(component.kind, ()))), None)


def _written_zeros(element: Element, fields: tuple[str, ...]) -> list[str]:
    # In a technology's own settings, 0 often means unlimited or the default.
    written = getattr(element, "as_written", element.spec)
    declared = [field for field in fields if getattr(written, field.partition(".")[0], None) is not None]
    return [field for field in declared if stated(written, field) == 0 and not element.has_imported(field)]


def _is_needed(component: Component) -> bool:
    """Return whether the component has a load, or a flow or a running component can't do without it."""
    if component.entered_by or stated(component.spec, "load.peak"):
        return True
    if any(component in flow.through for flow in component.system.flows.values()):
        return True
    required = (edge for edge in component.incoming if edge.fails_requests and not stopping_field(edge.source))
    return any(all(map(stopping_field, edge.targets)) for edge in required)
