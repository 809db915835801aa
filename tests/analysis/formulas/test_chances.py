"""Shares of requests in structures with shared parts and circles, against all states of their variables."""

from __future__ import annotations

import itertools
import math
import random

import pytest

from archlint.analysis.formulas import chances
from archlint.analysis.formulas.chances import Chances, Effort
from archlint.analysis.formulas.diagram import Diagram, OverBudget
from archlint.analysis.formulas.requirements import Group


def structure(seed):
    chance = random.Random(seed)
    shares = {f"v{n}": chance.choice((0.0, 0.2, 0.5, 0.7, 0.9, 0.9, 1.0)) for n in range(7)}
    groups = dict.fromkeys(shares, ())
    for node in range(8):
        others = [*shares, *range(0 if seed % 2 else node + 1, 8)]  # every second one has circles
        groups[node] = [Group(tuple(chance.sample(others, chance.randint(1, 3)))) for _ in range(chance.randint(1, 2))]
    return groups, shares


def by_all_states(groups, shares):
    total = dict.fromkeys(groups, 0.0)
    for state in itertools.product((True, False), repeat=len(shares)):
        weight = math.prod(share if up else 1 - share for share, up in zip(shares.values(), state, strict=True))
        works = dict.fromkeys(groups, True) | dict(zip(shares, state, strict=True))
        for node in list(range(8)) * 8 if weight else ():
            works[node] = works[node] and all(any(map(works.get, group.alternatives)) for group in groups[node])
        for node in filter(works.get, groups):
            total[node] += weight
    return total


@pytest.mark.parametrize("seed", range(20))
def test_exact_and_sampled_shares(seed, monkeypatch):
    groups, shares = structure(seed)
    expected = by_all_states(groups, shares)
    exact = Chances(groups.get, shares.get, Effort())
    assert {node: exact.of(node) for node in groups} == pytest.approx(expected)
    assert not exact.is_sampled
    monkeypatch.setattr(chances, "EFFORT", 0)
    monkeypatch.setattr(chances, "FEW", 0)
    sampled = Chances(groups.get, shares.get, Effort())
    assert {node: sampled.of(node) for node in groups} == pytest.approx(expected, abs=0.016)  # four standard errors


def test_a_shared_part_counts_once_however_many_ways_lead_to_it():
    """Of 200 calls that half of the requests make, one is made: so all requests need x, which answers 90%."""
    groups = {"x": (), **dict.fromkeys(range(200), ()), "top": [Group(("x", number)) for number in range(200)]}
    found = Chances(groups.get, {"x": 0.9, **dict.fromkeys(range(200), 0.5)}.get, Effort())
    assert found.of("top") == pytest.approx(0.9, abs=0.01)
    assert found.is_sampled


def test_a_long_chain_is_multiplied():
    groups = {node: [Group((node + 1,)), Group((-node - 1,))] for node in range(3000)}
    found = Chances(lambda node: groups.get(node, ()), lambda node: 0.9999 if node < 0 else None, Effort())
    assert found.of(0) == pytest.approx(0.9999**3000)
    assert not found.is_sampled


def test_steps_that_make_no_node_count_for_the_budget_of_a_diagram():
    """Each of these functions holds where an earlier one does: both together are the earlier one."""
    nested = Diagram(4_000)
    cuts = list(itertools.accumulate(map(nested.variable, range(400, 0, -1)), lambda a, b: nested.any_of((a, b))))
    with pytest.raises(OverBudget):
        [nested.all_of(pair) for pair in itertools.combinations(cuts, 2)]
    assert len(nested) < 1_000
