"""Computes how long a buffer lasts while the other side is down, and how long that side may be down."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct

from archlint.analysis.limits.disks import disk_of, is_enlarged
from archlint.analysis.limits.partitioned_logs import setting
from archlint.analysis.load.instances import greatest
from archlint.analysis.load.topics.inflow import TopicInflow
from archlint.analysis.replication.recovery import node_failover_time, response_time, time_without_failover
from archlint.analysis.settings import configuration
from archlint.analysis.settings.meanings import bytes_in, seconds_in, setting_for
from archlint.analysis.technology import behaves, does, runs
from archlint.analysis.values import Derived, Known, Unknown
from archlint.system.elements import NONE, Call, Component, Datastore, Publish, Send, System, Topic, stated
lazy from archlint.analysis.load.rates.offered_load import Load
lazy from archlint.analysis.settings.protocols import HasSettings


class Lasting(Struct, frozen=True):
    """The seconds until a buffer is full. `size` and `rate` are per instance, and None if the time is set."""

    seconds: float
    size: float | None = None
    rate: float | None = None


class Outage(Struct, frozen=True):
    """An expected outage in `seconds`, and the `words` for it. `usual` means that each lost node causes one."""

    seconds: float
    words: str
    usual: bool = False
    is_assumed: bool = False


class Backlog(Struct, frozen=True):
    """Messages that wait in a store, and the field of the store that limits them."""

    store: Datastore
    field: str
    lasting: Lasting
    retention: configuration.Setting | None = None
    """The setting that expires the store's log, if that is the limit."""


def buffer_of(publish: Publish, load: Load) -> Derived[Lasting]:
    """Return how long the producer's buffer lasts at peak while the broker is down.

    This is the declared time, or otherwise size / (messages per second of one instance x their size).
    """
    buffer = publish.spec.buffer
    if buffer == NONE:
        return Known(Lasting(0.0))
    # `buffer` is either a size in bytes, or a mapping with `time` and `size`.
    is_mapping = buffer is not None and not isinstance(buffer, float | int)
    time = stated(publish.spec, "buffer.time") if is_mapping else None
    if time is not None:
        return Known(Lasting(float(time)))
    size = buffer if isinstance(buffer, float | int) else stated(publish.spec, "buffer.size")
    if size is None:
        size = bytes_in(setting_for("producer-buffer", publish.publisher, publish.topic))
    if size is None:
        return Unknown("buffer")
    max_instances = greatest(publish.publisher)
    return _time_to_fill(publish, float(size), max_instances, load)


def time_until_full(send: Send, topic: Topic, load: Load) -> float | None:
    """Return the seconds until a publish fills its buffer, or a call fills its fallback topic, or None if unknown."""
    if isinstance(send, Publish):
        lasting = buffer_of(send, load)
        return lasting.value.seconds if isinstance(lasting, Known) else None
    if not isinstance(send, Call):
        return None
    max_messages = length_of(topic)
    if max_messages is None:
        message_size = send.spec.payload or topic.spec.message_size
        if not message_size:
            return None
        max_bytes = bytes_of_log(topic)
        if max_bytes is None:
            return None
        max_messages = max_bytes / message_size
    rate = load.of_call_at_least(send)
    if not isinstance(rate, Known) or not rate.value:
        return None
    return max_messages / rate.value


def backlog_of(publish: Publish, load: Load) -> Backlog | None:
    """Return the first datastore limit that the publish's outbox or CDC log reaches when it backs up, or None.

    Other writes to the store only make the time shorter.
    """
    written_targets = (target for call in publish.publisher.calls if call.may_write for target in call.targets)
    stores = list(dict.fromkeys(target for target in written_targets if isinstance(target, Datastore)))
    # With several datastores, it is unknown which one holds the outbox or log.
    backlogs = _backlogs(publish, stores[0], load) if len(stores) == 1 else ()
    return min(backlogs, key=lambda backlog: backlog.lasting.seconds, default=None)


def _backlogs(publish: Publish, store: Datastore, load: Load) -> Iterator[Backlog]:
    """Yield how long each limit of the store lasts: its free disk and, for CDC, its log's size and retention."""
    free_bytes = []
    has_one_fixed_disk = not is_enlarged(store) and (store.spec.shards or 1) <= 1
    disk = disk_of(store) if has_one_fixed_disk else None
    if disk is not None and store.spec.size is not None:
        free_bytes.append(("disk.size", disk - float(store.spec.size)))
    if publish.spec.via == "cdc":
        if log_limit := setting_for("log-size", store):
            free_bytes.append((log_limit.field, bytes_in(log_limit) or 0.0))
        if (retention := setting_for("log-retention", store)) and (seconds := seconds_in(retention)):
            yield Backlog(store, retention.field, Lasting(seconds), retention)
    for field, room in free_bytes:
        if room > 0:
            lasting = _time_to_fill(publish, size=room, count=Known(1), load=load)
            if isinstance(lasting, Known):
                yield Backlog(store, field, lasting.value)


