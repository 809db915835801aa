"""Decision diagrams agree with plain truth tables."""

import random

import pytest

from archlint.source_code.tracing.conditions import Conditions

TESTS = 4
ROWS = frozenset(range(2**TESTS))


@pytest.mark.parametrize("seed", range(10))
def test_random_formulas(seed):
    def rows_of(condition):
        return conditions.possible_rows(condition, {test: test for test in range(TESTS)}, TESTS)

    generator = random.Random(seed)
    conditions = Conditions()
    tables = {conditions.test(test): {row for row in ROWS if row >> test & 1} for test in range(TESTS)}
    for _ in range(40):
        first, second = generator.choices(list(tables), k=2)
        tables[conditions.both(first, -second)] = tables[first] - tables[second]
        tables[conditions.either(first, second)] = tables[first] | tables[second]
        assert conditions.implies(first, second) == (tables[first] <= tables[second])
        assert rows_of(conditions.given(first, second)) & tables[second] == tables[first] & tables[second]
    assert {condition: rows_of(condition) for condition in tables} == tables
    assert len(set(map(frozenset, tables.values()))) == len(tables)
