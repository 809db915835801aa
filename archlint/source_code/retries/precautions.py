"""Finds what makes a second attempt skip a write although it has no stable key."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cache

from archlint.source_code.readers.markers import is_claim, is_insert
from archlint.source_code.readers.stability import changing_terms
from archlint.source_code.retries.attempts import AttemptTracer
from archlint.source_code.retries.failures import AttemptFailure, is_error_of
from archlint.source_code.retries.payments import is_one_of, provider_of
from archlint.source_code.retries.records import (
    ANY_STATE,
    EXISTS,
    STATE,
    UNKNOWN,
    FieldValues,
    constant_of,
    field_name,
    is_keyed,
    is_sql,
    is_state_value,
    is_update,
    key_field,
    receivers_of,
    selected_by,
    tables_of,
)
from archlint.source_code.retries.rules import RetryRule
from archlint.source_code.retries.saves import FailedAttempt, SavedValue
from archlint.source_code.retries.writes import TracedWrite
from archlint.source_code.tracing.conditions import ALWAYS, NEVER, Condition
from archlint.source_code.tracing.terms import LITERALS, NOTHING, NULL, SELF, Term
from archlint.source_code.tracing.trace import Step
from archlint.source_code.vocabulary import has_part, has_verb, has_word, is_named, plain

Bounds = tuple[Condition, Condition]
"""The conditions under which a test is certainly true in the next attempt, and under which it may be."""
_EITHER = NEVER, ALWAYS
_BOUNDS = {True: (ALWAYS, ALWAYS), False: (NEVER, NEVER), None: _EITHER}


def asks_provider(write: TracedWrite, rule: RetryRule, tracer: AttemptTracer) -> bool:
    """Return whether each attempt looks for an earlier payment, or only pays out what is left."""
    provider = write.provider
    if provider is None:
        return False
    trace = tracer.trace

    def is_answer(term: Term) -> bool:
        return rule.covers(term.scopes) and any(provider_of(call, tracer.code) for call in term.chain())

    data = (term for argument in write.step.term.arguments for term in argument.walk())
    if any(is_one_of(part.name, provider.balances) and is_answer(term) for term in data for part in term.chain()):
        return True
    tests = *trace.tests_in(write.step.condition), *trace.tests_in(rule.again)
    return any(is_one_of(term.name, provider.lookups) and is_answer(term) for test in tests for term in test.walk())


class NextAttempt:
    """Evaluates the guards of a write with the values that a failed attempt has saved."""

    def __init__(self, write: Step, failure: AttemptFailure, rule: RetryRule, tracer: AttemptTracer) -> None:
        self._write = write
        self._path = failure.condition
        self._rule = rule
        self._code = tracer.code
        self._trace = tracer.trace
        self._conditions = tracer.trace.conditions
        self._failed = FailedAttempt(write, failure, rule, tracer)
        self._saved = list(self._failed.saved_values())
        self._earlier = [step for step in tracer.trace.steps[: write.order] if rule.covers(step.term.scopes)]
        self._tables = cache(lambda term: tables_of(term, tracer.trace))

    def repeats_write(self) -> bool | None:
        """Return whether the next attempt can reach the write, or None if a guard can't be evaluated."""
        certain, possible = self._write_condition()
        for surely_passes, may_pass in self._implicit_guards():
            certain = self._conditions.both(certain, surely_passes)
            possible = self._conditions.both(possible, may_pass)
        if self._conditions.both(self._path, certain) != NEVER:
            return True
        return False if self._conditions.both(self._path, possible) == NEVER else None

    def _write_condition(self) -> Bounds:
        """Return the write's condition, in which each test has its next result."""
        both = self._conditions.both
        either = self._conditions.either
        results = {}
        for test in self._trace.tests_in(self._write.condition):
            truth = self._trace.truth(test)
            is_repeated = any(self._rule.covers(term.scopes) for term in test.walk())
            if is_repeated and (result := self._result_of(test, truth)) != (truth, truth):
                results[truth] = result

        def substituted(condition: Condition, tests: Sequence[Condition]) -> Bounds:
            if not tests or abs(condition) == ALWAYS:
                return condition, condition
            surely, maybe = results[tests[0]]
            if_true = substituted(self._conditions.given(condition, tests[0]), tests[1:])
            if_false = substituted(self._conditions.given(condition, -tests[0]), tests[1:])
            certain = both(either(-maybe, if_true[0]), either(surely, if_false[0]))
            return certain, either(both(maybe, if_true[1]), both(-surely, if_false[1]))

        return substituted(self._write.condition, list(results))

    def _implicit_guards(self) -> Iterator[Bounds]:
        """Yield when the attempt gets past each step that can end it without a branch."""
        used = {*self._write.term.walk(), *(term for saved in self._saved for term in saved.step.owner.chain())}
        for record in self._trace.variables:
            # A lookup that finds nothing raises, or returns a null that does. A loop over it has no items.
            is_loaded = record.kind in ("call", "member", "item") and not self._failed.is_in_memory(record)
            if is_loaded and record in used and not is_named("filter", record.name):
                is_opaque = record.kind == "item" and not any(selected_by(record))
                yield self._unless_changed(record, ALWAYS) if is_opaque else self._still_found(record, ALWAYS)
        for step in self._earlier:
            if step.is_statement and has_verb("asserts", step.term.name):
                yield self._unless_changed(step.term, ALWAYS)
        tested = {test for branch in self._trace.branches for test in self._trace.tests_in(branch.condition)}
        for comparison in self._trace.comparisons:  # as in Python's `assert`
            is_earlier = comparison.order <= self._write.order and self._rule.covers(comparison.term.scopes)
            is_in_query = any(comparison.term in step.term.walk() for step in self._earlier)
            if (
                is_earlier
                and not is_in_query
                and tested.isdisjoint(self._trace.tests_in(self._trace.truth(comparison.term)))
            ):
                yield self._unless_changed(comparison.term, ALWAYS)
        for saved in self._saved:
            if saved.field == EXISTS and saved.step in self._earlier and self._may_be_unique(saved.step):
                yield -saved.condition, ALWAYS

    # Tests

    def _result_of(self, test: Term, before: Condition) -> Bounds:
        if test.kind == "raises":
            return self._raised(test, before)
        if any(is_error_of(term, test, self._trace) for term in test.chain()) or has_word("error", test.name):
            failing = [step for step in self._earlier if step.term in test.walk()]
            return self._is_duplicate(failing, before) if self._handles_duplicates() else (before, before)
        if test.name == "==" and test.kind == "operation":
            subject, other = sorted(test.parts, key=lambda part: constant_of(part) is not None)
            return self._compared(subject, (other,), before)
        if test.kind == "operation":
            return _widest([self._compared(part, (UNKNOWN,), before) for part in test.parts], before)
        if test.name == "contains" and test.receiver.kind == "name" and constant_of(test.receiver) is None:
            return self._after(test.receiver, FieldValues(key_field(test.parts[1]), (NULL,), True), before)
        return self._truth_of(test, before)

    def _compared(self, subject: Term, values: tuple[Term, ...], before: Condition) -> Bounds:
        if subject.kind == "member" and is_named("same enum", subject.name):
            subject = subject.receiver
        if subject.kind in ("member", "name"):
            return self._after(subject.receiver, FieldValues(field_name(subject.name), values), before)
        if is_keyed(subject):
            return self._after(subject, FieldValues(key_field(subject.arguments[0]), values), before)
        return self._unless_changed(subject, before)

    def _truth_of(self, test: Term, before: Condition) -> Bounds:
        query = self._query_behind(test)
        if is_claim(query) and not any(selected_by(query)) or (is_keyed(query) and not has_verb("reads", query.name)):
            return self._claimed_again(query, before)
        if test.kind == "index":
            return self._after(test.receiver, FieldValues(key_field(test.parts[1]), (NULL,), True), before)
        if has_verb("claims", query.name) and not is_state_value(query.name):
            return _EITHER
        is_query = any(has_verb(kind, query.name) for kind in ("looks up", "loads", "fetches", "writes"))
        is_query = is_query or is_update(query)
        is_query = is_query and query.receiver not in (NOTHING, SELF) and not query.name.endswith("?")
        if is_sql(query) or is_keyed(query) or (query.kind == "call" and is_query) or is_named("result", query.name):
            return self._still_found(query, before)
        if test.kind == "member" and any(
            self._tables(saved.step.term) == self._tables(test) for saved in self._inserts()
        ):
            return self._still_found(test, before)  # an association, such as `order.payments`
        if test.kind in ("member", "name"):
            return self._after(test.receiver, FieldValues(field_name(test.name), (NULL,), True), before, test.name)
        return self._unless_changed(test, before)

    def _query_behind(self, test: Term) -> Term:
        """Return the call whose rows a test counts, or else the test."""
        query = test
        while query.receiver is not NOTHING and (query.name.isdecimal() or is_named("result", query.name)):
            if query.kind == "call" and query.arguments:
                return query
            query = query.receiver
        if has_verb("executes", query.name) and query.arguments and query.arguments[0].kind == "call":
            return query.arguments[0]
        # A cursor has the result of its last statement.
        statements = (step.term for step in reversed(self._earlier) if step.term.place <= test.place)
        on_cursor = (call for call in statements if is_sql(call) and call.receiver.identity == query.identity)
        return next(on_cursor, query)

    def _claimed_again(self, claim: Term, before: Condition) -> Bounds:
        """Return the next result of a call such as `SET NX`, which is the opposite unless its marker is gone."""
        own = [saved for saved in self._saved if saved.step.term is claim][:1]
        changes = [saved for saved in self._saves_in(claim) if own and saved.field == own[0].field]
        is_short_lived = any(has_word("expiry", argument.label) for argument in claim.walk())
        bounds = before, before
        for saved in changes:
            result = _EITHER if is_short_lived or saved.value is UNKNOWN else (-before, -before)
            bounds = self._chosen(saved.condition, (before, before) if saved.value is NULL else result, bounds)
        return bounds

    def _raised(self, handler: Term, before: Condition) -> Bounds:
        tried = [step for step in self._trace.tried[handler] if step in self._earlier]
        if has_word("not found", handler.name):
            lookups = (self._still_found(step.term, -before) for step in tried if has_verb("reads", step.term.name))
            surely_found, maybe_found = _widest(list(lookups), -before)
            return -maybe_found, -surely_found
        is_for_duplicates = has_word("duplicate key", handler.name) or (not handler.name and self._handles_duplicates())
        return self._is_duplicate(tried, before) if is_for_duplicates else (before, before)

    def _inserts(self) -> list[SavedValue]:
        return [saved for saved in self._saved if saved.field == EXISTS and saved.value is not NULL]

    def _is_duplicate(self, steps: Sequence[Step], before: Condition) -> Bounds:
        """Return whether these steps fail next time, because one of them inserts a row that is still there."""
        inserts = (saved.step for saved in self._saved if saved.field == EXISTS and saved.step in steps)
        exists = FieldValues(EXISTS, (NULL,), is_negated=True)
        results = [self._after(insert.term, exists, NEVER) for insert in inserts]
        return _widest([result for result in results if result != (NEVER, NEVER)], before)

    def _handles_duplicates(self) -> bool:
        return any(has_word("duplicate key", term.name) for test in self._trace.tests for term in test.walk())

    def _may_be_unique(self, insert: Step) -> bool:
        """Return whether the application declares a unique constraint that an insert may break."""
        exists = FieldValues(EXISTS, (NULL,), is_negated=True)
        if has_part("claim", insert.term.name) or self._after(insert.term, exists, NEVER) == (NEVER, NEVER):
            return False
        fields = [plain(saved.field) for saved in self._saved if saved.step is insert and saved.field != EXISTS]
        paths = {path for word in ("nique", "OneToOne") for path in self._code.having(word)}
        texts = (self._code.read(path).lower().replace("_", "") for path in sorted(paths))
        texts = (text for text in texts if any(table in text for table in self._tables(insert.term)))
        lines = (line for text in texts for line in text.split("\n") if "unique" in line or "onetoone" in line)
        return any(field.removesuffix("id") in line for line in lines for field in fields if "findunique" not in line)

    # Saved values

    def _still_found(self, query: Term, before: Condition) -> Bounds:
        """Return whether a query finds a row, or changes one, in the next attempt."""
        filters = list(selected_by(query))
        exists = self._after(query, FieldValues(EXISTS, (NULL,), is_negated=True), before)
        inserts = [saved.step for saved in self._saves_in(query) if saved.field == EXISTS and saved.value is not NULL]
        surely, maybe = exists
        for selection in filters:
            result = self._after(query, selection, before)
            if result == (before, before):
                # A new row may or may not have a value that its insert doesn't name.
                is_open = bool(inserts) and all(map(constant_of, selection.values))
                surely = self._conditions.both(surely, before) if is_open else surely
            elif inserts or selection.field.startswith("<") and selection.field != STATE:
                surely, maybe = result if not inserts else map(self._conditions.both, (surely, maybe), result)
            else:
                surely, maybe = map(self._conditions.both, (surely, maybe), result)
        return surely, maybe

    def _unless_changed(self, term: Term, before: Condition) -> Bounds:
        """Return the result of unknown code, which may change if it gets a record or an ID that is saved."""
        operands = [part for part in term.walk(_operands) if part.kind not in LITERALS]
        given = {part.identity for part in operands}
        for saved in self._saved:
            subjects = saved.step.owner, *saved.step.term.arguments
            is_state = saved.field.startswith("<") or _may_be_marker(saved.field) or constant_of(saved.value)
            if is_state and any(subject.identity in given for subject in subjects):
                return self._chosen(saved.condition, _EITHER, (before, before))
        fields = (part for part in operands if part.kind == "member")
        return _widest([self._compared(field, (UNKNOWN,), before) for field in fields], before)

    def _after(self, record: Term, asked: FieldValues, before: Condition, predicate: str = "") -> Bounds:
        """Return whether a record has the `asked` values after all saves. `predicate` is the name that asks."""
        bounds = before, before
        for saved in self._saves_in(record):
            is_stale = self._failed.is_in_memory(record) and saved.step.owner.identity != record.identity
            if result := self._result_with(saved, asked, before, predicate):
                bounds = self._chosen(
                    saved.condition, _EITHER if is_stale and record.kind != "call" else result, bounds
                )
        return bounds

    def _result_with(self, saved: SavedValue, asked: FieldValues, before: Condition, predicate: str) -> Bounds | None:
        """Return whether a saved value is one of those that are asked for, or None if it is another field's."""
        fields = saved.field, asked.field
        is_same_state = all(has_word("state", field) for field in fields) and (
            STATE in fields or saved.field.endswith(asked.field)
        )
        if saved.field.removesuffix("_at") == asked.field.removesuffix("_at") or is_same_state:
            results = [self._equals(saved.value, value) for value in asked.values]
            if True not in results and None in results:
                return _EITHER
            return _BOUNDS[any(results) != asked.is_negated]
        is_rule = has_word("rule", predicate) or plain(predicate).endswith(("able", "ible"))
        if saved.field == ANY_STATE:
            return _EITHER if is_rule or predicate.endswith("?") or _may_be_marker(asked.field) else None
        if has_word("state", saved.field) and is_state_value(predicate):
            return self._has_state(saved.value, predicate, before)
        is_question = is_rule or (predicate.endswith("?") and not _may_be_marker(asked.field))
        return _EITHER if is_question and _may_be_marker(saved.field) else None

    def _has_state(self, value: Term, predicate: str, before: Condition) -> Bounds:
        """Return the result of a predicate such as `queued?`, once the record's state has this value."""
        state = constant_of(value)
        definitions = (f"{keyword} {predicate}" for keyword in ("def", "function"))
        if state is None or state.kind == "number" or any(map(self._code.having, definitions)):
            return _EITHER
        if plain(field_name(predicate)).endswith(plain(state.name)) or plain(state.name).endswith(
            field_name(predicate)
        ):
            return ALWAYS, ALWAYS
        # Rails defines a predicate for each value of an enum. Elsewhere it may be a flag, which keeps its value.
        return NEVER, (NEVER if predicate.endswith("?") else before)

    def _equals(self, saved: Term, asked: Term) -> bool | None:
        """Return whether a saved value equals the one that a guard asks for, or None if that isn't known."""
        left = constant_of(saved)
        right = constant_of(asked)
        if asked.kind == "constant":  # the trace treats null, false and 0 alike
            is_set = self._is_set(saved)
            return None if is_set is None else is_set == (asked.name == "true")
        if left is None or right is None:
            return True if saved is not UNKNOWN and saved.spelling == asked.spelling else None
        if "call" in (left.kind, right.kind):  # `auto()`
            return left is right
        is_equal = plain(left.name) == plain(right.name)
        # Without its definition, a constant may have any value.
        return is_equal if is_equal or (left.kind in LITERALS) == (right.kind in LITERALS) else None

    def _is_set(self, value: Term) -> bool | None:
        if value.kind in (*LITERALS, "template", "new"):
            return self._trace.truth(value) == ALWAYS
        is_made = any(changing_terms(value, self._trace)) or value.name == "+" or is_named("row id", value.name)
        return True if is_made or constant_of(value) else None

    def _saves_in(self, record: Term) -> list[SavedValue]:
        """Return the values that are saved in a record, or in its table."""
        tables = self._tables(record)

        def is_in_record(step: Step) -> bool:
            subject = step.term if step.term.kind == "call" else step.owner
            parts = (part for term in receivers_of(subject) for part in (term, *term.arguments[:1]))
            is_same_object = any(part.identity == record.identity for part in parts) and not is_insert(step.term)
            return is_same_object or not tables or not self._tables(subject) or bool(tables & self._tables(subject))

        return [saved for saved in self._saved if is_in_record(saved.step)]

    def _chosen(self, condition: Condition, if_true: Bounds, if_false: Bounds) -> Bounds:
        both = self._conditions.both
        pairs = zip(if_true, if_false, strict=True)
        surely, maybe = (self._conditions.either(both(condition, new), both(-condition, old)) for new, old in pairs)
        return surely, maybe


def _widest(results: Sequence[Bounds], before: Condition) -> Bounds:
    """Return the first of these results that differs from the one `before`."""
    return next((result for result in results if result != (before, before)), (before, before))


def _operands(term: Term) -> Sequence[Term]:
    """Return what a test hands to unknown code. A field such as `order.total` doesn't hand over its record."""
    return () if term.kind == "member" and not has_word("rule", term.name) else term.parts


def _may_be_marker(field: str) -> bool:
    return has_word("state", field) or is_state_value(field.removesuffix("_at"))
