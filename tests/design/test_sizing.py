"""Sizes against an open capacity planner, and by hand."""

from __future__ import annotations

import math

import pytest

from archlint.design.latencies import Delay, request_time, tail_time
from archlint.design.sizing import (
    Demand,
    Spread,
    count_to_survive_loss,
    size_with_leader,
    sizes_without_leader,
    target_utilisation,
)
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.planning.rates import LedRates, led_rates
from archlint.knowledge.planning.sizes import named

KNOWN = Catalogue()
SIZES = ("large", "xlarge", "2xlarge", "4xlarge", "8xlarge", "12xlarge", "16xlarge", "24xlarge")
MACHINES = [named(KNOWN.prices.machines(), f"r8g.{size}")[0] for size in SIZES]
GP3 = 0.08 / 1e9


@pytest.mark.parametrize(
    ("operations", "gib", "year"),
    [(20_000, 100, 21_833), (200_000, 1000, 172_905), (200_000, 10, 131_574), (510_000, 300, 475_960)],
)
def test_cassandra_costs_what_the_planner_of_netflix_says(operations: float, gib: float, year: float) -> None:
    """Within the same order of magnitude: it counts three-year reservations, here are list prices."""
    usual = next(one.usual for one in KNOWN.capacities if one.technology == "cassandra")
    sizes = sizes_without_leader(Demand(operations, 0, gib * 2**30), (usual, usual), MACHINES, Spread(3, 3, 3))
    assert year / 3 < 12 * min(size.usd(GP3) for size in sizes) < 3 * year


def test_free_processors_are_those_of_the_published_formula() -> None:
    """38% of 4 vCPU, 28% of 8, 15% of 32 stay free."""
    assert [round(100 * (1 - target_utilisation(vcpu))) for vcpu in (4, 8, 32)] == [38, 28, 15]


def test_enough_instances_are_left_without_a_zone() -> None:
    cases = ((1, 1), (1, 2), (4, 3), (4.1, 3), (20, 3))
    assert [count_to_survive_loss(needed, groups) for needed, groups in cases] == [1, 2, 6, 9, 30]


def test_a_leader_serves_what_was_measured() -> None:
    """4,700 and 7,500 transactions a second on 4 and 16 vCPU: twice the processors bring 26% more."""
    rates = led_rates(KNOWN.capacities)
    assert [rates.writes(vcpu) for vcpu in (2, 4, 16, 64)] == [2350, 4700, 7500, 7500]
    assert rates.writes(8) == pytest.approx(4700 * (7500 / 4700) ** 0.5)


def test_shards_follow_from_the_leader() -> None:
    """16 vCPU are busy to 80% with 6,000 writes and to 28% with 18,000 reads, and may be to 69%: two shards."""
    rates = LedRates(((4, 4700), (16, 7500)), 4000)
    (machine,) = (price for price in MACHINES if price.vcpu == 16)
    size = size_with_leader(Demand(6000, 18000, 4e12), machine, rates.of(machine), 3)
    assert (size.shards, size.nodes, size.machine and size.machine.item) == (2, 6, "r8g.4xlarge")


def test_delays_add_as_in_the_textbook() -> None:
    """M/M/1 answers in an exponential time of mean 1 / (500 - 250). Two equal delays: half of chi-square(4)."""
    assert request_time(250, 0.002, 1, (), 0.01) == pytest.approx(math.log(100) / 250, rel=1e-3)
    assert tail_time([Delay(1, 1), Delay(1, 1)], 0.01) == pytest.approx(13.277 / 2, rel=1e-3)
