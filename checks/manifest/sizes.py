"""Stated sizes that are larger than the disk or memory that must hold them."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.instances import memory_limit
from archlint.analysis.replication.counts import replication_of
from archlint.analysis.technology import keeps_objects, runs
from archlint.checks.summaries import fitting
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
from archlint.records import NamedTuple
from archlint.system.naming import name_element

IN_MEMORY = ("dragonfly", "memcached", "redis", "valkey")
"""Technologies that keep all of their data in memory."""
CACHED_PART = 0.01
"""A cache may hold a small part of what is in use. Below this share, one of the two figures is probably wrong."""


class Content(NamedTuple):
    """So many bytes, which `field` of the element `at` states. `noun` is what they are."""

    at: Element
    field: str
    noun: str
    size: float
    severity: Severity = WARNING
    assumes: str = ""


class Room(NamedTuple):
    """The bytes that `field` of a component gives. `noun` is what they are."""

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
    """A stated size is larger than the disk or memory that must hold it.

    What it finds: one figure that is alone more than all the room for it.

    - The `size` of a store, cache or broker (or `records` x `entry_size`) is above `disk.size` x the nodes that share
      one copy. For Redis and other stores in memory, `memory.limit` counts too.
    - `memory.working_set` or `memory.per_request` is above the memory limit of an instance. So is one `batch` of the
      largest messages, or a `buffer` that is not `durable` (information, if that is not stated).
    - The `payload` or `response` of a call is above the memory limit of the caller or the target. That is information,
      because it may be streamed. Calls to object stores are not judged.
    - A cache holds less than 1% of its entries in use. That is information too.

    OPS041 reports a disk that growth fills, and LAW025 the memory of many requests together.

    Why it matters: a full disk takes no writes, and an instance above its memory limit is killed. Or one of the two
    figures is wrong, and so is each result that uses it.

    At 3 AM: each new instance is killed by the same request, or the store does not start on its restored data.

    How to fix: give it the room, or correct the figure. State `shards` if the data is spread over more nodes.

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
    pairs = list(_contents_and_rooms(component, analyses))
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
            summary=fitting(
                f"{show(content.size, 'B')} doesn't fit in '{component.label}'",
                "not enough disk or memory for the data",
            ),
            exposure=content.size / room.size if room.size else None,
            evidence=(Evidence("needed", content.size, "B"), Evidence("room", room.size, "B")),
            remedy=f"Raise `{room.field}` on '{component.label}', or correct `{content.field}`.",
            related=(Related(component, "available space", room.field),),
            assumes=content.assumes or room.assumes,
            key=f"{component.name} {room.field}",
        )


def _contents_and_rooms(component: Component, analyses: Analyses) -> Iterator[tuple[Content, Room]]:
    if isinstance(component, Datastore | Cache | Broker) and (data := _data_of(component)):
        yield from ((data, room) for room in _rooms_for_data(component))
    if isinstance(component, Cache):
        yield from _entries_and_memory(component, analyses)
    field, limit = memory_limit(component)
    if isinstance(component, Caller) and limit is not None:
        room = Room(field, "memory per instance", limit)
        yield from ((content, room) for content in _contents_of_instance(component))


def _data_of(store: Datastore | Cache | Broker) -> Content | None:
    """Return one copy of the store's data: its `size`, or its `records` x `entry_size`; None if that is not stated."""
    if store.spec.size is not None:
        return Content(store, "size", f"The data in '{store.label}'", store.spec.size)
    records, entry_size = stated(store.spec, "records"), stated(store.spec, "entry_size")
    if records is None or entry_size is None:
        return None
    noun = f"The data in '{store.label}' ({show(records, 'records')} of {show(entry_size, 'B')})"
    return Content(store, "records", noun, records * entry_size)


