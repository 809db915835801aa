"""Recognises the ways in which code sets a number: an option, an attribute, a wrapper or the bound of a loop."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from archlint.source_code.readers.arguments import PassedValue, values_reaching
from archlint.source_code.readers.quantities import quantity_of
from archlint.source_code.tracing.terms import NULL, Term
from archlint.source_code.tracing.trace import CodeTrace, Step
from archlint.source_code.vocabulary import has_word, is_named, words_in

ROUNDS = "attempts of a loop"


def is_attribute(passed: PassedValue, trace: CodeTrace) -> bool:
    """Return whether a value is assigned to an object that accepts any attribute, whether or not it reads it."""
    is_assigned = any(step.term is passed.holder and step.owner.kind == "new" for step in trace.steps)
    return is_assigned and passed.holder.kind == "pair" and "block-scope" not in trace.entry.module.grammar.traits


def is_unlimited(value: Term) -> bool:
    if value.kind == "input":
        return any(map(is_unlimited, value.parts))
    return value.kind == "constant" or (value.kind in ("name", "member", "text") and is_named("unlimited", value.name))


def is_known(value: Term) -> bool:
    return is_unlimited(value) or quantity_of(value) is not None


def is_operand(passed: PassedValue, trace: CodeTrace) -> bool:
    """Return whether a value is only a part of a number, as in `ofSeconds(5)`, `getenv("T", 5)` or `max(5, t)`."""
    if passed.holder is trace.result:
        return False
    is_in_formula = passed.is_positional and is_named("calculates", passed.holder.name)
    return is_in_formula or passed.name == "default" or quantity_of(passed.holder) is not None


def is_in_payload(passed: PassedValue) -> bool:
    return any(is_named("payload", label) or is_named("free data", label) for label in passed.labels[:-1])


def part_bounded(passed: PassedValue) -> set[str]:
    """Return the words that limit a timeout to a part of a call. The first of a pair is the connect timeout."""
    if passed.labels[-2:] == ("timeout", "0"):
        return {"connect"}
    return {word for word in words_in(passed.labels[-1]) if has_word("partial timeout", word)}


def running_races(trace: CodeTrace) -> list[bool]:
    """Return for each `Promise.race` whether its work is still running. Only then does a timer in it limit the work."""
    races = (step.term for step in trace.steps if step.term.name == "race")
    return [trace.awaited.isdisjoint(part for listed in race.arguments for part in listed.parts) for race in races]


def names_of(passed: PassedValue, trace: CodeTrace) -> list[str]:
    terms = list(passed.value.walk())
    variables = (name for term in terms for name, _ in trace.variables.get(term, ()))
    return [*passed.labels, *variables, *(term.name for term in terms)]


def wrappers_with(is_wanted: Callable[[PassedValue], bool], trace: CodeTrace) -> list[tuple[Step, list[PassedValue]]]:
    scopes = {(scope.place, scope.name) for step in trace.steps for scope in step.term.scopes}
    wrappers = (step for step in trace.steps if (step.term.place, step.term.name) in scopes)
    reached = ((step, list(filter(is_wanted, values_reaching(step, trace)))) for step in wrappers)
    return [(step, values) for step, values in reached if values][:1]


def bounds_in(trace: CodeTrace) -> Iterator[tuple[Step, PassedValue]]:
    """Yield the rounds of each counting loop, and the limit in each other comparison."""
    for step in (*trace.steps, *trace.comparisons):
        term = step.term
        if term.kind == "call" and term.name == "times":
            yield step, PassedValue((ROUNDS,), term.receiver, term)
        elif term.kind == "call" and term.name == "range" and 0 < len(term.arguments) < 3:
            start = term.arguments[0] if len(term.arguments) == 2 else NULL
            yield step, PassedValue((ROUNDS,), _rounds(start, term.arguments[-1], 0), term)
        elif term.kind == "operation" and len(term.parts) == 2:
            counter, limit = term.parts
            if counter.kind == "carried" and term.name in ("<", "<=") and term.place == counter.place:
                yield step, PassedValue((ROUNDS,), _rounds(counter.parts[0], limit, int(term.name == "<=")), term)
            else:
                yield step, PassedValue((f"{counter.name} {term.name}",), limit, term)


def _rounds(start: Term, stop: Term, extra: int) -> Term:
    distance = stop if start is NULL else Term("operation", "-", (stop, start))
    return Term("operation", "+", (distance, Term("number", str(extra))))
