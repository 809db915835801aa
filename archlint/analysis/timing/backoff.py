"""Adds up the delays between the retries of a job library or broker."""

from __future__ import annotations

import math
from bisect import bisect_right
from collections.abc import Callable, Iterator, Mapping
from functools import partial
from itertools import accumulate
from typing import NamedTuple

from archlint.analysis.settings.configuration import Setting, flag, has_value, time
from archlint.analysis.settings.stated_settings import StatedSettings
from archlint.common.time_units import DAY
from archlint.knowledge.measures import UNITS
from archlint.knowledge.technology import Backoff, Technology
from archlint.system.elements import Caller, Component, Consume

_GROWING_DELAYS = 1000
"""Later delays are taken to be as long as the last of these."""
_MOST_DELIVERIES = 1_000_000
_CENTURY = 100 * 365 * DAY
"""A limited number of retries is counted up to this time. Without a longest delay, the sum soon has 60 digits."""


class OwnedSetting(NamedTuple):
    owner: Component
    setting: Setting


class RetrySchedule(NamedTuple):
    """Up to `deliveries` attempts at one message or job, with the `backoff` between them.

    `assumes` names the defaults that it rests on. Each attempt takes up to `attempt_seconds`. With a
    `duration_setting`, each failure within that time is retried, however few the `deliveries` are.
    """

    technology: Technology
    backoff: Backoff
    deliveries: float
    worker: Caller
    consume: Consume | None
    count_setting: OwnedSetting | None
    assumes: str
    attempt_seconds: float = 0.0
    duration_setting: OwnedSetting | None = None

    @property
    def seconds(self) -> float:
        return max(self.seconds_of(self.deliveries), self.seconds_by_duration)

    @property
    def most_deliveries(self) -> float:
        duration = _duration_of(self.duration_setting, self.backoff)
        return max(self.deliveries, 1 if duration is None else _retries_within(self.backoff, duration) + 1)

    @property
    def seconds_by_duration(self) -> float:
        """Return the longest time until the last attempt that the duration allows has ended, or 0 without one."""
        duration = _duration_of(self.duration_setting, self.backoff)
        if duration is None:
            return 0.0
        return _time_of_duration(self.backoff, duration) + 2 * self.attempt_seconds

    def seconds_of(self, deliveries: float) -> float:
        """Return the longest time that so many failed deliveries take, with the most jitter."""
        if deliveries <= 1:
            return 0.0
        delays = list(_longest_delays(self.backoff, int(min(deliveries - 1, _GROWING_DELAYS))))
        attempts = len(delays) + 1
        seconds = sum(delays) + attempts * self.attempt_seconds
        if deliveries > attempts and (interval := delays[-1] + self.attempt_seconds):
            seconds += (deliveries - attempts) * interval
        if math.isfinite(deliveries):
            seconds = min(seconds, _CENTURY)
        return min(seconds, self.backoff.period or math.inf)

    def most_within(self, seconds: float) -> int:
        """Return the largest number of deliveries that is sure to end within the time."""
        return bisect_right(range(1, _MOST_DELIVERIES), seconds, key=self.seconds_of)

    def longest_duration_within(self, seconds: float) -> int:
        """Return the most whole seconds for the duration with which all retries are sure to end within the time."""
        durations = range(1, int(seconds) + 1)
        room = seconds - 2 * self.attempt_seconds
        return bisect_right(durations, room, key=partial(_time_of_duration, self.backoff))

    def setting_value(self, deliveries: int) -> int:
        """Return the value of the technology's own setting that allows so many deliveries."""
        return deliveries - _uncounted_attempts(self.backoff)


