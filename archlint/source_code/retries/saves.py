"""Finds the values that a failed attempt leaves behind for the next one."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from msgspec import Struct

from archlint.source_code.retries.attempts import AttemptTracer
from archlint.source_code.retries.failures import AttemptFailure
from archlint.source_code.retries.payments import provider_of
from archlint.source_code.retries.records import UNKNOWN, field_name, is_keyed, is_update, saved_by
from archlint.source_code.retries.rules import RetryRule
from archlint.source_code.tracing.conditions import ALWAYS, NEVER, Condition
from archlint.source_code.tracing.terms import NOTHING, SETUP, Term
from archlint.source_code.tracing.trace import Step
from archlint.source_code.vocabulary import has_verb, has_word, is_named


class SavedValue(NamedTuple):
    """A `value` that `step` has left in a `field`."""

    step: Step
    field: str
    value: Term

    @property
    def subject(self) -> Term:
        """Return the call that saves it, or the object that it is assigned to."""
        return self.step.term if self.step.term.kind == "call" else self.step.owner


def failed_attempts(
    write: Step, failure: AttemptFailure, rule: RetryRule, tracer: AttemptTracer
) -> Iterator[FailedAttempt]:
    """Yield the attempt on a path with as few changes as possible, and then on one for each conditional change."""
    conditions = tracer.trace.conditions
    earlier = (step for step in tracer.trace.steps[: failure.order] if step is not write)
    steps = {step: step.condition for step in earlier} | dict(failure.handling)
    changes = [condition for step, condition in steps.items() if saved_by(step) or has_verb("commits", step.term.name)]
    for path in dict.fromkeys(conditions.both(failure.condition, taken) for taken in (ALWAYS, *changes)):
        if path == NEVER:
            continue
        for change in changes:
            path = path if conditions.implies(path, change) else conditions.both(path, -change)
        ran = [step for step, condition in steps.items() if conditions.implies(path, condition)]
        yield FailedAttempt(write, failure, rule, tracer, path, ran)


class FailedAttempt(Struct, frozen=True):
    """An attempt on one `path`, which runs the `steps`, makes a `write` and has a `failure`. The `rule` repeats it."""

    write: Step
    failure: AttemptFailure
    rule: RetryRule
    tracer: AttemptTracer
    path: Condition
    steps: Sequence[Step]

    def saved_values(self) -> Iterator[SavedValue]:
        """Yield the values that outlast the attempt, in their order. One that may not is UNKNOWN."""
        for step in self.steps:
            is_in_attempt = self.rule.covers(step.term.scopes) and SETUP not in step.term.scopes
            if not is_in_attempt or not saved_by(step) or provider_of(step.term, self.tracer.code):
                continue
            lasts = self._lasts(step)
            for field, values, _ in saved_by(step) if lasts is not False else ():
                yield SavedValue(step, field, values[0] if lasts and len(values) == 1 else UNKNOWN)

    def is_in_memory(self, record: Term) -> bool:
        """Return whether the next attempt has the same object. Each run of a job has new ones."""
        loaded = next((term for term in record.chain() if term.kind in ("call", "item", "input")), record)
        return not self.rule.job and (loaded.kind == "name" or not self.rule.covers(loaded.scopes))

    def _lasts(self, change: Step) -> bool | None:
        """Return whether the next attempt sees a change, or None if that isn't known.

        Example: in a job, `order.status = "paid"` lasts once `order.save()` has run.
        """
        if _is_in_cache(change):
            return True  # a cache takes no part in a transaction
        if _is_assignment(change.term) and self.is_in_memory(change.owner):
            return True
        transactions = self._transactions_around(change)
        failed = self._failed_transaction(transactions)
        if failed is not None:
            return False if self._rolls_back(failed, change) else None
        return self._is_committed(change, is_in_transaction=bool(transactions))

    def _transactions_around(self, change: Step) -> list[Term]:
        """Return the transactions around a change that each attempt begins anew, the outermost first."""
        return [scope for scope in change.term.scopes if _is_transaction(scope) and self._is_repeated(scope)]

    def _failed_transaction(self, transactions: Sequence[Term]) -> Term | None:
        """Return the outermost of these nested transactions whose failure may undo a change in them, or None."""
        if not transactions:
            return None
        innermost = transactions[-1]
        # With Spring's `REQUIRES_NEW`, a transaction commits whatever happens to those around it.
        is_separate = any(term.name == "REQUIRES_NEW" for term in innermost.walk())
        if is_separate and innermost not in self.failure.unwound:
            return None
        if self._writes_after_commit():
            return None
        return next((scope for scope in transactions if scope in self.failure.unwound), None)

    def _writes_after_commit(self) -> bool:
        """Return whether the write is in a callback such as that of `transaction.on_commit(...)`."""
        return any(is_named("after commit", scope.name) for scope in self.write.term.scopes)

    def _is_committed(self, change: Step, *, is_in_transaction: bool) -> bool:
        """Return whether a change that isn't rolled back reaches the database."""
        later = [step for step in self.steps if step.order > change.order]
        if self._awaits_commit(change, later):
            return False
        needs_saving = _is_assignment(change.term) and not is_in_transaction
        if not needs_saving:
            return True
        return any(_saves(step.term, change) for step in later)

    def _is_repeated(self, scope: Term) -> bool:
        """Return whether each attempt enters a scope anew."""
        scopes = self.write.term.scopes
        if self.rule.scope not in scopes or scope not in scopes:
            return True
        # Spring retries around a transaction, whatever the order of the annotations.
        is_annotation = scope.name == "Transactional" and scope.scopes == scopes[0].scopes
        return is_annotation or scopes.index(scope) > scopes.index(self.rule.scope)

    def _rolls_back(self, transaction: Term, change: Step) -> bool:
        """Return whether a transaction that the error ends certainly takes a change with it."""
        if transaction.name == "Transactional":  # by default, Spring commits after a checked exception
            rules = [argument.label for argument in transaction.arguments if has_word("rollback", argument.label)]
            if rules:
                return all(rule.startswith("rollback") for rule in rules)  # and not `noRollbackFor`
            return not any(is_named("checked error", name) for name in self.failure.names)
        # With `$transaction(async (tx) => ...)`, only what uses `tx` is a part of it.
        trace = self.tracer.trace
        handles = {term for term in trace.variables if term.kind == "item" and term.scopes[-1] is transaction}
        needs_handle = bool(handles) and "class-files" not in trace.entry.module.grammar.traits
        return not needs_handle or not handles.isdisjoint((*change.term.walk(), *change.owner.walk()))

    def _awaits_commit(self, change: Step, later: Sequence[Step]) -> bool:
        """Return whether a change belongs to a transaction whose `commit` the attempt doesn't reach."""
        following = self.tracer.trace.steps[change.order + 1 :]
        commit = next((step for step in following if has_verb("ends a transaction", _command_of(step.term))), None)
        if commit is None or any(has_verb("ends a transaction", _command_of(step.term)) for step in later):
            return False
        calls = (term for step in following[: commit.order - change.order] for term in step.term.chain())
        return not any(has_verb("begins", _command_of(call)) and call.place > change.term.place for call in calls)


