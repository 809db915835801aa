"""Advises how many deliveries of a job or message end before its idempotency key expires."""

from __future__ import annotations

from archlint.analysis.formulas.thresholds import round_down
from archlint.analysis.primitives.deliveries import deliveries_of
from archlint.analysis.timing.backoff import RetrySchedule
from archlint.checks.fixes.alternatives import listed_changes
from archlint.checks.fixes.settings import setting_field
from archlint.fix import joined
from archlint.plugin import Remedy, edit, given, show


def limit_deliveries(schedule: RetrySchedule, seconds: float) -> Remedy:
    """Return the fix that ends the retries within `seconds`: a lower count, a shorter duration, or both."""
    steps = []
    if schedule.seconds_of(schedule.deliveries) > seconds:
        steps.append(_lower_count(schedule, seconds))
    if schedule.seconds_by_duration > seconds:
        steps.append(_shorten_duration(schedule, seconds))
    return joined(" ", steps)


def _shorten_duration(schedule: RetrySchedule, seconds: float) -> Remedy:
    owner, setting = given(schedule.duration_setting)
    duration = round_down(max(1, schedule.longest_duration_within(seconds)), "s")
    # Some APIs only take seconds, so keep that unit.
    is_in_seconds = str(setting.value).removesuffix("s").isdecimal()
    value = f"{duration.value:.0f}s" if is_in_seconds else duration.text
    change = f"Lower `{setting.key}` to " + edit(setting_field(setting.key), value, owner)
    return change + ". A failure just before that time is still retried once more."


def _lower_count(schedule: RetrySchedule, seconds: float) -> Remedy:
    """Return the fix that sets the most deliveries that end within `seconds`, wherever the count is declared."""
    count = schedule.most_within(seconds)
    consume = schedule.consume
    key = schedule.backoff.keys.get("count", "")
    value = schedule.setting_value(count)
    changes: list[Remedy] = []
    if consume is not None and (deliveries_of(consume) is not None or schedule.count_setting is None):
        place = "" if len(consume.consumer.consumes) == 1 else f" for '{consume.name}'"
        changes.append(f"`max_deliveries`{place} to " + edit("max_deliveries", count, consume))
    own_setting = ""
    if schedule.count_setting is not None:
        owner, setting = schedule.count_setting
        changes.append(f"`{setting.key}` to " + edit(setting_field(setting.key), value, owner))
    elif consume is None:
        changes.append(f"`{key}` to " + edit(setting_field(key), value, schedule.worker))
    elif key:
        own_setting = f" (`{key}: {value}` in {schedule.technology.name})"
    return (
        "Lower "
        + listed_changes(changes)
        + f"{own_setting}. {count} deliveries take up to {show(schedule.seconds_of(count), 's')}, "
        + "and one more may outlast the key."
    )
