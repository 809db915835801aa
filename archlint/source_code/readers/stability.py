"""Finds what makes a value differ from one attempt to the next: a clock, a random source or a counter."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.source_code.readers.outcomes import Happening
from archlint.source_code.tracing.calls import is_call_named, is_computing, is_retry, is_sending
from archlint.source_code.tracing.terms import CALLS, SETUP, Term, property_name
from archlint.source_code.tracing.trace import CodeTrace
from archlint.source_code.vocabulary import has_verb, is_named


def ingredients_of(value: Term, trace: CodeTrace) -> list[Term]:
    """Return the terms that a value is computed from. A record's field counts, but not its query."""

    def parts_of(term: Term) -> Sequence[Term]:
        if is_record(term):
            return ()
        # A buffer or a hash gets its content from the statements that call it.
        changes = (
            trace.statements_on.get(term, ())
            if term.kind in ("collection", *CALLS) and SETUP not in term.scopes
            else ()
        )
        return *term.parts, *trace.later_values.get(term, ()), *(step.term for step in changes)

    return list(value.walk(parts_of))


def is_record(term: Term) -> bool:
    """Return whether the term is a field of something that was loaded or saved, or of an object from unknown code."""
    owner = term.receiver
    if term.kind != "member" or owner.kind not in CALLS:
        return False
    is_computed = is_computing(owner) or is_call_named("clock", owner) or is_call_named("random", owner)
    return not is_computed and (is_stored(owner) or any(argument.kind == "pair" for argument in owner.arguments))


def is_stored(call: Term) -> bool:
    """Return whether a call may return what an earlier attempt has saved."""
    return call.kind == "call" and (is_sending(call) or has_verb("loads", call.name))


def changing_terms(value: Term, trace: CodeTrace) -> Iterator[tuple[Term, Happening]]:
    """Yield each ingredient that is new whenever it is evaluated, with what it is."""
    ingredients = ingredients_of(value, trace)
    # `attempt.id` is the ID of a record, and no counter.
    owners = {term.receiver for term in ingredients if term.kind == "member"}
    for term in ingredients:
        if _is_generated("clock", term):
            yield term, Happening.CLOCK
        elif _is_generated("random", term) or is_named("random source", term.receiver.name):
            yield term, Happening.RANDOM
        elif term not in owners and _is_counter(term, trace):
            yield term, Happening.COUNTER


def _is_generated(kind: str, term: Term) -> bool:
    if term.kind == "member" and property_name(term.name) == "time":
        return term.receiver.name == "time"  # `event.time` is data
    is_bare = term.kind in CALLS and not term.arguments and is_named(f"{kind} without arguments", term.name)
    return is_bare or is_call_named(kind, term)


def _is_counter(term: Term, trace: CodeTrace) -> bool:
    if term.kind == "item":
        return is_retry(term.scopes[-1])
    if term.kind == "carried":
        return is_retry(term.scopes[-1]) and any(
            later.kind == "operation" and term in later.parts for later in trace.later_values.get(term, ())
        )
    return term.kind in ("name", "member", "input", "call") and is_named("attempt counter", property_name(term.name))
