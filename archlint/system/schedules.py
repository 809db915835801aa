"""Reads the schedule of a job: `every`, times of day, and cron expressions in their usual dialects."""

from __future__ import annotations

import re
from datetime import date, timedelta
from functools import cache
from itertools import pairwise
from typing import NamedTuple

from archlint.common.time_units import DAY, HOUR, MINUTE
from archlint.system.elements import Job

_ALIASES = {
    "hourly": "0 * * * *", "daily": "0 0 * * *", "midnight": "0 0 * * *", "nightly": "0 0 * * *",
    "weekly": "0 0 * * 0", "monthly": "0 0 1 * *", "yearly": "0 0 1 1 *", "annually": "0 0 1 1 *",
}  # fmt: skip
_SECONDS = {"s": 1, "m": MINUTE, "h": HOUR, "d": DAY}
_MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
_WEEKDAYS = ("sun", "mon", "tue", "wed", "thu", "fri", "sat")
_ANY = ("*", "?", "*/1")

_FIRST_DAY = date(2001, 1, 1)
_CALENDAR_DAYS = 10_227
"""The days of 28 years, after which dates and weekdays repeat."""


class Schedule(NamedTuple):
    """The seconds between two starts: the least, the median of a day, on average, and the most."""

    shortest: float
    usual: float
    mean: float
    longest: float


def schedule_of(job: Job) -> Schedule | None:
    """Return the intervals between a job's runs, or None if its schedule is missing or can't be parsed."""
    if job.spec.every is not None:
        return _regular(float(job.spec.every))
    return None if job.spec.at is None else read_schedule(str(job.spec.at))


def shortest_gap(job: Job) -> float | None:
    schedule = schedule_of(job)
    return None if schedule is None else schedule.shortest


def usual_gap(job: Job) -> float | None:
    schedule = schedule_of(job)
    return None if schedule is None else schedule.usual


def longest_gap(job: Job) -> float | None:
    schedule = schedule_of(job)
    return None if schedule is None else schedule.longest


def period(text: str) -> int | None:
    """Return the seconds between two starts of a cron schedule (300 for `*/5 * * * *`), or None if they vary."""
    schedule = read_schedule(text) if len(text.split()) <= 5 else None
    return int(schedule.mean) if schedule is not None and schedule.shortest == schedule.longest else None


@cache
def read_schedule(text: str) -> Schedule | None:
    """Parse a cron expression, interval or times of day, or return None if it is invalid or never runs."""
    # Drop the time zone, as in `CRON_TZ=Europe/Paris ...` or `... UTC`.
    text = re.sub(r"^(cron_)?tz=\S+ | (utc|gmt)$", "", " ".join(text.lower().split()))
    text = _ALIASES.get(text.removeprefix("@"), text)
    # An interval: `@every 1h30m` or `rate(5 minutes)`.
    if match := re.fullmatch(r"@every ((?:\d{1,9}[smhd])+)|rate\((\d{1,9} [mhd])[a-z]+\)", text):
        every, rate = match.groups()
        parts = re.findall(r"(\d{1,9}) ?([smhd])", every or rate)
        return _regular(float(sum(int(count) * _SECONDS[unit] for count, unit in parts)))
    # Times of day: `06:00, 18:30`.
    if re.fullmatch(r"\d\d?:\d\d(, ?\d\d?:\d\d)*", text):
        times = {int(hour) * HOUR + int(minute) * MINUTE for hour, minute in re.findall(r"(\d\d?):(\d\d)", text)}
        return _gaps(sorted({int(time % DAY) for time in times}), day_gaps=[1])
    if match := re.fullmatch(r"cron\((.*) \S+\)", text):  # AWS: it ends with the year, and Sunday is 1
        return _read_cron(["0", *match[1].split()], sunday=1)
    fields = text.split()
    if len(fields) == 7:  # Quartz: it starts with seconds and ends with the year
        return _read_cron(fields[:6], sunday=1)
    return _read_cron(["0", *fields] if len(fields) == 5 else fields, sunday=0)


