"""Finds how long a topic keeps its messages, from the manifest's field or from its settings."""

from __future__ import annotations

from collections.abc import Mapping

from archlint.analysis.limits.partitioned_logs import SettingValue, setting
from archlint.analysis.settings.configuration import time
lazy from archlint.analysis.settings.protocols import HasSettings
lazy from archlint.system.elements import Topic

LOCAL: Mapping[str, float] = {"local.retention.ms": 1e-3, "log.local.retention.ms": 1e-3}
"""Settings for what stays on the disks of the brokers, the stronger first, each with its unit in seconds."""

KEPT: Mapping[str, float] = {
    "retention.ms": 1e-3, "log.retention.ms": 1e-3, "log_retention_ms": 1e-3, "log.retention.minutes": 60.0,
    "log.retention.hours": 3600.0, "MessageRetentionPeriod": 1.0, "RetentionPeriodHours": 3600.0,
    "message_retention_duration": 1.0,
}  # fmt: skip
"""Settings for the whole retention, the stronger first, each with its unit in seconds."""


def retention_of(topic: Topic, settings: HasSettings | None = None) -> SettingValue | None:
    """Return the topic's retention (seconds, `unlimited` or `none`), or None if no field or setting declares it."""
    if topic.as_written.retention is not None:
        return SettingValue(topic.spec.retention, topic, "retention")
    return configured_retention(topic, KEPT, settings)


def configured_retention(topic: Topic, keys: Mapping[str, float], settings: HasSettings | None) -> SettingValue | None:
    """Return the retention, in seconds or `unlimited`, from the first of the keys set on the topic or broker."""
    for key, unit in keys.items():
        configured = setting(topic, key, settings=settings)
        seconds = None if configured is None else time(configured.value, unit)
        if configured is not None and seconds is not None:
            return configured._replace(value=seconds if seconds >= 0 else "unlimited")
    return None
