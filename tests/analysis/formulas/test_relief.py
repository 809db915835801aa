"""Parts and shares that bring a figure below its limit, worked out by hand and by trying each number."""

from __future__ import annotations

import pytest

from archlint.analysis.formulas.relief import parts_needed, share_to_answer


@pytest.mark.parametrize(
    ("load", "limit", "parts"), [(9000, 5600, 2), (12_000, 5600, 3), (5600, 5600, 1), (11_200, 5600, 2), (100, 5600, 1)]
)
def test_parts_are_the_fewest_that_hold_the_load(load: float, limit: float, parts: int) -> None:
    assert parts_needed(load, limit) == parts == next(n for n in range(1, 99) if load / n <= limit)


def test_nothing_is_split_into_parts_that_take_nothing() -> None:
    assert parts_needed(100, 0) is None


@pytest.mark.parametrize(("load", "limit", "share"), [(1000, 700, 0.3), (1000, 250, 0.75), (3000, 700, 0.77)])
def test_the_share_leaves_no_more_than_the_limit(load: float, limit: float, share: float) -> None:
    assert share_to_answer(load, limit) == share
    assert load * (1 - share) <= limit < load * (1 - share + 0.01)


def test_a_cache_helps_neither_where_nothing_is_left_nor_where_there_is_room() -> None:
    assert share_to_answer(1000, 0) is None
    assert share_to_answer(1000, 1000) is None
    assert share_to_answer(0, 10) is None
