"""Shows cheaply that an edit leaves a value intact, by not following long helpers that the change can't affect.

It never finds a fault. Any doubt leads to the verifier's whole comparison.
"""

from __future__ import annotations

from collections.abc import Hashable

from archlint.source_code.entries import counterpart
from archlint.source_code.readers.markers import may_write
from archlint.source_code.readers.outcomes import EditOutcome, Standing
from archlint.source_code.self_test import notices_cut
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
    if not difference.is_local(home) or "" in affected:
        return None
    callers = difference.users_of([home.name], home)
    followed = frozenset({*affected, *(caller.name for caller in callers)})
    causes = affected - {caller.name for caller in callers}
    visible = difference.paths | {query.path}
    outcomes = []
    for entry in (caller for caller in callers if caller in difference.removed or any(map(caller.mentions, causes))):
        new_entry = counterpart(entry, difference.before, difference.after, ())
        if new_entry is None or new_entry.name != entry.name:
            return None
        base = verifier.trace(entry, difference.before, visible, (), followed)
        head = verifier.trace(new_entry, difference.after, visible, tuple(base.parameters), followed)
        readings = first_readings(query.readers, base, query.cited) if query.lines else query.readers[0](base, None)
        if not readings or not all(reading.is_sent and reading.clarity for reading in readings):
            return None
        has_callers = any(caller is not entry and caller.mentions(entry.name) for caller in callers)
        if _skipped_calls(base) != _skipped_calls(head) or (has_callers and _interface(base) != _interface(head)):
            return None
        if needs_self_test and query.lines and not notices_cut(readings, query, verifier, visible, followed):
            return None
        outcomes += [verifier.outcome_of(reading, head) for reading in readings]
    return outcomes if outcomes and all(outcome.standing is Standing.HOLDS for outcome in outcomes) else None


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
