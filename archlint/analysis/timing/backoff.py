"""Adds up the delays between the retries of a job library or broker."""

from __future__ import annotations

import math
from bisect import bisect_right
from collections.abc import Iterator, Mapping
from functools import partial
from typing import NamedTuple

from archlint.analysis.settings.configuration import Setting, flag, time
from archlint.analysis.settings.stated_settings import StatedSettings
from archlint.knowledge.measures import UNITS
from archlint.knowledge.technology import Backoff, Technology
from archlint.system.elements import Caller, Component, Consume

_GROWING_DELAYS = 1000
"""Later delays are taken to be as long as the last of these."""
_MOST_DELIVERIES = 1_000_000


class OwnedSetting(NamedTuple):
    owner: Component
    setting: Setting


class RetrySchedule(NamedTuple):
    """Up to `deliveries` attempts at one message or job, with the `backoff` between them.

    `assumes` names the defaults that it rests on. Each attempt takes up to `attempt_seconds`.
    """

    technology: Technology
    backoff: Backoff
    deliveries: float
    worker: Caller
    consume: Consume | None
    count_setting: OwnedSetting | None
    assumes: str
    attempt_seconds: float = 0.0

    @property
    def seconds(self) -> float:
        return self.seconds_of(self.deliveries)

    def seconds_of(self, deliveries: float) -> float:
        """Return the longest time that so many failed deliveries take, with the most jitter."""
        if deliveries <= 1:
            return 0.0
        delays = list(_longest_delays(self.backoff, int(min(deliveries - 1, _GROWING_DELAYS))))
        attempts = len(delays) + 1
        seconds = sum(delays) + attempts * self.attempt_seconds
        if deliveries > attempts and (interval := delays[-1] + self.attempt_seconds):
            seconds += (deliveries - attempts) * interval
        return min(seconds, self.backoff.period or math.inf)

    def most_within(self, seconds: float) -> int:
        """Return the largest number of deliveries that is sure to end within the time."""
        return bisect_right(range(1, _MOST_DELIVERIES), seconds, key=self.seconds_of)

    def setting_value(self, deliveries: int) -> int:
        """Return the value of the technology's own setting that allows so many deliveries."""
        return deliveries - _uncounted_attempts(self.backoff)


def time_of_retries(library: Technology | None, retries: float | None, delay: float | None) -> float:
    """Return the seconds that a job's retries may take, or 0 if that isn't known. None is the library's default."""
    defaults = (default for default in (library.defaults if library else ()) if default.field == "max_deliveries")
    count = retries or next(((_as_count(default.value) or 1) - 1 for default in defaults), 0)
    if delay or math.isinf(count):
        return count * (delay or 1)
    backoffs = (backoff for backoff in (library.backoffs if library else ()) if backoff.when is None)
    return next((sum(_longest_delays(backoff, int(min(count, _GROWING_DELAYS)))) for backoff in backoffs), 0)


def _longest_delays(backoff: Backoff, retries: int) -> Iterator[float]:
    longest = backoff.longest or backoff.delays[0] * (backoff.longest_factor or math.inf)
    base = 0.0
    for retry in range(retries):
        base = backoff.delays[retry] if retry < len(backoff.delays) else base * backoff.factor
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
    backoff = next(
        (backoff for backoff in technology.backoffs if backoff.when is None or _is_on(find(backoff.when))), None
    )
    if backoff is None:
        return None
    settings = {name: found for name, key in backoff.keys.items() if (found := find(key))}
    count_setting = settings.pop("count", None)
    default = next((default for default in technology.defaults if default.key == backoff.keys.get("count")), None)

    # `retry_delay` is the longest delay, so it may just describe the default backoff.
    stated_delay = None if consume is None else consume.spec.retry_delay
    default_count = None if default is None else _as_count(default.value)
    if stated_delay is not None and not _is_last_delay(stated_delay, backoff, default_count):
        backoff = Backoff((stated_delay,), backoff.source, period=backoff.period, keys=backoff.keys)
        assumes = ""
    else:
        backoff = _with_settings(backoff, settings)
        assumes = "" if "first" in settings else f"the default retry backoff of {technology.name}"

    if deliveries is None and count_setting is not None and count_setting.setting.value is not True:
        deliveries = _deliveries_by(count_setting.setting, backoff)
    # Imported files may not show where the count is set.
    elif deliveries is None and default is not None and not retrier.has_imported("technology"):
        deliveries = default_count
        assumes = default.describe_attempts(technology.name)
    if deliveries is None:
        return None
    return RetrySchedule(technology, backoff, deliveries, worker, consume, count_setting, assumes)


def _find(settings: StatedSettings, technology: Technology, owners: list[Component], key: str) -> OwnedSetting | None:
    for owner in owners:
        if setting := settings.find(owner, technology, key):
            return OwnedSetting(owner, setting)
    return None


def _is_on(switch: OwnedSetting | None) -> bool:
    return switch is not None and flag(switch.setting.value) is not False


def _is_last_delay(seconds: float, backoff: Backoff, deliveries: float | None) -> bool:
    """Return whether the time is about the last delay of so many deliveries."""
    delays = _longest_delays(backoff, int(min(deliveries or 1, _GROWING_DELAYS)) - 1)
    return math.isclose(seconds, max(delays, default=0.0), rel_tol=0.05)


def _with_settings(backoff: Backoff, settings: Mapping[str, OwnedSetting]) -> Backoff:
    """Return the backoff with the values that settings declare. A value that isn't understood changes nothing."""
    unit = UNITS[backoff.key_unit].factor
    values = {name: time(found.setting.value, 1.0 if name == "factor" else unit) for name, found in settings.items()}
    if first := values.get("first"):
        backoff = backoff._replace(delays=(first,), power=None)
    return backoff._replace(
        factor=values.get("factor") or backoff.factor,
        longest=values.get("longest") or backoff.longest,
        period=values.get("period") or backoff.period,
    )


def _uncounted_attempts(backoff: Backoff) -> int:
    """Return 0 if the technology's setting counts all attempts, and 1 if it only counts the retries."""
    return 0 if "attempts" in backoff.keys.get("count", "") else 1


def _deliveries_by(setting: Setting, backoff: Backoff) -> float | None:
    """Return the deliveries that the setting allows, or None if its value isn't understood."""
    count = _as_count(setting.value)
    if count is None:
        return None
    deliveries = count + _uncounted_attempts(backoff)
    # Where all attempts are counted, 0 and -1 mean that there is no limit.
    if deliveries < 1:
        return None if _uncounted_attempts(backoff) else math.inf
    return deliveries


def _as_count(value: object) -> float | None:
    if value == "unlimited":
        return math.inf
    text = str(value).removesuffix(".0")
    return float(text) if text.removeprefix("-").isdecimal() else None