def _time_to_fill(publish: Publish, size: float, count: Derived[int], load: Load) -> Derived[Lasting]:
    """Return how long `count` buffers of `size` bytes each last, if they share the publish's messages."""
    rate = load.of_publish(publish)
    topic_message_size = None if publish.topic is None else stated(publish.topic.spec, "message_size")
    message_size = publish.spec.size if publish.spec.size is not None else topic_message_size
    if isinstance(rate, Unknown) or isinstance(count, Unknown) or message_size is None:
        missing = [field for term in (rate, count) if isinstance(term, Unknown) for field in term.fields]
        return Unknown(*missing, *(["size"] if message_size is None else []))
    bytes_per_second = rate.value / max(1, count.value) * float(message_size)
    seconds = float(size) / bytes_per_second if bytes_per_second else float("inf")
    return Known(Lasting(seconds, float(size), bytes_per_second), "derived")


def length_of(topic: Topic) -> float | None:
    """Return how many messages may wait in the queue, or None without a known limit.

    The limit comes from `max_length`, from a setting, or from the queue's size in bytes.
    """
    length = stated(topic.spec, "max_length")
    if length is None:
        configured = setting_for("queue-length", topic) or setting_for("queue-length", topic.broker)
        if configured:
            length = configuration.size(configured.value)
    size = topic.spec.max_size
    message = topic.spec.message_size
    if length is None and isinstance(size, float | int) and message and not does(topic, "keeps-partitions"):
        length = size // message
    return float(length) if isinstance(length, float | int) and length >= 0 else None


def bytes_of_log(topic: Topic) -> float | None:
    """Return the bytes beyond which all partitions of a log delete their oldest messages, or None if unset."""
    size = topic.spec.max_size
    partitions = topic.spec.partitions
    if not isinstance(size, float | int) or not partitions or topic.spec.cleanup in (NONE, "compact"):
        return None
    return float(size * partitions) if does(topic, "keeps-partitions") else None


def waits_in_memory(topic: Topic) -> bool:
    """Return whether the broker keeps all waiting messages in its memory."""
    return runs(topic, "redis", "valkey") and not behaves(topic, "passes-on")


def memory_for(topic: Topic) -> float | None:
    """Return the bytes of memory that waiting messages can fill, or None. A queue is one key, and so on one node."""
    if not waits_in_memory(topic):
        return None
    ceiling = bytes_in(setting_for("memory-ceiling", topic.broker))
    return min(filter(None, (ceiling, stated(topic.broker.spec, "memory.limit"))), default=None)


def rejects_without_memory(topic: Topic, settings: HasSettings) -> bool:
    """Return whether a broker whose memory is full rejects messages. Only `allkeys` policies evict a queue."""
    policy = setting(topic, "maxmemory-policy", settings=settings)
    return policy is None or not str(policy.value).lower().startswith("allkeys")


def time_until_rejected(topic: Topic, load: Load, settings: HasSettings) -> float | None:
    """Return the seconds at peak until an unconsumed queue starts rejecting messages, or None if unknown."""
    times = []
    if rejects_when_full(topic, settings):
        until_full = queue_of(topic, load)
        if isinstance(until_full, Known):
            times.append(until_full.value.seconds)
    # Without a maximum length, the queue grows until the broker's memory is full.
    memory = memory_for(topic) if length_of(topic) is None else None
    if memory and rejects_without_memory(topic, settings):
        bytes_per_second = TopicInflow(load, topic).bytes
        if bytes_per_second:
            times.append(memory / bytes_per_second)
    return min(times, default=None)


def queue_of(topic: Topic, load: Load) -> Derived[Lasting] | None:
    """Return how long the queue lasts while nothing consumes it, or None if its length has no limit."""
    length = length_of(topic)
    if length is None:
        return None
    rate = load.of_topic(topic)
    if isinstance(rate, Unknown):
        return rate
    return Known(Lasting(float(length) / rate.value if rate.value else float("inf"), float(length), rate.value))


def rejects_when_full(topic: Topic, settings: HasSettings) -> bool:
    """Return whether the queue is set to reject new messages when it is full, and not to remove its oldest."""
    policy = setting(topic, "overflow", "x-overflow", "discard", settings=settings)
    return policy is not None and str(policy.value).lower() in ("reject-publish", "reject-publish-dlx", "new")


def outages_of(broker: Component) -> list[Outage]:
    """Return the outages of the broker that the manifest implies, the shortest first."""
    outages = []
    takeover = node_failover_time(broker)
    rto = stated(broker.spec, "rto")
    if takeover is not None:
        outages.append(Outage(takeover.seconds, "a failover takes", usual=True))
    outages += manual_recovery(broker.system)
    for kind in ("instance", "zone"):
        time = rto if isinstance(rto, float | int) else getattr(rto, kind, None)
        if time is not None:
            outages.append(Outage(float(time), "the broker's RTO is"))
    if takeover is None and stated(broker.spec, "failover") == NONE:
        repair = time_without_failover(broker)
        is_assumed = repair.basis == "default"
        words = "recovery without failover typically takes" if is_assumed else "recovery without failover takes"
        outages.append(Outage(repair.value, words, is_assumed=is_assumed))
    return sorted(outages, key=lambda outage: outage.seconds)


def manual_recovery(system: System) -> list[Outage]:
    """Return the outage of a manual recovery in a list, or an empty list if none of its times is set.

    The sum of the declared times is a lower bound.
    """
    time = response_time(system)
    return [] if time is None else [Outage(time, "a manual recovery takes")]
