"""Computes how much data topics keep on the disks of a broker, from their retention by time and by size."""

from __future__ import annotations

import math
from typing import NamedTuple

from archlint.analysis.limits.measures.topics import Inflow
from archlint.analysis.limits.partitioned_logs import SettingValue, copies, is_compacted, least_default_copies, setting
from archlint.analysis.limits.retention import LOCAL, configured_retention, retention_of
from archlint.analysis.load.partitions.busiest_units import busiest_unit
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Topic
lazy from archlint.analysis.limits.figures import HasLoad, Subject
lazy from archlint.analysis.settings.protocols import HasSettings

_SIZE_LIMIT_KEYS = (("local.retention.bytes", "log.local.retention.bytes"), ("retention.bytes", "log.retention.bytes"))
"""Settings that limit the bytes of a partition, on the broker and in total; of each pair the stronger first."""

_COMPRESSED = frozenset({"gzip", "snappy", "lz4", "zstd"})


class Kept(NamedTuple):
    """The bytes that a topic keeps in total, copies included, once its retention is reached.

    `mean` is True if they follow from the mean rate, and False for the peak rate, which overestimates them. `sized` is
    False if messages are smaller than the size that counts for them. `missing` names fields that could only add bytes.
    `by_default` means that the number of copies is a provider's default, so the topic may have fewer.
    """

    topic: Topic
    bytes: float
    rate: float
    retention: SettingValue | None
    copies: int
    mean: bool
    sized: bool
    missing: tuple[str, ...] = ()
    by_default: bool = False


def kept_by(subject: Subject) -> Kept | Unknown | None:
    """Return how many bytes a topic keeps at full retention; None if it is compacted, idle or unbounded."""
    topic = subject.component
    if not isinstance(topic, Topic) or is_compacted(topic, subject.others):
        return None
    retention = _retention(subject, topic)
    max_bytes = _size_limit(topic, subject.others)
    copy_count = copies(topic, subject.others)
    inflow = Inflow(subject, topic)
    if not inflow.bytes or (retention is None and max_bytes == math.inf):
        missing = inflow.lacks_bytes if retention is not None else ("topics.*.retention",)
        return Unknown(*missing) if missing and topic.publishers else None
    mean = subject.load.mean_of_topic(topic)
    rate = inflow.bytes  # at peak, which overestimates what is kept
    if isinstance(mean, Known):
        bytes_per_message = inflow.bytes / inflow.messages
        rate = bytes_per_message * mean.value
    bytes_in_retention = math.inf if retention is None else rate * retention.value
    bytes_per_copy = min(bytes_in_retention, max_bytes)

    missing = _missing_for_byte_rate(inflow, mean)
    if copy_count is None:
        replication_factor = least_default_copies(topic.broker)
        missing = (*missing, "topics.*.replication_factor")
    else:
        replication_factor = copy_count.value

    is_size_exact = inflow.certain and not _is_compressed(topic, subject.others)
    by_default = copy_count is None and replication_factor > 1
    return Kept(
        topic,
        bytes=bytes_per_copy * replication_factor,
        rate=rate,
        retention=retention,
        copies=replication_factor,
        mean=isinstance(mean, Known),
        sized=is_size_exact,
        missing=missing,
        by_default=by_default,
    )


def largest_partition(kept: Kept, settings: HasSettings) -> float | None:
    """Return the bytes in one copy of a topic's largest partition, or None without `partitions` and a retention."""
    topic = kept.topic
    partitions = topic.spec.partitions
    if not partitions or kept.retention is None:
        return None
    by_time = kept.rate * float(kept.retention.value) * busiest_unit(topic, "shard").least
    return min(by_time, _size_limit(topic, settings) / partitions)


def grows_by(topic: Topic, figures: HasLoad, settings: HasSettings) -> Known[float] | Unknown | None:
    """Return the bytes per second that a topic adds to the disks, with copies; None if its size is bounded."""
    if is_compacted(topic, settings) or _size_limit(topic, settings) < math.inf:
        return None
    local = configured_retention(topic, LOCAL, settings)
    if local is not None and local.value != "unlimited":  # older messages move to object storage
        return None
    inflow = Inflow(figures, topic)
    copy_count = copies(topic, settings)
    mean = figures.load.mean_of_topic(topic)
    if _missing_for_byte_rate(inflow, mean) or not inflow.messages or isinstance(mean, Unknown):
        return Unknown(*(inflow.lacks_bytes or ("services.*.publishes.mean",)))
    factor = copy_count.value if copy_count is not None else least_default_copies(topic.broker)
    return Known(inflow.bytes / inflow.messages * mean.value * factor, "derived")


def _missing_for_byte_rate(inflow: Inflow, mean: Known[float] | Unknown) -> tuple[str, ...]:
    """Return the missing fields of a topic's byte rate. With a mean rate, the peak rate is not needed."""
    return tuple(name for name in inflow.lacks_bytes if isinstance(mean, Unknown) or name not in inflow.lacks_messages)


def _retention(subject: Subject, topic: Topic) -> SettingValue | None:
    """Return the seconds for which the broker's disks keep a topic's messages; None if forever or unknown."""
    local = configured_retention(topic, LOCAL, subject.others)  # if negative, the topic's retention applies
    retention = local if local is not None and local.value != "unlimited" else retention_of(topic, subject.others)
    if retention is not None:
        return retention if isinstance(retention.value, int | float) else None
    default = subject.defaults.get("retention")
    return (
        SettingValue(float(default), topic, "retention", by_default=True) if isinstance(default, int | float) else None
    )


def _size_limit(topic: Topic, settings: HasSettings) -> float:
    """Return the bytes that one copy of all partitions may keep; infinity if nothing limits them."""
    per_partition: object = topic.spec.max_size
    partitions = topic.spec.partitions
    if per_partition is None:
        sizes = (_size_setting(topic, keys, settings) for keys in _SIZE_LIMIT_KEYS)
        per_partition = min((size for size in sizes if size is not None and size >= 0), default=None)
    if not isinstance(per_partition, int | float) or per_partition < 0 or not partitions:
        return math.inf
    return float(per_partition) * int(partitions)


def _size_setting(topic: Topic, keys: tuple[str, ...], settings: HasSettings) -> float | None:
    """Return the number in the first of these settings that applies to the topic, or None."""
    size_setting = setting(topic, *keys, settings=settings)
    return None if size_setting is None else _float_or_none(size_setting.value)


def _is_compressed(topic: Topic, settings: HasSettings) -> bool:
    owners = (topic, *(publish.publisher for publish in topic.publishers))
    kinds = [setting(owner, "compression.type", settings=settings, of=topic) for owner in owners]
    return any(compression is not None and str(compression.value).lower() in _COMPRESSED for compression in kinds)


def _float_or_none(value: object) -> float | None:
    try:
        return float(value)  # type: ignore[arg-type]  # text that is no number raises
    except TypeError, ValueError:
        return None