def time_of_retries(
    library: Technology | None, retries: float | None, delay: float | None, duration: float | None = None
) -> float:
    """Return the seconds that a job's retries may take, or 0 if that isn't known. None is the library's default.

    A `duration` replaces the count.
    """
    backoffs = (backoff for backoff in (library.backoffs if library else ()) if backoff.when is None)
    if duration:
        return next((_time_of_duration(backoff, duration) for backoff in backoffs), duration)
    defaults = (default for default in (library.defaults if library else ()) if default.field == "max_deliveries")
    count = retries or next(((_as_count(default.value) or 1) - 1 for default in defaults), 0)
    if delay or math.isinf(count):
        return count * (delay or 1)
    return next((sum(_longest_delays(backoff, int(min(count, _GROWING_DELAYS)))) for backoff in backoffs), 0)


def _time_of_duration(backoff: Backoff, duration: float) -> float:
    """Return the latest start of the last attempt, if each failure within `duration` seconds is retried."""
    retries = _retries_within(backoff, duration)
    *earlier, last = _longest_delays(backoff, min(retries, _GROWING_DELAYS))
    last_failure = duration if retries > _GROWING_DELAYS else min(duration, sum(earlier))
    return last_failure + last  # that failure still gets its whole delay


def _retries_within(backoff: Backoff, duration: float) -> int:
    """Return the most attempts that can fail within `duration` seconds of the first. Each of these is retried."""
    without_jitter = backoff._replace(jitter=0.0, jitter_step=0.0, jitter_factor=1.0)
    delays = list(_longest_delays(without_jitter, _GROWING_DELAYS))
    failures = list(accumulate(delays, initial=0.0))
    later = (duration - failures[-1]) // delays[-1] if duration > failures[-1] and delays[-1] else 0
    return bisect_right(failures, duration) + int(later)


def _longest_delays(backoff: Backoff, retries: int) -> Iterator[float]:
    longest = backoff.longest or backoff.delays[0] * (backoff.longest_factor or math.inf)
    base = 0.0
    step = 0.0
    for retry in range(retries):
        if retry < len(backoff.delays):
            base = step = backoff.delays[retry]
        elif backoff.linear_after is None or retry <= backoff.linear_after:
            base = step = base * backoff.factor
        else:
            base += step
        delay = base + retry**backoff.power if backoff.power else base
        jitter = backoff.jitter + (retry + 1) * backoff.jitter_step
        yield min(delay * backoff.jitter_factor, longest) + jitter


def schedule_of(
    technology: Technology, retrier: Component, worker: Caller, consume: Consume | None, deliveries: float | None
) -> RetrySchedule | None:
    """Return how `retrier`, which runs the technology, retries the worker's work; None if the count isn't known."""
    owners: list[Component] = [worker]
    if retrier is not worker and consume is not None and consume.topic is not None:
        owners += (consume.topic, retrier)
    find = partial(_find, StatedSettings(), technology, owners)
    backoff = next((backoff for backoff in technology.backoffs if _is_chosen(backoff, find)), None)
    if backoff is None:
        return None
    settings = {name: found for name, key in backoff.keys.items() if (found := find(key))}
    count_setting = settings.pop("count", None)
    duration_setting = settings.pop("duration", None)
    default = next((default for default in technology.defaults if default.key == backoff.keys.get("count")), None)

    # `retry_delay` is the longest delay, so it may just describe the default backoff.
    stated_delay = None if consume is None else consume.spec.retry_delay
    default_count = None if default is None else _as_count(default.value)
    if stated_delay is not None and not _is_last_delay(stated_delay, backoff, default_count):
        backoff = _with_fixed_delay(backoff, stated_delay)
        assumed_backoff = ""
    else:
        backoff = _with_settings(backoff, settings)
        assumed_backoff = "" if "first" in settings else f"the default retry backoff of {technology.name}"

    assumes = assumed_backoff
    if deliveries is None and count_setting is not None and count_setting.setting.value is not True:
        deliveries = _deliveries_by(count_setting.setting, backoff)
    # Imported files may not show where the count is set.
    elif deliveries is None and default is not None and not retrier.has_imported("technology"):
        deliveries = default_count
        assumes = default.describe_attempts(technology.name)
    is_switched_off = count_setting is not None and count_setting.setting.value is False
    if is_switched_off or _duration_of(duration_setting, backoff) is None:
        duration_setting = None
    elif backoff.duration_replaces_count or deliveries in (None, math.inf):
        deliveries = 1  # only the duration ends the retries
        assumes = assumed_backoff
    if deliveries is None:
        return None
    schedule = RetrySchedule(technology, backoff, deliveries, worker, consume, count_setting, assumes)
    return schedule._replace(duration_setting=duration_setting)


