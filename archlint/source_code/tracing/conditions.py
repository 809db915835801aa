"""Boolean formulas over the tests in code, as binary decision diagrams. Equivalent formulas have the same number."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache

from archlint.source_code.budget import spend

Condition = int
"""`-condition` is its negation."""
ALWAYS = 1
NEVER = -1
_ROWS_PER_STEP = 64
_TESTS_PER_STEP = 8


class Conditions:
    def __init__(self) -> None:
        self._decisions: dict[Condition, tuple[int, Condition, Condition]] = {}
        self._numbers: dict[tuple[int, Condition, Condition], Condition] = {}
        self._conjunctions: dict[tuple[Condition, Condition], Condition] = {}
        self._implications: dict[tuple[Condition, Condition], bool] = {}
        self.tests_in = cache(self._find_tests)

    def test(self, number: int) -> Condition:
        """Return the condition that one test is true. Number later tests higher, which keeps the diagrams small."""
        return self._decision(number, ALWAYS, NEVER)

    def both(self, first: Condition, second: Condition) -> Condition:
        if first in (NEVER, -second) or second == NEVER:
            return NEVER
        if first in (ALWAYS, second):
            return second
        if second == ALWAYS:
            return first
        if (first, second) not in self._conjunctions:
            spend(1)
            test = max(self._decisions[first][0], self._decisions[second][0])
            outcomes = map(self.both, self._outcomes(first, test), self._outcomes(second, test), strict=False)
            self._conjunctions[first, second] = self._decision(test, *outcomes)
        return self._conjunctions[first, second]

    def either(self, first: Condition, second: Condition) -> Condition:
        return -self.both(-first, -second)

    def implies(self, first: Condition, second: Condition) -> bool:
        if first in (NEVER, second) or second == ALWAYS:
            return True
        if first in (ALWAYS, -second) or second == NEVER:
            return False
        if (first, second) not in self._implications:
            spend(1)
            test = max(self._decisions[first][0], self._decisions[second][0])
            outcomes = map(self.implies, self._outcomes(first, test), self._outcomes(second, test), strict=False)
            self._implications[first, second] = all(outcomes)
        return self._implications[first, second]

    def given(self, condition: Condition, known: Condition) -> Condition:
        """Return a simpler condition that is equivalent wherever `known` is true (Coudert and Madre's `restrict`)."""

        @cache
        def restrict(formula: Condition, care: Condition) -> Condition:
            if abs(formula) == ALWAYS or abs(care) == ALWAYS:
                return formula
            if abs(formula) == abs(care):
                return formula // care
            spend(1)
            test, if_true, if_false = self._decisions[formula]
            if self._decisions[care][0] > test:
                return restrict(formula, self.either(*self._decisions[care][1:]))
            care_if_true, care_if_false = self._outcomes(care, test)
            if care_if_true == NEVER:
                return restrict(if_false, care_if_false)
            if care_if_false == NEVER:
                return restrict(if_true, care_if_true)
            return self._decision(test, restrict(if_true, care_if_true), restrict(if_false, care_if_false))

        simpler = restrict(condition, known)
        restrict.cache_clear()  # it refers to itself, and commands run without the collector
        return simpler

    def possible_rows(self, condition: Condition, columns: Mapping[int, int], width: int) -> frozenset[int]:
        """Return the rows of a truth table in which the condition can be true, whatever the other tests say.

        `columns` maps some tests to their bits in a row, of which there are `width`.
        """

        @cache
        def rows(formula: Condition) -> frozenset[int]:
            spend(1 + 2**width // _ROWS_PER_STEP)
            if self.tests_in(formula).isdisjoint(columns):
                return frozenset(() if formula == NEVER else range(2**width))
            test, if_true, if_false = self._decisions[formula]
            if test not in columns:
                return rows(if_true) | rows(if_false)
            bit = 1 << columns[test]
            return frozenset(row for row in range(2**width) if row in rows(if_true if row & bit else if_false))

        possible = rows(condition)
        rows.cache_clear()
        return possible

    def _find_tests(self, condition: Condition) -> frozenset[int]:
        if abs(condition) == ALWAYS:
            return frozenset()
        test, if_true, if_false = self._decisions[condition]
        tests = self.tests_in(abs(if_true)) | self.tests_in(abs(if_false)) | {test}
        spend(1 + len(tests) // _TESTS_PER_STEP)
        return tests

    def _outcomes(self, condition: Condition, test: int) -> tuple[Condition, Condition]:
        first_test, if_true, if_false = self._decisions[condition]
        return (if_true, if_false) if first_test == test else (condition, condition)

    def _decision(self, test: int, if_true: Condition, if_false: Condition) -> Condition:
        if if_true == if_false:
            return if_true
        if (test, if_true, if_false) not in self._numbers:
            number = len(self._numbers) + 2
            for sign in (1, -1):
                decision = test, sign * if_true, sign * if_false
                self._numbers[decision] = sign * number
                self._decisions[sign * number] = decision
        return self._numbers[test, if_true, if_false]