def _regular(seconds: float) -> Schedule:
    """Return the schedule of a job that starts at a fixed interval."""
    return Schedule(shortest=seconds, usual=seconds, mean=seconds, longest=seconds)


def _read_cron(fields: list[str], sunday: int) -> Schedule | None:
    """Parse the six cron fields from second to weekday, or return None. `sunday` is Sunday's weekday number."""
    if len(fields) != 6:
        return None
    seconds = _values(fields[0], 0, 59)
    minutes = _values(fields[1], 0, 59)
    hours = _values(fields[2], 0, 23)
    times = [int(hour * HOUR + minute * MINUTE + second) for hour in hours for minute in minutes for second in seconds]
    day_gaps = _gaps_of_days(fields[3], fields[4], fields[5], sunday)
    return _gaps(times, day_gaps) if times and day_gaps else None


def _gaps_of_days(day: str, month: str, weekday: str, sunday: int) -> list[int]:
    """Return the number of days between consecutive run days, or an empty list if a cron field is invalid."""
    weekdays = {(value - sunday) % 7 for value in _values(weekday, sunday, 7, _WEEKDAYS)}
    if day in _ANY and month in _ANY:
        return _cyclic_gaps(sorted(weekdays), 7)
    days = _values(day, 1, 31)
    months = _values(month, 1, 12, _MONTHS)
    if not days or not weekdays:
        return []
    # crontab(5): if both fields are restricted, a day that matches either has a start.
    matches = all if day[0] in "*?" or weekday[0] in "*?" else any
    calendar = (_FIRST_DAY + timedelta(number) for number in range(_CALENDAR_DAYS))
    starts = [
        today.toordinal()
        for today in calendar
        if today.month in months and matches((today.day in days, today.isoweekday() % 7 in weekdays))
    ]
    return _cyclic_gaps(starts, _CALENDAR_DAYS)


def _gaps(times: list[int], day_gaps: list[int]) -> Schedule:
    """Return the intervals between runs, given each day's start times in seconds and the days between run days."""
    in_a_day = [later - earlier for earlier, later in pairwise(times)]
    overnight = sorted(days * DAY - times[-1] + times[0] for days in day_gaps)
    # A typical day has the gaps between its own runs, and one gap until the next run day.
    median_overnight = overnight[len(overnight) // 2]
    gaps = sorted([*in_a_day, median_overnight])
    mean = sum(day_gaps) * DAY / len(day_gaps) / len(times)
    shortest = float(min(gaps[0], overnight[0]))
    median = float(gaps[len(gaps) // 2])
    longest = float(max(gaps[-1], overnight[-1]))
    return Schedule(shortest, median, mean, longest)


def _values(field: str, lowest: int, highest: int, names: tuple[str, ...] = ()) -> list[int]:
    """Return the sorted numbers that the lists, ranges and steps of a field select; none if it is not understood."""
    for number, name in enumerate(names, start=lowest):
        field = field.replace(name, str(number))
    values: set[int] = set()
    for term in field.split(","):
        # A term is `*`, `?`, `5` or `5-10`, optionally with a step such as `/2`.
        match = re.fullmatch(r"(?:[*?]|(\d\d?)(?:-(\d\d?))?)(?:/0?([1-9]\d?))?", term)
        if match is None:
            return []
        first, last, step = match.groups()
        start = int(first or lowest)
        if last:
            end = int(last)
        elif first and not step:
            end = start
        else:  # `*`, `*/5` and `10/5` continue to the highest value
            end = highest
        if not lowest <= min(start, end) <= max(start, end) <= highest:
            return []
        # A range such as 22-2 continues at the lowest value.
        span = [*range(start, end + 1)] or [*range(start, highest + 1), *range(lowest, end + 1)]
        values.update(span[:: int(step or 1)])
    return sorted(values)


def _cyclic_gaps(values: list[int], cycle_length: int) -> list[int]:
    """Return the differences between neighbouring values, including that from the last to the next cycle's first."""
    return [later - earlier for earlier, later in pairwise([*values, values[0] + cycle_length])] if values else []