def _find(settings: StatedSettings, technology: Technology, owners: list[Component], key: str) -> OwnedSetting | None:
    for owner in owners:
        if setting := settings.find(owner, technology, key):
            return OwnedSetting(owner, setting)
    return None


def _is_chosen(backoff: Backoff, find: Callable[[str], OwnedSetting | None]) -> bool:
    """Return whether the backoff is the default, or the setting that `find` returns switches it on."""
    if backoff.when is None:
        return True
    switch = find(backoff.when)
    if switch is None:
        return False
    if backoff.when_value is not None:
        return has_value(switch.setting.value, backoff.when_value)
    return flag(switch.setting.value) is not False


def _duration_of(found: OwnedSetting | None, backoff: Backoff) -> float | None:
    """Return the seconds of the duration's setting. None if it isn't set or understood, or 0 leaves it to the count."""
    seconds = None if found is None else time(found.setting.value, UNITS[backoff.key_unit].factor)
    return seconds if seconds is not None and seconds > 0 else None


def _with_fixed_delay(backoff: Backoff, seconds: float) -> Backoff:
    return Backoff(
        (seconds,),
        backoff.source,
        period=backoff.period,
        keys=backoff.keys,
        key_unit=backoff.key_unit,
        unlimited=backoff.unlimited,
        duration_replaces_count=backoff.duration_replaces_count,
    )


def _is_last_delay(seconds: float, backoff: Backoff, deliveries: float | None) -> bool:
    """Return whether the time is about the last delay of so many deliveries."""
    delays = _longest_delays(backoff, int(min(deliveries or 1, _GROWING_DELAYS)) - 1)
    return math.isclose(seconds, max(delays, default=0.0), rel_tol=0.05)


def _with_settings(backoff: Backoff, settings: Mapping[str, OwnedSetting]) -> Backoff:
    """Return the backoff with the values that settings declare. A value that isn't understood changes nothing."""
    unit = UNITS[backoff.key_unit].factor
    values: dict[str, float] = {}
    for name, found in settings.items():
        value = time(found.setting.value, 1.0 if name in ("factor", "linear_after") else unit)
        if value is not None and value >= 0:  # -1 keeps the default, such as no longest delay
            values[name] = value
    if first := values.get("first"):
        backoff = backoff._replace(delays=(first,), power=None)
    return backoff._replace(
        factor=values.get("factor") or backoff.factor,
        longest=values.get("longest") or backoff.longest,
        period=values.get("period") or backoff.period,
        linear_after=values.get("linear_after", backoff.linear_after),
    )


def _uncounted_attempts(backoff: Backoff) -> int:
    """Return 0 if the technology's setting counts all attempts, and 1 if it only counts the retries."""
    return 0 if "attempts" in backoff.keys.get("count", "") else 1


def _deliveries_by(setting: Setting, backoff: Backoff) -> float | None:
    """Return the deliveries that the setting allows, or None if its value isn't understood."""
    count = math.inf if backoff.is_unlimited(setting.value) else _as_count(setting.value)
    if count is None:
        return None
    deliveries = count + _uncounted_attempts(backoff)
    # Where all attempts are counted, 0 and -1 mean that there is no limit.
    if deliveries < 1:
        return None if _uncounted_attempts(backoff) else math.inf
    return deliveries


def _as_count(value: object) -> float | None:
    if value in ("unlimited", "Infinity"):
        return math.inf
    text = str(value).removesuffix(".0")
    return float(text) if text.removeprefix("-").isdecimal() else None
