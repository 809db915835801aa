"""Follows an error through the handlers of a trace, to see whether it causes a retry."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import reduce

from msgspec.structs import replace

from archlint.source_code.retries.attempts import AttemptTracer, CatchClause, Throw, TryBlock, class_names
from archlint.source_code.retries.failures import AttemptFailure, known_after, returns_errors, thrown_classes
from archlint.source_code.retries.rules import ErrorFilter, RetryRule
from archlint.source_code.tracing.conditions import NEVER, Condition
from archlint.source_code.tracing.terms import NULL, Term
from archlint.source_code.tracing.trace import CodeTrace, Step


class Propagation:
    def __init__(self, rule: RetryRule, tracer: AttemptTracer) -> None:
        self._rule = rule
        self._tracer = tracer
        self._trace = tracer.trace
        self._both = tracer.trace.conditions.both
        self._stops = frozenset(rule.library.stops if rule.library else ())
        self._followed: set[AttemptFailure] = set()

    def retries_after(self, failure: AttemptFailure) -> Iterator[AttemptFailure]:
        """Yield the failure with what handles it, for each way in which it causes a retry."""
        if failure in self._followed:
            return
        self._followed.add(failure)
        known = known_after(failure, self._trace)
        if failure.is_returned:
            yield from self._retries_on_path(self._both(failure.condition, known), failure.call, failure)
            return
        for block in (block for block in failure.tries if self._rule.covers(block.scopes)):
            for clause in block.clauses:
                if not clause.classes or clause.classes & failure.names:
                    caught = replace(failure, unwound=failure.unwound | set(failure.scopes) - set(block.scopes))
                    path = self._both(self._entry(clause, block), known)
                    yield from self._retries_on_path(path, clause.raised, caught, block.cleanup)
                    known = self._both(known, -clause.accepts)
            failure = self._after(block.cleanup, failure.condition, failure)
        if self._is_selected(failure, known):
            yield _unwinding(failure)

    def _entry(self, clause: CatchClause, block: TryBlock) -> Condition:
        """Return the condition under which this handler runs, and none of its siblings."""
        others = (-self._trace.truth(other.raised) for other in block.clauses if other is not clause)
        return reduce(self._both, others, self._both(clause.entered, clause.accepts))

    def _retries_on_path(
        self, path: Condition, cause: Term, failure: AttemptFailure, cleanup: Sequence[Step] = ()
    ) -> Iterator[AttemptFailure]:
        """Yield the failure if the code that handles it asks for a retry, or passes an error on that causes one."""
        rule = self._rule
        ends = [step for step in self._trace.steps[failure.order :] if rule.is_ended_by(step.term)]
        path = reduce(self._both, (-step.condition for step in ends), path)

        def handled(condition: Condition, end: int | None) -> AttemptFailure:
            steps = (step for step in self._trace.steps[failure.order + 1 : end] if rule.covers(step.term.scopes))
            return self._after([*steps, *cleanup], self._both(path, condition), failure)

        is_later = rule.order is None or rule.order > failure.order
        # A wrapper's test of the result says nothing about a swallowed error.
        applies = failure.is_returned or rule.scope is None or rule.library is None
        if is_later and applies and self._both(path, rule.again) != NEVER:
            retried = handled(rule.again, rule.order)
            yield _unwinding(retried) if returns_errors(self._trace) or rule.again_raises else retried
        if returns_errors(self._trace):
            result = self._tracer.results.get(rule.scope, NULL) if rule.scope else self._trace.result
            conditions = (found for found in self._errors_in(result, path) if self._is_selected(failure, found))
            yield from (_unwinding(handled(condition, None)) for condition in conditions)
            return
        for throw in self._tracer.throws:
            if self._is_caused_by(cause, throw, path):
                yield from self.retries_after(self._passed_on(handled(throw.condition, throw.order), throw))

    def _after(self, steps: Sequence[Step], path: Condition, failure: AttemptFailure) -> AttemptFailure:
        """Return the failure, once those of the steps have run that lie on this path."""
        possible = (step for step in steps if self._both(path, step.condition) != NEVER)
        handling = {step: self._trace.conditions.given(step.condition, path) for step in possible}
        return replace(failure, handling=tuple((dict(failure.handling) | handling).items()))

    def _is_caused_by(self, cause: Term, throw: Throw, path: Condition) -> bool:
        if not self._rule.covers(throw.scopes) or self._both(path, throw.condition) == NEVER:
            return False
        if cause.kind == "raises":
            return self._trace.conditions.implies(throw.condition, self._trace.truth(cause))
        return any(cause in test.walk() for test in self._trace.tests_in(throw.condition))

    def _passed_on(self, failure: AttemptFailure, throw: Throw) -> AttemptFailure:
        names = thrown_classes(throw, self._tracer) if class_names(throw.value) else failure.names
        return replace(failure, names=names, tries=throw.tries, scopes=throw.scopes, is_returned=False)

    def _errors_in(self, result: Term, path: Condition) -> Iterator[Condition]:
        """Yield each condition under which a function returns an error that doesn't stop the retries."""
        if path == NEVER:
            return
        if result.kind == "choice":
            for sign, part in zip((1, -1), result.parts, strict=True):
                yield from self._errors_in(part, self._both(path, sign * result.condition))
        elif result.kind in ("pair", "collection") and result.parts:
            yield from self._errors_in(result.parts[-1], path)
        elif self._stops.isdisjoint(term.name for term in (result, *result.arguments)):
            yield self._both(path, self._trace.truth(result))

    def _is_selected(self, failure: AttemptFailure, known: Condition) -> bool:
        """Return whether the rule retries an error that leaves its code."""

        def selection(filters: Sequence[ErrorFilter]) -> Condition:
            fitting = (found.condition for found in filters if not found.classes or found.classes & failure.names)
            return reduce(self._trace.conditions.either, fitting, NEVER)

        selected = self._both(selection(self._rule.errors), -selection(self._rule.excluded))
        return self._stops.isdisjoint(failure.names) and self._both(selected, known) != NEVER


def _unwinding(failure: AttemptFailure) -> AttemptFailure:
    return replace(failure, unwound=failure.unwound.union(failure.scopes))


def retries_after_success(write: Step, rule: RetryRule, trace: CodeTrace) -> bool:
    """Return whether a job always writes before it asks for a retry, and asks whatever the write's result is."""
    if not rule.job or rule.order is None or rule.order < write.order:
        return False
    if not trace.conditions.implies(rule.again, write.condition):
        return False
    # An object that is given the result may record a failure.
    informed = {step.owner.identity for step in trace.steps[write.order + 1 :] if write.term in step.term.walk()}
    tested = (
        term for test in trace.tests_in(trace.conditions.given(rule.again, write.condition)) for term in test.walk()
    )
    return not any(term.kind == "raises" or term is write.term or term.identity in informed for term in tested)
