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
    """Return the check whose branch or lookup is on the cited lines. Without lines, return each recognisable check.

    Example: the branch `if seen: return`, or its lookup `seen = cache.get(key)`.
    """
    if cited is None:
        return _recognisable_guards(trace)
    by_branch = check_with(_tests_of_cited_branches(trace, cited), trace)
    if by_branch and by_branch.clarity:
        return [GuardReading(by_branch)]
    tests = _tests_of_cited_lookups(trace, cited) + _tests_of_cited_helper_results(trace, cited)
    if not tests:
        tests = _tests_inside_cited_helpers(trace, cited)
    by_lookup = check_with(tests, trace)
    # The result of an ordinary call is tested too, so a cited lookup must look like one.
    if by_lookup and by_lookup.clarity:
        return [GuardReading(by_lookup)]
    return [GuardReading(by_branch)] if by_branch else []


def _recognisable_guards(trace: CodeTrace) -> list[GuardReading]:
    distinct_tests = dict.fromkeys(tuple(trace.tests_in(branch.condition)) for branch in trace.branches)
    readings = []
    for tests in distinct_tests:
        check = check_with(tests, trace)
        if check and check.clarity:
            readings.append(GuardReading(check))
    return readings


def _tests_of_cited_branches(trace: CodeTrace, cited: Container[CodeLine]) -> list[Term]:
    tests = []
    for branch in trace.branches:
        if _is_any_cited(branch.lines, cited):
            tests += trace.tests_in(branch.condition)
    return tests


def _tests_of_cited_lookups(trace: CodeTrace, cited: Container[CodeLine]) -> list[Term]:
    return [test for test in trace.tests if _is_any_cited(_lines_of_lookup(test, trace), cited)]


def _tests_of_cited_helper_results(trace: CodeTrace, cited: Container[CodeLine]) -> list[Term]:
    """Return the tests that decide whether the result of a helper on a cited line is true."""
    tests = []
    for value, line in trace.helper_results:
        if line in cited:
            result = value.parts[0] if value.kind == "pending" else value
            tests += trace.tests_in(trace.truth(result))
    return tests


def _tests_inside_cited_helpers(trace: CodeTrace, cited: Container[CodeLine]) -> list[Term]:
    """Return the tests in the helpers that the cited lines call, such as one that raises or that runs a block.

    Example: the `if` in the body of `ensure_unpaid`, where `ensure_unpaid(order)` is cited.
    """
    tests = []
    for branch in trace.branches:
        if _is_any_cited(branch.calls, cited):
            tests += trace.tests_in(branch.condition)
    return tests


def _is_any_cited(lines: Sequence[CodeLine], cited: Container[CodeLine]) -> bool:
    return any(line in cited for line in lines)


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
