"""`compare_without`, and what archlint relies on in `msgspec.Struct`."""

from __future__ import annotations

import copy

import pytest
from msgspec import Struct
from msgspec.structs import replace

from archlint.common.records import compare_without


@compare_without("note")
class Point(Struct, frozen=True):
    x: int
    note: str = ""


class NamedPoint(Point, frozen=True):
    name: str = ""


class Limit(Struct, frozen=True):
    value: int

    def __post_init__(self) -> None:
        if self.value < 0:
            raise ValueError("the limit is negative")


def test_a_field_that_is_not_compared_makes_no_difference() -> None:
    first = Point(1, "a")
    second = Point(1, "b")
    assert (first == second, first != second) == (True, False)
    assert hash(first) == hash(second)


@pytest.mark.parametrize("other", [Point(2), NamedPoint(1), (1,), None])
def test_another_value_or_class_makes_a_difference(other: object) -> None:
    assert (Point(1) == other, Point(1) != other) == (False, True)


def test_a_subclass_compares_the_fields_that_it_adds() -> None:
    assert NamedPoint(1, name="a") != NamedPoint(1, name="b")
    assert len({NamedPoint(1, "a"), NamedPoint(1, "b")}) == 1


def test_a_misspelt_field_is_refused() -> None:
    with pytest.raises(TypeError, match="Limit has no field 'valeu'"):
        compare_without("valeu")(Limit)


def test_a_changed_copy_is_validated_again() -> None:
    with pytest.raises(ValueError, match="negative"):
        replace(Limit(1), value=-1)
    with pytest.raises(ValueError, match="negative"):
        copy.replace(Limit(1), value=-1)
