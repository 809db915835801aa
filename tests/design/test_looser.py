"""A looser or removed constraint never makes the cheapest design more expensive: requirements drawn from seeds."""

from __future__ import annotations

import datetime
import random
from collections.abc import Iterator

import pytest
from msgspec.structs import replace

from archlint.design.capabilities import IN_CODE, MEANS
from archlint.design.offers import Offers
from archlint.design.requirements import External, Requirements
from archlint.design.scoring import Scorer
from archlint.design.search import Search

JUDGE = Scorer(datetime.date(2026, 12, 1), Offers())
FIGURES = {"BoundedStaleness": "(5s)", "FaultTolerance": "(2)"}
CAPABILITIES = [name + FIGURES.get(name, "") for name in (*MEANS, *IN_CODE)]
ADD_SPARES = ["FaultTolerance", "FaultTolerance(2)", "GracefulDegradation", "ElasticCapacity", "HorizontalScale"]
PLACES = ("eu-west-1", "eu-west-1a", "eu-west-1a eu-west-1c", "eu-west-2 eu-west-3", "us-east-1a us-west-2b")
VALUES = {
    "domain": ("payments", "feed", "iot", "saas", "product search"),
    "objective": (0.99, 0.995, 0.999, 0.9995, 0.9999),
    "surge": (2.0, 10.0),
    "growth": (0.02, 0.1),
    "rpo": (0.0, 600.0),
    "rto": (40.0, 300.0, 14400.0),
    "zones": (1, 2, 3),
    "cacheable": (0.5,),
    "request_time": (0.0005, 0.02),
    "regions": [tuple(places.split()) for places in PLACES],
    "externals": ((External("psp", 0.2),),),
}


def drawn(seed: int) -> Requirements:
    """One that has a design. With an odd seed, it promises exactly what that reaches: no slack hides a fault."""
    draw = random.Random(seed)
    while True:
        peak = round(10 ** draw.uniform(0, 5.5))
        stated = {name: draw.choice(values) for name, values in VALUES.items() if draw.random() < 0.4}
        requires = {draw.choice(some): None for some in (CAPABILITIES, ADD_SPARES) if draw.random() < 0.5}
        asked = Requirements(peak=peak, data=peak * 10 ** draw.uniform(7, 9.5), requires=tuple(requires), **stated)
        found = Search(asked, JUDGE).cheapest()
        if found is not None and seed % 2:
            asked = replace(asked, objective=found.score.availability - 1e-7, latency_p99=found.plan.p99 * 1.001)
        if found is not None and Search(asked, JUDGE).is_possible():
            return asked


def looser(asked: Requirements) -> Iterator[tuple[str, Requirements]]:
    """`domain` stays: it says what the load is."""
    yield from ((f"no {name}", asked.without(name)) for name in asked.constraints if name != "domain")
    for name, factor in (
        ("peak", 0.9),
        ("data", 0.8),
        ("growth", 0.5),
        ("surge", 0.7),
        ("latency_p99", 1.05),
        ("zones", 2),
    ):
        if value := getattr(asked, name):
            yield f"{factor} x {name}", replace(asked, **{name: value * factor})
    if asked.objective:
        yield "a lower objective", replace(asked, objective=1 - 1.1 * (1 - asked.objective))


def cost(asked: Requirements) -> float:
    found = Search(asked, JUDGE).cheapest()
    return float("inf") if found is None else found.score.usd


@pytest.mark.tier("ci", one_in=10)
@pytest.mark.parametrize("seed", range(40))
def test_nothing_looser_costs_more(seed: int) -> None:
    asked = drawn(seed)
    before = cost(asked)
    assert [name for name, other in looser(asked) if cost(other) > before + 0.01] == []


@pytest.mark.parametrize("places", [{"zones": 1}, {"regions": ("us-east-1b",)}])
def test_one_zone_is_no_discount(places: dict[str, object]) -> None:
    asked = Requirements(peak=50.0, objective=0.99)
    assert cost(asked) == pytest.approx(cost(replace(asked, **places)))


@pytest.mark.parametrize(("objective", "nodes"), [(0.99, 1), (0.9989, 2)])
def test_a_store_in_one_zone_gets_a_standby_if_the_objective_needs_it(objective: float, nodes: int) -> None:
    asked = Requirements(peak=1000.0, data=8e12, objective=objective, zones=1, stores=("aurora",))
    plan = Search(asked, JUDGE).cheapest().plan
    assert (plan.store.nodes, plan.choice.reads) == (nodes, "store")
