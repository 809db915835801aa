"""Reads a duplicate check or an atomic claim: it must be able to prevent the write, and its marker must be saved."""

from __future__ import annotations

from collections.abc import Container, Sequence

from archlint.source_code.readers.checks import DuplicateCheck, check_with
from archlint.source_code.readers.guard_edits import GuardEdit
from archlint.source_code.readers.key_uses import gets_any, looked_up_keys
from archlint.source_code.readers.markers import is_claim, lookup_terms, may_write
from archlint.source_code.readers.matching import paired
from archlint.source_code.readers.outcomes import EditOutcome, Standing
from archlint.source_code.tracing.terms import NOTHING, SELF, SETUP, CodeLine, Term
from archlint.source_code.tracing.trace import CodeTrace, Step


def read_guards(trace: CodeTrace, cited: Container[CodeLine] | None) -> list[GuardReading]:
    """Return the check whose branch or lookup is on the cited lines."""
    if cited is None:
        tested = dict.fromkeys(tuple(trace.tests_in(branch.condition)) for branch in trace.branches)
        checks = (check_with(tests, trace) for tests in tested)
        return [GuardReading(check) for check in checks if check and check.clarity]
    branches = [branch for branch in trace.branches if any(line in cited for line in branch.lines)]
    check = check_with([test for branch in branches for test in trace.tests_in(branch.condition)], trace)
    if check and check.clarity:
        return [GuardReading(check)]
    tests = [test for test in trace.tests if any(line in cited for line in _lines_of_lookup(test, trace))]
    for value, line in trace.helper_results:
        if line in cited:
            tests += trace.tests_in(trace.truth(value.parts[0] if value.kind == "pending" else value))
    for branch in () if tests else trace.branches:  # a helper that raises, or that runs a block
        if any(line in cited for line in branch.calls):
            tests += trace.tests_in(branch.condition)
    # The result of an ordinary call is tested too, so a cited lookup must look like one.
    by_lookup = check_with(tests, trace)
    check = by_lookup if by_lookup and by_lookup.clarity else check
    return [GuardReading(check)] if check else []


def _lines_of_lookup(test: Term, trace: CodeTrace) -> list[CodeLine]:
    lookups = [term for term in lookup_terms(test, trace) if SETUP not in term.scopes]
    return trace.lines_of([*lookups, *_argument_terms(lookups)])


def _argument_terms(calls: Sequence[Term]) -> list[Term]:
    """Return the arguments of the calls, and the parts of those that are literals."""

    def parts_of(term: Term) -> Sequence[Term]:
        return () if term.kind in ("call", "member") else term.parts

    return [term for call in calls for argument in call.arguments for term in argument.walk(parts_of)]


class GuardReading:
    why_unproven = "archlint can't follow the check's lookup, or find where its marker is saved"

    def __init__(self, check: DuplicateCheck) -> None:
        self.trace = check.trace
        self.step = check.writes[0]
        self.target = self.step.term.place
        self.place = check.trace.line_testing(check.own_tests) or self.target
        queries = [step.term for step in check.queries]
        self.terms: Sequence[Term] = [*queries, *check.own_tests, *_argument_terms(queries)]
        self.signs: Sequence[str] = [term.name for term in check.lookups if term.name[:1].isalpha()][:1]
        self.keys: Sequence[Term] = looked_up_keys(queries)
        self.is_sent = True
        self.clarity = check.clarity
        self._check = check
        # Without a certain marker that gets the key, any of the writes may be what saves it.
        saving = (*check.markers, *filter(may_write, check.queries))
        is_key_saved = not self.keys or any(gets_any(self.keys, step, self.trace) for step in saving)
        has_marker = is_key_saved and self.check().standing is Standing.HOLDS and not check.has_guessed_markers
        self.compared_steps: Sequence[Step] = [*check.queries, *check.markers, *(check.writes if has_marker else ())]

    def check(self) -> EditOutcome:
        check = self._check
        is_claiming = any(map(may_write, check.queries)) or any(map(is_claim, check.lookups))
        is_unresolved = any(step.owner in (NOTHING, SELF) for step in check.queries if step.term in check.own_tests)
        is_known = (is_claiming or bool(check.markers)) and not is_unresolved
        return EditOutcome(Standing.HOLDS if is_known else Standing.UNKNOWN, None, self.place, [self.place], self.terms)

    def compare(self, head: CodeTrace) -> EditOutcome:
        return GuardEdit(self._check, paired(self.trace, head)).outcome()
