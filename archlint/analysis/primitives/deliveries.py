"""How often a consumer gets a message that it cannot handle, by fields or by the settings of either side."""

from __future__ import annotations

import math
import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

from archlint.analysis.settings.configuration import Setting
from archlint.analysis.settings.meanings import seconds_in, settings_for
from archlint.analysis.technology import known_technology, running, runs
from archlint.system.elements import Consume

if TYPE_CHECKING:
    from archlint.analysis.limits.comparison import Measures
    from archlint.knowledge.keys import Meaning


def deliveries_of(consume: Consume) -> float | None:
    """Infinite where it is stated to have no limit; None where nothing is stated."""
    own = consume.spec.max_deliveries
    if own is not None:
        return math.inf if own == "unlimited" else float(own)
    if (count := _count(_setting(consume, "deliveries"))) is not None:
        return count or None
    policy = _setting(consume, "ends-redelivery")
    if policy and (found := re.search(r"(?:receive.?count|delivery.?attempts)\W+(\d+)", str(policy.value).lower())):
        return float(found[1])
    # Lambda counts retries, and only those of streams: a queue has its own policy.
    is_stream = consume.topic is not None and runs(consume.topic, "kinesis", "dynamodb", "kafka")
    retries = _count(_setting(consume, "stream-retries")) if is_stream else None
    return None if retries is None else retries + 1


def has_a_policy(consume: Consume) -> bool:
    """Whether a setting takes a message away that fails again and again."""
    found = (*_settings(consume, "ends-redelivery"), *_settings(consume, "deliveries"))
    return any(str(one.value).lower() not in ("", "0", "-1", "none", "false", "unknown") for one in found)


def hides_deliveries(consume: Consume) -> bool:
    """Whether a setting limits them to a number that is not known."""
    return any(setting.value == "unknown" for setting in _settings(consume, "deliveries"))


def lease_of(consume: Consume) -> float | None:
    """Seconds until a message that got no answer is delivered again."""
    if consume.spec.lease is not None:
        return float(consume.spec.lease)
    return seconds_in(_setting(consume, "lease"))


def _setting(consume: Consume, meaning: Meaning) -> Setting | None:
    return next(_settings(consume, meaning), None)


def _settings(consume: Consume, meaning: Meaning) -> Iterator[Setting]:
    owners = (consume.consumer,) if consume.topic is None else (consume.consumer, consume.topic, consume.topic.broker)
    return (found for owner in owners for found in settings_for(meaning, owner, consume.topic))


def _count(setting: Setting | None) -> float | None:
    text = "" if setting is None else str(setting.value)
    return math.inf if text == "-1" else float(text) if text.isdecimal() else None


def usual(consume: Consume, field: str, measures: Measures) -> float | None:
    """The documented default of its broker for a field of the consumer."""
    subject = None if consume.topic is None else measures.subject(consume.topic)
    found = None if subject is None else subject.defaults.get(field)
    return float(found) if isinstance(found, float | int) and found > 0 else None


def usual_deliveries(consume: Consume, measures: Measures) -> float | None:
    """The default of its broker. Some have one only for a kind of queue, and only from a version on."""
    counted = _setting(consume, "counts-deliveries")
    run = running(consume.topic) if consume.topic is not None and counted and counted.value else None
    technology = None if consume.topic is None or run is None else known_technology(consume.topic)
    if run is None or technology is None:
        return usual(consume, "max_deliveries", measures)
    from archlint.knowledge import conditions

    keys = {key.key for key in technology.settings if key.means == "deliveries"}
    defaults = technology.defaults_in(conditions.Setting(run.mode, run.version))
    return next((float(one.value) for one in defaults if one.key in keys), None)
