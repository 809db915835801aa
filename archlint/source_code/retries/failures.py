"""Lists what can fail once a write is applied, and decides the tests that code makes on such an error."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from functools import cache, reduce

from msgspec import Struct
from msgspec.structs import replace

from archlint.knowledge.languages import language_of
from archlint.knowledge.retries import ErrorCause, retry_facts
from archlint.source_code.readers.stability import is_stored
from archlint.source_code.retries.application import class_of
from archlint.source_code.retries.attempts import AttemptTracer, Throw, TryBlock, class_names
from archlint.source_code.retries.payments import is_one_of, provider_of
from archlint.source_code.retries.rules import RetryRule
from archlint.source_code.tracing.conditions import ALWAYS, NEVER, Condition
from archlint.source_code.tracing.terms import LITERALS, NOTHING, Term
from archlint.source_code.tracing.trace import CodeTrace, Step, is_error
from archlint.source_code.vocabulary import has_verb, has_word, is_named, plain

_ANY_ERROR = frozenset({"Exception", "BaseException", "StandardError", "Throwable"})
_HTTP = "http"


class AttemptFailure(Struct, frozen=True):
    """An error of `call`, at the step `order` on the path `condition`. `names` are its classes and codes.

    It `is_returned` as a value or a status code, and otherwise thrown into `tries`, from inside `scopes`. On its way to
    a retry, it has ended the `unwound` scopes, and run the steps of `handling` under their conditions.
    """

    call: Term
    names: frozenset[str]
    condition: Condition
    order: int
    tries: tuple[TryBlock, ...]
    scopes: tuple[Term, ...]
    is_returned: bool = False
    unwound: frozenset[Term] = frozenset()
    handling: tuple[tuple[Step, Condition], ...] = ()


def failures_of_write(write: Step, tracer: AttemptTracer) -> Iterator[AttemptFailure]:
    """Yield the errors after which the write may have been applied."""
    provider = provider_of(write.term, tracer.code)
    source = provider.id if provider else _HTTP
    for cause, names in _errors_of(source, tracer.trace.entry.module.grammar.name):
        if cause is not ErrorCause.RATE_LIMIT:
            yield _failure(write, names, write.condition, tracer)
        if cause is ErrorCause.SERVER_ERROR and source == _HTTP:  # most clients don't raise for a status
            yield AttemptFailure(write.term, names, write.condition, write.order, (), (), is_returned=True)


def later_failures(write: Step, rule: RetryRule, tracer: AttemptTracer) -> Iterator[AttemptFailure]:
    """Yield the errors that the rest of an attempt may have after a successful write."""
    trace = tracer.trace
    success = succeeds(write, trace)
    own_tries = tracer.tries_around.get(write.term, ())
    for step in trace.steps[write.order + 1 :]:
        condition = trace.conditions.both(success, step.condition)
        if step.term.kind == "call" and condition != NEVER and rule.covers(step.term.scopes):
            # A `try` of its own shows which errors a call may raise.
            tries = [block for block in tracer.tries_around.get(step.term, ()) if block not in own_tries]
            expected = (clause.classes for block in tries for clause in block.clauses)
            for names in (*_errors_of_call(step.term, tracer), *expected):
                yield _failure(step, names, condition, tracer)
    for throw in tracer.throws:
        condition = trace.conditions.both(success, throw.condition)
        tests = trace.tests_in(trace.conditions.given(throw.condition, success))
        # An error that depends on the result is meant for a write that has failed.
        is_independent = all(test.kind != "raises" and write.term not in test.walk() for test in tests)
        if throw.order > write.order and condition != NEVER and rule.covers(throw.scopes) and is_independent:
            names = thrown_classes(throw, tracer)
            yield AttemptFailure(NOTHING, names, condition, throw.order, throw.tries, throw.scopes)
    if _is_in_batch(write, rule, tracer):
        for names in _errors_of_call(write.term, tracer):
            yield replace(_failure(write, names, write.condition, tracer), order=len(trace.steps))


def _is_in_batch(write: Step, rule: RetryRule, tracer: AttemptTracer) -> bool:
    """Return whether one attempt writes several items, so that the next item may be rate limited."""
    loops = (scope for scope in write.term.scopes if scope in tracer.rounds and rule.covers(scope.scopes))
    items = {term.scopes[-1] for term in write.term.walk() if term.kind == "item"}
    return not items.isdisjoint(loops)


def _failure(step: Step, names: frozenset[str], condition: Condition, tracer: AttemptTracer) -> AttemptFailure:
    tries = tracer.tries_around.get(step.term, ())
    names |= _root_classes(tracer)
    return AttemptFailure(
        step.term, names, condition, step.order, tries, step.term.scopes, returns_errors(tracer.trace)
    )


def _root_classes(tracer: AttemptTracer) -> frozenset[str]:
    """Return the classes that catch any error. Outside JavaScript, `Error` is some library's own base class."""
    is_javascript = language_of(tracer.trace.entry.module.path).name == "javascript"
    return _ANY_ERROR | {"Error"} if is_javascript else _ANY_ERROR