def _is_in_cache(change: Step) -> bool:
    """Return whether a change is like `cache.set(key, 1)`, or `seen[key] = True` where `seen` is unresolved."""
    term = change.term
    if is_keyed(term):
        return True
    has_computed_key = term.kind == "pair" and term.parts[0].kind != "text"
    return has_computed_key and change.owner.kind == "name"


def _is_assignment(change: Term) -> bool:
    """Return whether a change only sets a field of an object: `order.status = PAID` or `order.setStatus(PAID)`."""
    if change.kind == "pair":
        return True
    is_setter = has_verb("assigns", change.name) and len(change.arguments) == 1
    return is_setter and not is_update(change.receiver)  # `update(orders).set(...)` is a query


def _command_of(call: Term) -> str:
    """Return a call's name, or its SQL if that is only a word such as `COMMIT`."""
    texts = (argument.name for argument in call.arguments[:1] if argument.kind == "text")
    return next((text for text in texts if text.isupper() and text.isalpha()), call.name)


def _is_transaction(scope: Term) -> bool:
    if scope.kind == "loop" or any(has_word("key store", term.name) for term in scope.chain()):
        return False
    return is_named("transaction", scope.name) or has_word("transaction", f"{scope.name} {scope.receiver.name}")


def _saves(call: Term, assignment: Step) -> bool:
    """Return whether a call saves an assignment: it gets the record, or saves a whole session.

    Example: `order.save()`, `repository.save(order)` or `session.commit()`.
    """
    is_on_record = call.receiver.identity == assignment.owner.identity
    if call.kind != "call" or not (has_verb("commits", call.name) or (is_on_record and call.name.endswith("!"))):
        return False
    lists = (argument.parts[1] for argument in call.arguments if argument.label == "update_fields")
    fields = [field_name(name.name) for listed in lists for name in listed.parts]
    if fields and field_name(assignment.term.label) not in fields:
        return False
    is_on_session = call.receiver is NOTHING or is_named("connection", call.receiver.name)
    is_on_session = is_on_session or has_word("whole session", call.name)
    return is_on_session or any(part.identity == assignment.owner.identity for part in (*call.chain(), *call.arguments))
