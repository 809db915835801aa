"""Shows cheaply that an edit leaves a value intact, by not following long helpers that the change can't affect.

It never finds a fault. Any doubt leads to the verifier's whole comparison.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Sequence

from archlint.source_code.entries import counterpart
from archlint.source_code.readers.markers import may_write
from archlint.source_code.readers.outcomes import CodeReading, EditOutcome, Standing
from archlint.source_code.self_test import notices_cut
from archlint.source_code.syntax.differences import CodeDifference
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.tracing.terms import LITERALS
from archlint.source_code.tracing.trace import CodeTrace
from archlint.source_code.verifier import CodeQuery, Verifier, first_readings


def intact_uses(
    verifier: Verifier, query: CodeQuery, home: CodeDefinition, *, needs_self_test: bool = True
) -> list[EditOutcome] | None:
    """Return the outcomes for a value in `home` if each holds, or else None. Without lines, all its values count."""
    difference = verifier.difference
    affected = difference.affected_names(home)
    affects_setup = "" in affected
    if not difference.is_local(home) or affects_setup:
        return None

    callers = difference.users_of([home.name], home)
    comparison = _ShallowComparison(verifier, query, callers, affected, needs_self_test=needs_self_test)
    outcomes: list[EditOutcome] = []
    for entry in _affected_callers(callers, affected, difference):
        entry_outcomes = comparison.outcomes_from(entry)
        if entry_outcomes is None:
            return None
        outcomes += entry_outcomes

    if outcomes and all(outcome.standing is Standing.HOLDS for outcome in outcomes):
        return outcomes
    return None


def _affected_callers(
    callers: Sequence[CodeDefinition], affected: set[str], difference: CodeDifference
) -> Iterator[CodeDefinition]:
    """Yield each caller that is edited, or that mentions an affected name other than a caller's."""
    causes = affected - {caller.name for caller in callers}
    for caller in callers:
        if caller in difference.removed or any(map(caller.mentions, causes)):
            yield caller


class _ShallowComparison:
    """Compares a value in both revisions. Of the long helpers, it only follows `callers` and the `affected` names."""

    def __init__(
        self,
        verifier: Verifier,
        query: CodeQuery,
        callers: Sequence[CodeDefinition],
        affected: set[str],
        *,
        needs_self_test: bool,
    ) -> None:
        self._verifier = verifier
        self._query = query
        self._callers = callers
        self._needs_self_test = needs_self_test
        self._visible = verifier.difference.paths | {query.path}
        self._followed = frozenset(affected | {caller.name for caller in callers})

    def outcomes_from(self, entry: CodeDefinition) -> list[EditOutcome] | None:
        """Return the outcomes in the traces that start at one caller, or None if those leave a doubt."""
        verifier = self._verifier
        difference = verifier.difference
        new_entry = counterpart(entry, difference.before, difference.after, ())
        if new_entry is None or new_entry.name != entry.name:
            return None

        base = verifier.trace(entry, difference.before, self._visible, (), self._followed)
        head = verifier.trace(new_entry, difference.after, self._visible, tuple(base.parameters), self._followed)
        readings = self._readings_in(base)
        if not _are_clear(readings):
            return None
        if self._may_affect_untraced_code(entry, base, head):
            return None
        if self._fails_self_test(readings):
            return None
        return [verifier.outcome_of(reading, head) for reading in readings]

    def _readings_in(self, base: CodeTrace) -> Sequence[CodeReading]:
        query = self._query
        if query.lines:
            return first_readings(query.readers, base, query.cited)
        return query.readers[0](base, None)

    def _may_affect_untraced_code(self, entry: CodeDefinition, base: CodeTrace, head: CodeTrace) -> bool:
        """Return whether the edit changes something for the skipped helpers, or for the entry's own callers."""
        if _skipped_calls(base) != _skipped_calls(head):
            return True
        has_callers = any(caller is not entry and caller.mentions(entry.name) for caller in self._callers)
        return has_callers and _interface(base) != _interface(head)

    def _fails_self_test(self, readings: Sequence[CodeReading]) -> bool:
        if not self._needs_self_test or not self._query.lines:
            return False
        return not notices_cut(readings, self._query, self._verifier, self._visible, self._followed)


def _are_clear(readings: Sequence[CodeReading]) -> bool:
    """Return whether there are readings, and each reaches a call and is recognisable as its kind of value."""
    return bool(readings) and all(reading.is_sent and reading.clarity for reading in readings)


def _skipped_calls(trace: CodeTrace) -> list[Hashable]:
    """Return how and when the helpers that weren't followed are called."""
    calls: list[Hashable] = []
    for step in trace.steps:
        if step.term.name in trace.skipped:
            # The readers compare the conditions of writes themselves.
            tests = [] if may_write(step) else trace.tests_in(step.condition)
            calls.append(tuple(term.spelling for term in (step.term, *step.term.scopes, *tests)))
    return calls


def _interface(trace: CodeTrace) -> Hashable:
    """Return what a function's callers depend on: its parameters, its result and how it leaves."""
    exits = tuple(node.name for node in trace.entry.node.walk() if node.kind == "exit")
    results = tuple(term.name for term in trace.result.walk() if term.kind in LITERALS)
    return tuple(trace.parameters), trace.result.spelling, results, exits