def returns_errors(trace: CodeTrace) -> bool:
    return "returns-errors" in trace.entry.module.grammar.traits


def _errors_of_call(call: Term, tracer: AttemptTracer) -> list[frozenset[str]]:
    provider = provider_of(call, tracer.code)
    is_http = has_verb("http", call.name) and any(has_word("http client", term.name) for term in call.receiver.chain())
    source = _HTTP if is_http else call.name
    errors = _errors_of(provider.id if provider else source, tracer.trace.entry.module.grammar.name)
    may_fail = (is_stored(call) and not has_verb("reads", call.name)) or call.name.endswith("!")
    if may_fail and not errors:
        return [frozenset()]  # an error of no known class
    return [names for _, names in errors]


@cache
def _errors_of(source: str, language: str) -> list[tuple[ErrorCause, frozenset[str]]]:
    facts = retry_facts()
    return [
        (error.cause, error.names.union(facts.statuses.get(error.cause, ())))
        for error in facts.errors
        if is_one_of(source, error.of) and language in (error.only or [language]) and language not in error.unless
    ]


def thrown_classes(throw: Throw, tracer: AttemptTracer) -> frozenset[str]:
    """Return the classes that catch a new error, including its parents in the application."""
    thrown = class_names(throw.value)
    user = class_of(tracer.trace.entry)
    classes = thrown | _root_classes(tracer)
    for name in thrown:
        if own_class := tracer.code.class_named(name, user):
            classes |= tracer.code.parent_names(own_class)
    return classes


def succeeds(step: Step, trace: CodeTrace) -> Condition:
    """Return the condition under which a step runs, and returns no error."""
    errors = (-trace.truth(test) for test in list(trace.tests) if is_error_of(step.term, test, trace))
    return reduce(trace.conditions.both, errors, step.condition)


def is_error_of(call: Term, value: Term, trace: CodeTrace) -> bool:
    """Return whether a value is the error that a call returns.

    Example: `err` after `resp, err := client.Do(req)`.
    """
    if not returns_errors(trace) or call is NOTHING:
        return False
    return (value.receiver is call and value.name == "1") or (value is call and is_error(value, trace))


def known_after(failure: AttemptFailure, trace: CodeTrace) -> Condition:
    """Return what the trace's tests must say about this error. For example, a lost response is no 429."""
    earlier = trace.conditions.tests_in(failure.condition)
    known = ALWAYS
    for number, test in enumerate(list(trace.tests)):
        if number not in earlier and (verdict := _verdict(test, failure, trace)) is not None:
            known = trace.conditions.both(known, trace.conditions.test(number) * (ALWAYS if verdict else NEVER))
    return known


