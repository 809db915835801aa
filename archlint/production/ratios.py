"""Computes the factor by which a time, size, count, machine or schedule changes, in the spellings of any format."""

from __future__ import annotations

import re

_AMOUNT = re.compile(r"(\d{1,15}(?:\.\d{1,6})?) ?([a-z%]{0,7})")
_ISO_DURATION = re.compile(r"pt(\d+[hms])|p(\d+[dwy])")
_SECONDS = {"ms": 0.001, "s": 1, "m": 60, "min": 60, "h": 3600, "d": 86_400, "w": 604_800, "y": 31_536_000}
_BYTES = {prefix + ending: 1024**power for power, prefix in enumerate("kmgt", 1) for ending in ("", "b", "i", "ib")}
"""Formats differ on whether `M` is decimal. That is too little to matter for a factor."""
_UNITS: dict[str, dict[str, float]] = {"time": _SECONDS, "size": _BYTES, "count": {"": 1, "m": 0.001}}

_NAMED_SIZES = {"nano": 0.125, "micro": 0.25, "small": 0.5, "medium": 1, "large": 2, "xlarge": 4}
_NAMED_MACHINE = re.compile(rf"[.-](\d{{0,3}})({'|'.join(_NAMED_SIZES)})\b")
_COUNTED_MACHINE = re.compile(r"(?:(?:standard|highmem|highcpu|custom)-|standard_[a-z]{1,2}|_gen5_)(\d{1,3})")
_PERIODS = {"@hourly": 1, "@daily": 24, "@weekly": 168, "@monthly": 720, "@yearly": 8760}


def ratio(kind: str, before: str, after: str) -> float | None:
    """Return `after` divided by `before`, two lower-case texts of this kind; None if they cannot be compared.

    `kind` is "time", "size", "count", "machine" or "schedule". It is None for 0 too, which often means "no limit". A
    time or size without a unit compares only with another without one.
    """
    old, old_unit = _number_and_unit(kind, before)
    new, new_unit = _number_and_unit(kind, after)
    if not old or not new:
        return None
    if old_unit == new_unit:
        return new / old
    units = _UNITS[kind]
    if old_unit not in units or new_unit not in units:
        return None
    return new * units[new_unit] / (old * units[old_unit])


def _number_and_unit(kind: str, text: str) -> tuple[float | None, str]:
    """Return the number (None if there is none) and unit in a text. A machine gives its size, a schedule its hours."""
    if kind == "machine":
        return _machine_size(text), ""
    if kind == "schedule":
        return _hours_apart(text), ""
    if iso := _ISO_DURATION.fullmatch(text):
        time_part, date_part = iso.groups()  # `5m` in `pt5m`, or `7d` in `p7d`
        text = time_part or date_part
    match = _AMOUNT.fullmatch(text)
    return (float(match[1]), match[2]) if match else (None, "")


def _machine_size(name: str) -> float | None:
    """Return about how many CPUs a machine type has: 8 for `m5.2xlarge`, `n2-standard-8` and `standard_d8s_v5`."""
    if named := _NAMED_MACHINE.search(name):
        multiplier, size_name = named.groups()
        return int(multiplier or 1) * _NAMED_SIZES[size_name]
    counted = _COUNTED_MACHINE.search(name)
    return int(counted[1]) if counted else None


def _hours_apart(schedule: str) -> float | None:
    """Return about how many hours lie between two runs of a cron schedule, by its coarsest field that is not `*`.

    Returns None if that field is a list or a range.
    """
    fields = schedule.removeprefix("cron(").replace("?", "*").split()
    # AWS adds the year at the end; some operators add the second at the start.
    fields = fields[:5] if schedule.startswith("cron(") else fields[-5:]
    if len(fields) != 5:
        return _PERIODS.get(schedule)
    _, hour, day, month, weekday = fields
    for field, hours_per_step, hours_per_cycle in (
        (month, 720, 8760),
        (day, 24, 720),
        (weekday, 24, 168),
        (hour, 1, 24),
    ):
        if step := re.fullmatch(r"\*/(\d{1,2})", field):
            return int(step[1]) * hours_per_step
        if field != "*":
            return hours_per_cycle if field.isalnum() else None
    return 1
