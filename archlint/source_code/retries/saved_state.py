"""Answers what a guard asks about a record or a query, from the values that a failed attempt has saved."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from enum import Enum, auto
from itertools import chain

from archlint.source_code.readers.markers import is_insert
from archlint.source_code.readers.stability import changing_terms
from archlint.source_code.retries.records import (
    ANY_STATE,
    EXISTS,
    STATE,
    UNKNOWN,
    FieldValues,
    constant_of,
    field_name,
    is_set,
    is_state_field,
    is_state_value,
    may_be_marker,
    record_of,
    selected_by,
    tables_of,
)
from archlint.source_code.retries.saves import FailedAttempt, SavedValue
from archlint.source_code.tracing.conditions import ALWAYS
from archlint.source_code.tracing.terms import LITERALS, NULL, Term
from archlint.source_code.vocabulary import has_word, is_named, plain


class Answer(Enum):
    """A test's result in the next attempt. If nothing that it reads was saved, that is the same as before."""

    SAME = auto()
    YES = auto()
    NO = auto()
    UNKNOWN = auto()


ANSWERS = {True: Answer.YES, False: Answer.NO, None: Answer.UNKNOWN}


def first_change(answers: Iterable[Answer]) -> Answer:
    return next((answer for answer in answers if answer is not Answer.SAME), Answer.SAME)