def _verdict(test: Term, failure: AttemptFailure, trace: CodeTrace) -> bool | None:
    """Return the result of a test for this error, or None if it may be either.

    Example: `response.status_code == 429` is false after a server error.
    """
    if is_error_of(failure.call, test, trace):
        return True
    if _is_only_true_outside_production(test):
        return False
    terms = _tested_terms(test, failure)
    if not _is_about_outcome(test, terms, failure, trace):
        return None
    if any(has_word("rate limit", term.name) for term in terms):
        return None if "429" in failure.names else False
    return _verdict_of_comparison(test, failure, trace)


def _is_only_true_outside_production(test: Term) -> bool:
    """Return whether a test is like `Rails.env.development?`."""
    return is_named("not production", test.name) and has_word("environment", test.receiver.name)


def _tested_terms(test: Term, failure: AttemptFailure) -> list[Term]:
    """Return the terms in a test, without what goes into the failed call, or into the item of a loop or callback."""

    def parts_of(term: Term) -> Sequence[Term]:
        return () if term is failure.call or term.kind == "item" else term.parts

    return list(test.walk(parts_of))


def _is_about_outcome(test: Term, terms: Sequence[Term], failure: AttemptFailure, trace: CodeTrace) -> bool:
    """Return whether a test with these terms examines the error or the response, other than by a range or a `try`."""
    if test.kind == "raises" or test.name == "<":
        return False
    return any(_is_outcome(term, failure, trace) for term in terms)


def _verdict_of_comparison(test: Term, failure: AttemptFailure, trace: CodeTrace) -> bool | None:
    """Return whether the error has a class or a code that a test names, or None if it may be either."""
    names = _compared_names(test, failure, trace)
    if not names:
        return None
    if _may_match(names, failure):
        # An error has only one of its possible codes, but all of its classes.
        has_class = any(re.search("[a-zI](?:Error|Exception)$", name) for name in names)
        return True if has_class else None
    return None if _searches_message(test, names) else False


def _compared_names(test: Term, failure: AttemptFailure, trace: CodeTrace) -> set[str]:
    """Return the classes, codes and texts that a test compares with: `Timeout` in `isinstance(error, Timeout)`."""
    is_comparison = test.name == "==" or is_named("tests an error", test.name)
    if not is_comparison:
        return set()
    return {term.name for operand in test.parts for term in _constants_in(operand, failure, trace)}


def _may_match(names: set[str], failure: AttemptFailure) -> bool:
    """Return whether one of the names is among the error's classes and codes."""
    plain_names = {plain(name).removeprefix("status") for name in names}
    return not plain_names.isdisjoint(map(plain, failure.names))


def _searches_message(test: Term, names: set[str]) -> bool:
    """Return whether a test searches a message for a transient error: `error.message.includes("timeout")`."""
    has_class = any(name.endswith(("Error", "Exception")) for name in names)
    if test.name == "==" or has_class:
        return False
    return any(has_word("transient", name) for name in names)


def _is_outcome(term: Term, failure: AttemptFailure, trace: CodeTrace) -> bool:
    """Return whether a term stands for the error or the response."""
    if term is failure.call:
        return True
    names = [term.name] if term.kind == "name" else []
    if term.kind in ("item", "collection"):
        names = [name for name, _ in trace.variables.get(term, ())]
    return any(has_word("outcome", name) and name[0].islower() for name in names)


def _constants_in(operand: Term, failure: AttemptFailure, trace: CodeTrace) -> Iterator[Term]:
    """Yield the classes and codes in an operand of a test, unless it is a part of the error itself."""
    for term in operand.walk(lambda term: term.parts if term.kind in ("collection", "opaque") else ()):
        is_constant = term.kind in LITERALS or (term.kind in ("name", "member") and term.name[:1].isupper())
        if is_constant and not any(_is_outcome(owner, failure, trace) for owner in term.chain()):
            yield term
