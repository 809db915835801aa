"""Rounding of availabilities for reports."""

import pytest

from archlint.report.analysis.availability import Bound, RoundedAvailability, round_interval


@pytest.mark.parametrize(
    ("ends", "expected"),
    [
        ((0.99951, 0.99954), RoundedAvailability(99.95)),
        ((0.998, 0.9995), RoundedAvailability(99.8, up_to=99.95)),
        ((0.998, 1), RoundedAvailability(99.8, Bound.AT_LEAST)),
        ((0.99999, 1), RoundedAvailability(99.99, Bound.OVER)),
        ((0, 0.99999), RoundedAvailability(99.999, Bound.AT_MOST)),
        ((0, 0.99898), RoundedAvailability(99.9, Bound.UNDER)),
        ((0.99898, 0.99898), RoundedAvailability(99.9, Bound.JUST_UNDER)),
        ((0.999, 0.999), RoundedAvailability(99.9)),
        ((0.9989876, 0.9995), RoundedAvailability(99.8987, up_to=99.95)),
    ],
)
def test_an_interval_is_rounded_for_an_slo_of_three_nines(ends, expected):
    assert round_interval(ends, 0.999) == expected
