"""Declared sizes that are larger than the disk or memory that must hold them."""

from __future__ import annotations

from typing import NamedTuple

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.instances import memory_limit
from archlint.analysis.replication.counts import replication_of
from archlint.analysis.technology import behaves, keeps_objects
from archlint.plugin import (
    INFO,
    WARNING,
    Broker,
    Cache,
    Caller,
    Component,
    Datastore,
    Element,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Related,
    Severity,
    check,
    show,
    stated,
)
from archlint.system.naming import name_element
lazy from archlint.analysis.limits.disks import disk_of, is_enlarged
lazy from archlint.analysis.primitives.cache_entries import memory_of, working_set_of

CACHED_PART = 0.01
"""A cache may hold a small part of what is in use. Below this share, one of the two sizes is probably wrong."""


class NeededSpace(NamedTuple):
    """Data that needs `size` bytes, according to `field` of the element `at`. `noun` names it in messages."""

    at: Element
    field: str
    noun: str
    size: float
    severity: Severity = WARNING
    assumes: str = ""


class AvailableSpace(NamedTuple):
    """Disk or memory of `size` bytes, according to a component's `field`. `noun` names it in messages."""

    field: str
    noun: str
    size: float
    assumes: str = ""


@check(
    "MAN034",
    "size-does-not-fit",
    severity=WARNING,
    states=("disk", "memory", "scheduling", "settings"),
    mentions=(
        "datastores.size", "caches.size", "brokers.size", "working_set", "memory.per_request", "entry_size", "payload",
        "response", "consumes.batch", "buffer",
    ),
    harm=3,
    when=4,
)  # fmt: skip
def size_does_not_fit(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """Data doesn't fit in the available disk space or memory.

    What it finds: a declared size that exceeds the available space on its own.

    - The `size` (or `records` x `entry_size`) of a datastore, cache or broker exceeds `disk.size` x the number of nodes
      it is sharded across. Redis and other in-memory datastores are also checked against `memory.limit`.
    - `memory.working_set`, `memory.per_request` or one `batch` of the largest messages exceeds an instance's memory
      limit.
    - A `buffer` that isn't `durable` exceeds the memory limit. This is reported as info if `durable` is not set.
    - A call's `payload` or `response` exceeds the caller's or target's memory limit. This is reported as info, because
      the data may be streamed. Calls to object stores are not checked.
    - A cache can hold less than 1% of its active entries. This is also reported as info.

    OPS041 reports disks that will fill up as data grows. LAW025 checks the combined memory use of concurrent requests.

    Why it matters: writes fail on a full disk, and an instance that exceeds its memory limit is OOM-killed. If the data
    does fit, one of the two values is wrong, and so is every result based on it.

    At 3 AM: the same request kills every new instance, or the datastore won't start after a restore.

    How to fix: add disk space or memory, or correct the value. If the data is spread across more nodes, set `shards`.

    When it is wrong: the data is compressed, or old data moves to an object store.

    Sources: arithmetic.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {nodes: 2, size: 9TB, disk: {size: 500GB}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {nodes: 2, size: 200GB, disk: {size: 500GB}}
    """
    pairs = list(_needed_and_available_space(component, analyses))
    if not pairs:
        raise NotApplicable
    for content, room in pairs:
        if not exceeds(content.size, room.size):
            continue
        yield Finding(
            at=content.at,
            field=content.field,
            severity=content.severity,
            message=(
                f"{content.noun} needs {show(content.size, 'B')}, "
                f"but '{component.label}' has only {show(room.size, 'B')} of {room.noun}"
            ),
            summary=f"{show(content.size, 'B')} doesn't fit in '{component.label}'",
            exposure=content.size / room.size if room.size else None,
            evidence=(Evidence("needed", content.size, "B"), Evidence("room", room.size, "B")),
            remedy=f"Raise `{room.field}` on '{component.label}', or correct `{content.field}`.",
            related=(Related(component, "available space", room.field),),
            assumes=content.assumes or room.assumes,
            key=f"{component.name} {room.field}",
        )


def _needed_and_available_space(
    component: Component, analyses: Analyses
) -> Iterator[tuple[NeededSpace, AvailableSpace]]:
    if isinstance(component, Datastore | Cache | Broker) and (data := _data_of(component)):
        yield from ((data, room) for room in _rooms_for_data(component))
    if isinstance(component, Cache):
        yield from _entries_and_memory(component, analyses)
    field, limit = memory_limit(component)
    if isinstance(component, Caller) and limit is not None:
        room = AvailableSpace(field, "memory per instance", limit)
        yield from ((content, room) for content in _contents_of_instance(component))


def _data_of(store: Datastore | Cache | Broker) -> NeededSpace | None:
    """Return one copy of the store's data: its `size`, or its `records` x `entry_size`; None if these aren't set."""
    if store.spec.size is not None:
        return NeededSpace(store, "size", f"The data in '{store.label}'", store.spec.size)
    records = stated(store.spec, "records")
    entry_size = stated(store.spec, "entry_size")
    if records is None or entry_size is None:
        return None
    noun = f"The data in '{store.label}' ({show(records, 'records')} of {show(entry_size, 'B')})"
    return NeededSpace(store, "records", noun, records * entry_size)


def _rooms_for_data(store: Datastore | Cache | Broker) -> Iterator[AvailableSpace]:
    """Yield the most disk space and memory available to one copy of the store's data."""
    nodes = replication_of(store).most_nodes_per_copy
    assumes = "" if nodes else "one node holds all data, because neither `nodes` nor `shards` is set"
    where = f" across {show(nodes, 'nodes')}" if nodes and nodes > 1 else ""
    disk = stated(store.spec, "disk.size")
    if isinstance(store, Datastore):
        # If `growth` is set, OPS041 forecasts when the disk fills up instead.
        has_forecast = store.spec.growth is not None and store.spec.size is not None
        disk = None if has_forecast or is_enlarged(store) else disk_of(store)
    if disk:
        yield AvailableSpace("disk.size", f"disk{where}", disk * (nodes or 1), assumes)
    memory = stated(store.spec, "memory.limit")
    if memory and behaves(store, "must-fit-in-memory"):
        yield AvailableSpace("memory.limit", f"memory{where}", memory * (nodes or 1), assumes)


def _entries_and_memory(cache: Cache, analyses: Analyses) -> Iterator[tuple[NeededSpace, AvailableSpace]]:
    """Yield a cache's working set and its memory, if the memory holds only a tiny part of the working set."""
    used = working_set_of(cache)
    memory = memory_of(cache, analyses.measures)
    # With a distribution, LAW081 computes the hit ratio. PRM115 reports a cache with the only copy.
    is_checked_elsewhere = cache.spec.zipf is not None or cache.spec.backed_by == "none"
    if used is None or memory is None or is_checked_elsewhere or memory >= CACHED_PART * used:
        return
    field = next(name for name in ("memory.working_set", "keys", "size") if stated(cache.spec, name) is not None)
    yield (
        NeededSpace(cache, field, f"The working set of '{cache.label}'", used, INFO),
        AvailableSpace("memory.size", "memory", memory),
    )


def _contents_of_instance(caller: Caller) -> Iterator[NeededSpace]:
    """Yield each thing that one instance must hold in its memory."""
    working_set = stated(caller.spec, "memory.working_set")
    per_request = stated(caller.spec, "memory.per_request")
    # If both are set, LAW025 adds them up.
    if working_set is not None and per_request is None:
        yield NeededSpace(caller, "memory.working_set", f"The working set of '{caller.label}'", working_set)
    if per_request is not None and working_set is None:
        yield NeededSpace(caller, "memory.per_request", f"One request to '{caller.label}'", per_request)
    yield from _batches(caller)
    for publish in caller.publishes:
        buffer = stated(publish.spec, "buffer.size") or publish.spec.buffer
        is_durable = stated(publish.spec, "buffer.durable")
        if isinstance(buffer, int | float) and not is_durable:
            severity = INFO if is_durable is None else WARNING
            yield NeededSpace(
                publish, "buffer", f"The buffer for '{publish.name}'", buffer, severity, "the buffer is kept in memory"
            )
    for call in dict.fromkeys((*caller.calls, *caller.incoming_calls)):
        if any(map(keeps_objects, call.targets)):
            continue
        for field in ("payload", "response"):
            if size := stated(call.spec, field):
                yield NeededSpace(
                    call, field, f"One {field} on {name_element(call)}", size, INFO, f"the {field} isn't streamed"
                )


def _batches(consumer: Caller) -> Iterator[NeededSpace]:
    """Yield the memory needed for one full batch from each topic that the consumer reads in batches."""
    for consume in consumer.consumes:
        count = stated(consume.spec, "batch.size") or consume.spec.batch
        if consume.topic is None or not isinstance(count, int):
            continue
        sizes = [consume.topic.spec.message_size, *(publish.spec.size for publish in consume.topic.publishers)]
        if largest := max(filter(None, sizes), default=None):
            noun = f"A batch of {show(count, 'messages')} of {show(largest, 'B')} each"
            # `message_size` is that of the largest message, and most may be far smaller.
            is_usual = any(publish.spec.size == largest for publish in consume.topic.publishers)
            yield NeededSpace(
                consume, "batch", noun, count * largest, WARNING if is_usual else INFO, "the batch is full"
            )
