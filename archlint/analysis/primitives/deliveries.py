"""Finds how often a consumer gets a message that it cannot handle, from fields or the settings of either side."""

from __future__ import annotations

import math
import re
from collections.abc import Iterator

from archlint.analysis.settings.configuration import Setting
from archlint.analysis.settings.meanings import seconds_in, settings_for
from archlint.analysis.technology import behaves, is_log, is_table_queue, known_technology, running
from archlint.system.elements import Consume, Topic
lazy from archlint.analysis.limits.comparison import Measures
lazy from archlint.knowledge import conditions
lazy from archlint.knowledge.keys import Meaning


def deliveries_of(consume: Consume) -> float | None:
    """Return the maximum deliveries of one message: infinity if unlimited, or None if it isn't set."""
    max_deliveries = consume.spec.max_deliveries
    if max_deliveries is not None:
        return math.inf if max_deliveries == "unlimited" else float(max_deliveries)
    count = _setting_as_count(_first_setting(consume, "deliveries"))
    if count is not None:
        return count or None  # 0 counts as unset
    redrive_policy = _first_setting(consume, "ends-redelivery")
    if redrive_policy:
        # For example, `{"maxReceiveCount": 5}`.
        match = re.search(r"(?:receive.?count|delivery.?attempts)\W+(\d+)", str(redrive_policy.value).lower())
        if match:
            return float(match[1])
    # Lambda counts retries, and only those of streams: a queue has its own policy.
    is_stream = consume.topic is not None and _is_stream(consume.topic)
    retries = _setting_as_count(_first_setting(consume, "stream-retries")) if is_stream else None
    return None if retries is None else retries + 1


def _is_stream(topic: Topic) -> bool:
    """Return whether the topic is a partitioned log, or a datastore's change stream."""
    return is_log(topic) or (behaves(topic, "has-a-change-log") and not is_table_queue(topic))


def has_a_policy(consume: Consume) -> bool:
    """Return whether a setting, such as a redrive policy, stops a failing message from being redelivered forever."""
    settings = (*_settings(consume, "ends-redelivery"), *_settings(consume, "deliveries"))
    return any(str(setting.value).lower() not in ("", "0", "-1", "none", "false", "unknown") for setting in settings)


def hides_deliveries(consume: Consume) -> bool:
    """Return whether a setting limits the deliveries to a number that is not known."""
    return any(setting.value == "unknown" for setting in _settings(consume, "deliveries"))


def lease_of(consume: Consume) -> float | None:
    """Return the seconds until an unacknowledged message is delivered again, or None if unset."""
    if consume.spec.lease is not None:
        return float(consume.spec.lease)
    return seconds_in(_first_setting(consume, "lease"))


def _first_setting(consume: Consume, meaning: Meaning) -> Setting | None:
    return next(_settings(consume, meaning), None)


def _settings(consume: Consume, meaning: Meaning) -> Iterator[Setting]:
    """Yield the settings with this meaning: of the consumer, then of its topic, then of the broker."""
    owners = (consume.consumer,) if consume.topic is None else (consume.consumer, consume.topic, consume.topic.broker)
    return (setting for owner in owners for setting in settings_for(meaning, owner, consume.topic))


def _setting_as_count(setting: Setting | None) -> float | None:
    """Return the setting's value as a number; infinity for -1, None if it is absent or no number."""
    text = "" if setting is None else str(setting.value)
    if text == "-1":
        return math.inf
    return float(text) if text.isdecimal() else None


def usual(consume: Consume, field: str, measures: Measures) -> float | None:
    """Return the broker's documented default for a `consumes` field, or None if it has no positive one."""
    subject = None if consume.topic is None else measures.subject(consume.topic)
    default = None if subject is None else subject.defaults.get(field)
    return float(default) if isinstance(default, float | int) and default > 0 else None


def usual_deliveries(consume: Consume, measures: Measures) -> float | None:
    """Return the broker's default for the most deliveries of a message, or None.

    Some brokers have one only for a kind of queue, and only from a version on.
    """
    counting_setting = _first_setting(consume, "counts-deliveries")
    if consume.topic is None or not counting_setting or not counting_setting.value:
        return usual(consume, "max_deliveries", measures)
    running_as = running(consume.topic)
    technology = None if running_as is None else known_technology(consume.topic)
    if running_as is None or technology is None:
        return usual(consume, "max_deliveries", measures)
    # This kind of queue counts deliveries, so look up its limit for the broker's mode and version.
    keys = {key.key for key in technology.settings if key.means == "deliveries"}
    defaults = technology.defaults_in(conditions.Setting(running_as.mode, running_as.version))
    return next((float(default.value) for default in defaults if default.key in keys), None)