class SavedState:
    def __init__(self, attempt: FailedAttempt) -> None:
        self._attempt = attempt
        self._trace = attempt.tracer.trace
        self.values = list(attempt.saved_values())

    def saved_in(self, record: Term) -> list[SavedValue]:
        """Return the values that are saved in a record or its table, the latest first."""
        tables = tables_of(record, self._trace)

        def is_in_record(subject: Term) -> bool:
            calls = [term for term in subject.chain() if term.kind == "call" and not is_insert(term)]
            objects = subject, *(part for call in calls for part in call.parts[:2])
            others = tables_of(subject, self._trace)
            is_same_table = not tables or not others or not tables.isdisjoint(others)
            return is_same_table or any(part.identity == record.identity for part in objects)

        return [saved for saved in reversed(self.values) if is_in_record(saved.subject)]

    def has(self, record: Term, asked: FieldValues) -> Answer:
        """Return whether a record has the values that are asked for."""
        return first_change(self._answer(saved, record, asked) for saved in self.saved_in(record))

    def is_true(self, predicate: Term, *, was_false: bool) -> Answer:
        """Return the result of a record's field or method without arguments, such as `paid_at` or `queued?`."""
        name = predicate.name
        asked = is_set(field_name(name))
        record = record_of(predicate, self._trace)
        for saved in self.saved_in(record):
            if (answer := self._answer(saved, record, asked)) is not Answer.SAME:
                return answer
            if is_state_field(saved.field) and is_state_value(name):
                return self._is_in_state(saved.value, name, was_false=was_false)
            if _is_rule(name) and may_be_marker(saved.field):
                return Answer.UNKNOWN
        return self.may_affect(predicate) if _is_rule(name) and record.kind == "new" else Answer.SAME

    def finds(self, query: Term) -> Answer:
        """Return whether a query finds a row, or changes one."""
        filters = list(selected_by(query))
        answers = [self.has(query, selection) for selection in filters]
        exists = self.has(query, is_set(EXISTS))
        if Answer.NO in (exists, *answers):
            return Answer.NO
        # A new row may have any value in a field that its insert doesn't name.
        unnamed = (selection for selection, answer in zip(filters, answers, strict=True) if answer is Answer.SAME)
        is_open = exists is Answer.YES and any(all(map(constant_of, selection.values)) for selection in unnamed)
        return Answer.UNKNOWN if is_open or Answer.UNKNOWN in answers else first_change([exists, *answers])

    def may_affect(self, term: Term) -> Answer:
        """Return UNKNOWN if code that can't be evaluated gets a record, an ID or a field that is saved."""

        def parts_of(part: Term) -> Sequence[Term]:
            # `order.total` doesn't hand over the whole order.
            return () if part.kind == "member" and not _is_rule(part.name) else part.parts

        operands = [part for part in term.walk(parts_of) if part.kind not in LITERALS]
        markers = (saved.step for saved in self.values if may_be_marker(saved.field) or constant_of(saved.value))
        subjects = {subject.identity for step in markers for subject in (step.owner, *step.term.arguments)}
        if any(operand.identity in subjects for operand in operands):
            return Answer.UNKNOWN
        fields = (part for part in operands if part.kind == "member")
        return first_change(
            self.has(field.receiver, FieldValues(field_name(field.name), (UNKNOWN,))) for field in fields
        )

    def _answer(self, saved: SavedValue, record: Term, asked: FieldValues) -> Answer:
        if saved.field == ANY_STATE:
            is_enum = any(value.kind in ("text", "member", "name") and constant_of(value) for value in asked.values)
            return Answer.UNKNOWN if is_enum or (may_be_marker(asked.field) and asked.field != EXISTS) else Answer.SAME
        if not _is_same_field(saved.field, asked.field):
            return Answer.SAME
        # An object that is loaded before the retry doesn't see an update of its row, unless it is reloaded.
        if (
            self._attempt.is_in_memory(record)
            and record.kind != "name"
            and saved.step.owner.identity != record.identity
        ):
            return Answer.UNKNOWN
        results = [self._equals(saved.value, value) for value in asked.values]
        return Answer.UNKNOWN if None in results and True not in results else ANSWERS[any(results) != asked.is_negated]

    def _is_in_state(self, value: Term, predicate: str, *, was_false: bool) -> Answer:
        code = self._attempt.tracer.code
        state = constant_of(value)
        definitions = (f"{keyword} {predicate}" for keyword in ("def", "function"))
        if state is None or not plain(state.name).isalpha() or any(map(code.having, definitions)):
            return Answer.UNKNOWN
        asked = set(field_name(predicate).split("_"))
        saved = set(field_name(state.name).split("_"))
        if all(has_word("state", word) for word in asked ^ saved):  # `status_sent?`
            return Answer.YES
        if asked < saved or saved < asked:
            return Answer.UNKNOWN
        # A model may have several enums, each in its own statement.
        statements = (found.text for found in code.definitions_with("enum") if not found.is_function)
        texts = chain(statements, map(code.read, code.having("enum")))
        enum = next((text.lower() for text in texts if all(word in text for word in saved)), None)
        if enum is not None and not any(word in enum for word in asked):
            return Answer.SAME  # it is no value of that enum
        # Rails defines a predicate for each value of an enum. Elsewhere it may be a flag, which stays true.
        return Answer.NO if was_false or predicate.endswith("?") else Answer.UNKNOWN

    def _equals(self, saved: Term, asked: Term) -> bool | None:
        """Return whether a saved value equals the one that a guard asks for, or None if that isn't known."""
        if asked.kind == "constant":  # the trace treats null, false and 0 alike
            is_present = self._is_present(saved)
            return None if is_present is None else is_present == (asked.name == "true")
        left = constant_of(saved)
        right = constant_of(asked)
        if left is None or right is None:
            return True if saved is not UNKNOWN and saved.spelling == asked.spelling else None
        if "call" in (left.kind, right.kind):  # `auto()`
            return left is right
        is_equal = plain(left.name) == plain(right.name)
        # Without its definition, a constant may stand for any literal.
        return is_equal if is_equal or saved is NULL or (left.kind in LITERALS) == (right.kind in LITERALS) else None

    def _is_present(self, value: Term) -> bool | None:
        if value.kind in (*LITERALS, "template", "new"):
            return self._trace.truth(value) == ALWAYS
        is_made = any(changing_terms(value, self._trace)) or value.name == "+" or is_named("row id", value.name)
        return True if is_made or constant_of(value) else None


def _is_rule(name: str) -> bool:
    """Return whether a member may be computed from other fields, as `can_charge` and `payable?` are."""
    is_question = name.endswith("?") and not may_be_marker(field_name(name))
    return is_question or has_word("rule", name) or plain(name).endswith(("able", "ible"))


def _is_same_field(saved: str, asked: str) -> bool:
    if is_state_field(saved) and is_state_field(asked):
        return STATE in (saved, asked) or saved.endswith(asked)  # `updateOrderStatus` sets `status`
    return saved.removesuffix("_at") == asked.removesuffix("_at")
