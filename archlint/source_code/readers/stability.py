"""Finds what makes a value differ from one attempt to the next: a clock, a random source or a counter."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from archlint.source_code.readers.markers import is_insert
from archlint.source_code.readers.outcomes import Happening
from archlint.source_code.tracing.calls import is_call_named, is_computing, is_retry, is_sending
from archlint.source_code.tracing.terms import CALLS, SETUP, Term, property_name
from archlint.source_code.tracing.trace import CodeTrace
from archlint.source_code.vocabulary import has_part, has_verb, has_word, is_named, plain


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


def renewed_terms(value: Term, retry: Term | None, counters: Sequence[str], trace: CodeTrace) -> Iterator[Term]:
    """Yield the ingredients that certainly change the value between the attempts of one retry.

    A date, a stored counter or an argument of unknown code may not. `retry` is None if the whole trace is repeated.
    """
    changing = dict(changing_terms(value, trace))
    exact = set(value.walk(lambda term: term.parts if _keeps_precision(term) else trace.later_values.get(term, ())))
    for term in value.walk(lambda term: _certain_parts(term, trace)):
        is_inside = retry is None or retry in term.scopes
        happening = changing.get(term)
        if is_inside and (happening is Happening.RANDOM or (happening is Happening.CLOCK and term in exact)):
            if plain(term.name) != "today" and (term.receiver.name, term.name) != ("Date", "current"):
                yield term
        elif _counts_attempts(term, retry, counters, trace) or is_id_of_new_row(term, retry, trace):
            yield term


def is_id_of_new_row(term: Term, retry: Term | None, trace: CodeTrace) -> bool:
    """Return whether a term is the ID that a database gives a row, which each attempt of the retry inserts.

    Example: `order.id` after `order = Order.create(total=total)`.
    """
    if not _is_row_id(term):
        return False
    row = _row_of(term)
    insert = _insert_of(row, trace)
    if insert is None:
        return False
    is_repeated = retry is None or (retry in insert.scopes and retry in row.scopes)
    return is_repeated and not _sets_id_or_key(insert, row)


def _is_row_id(term: Term) -> bool:
    if term.kind != "member":
        return False
    return is_named("row id", term.name) or is_named("row id", property_name(term.name))


def _row_of(row_id: Term) -> Term:
    """Return what an ID is read from: the `insert(...)` of `insert(...).returning()[0].id`."""
    for part in row_id.receiver.chain():
        if part.name not in ("0", "returning"):
            return part
    return row_id.receiver


def _insert_of(row: Term, trace: CodeTrace) -> Term | None:
    """Return the call that inserts a row: the one that returns it, or one that is given the new object."""
    for step in trace.steps:
        call = step.term
        handles_row = call is row or (row.kind == "new" and row in call.parts)
        # `find_or_create` may return the row of an earlier attempt.
        if handles_row and is_insert(call) and not has_word("alternative", call.name):
            return call
    return None


def _sets_id_or_key(insert: Term, row: Term) -> bool:
    """Return whether the code chooses the row's ID, or may make the insert idempotent: `create(id=request_id)`."""
    arguments = (*insert.arguments, *row.arguments)
    parts = (part for argument in arguments for part in argument.walk(_literal_parts))
    labels = (part.label for part in parts if part.kind == "pair")
    return any(is_named("row id", label) or has_part("key", label) for label in labels)


def _literal_parts(term: Term) -> Sequence[Term]:
    is_holder = term.kind in ("collection", "new") or (term.kind == "pair" and is_named("saved values", term.label))
    return term.parts if is_holder else ()


def _certain_parts(term: Term, trace: CodeTrace) -> Sequence[Term]:
    if is_record(term) or term.kind == "item" or (term.kind == "member" and term.receiver.kind == "item"):
        return ()
    if term.kind in CALLS and not is_computing(term) and not is_named("exact time", term.name):
        return () if is_stored(term) else [term.receiver]
    return *term.parts, *trace.later_values.get(term, ())


def _keeps_precision(term: Term) -> bool:
    """Return whether a term that is computed from the time changes every second."""
    if term.kind == "operation":
        return term.name in ("+", "*") or term.parts[-1].name == "1000"
    if term.kind == "template":  # `{now:%Y-%m}` is opaque
        return True
    has_seconds = any(re.search("%[STsf]|ss|H:?i:?s|04:?05", argument.name) for argument in term.arguments)
    return term.kind == "choice" or has_seconds or is_named("exact time", property_name(term.name))


def _counts_attempts(term: Term, retry: Term | None, counters: Sequence[str], trace: CodeTrace) -> bool:
    if term.kind == "item":
        return term.scopes[-1] is retry and not counters
    if term.kind == "carried":
        return term.scopes[-1] is retry and any(term in later.parts for later in trace.later_values.get(term, ()))
    if term.receiver.kind == "item" and term.receiver.scopes[-1] is retry:
        return is_named("attempt counter", property_name(term.name))
    names = {term.name, f"{term.receiver.name}.{term.name}"}
    return term.kind in ("name", "member", "call") and not names.isdisjoint(counters)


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