def _rooms_for_data(store: Datastore | Cache | Broker) -> Iterator[Room]:
    """Yield the disk and the memory that one copy of the store's data has at most."""
    from archlint.analysis.limits.disks import disk_of, is_enlarged

    nodes = replication_of(store).most_nodes_per_copy
    assumes = "" if nodes else "one node holds all data, because neither `nodes` nor `shards` is set"
    where = f" across {show(nodes, 'nodes')}" if nodes and nodes > 1 else ""
    disk = stated(store.spec, "disk.size")
    if isinstance(store, Datastore):
        # With a growth, OPS041 says when the disk is full.
        is_followed = store.spec.growth is not None and store.spec.size is not None
        disk = None if is_followed or is_enlarged(store) else disk_of(store)
    if disk:
        yield Room("disk.size", f"disk{where}", disk * (nodes or 1), assumes)
    memory = stated(store.spec, "memory.limit")
    if memory and runs(store, *IN_MEMORY):
        yield Room("memory.limit", f"memory{where}", memory * (nodes or 1), assumes)


def _entries_and_memory(cache: Cache, analyses: Analyses) -> Iterator[tuple[Content, Room]]:
    """Yield the entries in use of a cache with its memory, if that holds almost none of them."""
    from archlint.analysis.primitives.cache_entries import memory_of, working_set_of

    used, memory = working_set_of(cache), memory_of(cache, analyses.measures)
    # With a distribution, LAW081 computes the hit ratio. PRM115 reports a cache with the only copy.
    is_judged = cache.spec.zipf is not None or cache.spec.backed_by == "none"
    if used is None or memory is None or is_judged or memory >= CACHED_PART * used:
        return
    field = next(name for name in ("memory.working_set", "keys", "size") if stated(cache.spec, name) is not None)
    yield (
        Content(cache, field, f"The working set of '{cache.label}'", used, INFO),
        Room("memory.size", "memory", memory),
    )


def _contents_of_instance(caller: Caller) -> Iterator[Content]:
    """Yield each thing that one instance must hold in its memory."""
    working_set, per_request = stated(caller.spec, "memory.working_set"), stated(caller.spec, "memory.per_request")
    # With both figures, LAW025 adds them up.
    if working_set is not None and per_request is None:
        yield Content(caller, "memory.working_set", f"The working set of '{caller.label}'", working_set)
    if per_request is not None and working_set is None:
        yield Content(caller, "memory.per_request", f"One request to '{caller.label}'", per_request)
    yield from _batches(caller)
    for publish in caller.publishes:
        buffer = stated(publish.spec, "buffer.size") or publish.spec.buffer
        is_durable = stated(publish.spec, "buffer.durable")
        if isinstance(buffer, int | float) and not is_durable:
            severity = INFO if is_durable is None else WARNING
            yield Content(
                publish, "buffer", f"The buffer for '{publish.name}'", buffer, severity, "the buffer is kept in memory"
            )
    for call in dict.fromkeys((*caller.calls, *caller.incoming_calls)):
        for field in () if any(map(keeps_objects, call.targets)) else ("payload", "response"):
            if size := stated(call.spec, field):
                yield Content(
                    call, field, f"One {field} on {name_element(call)}", size, INFO, f"the {field} isn't streamed"
                )


def _batches(consumer: Caller) -> Iterator[Content]:
    for consume in consumer.consumes:
        count = stated(consume.spec, "batch.size") or consume.spec.batch
        if consume.topic is None or not isinstance(count, int):
            continue
        sizes = [consume.topic.spec.message_size, *(publish.spec.size for publish in consume.topic.publishers)]
        if largest := max(filter(None, sizes), default=None):
            noun = f"A batch of {show(count, 'messages')} of {show(largest, 'B')} each"
            # `message_size` is that of the largest message, and most may be far smaller.
            is_usual = any(publish.spec.size == largest for publish in consume.topic.publishers)
            yield Content(consume, "batch", noun, count * largest, WARNING if is_usual else INFO, "the batch is full")
