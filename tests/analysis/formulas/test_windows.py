"""The chance to keep an objective, against simulated windows with a fixed seed."""

from __future__ import annotations

import random

import pytest

from archlint.analysis.formulas.windows import Failing, chance_kept

HOUR, DAY = 3600.0, 86400.0


# Of 60,000 simulated windows each, the last column kept the objective.
def of_average(availability: float, repair: float, window: float, objective: float) -> float:
    """Return the chance that a part with this availability and repair time meets an objective over a window."""
    return chance_kept([Failing((1 - availability) / repair, repair)], window, (1 - objective) * window)


@pytest.mark.parametrize(
    ("availability", "repair", "window", "objective", "kept", "simulated"),
    [
        (0.999, HOUR, 30 * DAY, 0.999, 0.688, 0.685),
        (0.999, HOUR, 90 * DAY, 0.999, 0.599, 0.600),
        (0.999, 300, 30 * DAY, 0.999, 0.548, 0.548),
        (0.9995, HOUR, 30 * DAY, 0.999, 0.834, 0.835),
        (0.9999, HOUR, 30 * DAY, 0.999, 0.965, 0.965),
    ],
)
def test_an_average_that_equals_the_objective_breaks_it_often(
    availability: float, repair: float, window: float, objective: float, kept: float, simulated: float
) -> None:
    found = of_average(availability, repair, window, objective)
    assert found == pytest.approx(kept, abs=6e-4)
    assert found == pytest.approx(simulated, abs=5e-3)


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    "kinds",
    [
        [Failing(4 / (30 * DAY), 600), Failing(0.1 / (30 * DAY), 4 * HOUR)],
        [Failing(1 / (30 * DAY), 1800), Failing(0.5 / (30 * DAY), 3600), Failing(20 / (30 * DAY), 30)],
        [Failing(60 / (30 * DAY), 40), Failing(0.02 / (30 * DAY), 20 * HOUR)],
    ],
)
def test_kinds_of_failures_with_different_repairs(kinds: list[Failing]) -> None:
    rng = random.Random(7)
    window = 30 * DAY
    budget = 0.001 * 30 * DAY
    kept = 0
    for _ in range(20_000):
        lost = 0.0
        for kind in kinds:
            at = rng.expovariate(kind.rate)
            while at < window:
                lost += rng.expovariate(1 / kind.cost)
                at += rng.expovariate(kind.rate)
        kept += lost <= budget
    assert chance_kept(kinds, window, budget) == pytest.approx(kept / 20_000, abs=0.01)


def test_both_ways_agree() -> None:
    """Two kinds that are nearly one."""
    one = chance_kept([Failing(2 / (30 * DAY), 1800)], 30 * DAY, 2592)
    two = chance_kept([Failing(1 / (30 * DAY), 1800), Failing(1 / (30 * DAY), 1800.001)], 30 * DAY, 2592)
    assert two == pytest.approx(one, abs=1e-4)


@pytest.mark.parametrize("count", [0.01, 1, 30, 400])
@pytest.mark.parametrize("used", [0.1, 0.9, 1.0, 1.1, 5])
def test_the_series_agrees_with_the_closed_form(count, used):
    """Also where many short failures make the chance fall steeply around the budget."""
    cost = used * 1000 / count
    one = chance_kept([Failing(count / DAY, cost)], DAY, 1000)
    two = chance_kept([Failing(count / 2 / DAY, cost), Failing(count / 2 / DAY, cost * (1 + 1e-9))], DAY, 1000)
    assert two == pytest.approx(one, abs=2e-6)


@pytest.mark.parametrize(("used", "kept"), [(0.9, 1.0), (1.0, 0.5), (1.1, 0.0)])
def test_thousands_of_short_failures_beside_a_rare_long_one(used, kept):
    """The short ones use nearly the same in each window; e^-0.1 of the windows have no long one."""
    kinds = [Failing(10_000 / DAY, used / 10), Failing(0.1 / DAY, 1e9)]
    assert chance_kept(kinds, DAY, 1000) == pytest.approx(kept * 0.904837, abs=3e-3)


def test_ends() -> None:
    assert chance_kept([], DAY, 0) == 1
    assert chance_kept([Failing(1 / DAY, 60)], DAY, 0) == pytest.approx(0.3678794)
    assert of_average(0.5, 1, 30 * DAY, 0.4) == pytest.approx(1, abs=1e-9)
