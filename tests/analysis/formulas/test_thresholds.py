"""Values at which findings go away: on the safe side, and written so that they are read back exactly."""

from __future__ import annotations

import math

import pytest
from hypothesis import given
from hypothesis import strategies as st

from archlint.analysis.formulas.thresholds import at_least, at_most, exceeds, fewest, round_down, round_up
from archlint.manifest.units import parse_duration, parse_rate


@pytest.mark.parametrize(
    ("value", "unit", "low", "high"),
    [
        (0.0768, "s", "76.8ms", "76.8ms"),
        (0.07685, "s", "76.8ms", "76.9ms"),
        (12.345, "s", "12.3s", "12.4s"),
        (0.0000123456, "s", "12.3us", "12.4us"),
        (7680.4, "/s", "7.68k/s", "7.69k/s"),
        (0.012345, "/s", "0.0123/s", "0.0124/s"),
        (83.2, "", "83", "84"),
        (83.0000000000001, "", "83", "83"),
        (0.0, "/s", "0/s", "0/s"),
    ],
)
def test_rounding(value: float, unit: str, low: str, high: str) -> None:
    assert (at_most(value, unit).text, at_least(value, unit).text) == (low, high)


@given(st.floats(1e-5, 1e7), st.sampled_from(["s", "/s"]))
def test_a_threshold_is_read_back_and_lies_on_its_side(value: float, unit: str) -> None:
    read = parse_duration if unit == "s" else parse_rate
    low = at_most(value, unit)
    high = at_least(value, unit)
    assert math.isclose(read(low.text), low.value)
    assert math.isclose(read(high.text), high.value)
    assert not exceeds(low.value, value)
    assert not exceeds(value, high.value)
    is_whole_long_unit = unit == "s" and value >= 13 * 60  # 20m, not 1170s
    # They differ by one step: one of at least 13 long units, or one in the third digit.
    assert not exceeds(high.value - low.value, value / (13 if is_whole_long_unit else 100))


@pytest.mark.parametrize(
    ("seconds", "text"),
    [(90, "90s"), (120, "2m"), (377, "377s"), (1800, "30m"), (2592, "44m"), (7200, "2h"), (1_209_750, "15d")],
)
def test_a_duration_has_the_unit_that_a_person_writes(seconds: int, text: str) -> None:
    assert at_least(seconds, "s").text == text


@given(st.integers(0, 5000), st.integers(0, 5000))
def test_the_fewest_that_are_enough(start: int, needed: int) -> None:
    assert fewest(lambda count: count >= needed, start) == max(start, needed)


def test_no_count_is_enough() -> None:
    assert fewest(lambda count: False, 1, most=1000) is None


def test_binary_fractions_do_not_exceed() -> None:
    assert not exceeds(0.1 + 0.2, 0.3)
    assert exceeds(0.3001, 0.3)


@pytest.mark.parametrize(
    ("value", "unit", "below", "above"),
    [
        (0.191, "s", "150ms", "200ms"),
        (375, "s", "6m", "7m"),
        (3750, "s", "1h", "90m"),
        (300, "s", "5m", "5m"),
        (669e9, "B", "600GB", "700GB"),
        (7210, "/s", "7k/s", "8k/s"),
        (0.0708, "fraction", "7%", "8%"),
        (19, "", "15", "20"),
        (3, "", "3", "3"),
        (1000, "", "1000", "1000"),
    ],
)
def test_round_figures_are_those_that_people_write(value, unit, below, above) -> None:
    assert (round_down(value, unit).text, round_up(value, unit).text) == (below, above)
