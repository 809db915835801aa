"""Finds what makes a second attempt skip a write although it has no stable key."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from archlint.source_code.readers.markers import is_claim
from archlint.source_code.retries.attempts import AttemptTracer
from archlint.source_code.retries.failures import is_error_of
from archlint.source_code.retries.payments import is_one_of, provider_of
from archlint.source_code.retries.records import (
    EXISTS,
    UNKNOWN,
    FieldValues,
    constant_of,
    executed_query,
    field_name,
    is_keyed,
    is_looked_up,
    is_query,
    is_set,
    is_sql,
    is_state_value,
    key_field,
    needs_row,
    record_of,
    selected_by,
    tables_of,
)
from archlint.source_code.retries.rules import RetryRule
from archlint.source_code.retries.saved_state import ANSWERS, Answer, SavedState, first_change
from archlint.source_code.retries.saves import FailedAttempt
from archlint.source_code.retries.writes import TracedWrite
from archlint.source_code.tracing.conditions import NEVER
from archlint.source_code.tracing.terms import NOTHING, NULL, Term
from archlint.source_code.tracing.trace import Step
from archlint.source_code.vocabulary import has_part, has_verb, has_word, is_named, plain

_UNIQUE = re.compile(r"(?i)(?<![a-z])unique(?!\w*(?:violation|error))|OneToOne")
_OPPOSITES = {Answer.YES: Answer.NO, Answer.NO: Answer.YES}


def asks_provider(write: TracedWrite, rule: RetryRule, tracer: AttemptTracer) -> bool:
    """Return whether each attempt looks for an earlier payment, or only pays out what is left."""
    provider = write.provider
    if provider is None:
        return False
    trace = tracer.trace

    def is_answer(term: Term) -> bool:
        return rule.covers(term.scopes) and any(provider_of(call, tracer.code) for call in term.chain())

    data = (term for argument in write.step.term.arguments for term in argument.walk())
    if any(is_one_of(term.receiver.name, provider.balances) and is_answer(term) for term in data):
        return True
    tests = *trace.tests_in(write.step.condition), *trace.tests_in(rule.again)
    return any(is_one_of(term.name, provider.lookups) and is_answer(term) for test in tests for term in test.walk())


class _Membership(NamedTuple):
    """A test of whether `subject` is one of the `values`."""

    subject: Term
    values: tuple[Term, ...]


def _membership_in_list(test: Term) -> _Membership | None:
    """Return what a test such as `status.in?([:paid, :sent])` compares, or None for another test."""
    if test.name == "in?" and test.arguments:
        return _Membership(test.receiver, test.arguments[0].parts or test.arguments)
    if test.name not in ("contains", "has") or not is_named("collection", test.receiver.name):
        return None
    items = test.receiver.arguments  # `frozenset({...})`, `Set.of(...)`
    if not items:
        return None
    values = items[0].parts if items[0].kind == "collection" else items
    return _Membership(test.parts[-1], values)


def _is_key_lookup(test: Term) -> bool:
    """Return whether a test is like `seen[key]` or `seen.contains(key)`."""
    return test.kind == "index" or (test.name == "contains" and len(test.parts) == 2)


class NextAttempt:
    """Evaluates the guards of a write with the values that a failed attempt has saved."""

    def __init__(self, failed: FailedAttempt) -> None:
        self._failed = failed
        self._trace = failed.tracer.trace
        self._state = SavedState(failed)
        earlier = self._trace.steps[: failed.write.order]
        self._earlier = [step for step in earlier if failed.rule.covers(step.term.scopes)]

    def reaches_write(self) -> bool | None:
        """Return whether it makes the write again, or None if that depends on a guard that can't be evaluated."""
        conditions = self._trace.conditions
        certain = possible = self._failed.write.condition
        for test in self._trace.tests_in(certain):
            truth = self._trace.truth(test)
            is_repeated = any(self._failed.rule.covers(term.scopes) for term in test.walk())
            answer = self._answer(test) if is_repeated else Answer.SAME
            if answer is Answer.UNKNOWN:
                certain = conditions.both(conditions.given(certain, truth), conditions.given(certain, -truth))
                possible = conditions.either(conditions.given(possible, truth), conditions.given(possible, -truth))
            elif answer is not Answer.SAME:
                certain = conditions.given(certain, truth if answer is Answer.YES else -truth)
                possible = conditions.given(possible, truth if answer is Answer.YES else -truth)
        passes = set(self._guards_without_branch()) if self._state.values else set()
        if Answer.NO in passes or conditions.both(self._failed.path, possible) == NEVER:
            return False
        return None if Answer.UNKNOWN in passes or conditions.both(self._failed.path, certain) == NEVER else True

    def _guards_without_branch(self) -> Iterator[Answer]:
        """Yield whether the attempt gets past each lookup, assertion and insert that may end it."""
        data = {term for argument in self._failed.write.term.arguments for term in argument.walk()}
        owners = (term for saved in self._state.values for term in saved.step.owner.chain())
        for record in data.union(owners).intersection(self._trace.variables):
            if self._failed.is_in_memory(record):
                continue
            is_in_batch = record.kind == "item" and record in data and record.parts[0] is not NOTHING
            if is_in_batch and not any(selected_by(record)):  # code that the trace doesn't show may select it
                yield self._state.may_affect(record)
            elif is_looked_up(record):  # without a row it raises, or returns a null that does
                yield self._state.finds(record)
        yield from (self._state.finds(step.term) for step in self._earlier if needs_row(step.term))
        line_at = self._failed.tracer.code.line_at
        assertions = [step for step in self._earlier if step.is_statement and has_verb("asserts", step.term.name)]
        assertions += (step for step in self._trace.comparisons if line_at(step.term.place).split()[:1] == ["assert"])
        yield from (self._state.may_affect(step.term) for step in assertions)
        if any(map(self._may_be_unique, self._inserts_among(self._earlier))):
            yield Answer.UNKNOWN

    def _answer(self, test: Term) -> Answer:
        """Return the result of a test in the next attempt."""
        if test.kind == "raises":
            return self._raises(test)
        if self._is_returned_error(test):
            return self._returns_error(test)
        membership = self._membership_of(test)
        if membership is not None:
            return self._is_among(membership.subject, membership.values)
        if _is_key_lookup(test):
            has_key = self._state.has(test.receiver, is_set(key_field(test.parts[1])))
            return first_change([has_key, self._state.may_affect(test)])
        return self._is_true(test)

    def _membership_of(self, test: Term) -> _Membership | None:
        """Return what a test such as `order.status == "paid"` compares, or None for another test."""
        if test.name == "==" and len(test.parts) == 2:
            # A constant may be on either side.
            subject, value = sorted(test.parts, key=lambda part: constant_of(part) is not None)
            return _Membership(subject, (value,))
        is_compared_with_one = "1" in self._trace.compared_with.get(test, ())
        if is_compared_with_one and has_word("state", test.name):  # in `order.status == 1`, 1 isn't just true
            return _Membership(test, (Term("number", "1"),))
        return _membership_in_list(test)

    def _is_among(self, subject: Term, values: tuple[Term, ...]) -> Answer:
        if subject.kind == "member" and is_named("same enum", subject.name):
            subject = subject.receiver
        if subject.kind in ("member", "name"):
            return self._state.has(record_of(subject, self._trace), FieldValues(field_name(subject.name), values))
        if is_keyed(subject):
            return self._state.has(subject, FieldValues(key_field(subject.arguments[0]), values))
        # A variable may be named after the column that it was read from.
        columns = (field_name(name) for name, _ in self._trace.variables.get(subject, ()))
        is_saved = any(self._state.has(NOTHING, FieldValues(name, values)) is not Answer.SAME for name in columns)
        return Answer.UNKNOWN if is_saved else self._state.may_affect(subject)

    def _is_true(self, test: Term) -> Answer:
        query = self._query_behind(test)
        was_false = self._trace.conditions.implies(self._failed.path, -self._trace.truth(test))
        if is_claim(query) and (is_keyed(query) or not any(selected_by(query))):
            return self._claims_again(query, was_false=was_false)
        if has_verb("claims", query.name) and not is_state_value(query.name):
            is_released = any(saved.value is NULL for saved in self._state.values[-1:])
            return Answer.SAME if is_released else Answer.UNKNOWN
        tables = (tables_of(insert.term, self._trace) for insert in self._inserts_among(self._earlier))
        is_association = test.kind == "member" and tables_of(test, self._trace) in tables  # `order.payments`
        if is_query(query) or is_association:
            return self._state.finds(query)
        if test.kind in ("member", "name") or (test.kind == "call" and not test.arguments):
            return self._state.is_true(test, was_false=was_false)
        return self._state.may_affect(test)

    def _query_behind(self, test: Term) -> Term:
        """Return the call whose rows a test counts, or else the test.

        Example: the `updateMany(...)` of `updateMany(...).count`.
        """
        query = test
        while query.receiver is not NOTHING and (query.name.isdecimal() or is_named("result", query.name)):
            if query.arguments:
                break
            query = query.receiver
        if executed := executed_query(query):
            return executed
        # A cursor has the result of its last statement.
        calls = (step.term for step in reversed(self._earlier) if step.term.place <= test.place)
        return next((call for call in calls if is_sql(call) and call.receiver.identity == query.identity), query)

    def _claims_again(self, claim: Term, *, was_false: bool) -> Answer:
        """Return the next result of a call such as `SET NX`, which is the opposite while its marker lasts."""
        own = next((saved for saved in self._state.values if saved.step.term is claim), None)
        if own is None or self._state.has(claim, is_set(own.field)) is Answer.NO:
            return Answer.SAME
        may_expire = any(has_word("expiry", option.label) for option in claim.walk())
        return ANSWERS[None if may_expire or own.value is UNKNOWN else was_false]

    # Errors

    def _is_returned_error(self, test: Term) -> bool:
        """Return whether a test is about an error that is returned, as in Go's `err != nil`."""
        return any(is_error_of(term, test, self._trace) for term in test.chain()) or has_word("error", test.name)

    def _returns_error(self, test: Term) -> Answer:
        """Return YES if the error comes from an insert that now meets its own row, and the code expects that."""
        sources = [step for step in self._earlier if step.term in test.walk()]
        if self._inserts_among(sources) and self._handles_duplicates():
            return Answer.YES
        return Answer.SAME

    def _raises(self, handler: Term) -> Answer:
        tried = [step for step in self._trace.tried[handler] if step in self._earlier]
        if has_word("not found", handler.name):
            found = first_change(self._state.finds(step.term) for step in tried if has_verb("reads", step.term.name))
            return _OPPOSITES.get(found, found)
        is_named_so = has_word("duplicate key", handler.name) or is_named("duplicate key", handler.name)
        is_for_duplicates = is_named_so if handler.name else self._handles_duplicates()
        # A session only inserts its new rows when it is saved.
        inserting = self._earlier if any(has_word("whole session", step.term.name) for step in tried) else tried
        return Answer.YES if is_for_duplicates and self._inserts_among(inserting) else Answer.SAME

    def _inserts_among(self, steps: Sequence[Step]) -> list[Step]:
        """Return the steps whose new rows are still there."""
        inserts = (saved.step for saved in self._state.values if saved.field == EXISTS and saved.step in steps)
        return [step for step in inserts if self._state.has(step.term, is_set(EXISTS)) is not Answer.NO]

    def _handles_duplicates(self) -> bool:
        return any(has_word("duplicate key", term.name) for test in self._trace.tests for term in test.walk())

    def _may_be_unique(self, insert: Step) -> bool:
        """Return whether a file that names an insert's table declares one of its fields as unique."""
        code = self._failed.tracer.code
        fields = [plain(saved.field).removesuffix("id") for saved in self._state.values if saved.step is insert]
        tables = () if has_part("claim", insert.term.name) else tables_of(insert.term, self._trace)
        texts = (code.read(path) for path in sorted({*code.having("nique"), *code.having("OneToOne")}))
        for text in texts:
            if any(table in text.lower().replace("_", "") for table in tables):
                constraints = [plain(line) for line in text.split("\n") if _UNIQUE.search(line)]
                if any(field in constraint for constraint in constraints for field in fields if field):
                    return True
        return False
