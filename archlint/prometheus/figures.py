"""A measured value: its text for the manifest, its range of uncertainty, and its origin."""

from __future__ import annotations

import math
import re
from datetime import UTC, datetime

from msgspec import Struct

from archlint.manifest.formatting import format_quantity
from archlint.manifest.grammar import Dimension, decimal
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.problems import Path
from archlint.prometheus.history import DAY, HOUR, MINUTE
from archlint.system.elements import Element

TOLERANCE = 0.1
"""Rates and means move by this share from week to week, without a change of the system."""
SCRAPE_TOLERANCE = 1.03
"""Two counters are scraped at different moments, so counts of the same events may differ by this factor."""
DEVIATIONS = 3
"""The uncertainty of a count of n random events is this many times the square root of n."""
FEW_FAILURES = 10

_UNITS = {"d": DAY, "h": HOUR, "m": MINUTE}
_ORIGIN = re.compile(r"measured (\S++) on \S++ over (\d{1,9})([dhm])(?:, (\d{1,3}(?:\.\d{1,9})?)% with data)?")


class MeasurementBasis(Struct, frozen=True):
    """A measurement's source: a query over `seconds` up to the Unix time `end`. `covered` seconds have data."""

    query: str
    end: int
    seconds: int
    covered: float
    remark: str = ""

    def __str__(self) -> str:
        """Return the day, the length of the window, the share with data and the remark, for the text of an origin."""
        day = datetime.fromtimestamp(self.end, UTC).date()
        share = decimal(100 * min(1, self.covered / self.seconds), 2)
        with_data = "" if share == "100" else f"{share}% with data"
        parts = (f"on {day} over {format_window(self.seconds)}", with_data, self.remark)
        return without_credentials(", ".join(filter(None, parts)).replace("\n", " "))


class MetricValue(Struct, frozen=True):
    """A measured value for one field of an element.

    `value` is written as in a manifest. `low` and `high` are in the canonical unit: a value between them is no drift.
    With `level`, it is not a value of the field but the amount that the field limits, such as `waiting messages`.
    """

    element: Element
    field: str
    value: str | float
    low: float
    high: float
    basis: MeasurementBasis
    level: str = ""

    @property
    def path(self) -> Path:
        """Return the path of the field in the manifest."""
        return (*self.element.path, *self.field.split("."))

    @property
    def origin(self) -> str:
        """Return the origin text for the manifest: the value, and when it was measured."""
        # People review the manifest, so leave out the query: it can have a thousand characters.
        return f"measured {self.value} {self.basis}"

    @property
    def origin_with_query(self) -> str:
        """Return the origin text followed by the query, without credentials."""
        return without_credentials(f"{self.origin}, by {self.basis.query}".replace("\n", " "))


class EarlierMeasurement(Struct, frozen=True):
    value: str
    covered: float


def earlier_measurement(origin: str) -> EarlierMeasurement | None:
    """Return the value and the seconds of data in an origin text, or None if archlint did not write that text."""
    match = _ORIGIN.match(origin)
    if match is None:
        return None
    value, window_length, window_unit, percent_with_data = match.groups()
    window_seconds = int(window_length) * _UNITS[window_unit]
    return EarlierMeasurement(value, window_seconds * float(percent_with_data or 100) / 100)


def quantity(
    element: Element, field: str, value: float, unit: Dimension, basis: MeasurementBasis, events: float = math.inf
) -> MetricValue:
    """Return a measured rate, mean or size. The fewer `events` it is based on, the wider its range."""
    spread = spread_of(events)
    return MetricValue(element, field, manifest_value(value, unit), value / (1 + spread), value * (1 + spread), basis)


def proportion(element: Element, field: str, part: float, whole: float, basis: MeasurementBasis) -> MetricValue:
    """Return the measured share `part / whole`. If it is 100%, the value is written as a range."""
    share = min(1.0, max(0.0, part / whole))
    # The uncertainty comes from the rarer outcome: 99.9% is far from 99%.
    rare_count = min(share, 1 - share) * whole
    weekly_variation = TOLERANCE * rare_count
    sampling_error = DEVIATIONS * math.sqrt(rare_count)
    # A few extra events leave some uncertainty even if the rarer outcome never occurred.
    spread = (max(weekly_variation, sampling_error) + DEVIATIONS) / whole
    value = manifest_value(share, "fraction")
    if share == 1:
        lowest = format_quantity(max(0, 1 - max(spread, 1e-8)), "fraction")
        value = f"{lowest.removesuffix('%')}..100%"
    return MetricValue(element, field, value, share - spread, share + spread, basis)


def may_be_chance(failures: int, requests: int, objective: float) -> bool:
    """Return whether there are too few failures to tell if the availability SLO `objective` is met."""
    if not objective or not 0 < failures < FEW_FAILURES:
        return False
    allowed = (1 - objective) * requests
    # The square root of a count of random events has a standard deviation of 1/2, so +-1 holds 95% of the cases.
    return math.sqrt(failures) - 1 <= math.sqrt(allowed) <= math.sqrt(failures + 1) + 1


def spread_of(events: float) -> float:
    """Return the relative uncertainty of a value that is based on this many events, at least TOLERANCE."""
    return max(TOLERANCE, DEVIATIONS / math.sqrt(max(events, 1)))


def manifest_value(value: float, unit: Dimension) -> str | float:
    """Return a value as a manifest writes it: a rounded number, or a text with its unit."""
    if unit == "count":
        return round(value)
    if unit == "amount":
        return round(value, 2)
    if unit == "rate" and 1 <= value < 1000:
        return f"{decimal(value, 3)}/s"
    return format_quantity(value, unit)


def format_window(seconds: float) -> str:
    """Return a time rounded to minutes, in the largest of `d`, `h` and `m` that gives a whole number."""
    rounded = max(1, round(seconds / MINUTE)) * MINUTE
    return next(f"{rounded // size}{unit}" for unit, size in _UNITS.items() if rounded % size == 0)


def format_time(timestamp: int) -> str:
    """Return a Unix time to the minute, as `--until` takes it."""
    return datetime.fromtimestamp(timestamp, UTC).strftime("%Y-%m-%dT%H:%MZ")
