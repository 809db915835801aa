"""A duplicate check in one trace: its tests, its lookups, its markers and the writes that it can prevent."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cached_property

from archlint.source_code.budget import spend
from archlint.source_code.readers.effects import effects_in
from archlint.source_code.readers.markers import (
    commits,
    is_claim,
    is_failure,
    lookup_terms,
    markers_of,
    may_write,
    meaning_of,
)
from archlint.source_code.tracing.terms import SETUP, Term
from archlint.source_code.tracing.trace import CodeTrace, Step, is_error
from archlint.source_code.vocabulary import has_verb, has_word

_MAX_TESTS = 8
"""A check's truth table has a row for each combination of its tests."""
_TESTS_PER_STEP = 20
_MARKER, _OTHER_CALL, _WRITE = 1, 10, 100
# How much a test looks like a duplicate check.
_ANY_CONDITION = 0
_POSSIBLE_CHECK = 1
_CHECK_WITH_MARKER = 2
_NAMED_CHECK = 3
_ATOMIC_CLAIM = 4


def possible_results(step: Step, trace: CodeTrace, tests: Sequence[Term]) -> frozenset[int]:
    """Return the rows of the tests' truth table in which a step can happen. They may be from another revision."""
    spend(len(trace.tests) // _TESTS_PER_STEP)
    bits = {meaning_of(test): bit for bit, test in enumerate(tests)}
    columns = {number: bits[meaning_of(test)] for number, test in enumerate(trace.tests) if meaning_of(test) in bits}
    return trace.conditions.possible_rows(step.condition, columns, len(tests))


def check_with(tests: Sequence[Term], trace: CodeTrace) -> DuplicateCheck | None:
    """Return the check that these tests make, or None if they protect no write."""
    tests = list({meaning_of(test): test for test in tests}.values())
    checks = []
    for chosen in ([test for test in tests if not is_failure(test, trace)], tests):
        if 0 < len(chosen) <= _MAX_TESTS:
            checks.append(DuplicateCheck(trace, chosen))
            if checks[-1].has_likely_write:
                return checks[-1]
    # If no call behind it looks like a write, only its own form shows that it is a duplicate check.
    return next((check for check in checks if check.writes and check.clarity >= _CHECK_WITH_MARKER), None)


class DuplicateCheck:
    """`queries` are the steps among the `lookups`. `tests` include those under which the check is skipped."""

    def __init__(self, trace: CodeTrace, tests: Sequence[Term]) -> None:
        spend(len(trace.steps) + len(trace.tests))
        self.trace = trace
        self.own_tests = tests
        self.lookups = [term for test in tests for term in lookup_terms(test, trace)]
        self.queries = [step for step in trace.steps if step.term in self.lookups and SETUP not in step.term.scopes]
        self.markers = markers_of(self.lookups, trace)
        meanings = {meaning_of(test) for test in tests}
        self._numbers = {number for number, test in enumerate(trace.tests) if meaning_of(test) in meanings}
        effects = self._depending(effects_in(trace))
        self._dependent = [step for step in effects if may_write(step) and step not in trace.elided] or effects
        self.tests = list({meaning_of(test): test for test in (*tests, *self._enclosing_tests())}.values())

    def _depending(self, steps: Sequence[Step]) -> list[Step]:
        tests_in = self.trace.conditions.tests_in
        return [step for step in steps if self._numbers & tests_in(step.condition) and step not in self.queries]

    def _enclosing_tests(self) -> list[Term]:
        """Return the other tests that let the main write go ahead, such as the first in `if key and seen(key)`."""
        write = max(self._dependent, key=self.weight, default=None)
        if write is None or len(possible_results(write, self.trace, self.own_tests)) < 2 ** len(self.own_tests):
            return []
        conditions = self.trace.conditions
        tests = []
        for test in map(conditions.test, sorted(self._numbers)):
            if_true = conditions.given(write.condition, test)
            if_false = conditions.given(write.condition, -test)
            tests += self.trace.tests_in(conditions.given(if_true, if_false))
            tests += self.trace.tests_in(conditions.given(if_false, if_true))
        return tests

    @cached_property
    def has_guessed_markers(self) -> bool:
        return bool(self.markers) and not markers_of(self.lookups, self.trace, may_guess=False)

    def is_guessed_write(self, step: Step) -> bool:
        """Return whether nothing but its place behind the check suggests that a step writes."""
        return self.weight(step) == _OTHER_CALL

    def weight(self, step: Step) -> int:
        """Return how likely a step is to be the write that the check is for."""
        if step in self.markers or any(commits(step, marker) for marker in self.markers):
            return _MARKER
        has_data = any(term.kind == "input" and SETUP not in term.scopes for term in step.term.walk())
        if has_verb("reports", step.term.name) and not has_data:  # `counter.increment("paid")` may be a metric
            return _OTHER_CALL
        return _WRITE if has_verb("writes", step.term.name) or step.term.name == "fetch" else _OTHER_CALL

    @cached_property
    def writes(self) -> list[Step]:
        """Return the writes on the side that does the work, the likeliest first. The other side may only audit."""
        sides: dict[frozenset[int], list[Step]] = {}
        for step in self._dependent if len(self.tests) <= _MAX_TESTS else ():
            rows = possible_results(step, self.trace, self.tests)
            if len(rows) < 2 ** len(self.tests):
                sides.setdefault(rows, []).append(step)

        def rank(rows: frozenset[int]) -> tuple[bool, int, int]:
            has_marker = any(step in self.markers for step in sides[rows])
            return has_marker, sum(map(self.weight, sides[rows])), sides[rows][-1].order

        main = max(sides, key=rank, default=frozenset())
        writes = [step for rows, steps in sides.items() if rows & main for step in steps]
        return sorted(writes, key=lambda step: -self.weight(step))

    @property
    def has_likely_write(self) -> bool:
        return any(may_write(write) and write not in self.trace.elided for write in self.writes)

    @cached_property
    def guarded_effects(self) -> list[Step]:
        """Return each call on the side of the main write that isn't known to have no effect."""
        protected = possible_results(self.writes[0], self.trace, self.tests)
        calls = (step for step in effects_in(self.trace) if step not in self.queries)
        return [step for step in calls if possible_results(step, self.trace, self.tests) <= protected]

    @cached_property
    def clarity(self) -> int:
        """Return how much it looks like a duplicate check, from 0 for any condition to 4 for an atomic claim."""
        return max(map(self.clarity_of, self.own_tests))

    def clarity_of(self, test: Term) -> int:
        """Return how much one test looks like a duplicate check."""
        lookups = lookup_terms(test, self.trace)
        calls = [term for term in lookups if term.kind == "call"]
        if self._is_result_of_claim(test, calls):
            return _ATOMIC_CLAIM
        if self._is_named_for_duplicates(lookups):
            return _NAMED_CHECK
        if test.kind == "raises" or any(map(is_claim, calls)):
            return _POSSIBLE_CHECK if any(map(_may_reject_duplicate, calls)) else _ANY_CONDITION
        if not self._looks_for_marker(test, lookups, calls):
            return _ANY_CONDITION
        if self._may_be_null_check(test):
            return _POSSIBLE_CHECK
        return _CHECK_WITH_MARKER

    def _is_result_of_claim(self, test: Term, calls: Sequence[Term]) -> bool:
        """Return whether a test is on what a claim returns, other than its error.

        Example: `if not redis.set(key, 1, nx=True): return`.
        """
        return bool(calls) and is_claim(calls[0]) and not is_error(test, self.trace)

    def _is_named_for_duplicates(self, lookups: Sequence[Term]) -> bool:
        """Return whether the name of a lookup, or of a variable that holds it, speaks of duplicates.

        Example: `order.already_paid`, or `seen = cache.get(key)`.
        """
        names = [term.name for term in lookups]
        for term in lookups:
            names += (name for name, _ in self.trace.variables.get(term, ()))
        return any(has_word("duplicate", name) for name in names)

    def _looks_for_marker(self, test: Term, lookups: Sequence[Term], calls: Sequence[Term]) -> bool:
        """Return whether a test reads what the code saves, rather than asks how a call went.

        Example: `if cache.get(key): return`, with a later `cache.set(key, 1)`.
        """
        # `execute` also runs queries.
        is_result_of_write = any(has_verb("writes", call.name) and "exec" not in call.name.lower() for call in calls)
        if is_result_of_write or is_failure(test, self.trace):
            return False
        return bool(markers_of(lookups, self.trace))

    def _may_be_null_check(self, test: Term) -> bool:
        """Return whether the writes only go ahead if a record exists, which is more likely a null check.

        Example: `if not order: return` after `order = orders.find(id)`.
        """
        goes_ahead_if_true = all(possible_results(write, self.trace, [test]) == {1} for write in self.writes)
        return goes_ahead_if_true and test.kind != "operation"


def _may_reject_duplicate(call: Term) -> bool:
    return has_verb("inserts", call.name) or is_claim(call)
