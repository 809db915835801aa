"""Rewrites quantities from the spellings of people and other tools into the spelling of a manifest."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.common.time_units import DAY
from archlint.manifest.grammar import ALIASES, DURATIONS, GRAMMARS, PERIODS, Dimension, decimal
from archlint.manifest.text.typos import without_comma
from archlint.manifest.units import meant_unit

_NUMBER_AND_UNIT = re.compile(r"(?<![A-Za-z0-9.])([0-9][0-9,]*(?:\.[0-9]+)?) *([^0-9]*)")
_RANGE = re.compile(r"([0-9.]+[A-Za-z]*) *(?:-|to) *([0-9].*)")
_COMPOUND = re.compile(r"(?<![0-9])([0-9]+(?:\.[0-9]+)?)([hms])")
_SCALED = re.compile(r"([kKMG](?= |/|$|rp[smh]|[qt]ps))? *(.*)")
_PER = re.compile(r"(.{0,60}?) *+(?:/|\bper |\ba ) *+([A-Za-z]+)")
_PERIOD_WORDS = {
    **dict.fromkeys(("hour", "hourly"), "1h"),
    **dict.fromkeys(("day", "daily", "nightly"), "1d"),
    **dict.fromkeys(("week", "weekly"), "1w"),
    **dict.fromkeys(("month", "monthly"), "30d"),
    **dict.fromkeys(("year", "yearly"), "365d"),
}
_LONG_PERIODS = {"month": 30, "mo": 30, "year": 365, "yr": 365, "y": 365}
_RATES = {"rps": "/s", "qps": "/s", "tps": "/s", "eps": "/s", "rpm": "/min", "rph": "/h"}
_BARE_UNITS: dict[Dimension, tuple[str, ...]] = {
    "duration": ("s", "ms"),
    "rate": ("/s",),
    "bytes": ("GB", "MB"),
    "throughput": ("MB/s", "GB/month"),
    "multiple": ("x",),
    "money": (" USD/month",),
    "transfer_price": (" USD/GB",),
    "growth": ("%/month",),
}
_CRON_PERIODS = {
    r"\*/([0-9]+) \* \* \* \*": r"\1m",
    r"[0-9]+ \*/([0-9]+) \* \* \*": r"\1h",
    r"[0-9]+ \* \* \* \*": "1h",
    r"[0-9]+ [0-9]+ \* \* \*": "1d",
    r"[0-9]+ [0-9]+ \* \* \w+": "1w",
}


def with_units(number: float, dimension: Dimension) -> list[str]:
    """Return a bare number with each unit that it may have, the most likely first."""
    if dimension in ("fraction", "percentage"):
        return [f"{decimal(number * 100 if number <= 1 else number)}%"]
    return [decimal(number) + unit for unit in _BARE_UNITS.get(dimension, ())]


def readings(text: str, dimension: Dimension) -> Iterator[object]:
    """Yield the quantities that the text may mean, the most likely first. Not all of them are valid."""
    text = text.strip()
    if dimension == "duration":
        yield _PERIOD_WORDS.get(text.lower().removeprefix("@"))
        yield _compound_duration(text)
        yield from (re.sub(cron, period, text) for cron, period in _CRON_PERIODS.items() if re.fullmatch(cron, text))
    if range_match := _RANGE.fullmatch(text):
        yield f"{range_match[1]}..{range_match[2]}"
    matches = _NUMBER_AND_UNIT.findall(text)
    if len(matches) != 1 or text.startswith("-"):
        return
    number, unit = matches[0]
    for plain_number in without_comma(number) if "," in number else [number]:
        yield from _readings_of_quantity(plain_number, unit.strip(" )"), dimension)


def exact_duration(text: str) -> str | None:
    """Return a duration of Go or of ISO 8601 in one unit; None for other text, and for `5M`, which may be months."""
    is_iso_8601 = text.startswith("PT")
    is_go_compound = text.islower() and len(_COMPOUND.findall(text)) > 1  # such as `1m30s`
    return _compound_duration(text) if is_iso_8601 or is_go_compound else None


def _compound_duration(text: str) -> str | None:
    """Return `1m30s` of Go, or `PT1M30S` of ISO 8601, as `90s`."""
    letters = text.lower().removeprefix("pt").replace(" ", "")
    parts = _COMPOUND.findall(letters)
    if not parts or "".join(number + unit for number, unit in parts) != letters:
        return None
    _, smallest_unit = parts[-1]
    seconds = sum(float(number) * DURATIONS[unit] for number, unit in parts)
    return decimal(seconds / DURATIONS[smallest_unit]) + smallest_unit if seconds < 1e9 * DAY else None


def _readings_of_quantity(number: str, unit: str, dimension: Dimension) -> Iterator[object]:
    """Yield the quantities that a number and the unit written after it may mean."""
    if len(number) > 20:
        return
    if not unit:
        yield from with_units(float(number), dimension)
    if dimension in ("count", "amount"):
        yield from _readings_of_count(number, unit)
        return
    if dimension == "duration" and (days := _LONG_PERIODS.get(unit.lower().removesuffix("s"))):
        yield f"{decimal(float(number) * days)}d"
    if dimension in ("rate", "throughput", "money", "growth"):
        yield _per_period(number, unit, dimension)
    grammar = GRAMMARS[dimension]
    # `2GB/node` is a size, but `2GB/day` is not.
    per = _PER.fullmatch(unit)
    is_per_period = per and _period_suffix(per[2])
    spellings = [unit]
    if not is_per_period:
        spellings += [unit.partition(" ")[0], unit.partition("/")[0]]
    for spelling in spellings:
        yield f"{number}{grammar.separator}{meant_unit(spelling, grammar) or spelling}"


def _readings_of_count(number: str, unit: str) -> Iterator[object]:
    """Yield the count or amount that a number with a suffix means, such as 3 for `3 nodes`."""
    first_word = unit.partition(" ")[0]
    # In a count, `B` stands for billion.
    scale = {"K": "k", "B": "G"}.get(unit) or ALIASES.get(first_word.lower())
    if scale in ("k", "M", "G"):
        yield number + scale
        return
    is_counted_noun = unit.replace(" ", "").isalpha() and not _is_unit(first_word) and not _PER.fullmatch(unit)
    if not unit or is_counted_noun:
        yield int(number) if number.isdigit() else float(number)


def _is_unit(word: str) -> bool:
    """Return whether the word is a unit of time, size or rate, rather than a counted noun."""
    is_long_period = word.lower().removesuffix("s") in _LONG_PERIODS
    is_measure = meant_unit(word, GRAMMARS["duration"]) or meant_unit(word, GRAMMARS["bytes"])
    return is_long_period or bool(is_measure) or word.lower() in _RATES


def _per_period(number: str, unit: str, dimension: Dimension) -> str | None:
    """Return `2K requests per second` as `2k/s`, and `$500/mo` as `500 USD/month`."""
    scaled = _SCALED.fullmatch(unit)
    if scaled is None:
        return None
    scale_letter, rest = scaled.groups("")
    scale = scale_letter.replace("K", "k")
    if dimension == "rate" and rest.lower() in _RATES:
        return number + scale + _RATES[rest.lower()]
    per = _PER.fullmatch(rest)
    if per is None:
        return None
    noun, period_word = per.groups()
    period = _period_suffix(period_word)
    if period is None:
        return None
    if dimension == "throughput":
        size_unit = meant_unit(scale + noun, GRAMMARS["bytes"]) or "?"  # an unknown unit fails validation later
        return number + size_unit + period
    if dimension == "rate" and noun and (noun.isupper() or meant_unit(noun, GRAMMARS["bytes"])):
        return None  # bytes and provider units such as RU aren't requests
    return number + scale + {"money": " USD", "growth": "%"}.get(dimension, "") + period


def _period_suffix(word: str) -> str | None:
    """Return the manifest's spelling of a period, such as `/month` for `mo`; None if it is unknown."""
    word = word.lower()
    short = {"mo": "month", "yr": "year", "y": "year"}.get(word) or ALIASES.get(word, word)
    return next((period for period in (f"/{word}", f"/{short}") if period in PERIODS), None)
