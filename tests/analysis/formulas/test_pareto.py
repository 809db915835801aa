"""The choices that none beats, on designs that another optimiser evaluated, and against the definition."""

from __future__ import annotations

from pathlib import Path

from hypothesis import given
from hypothesis import strategies as st

from archlint.analysis.formulas.pareto import dominates, front

POPULATION = Path(__file__).resolve().parents[3] / "fixtures" / "populations" / "business_reporting.tsv"
ROWS = [
    tuple(map(float, line.split("\t")))
    for line in POPULATION.read_text(encoding="utf-8").splitlines()
    if not line.startswith("#")
]
"""Failure on demand, cost, response time."""


def test_the_published_population() -> None:
    """191 distinct designs; 20 are best in all three measures, 13 in cost and time, 6 in failure and cost."""
    assert len(ROWS) == 200
    assert len(set(ROWS)) == 191
    assert len(front(ROWS, lambda row: row)) == 20
    cost_and_time = sorted(row[1:] for row in front(ROWS, lambda row: row[1:]))
    assert len(cost_and_time) == 13
    assert [(round(cost, 2), round(time, 4)) for cost, time in (cost_and_time[0], cost_and_time[-1])] == [
        (718.71, 4.1018),
        (2417.11, 2.1189),
    ]
    assert len(front(ROWS, lambda row: row[:2])) == 6


points = st.lists(st.tuples(*[st.integers(0, 6)] * 3), max_size=30)


@given(points)
def test_the_front_is_what_the_definition_says(found: list[tuple[int, int, int]]) -> None:
    best = front(found, lambda one: one)
    assert set(best) == {one for one in found if not any(dominates(other, one) for other in found)}
    assert len(best) == len(set(best))
