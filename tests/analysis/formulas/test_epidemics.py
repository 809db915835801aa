"""Rounds of gossip until all know, against a simulation and published figures."""

from __future__ import annotations

import random
from statistics import fmean

import pytest

from archlint.analysis.formulas.epidemics import rounds_to_all


def simulated(nodes: int, fan_out: int, seed: int) -> int:
    """Each node that knows tells `fan_out` others, picked at random, in every round."""
    chance = random.Random(seed)
    known = {0}
    rounds = 0
    while len(known) < nodes:
        known |= {chance.randrange(nodes) for _ in range(len(known) * fan_out)}
        rounds += 1
    return rounds


@pytest.mark.parametrize(("nodes", "fan_out"), [(100, 1), (1000, 1), (1000, 3), (300, 2)])
def test_rounds_are_those_of_a_simulation(nodes: int, fan_out: int) -> None:
    mean = fmean(simulated(nodes, fan_out, seed) for seed in range(30))
    assert rounds_to_all(nodes, fan_out) == pytest.approx(mean, abs=1.6)  # the formula leaves out a constant


def test_a_thousand_nodes_need_seventeen_rounds_by_rumour() -> None:
    """Pittel 1987: log2 n + ln n, here 9.97 + 6.91."""
    assert rounds_to_all(1000, 1) == pytest.approx(16.87, abs=0.01)


def test_one_node_knows_already() -> None:
    assert rounds_to_all(1, 3) == 0
