"""Decides whether a statement that the grammar rejects may affect a value. Any other is left out of the trace."""

from __future__ import annotations

from collections.abc import Container, Iterator, Sequence

from archlint.source_code.readers.outcomes import CodeReading
from archlint.source_code.syntax.differences import CodeDifference
from archlint.source_code.syntax.modules import ParsedModule
from archlint.source_code.syntax.nodes import UnverifiableError
from archlint.source_code.tracing.calls import is_sending
from archlint.source_code.tracing.terms import CALLS, CodeLine, Term
from archlint.source_code.tracing.trace import CodeTrace


def reject_unparsed_lines(trace: CodeTrace, cited: Container[CodeLine]) -> None:
    for (path, line), statement in trace.unparsed.items():
        if any((path, word.line) in cited for word in statement.children):
            raise UnverifiableError((path, line))


def reject_unparsed_uses(trace: CodeTrace, reading: CodeReading) -> None:
    """Raise UnverifiableError if an unparsed statement in a trace of either revision names the reading's value."""
    names = set(_names_of_value(reading)) if trace.unparsed else set()
    for place, statement in trace.unparsed.items():
        if any(word.name in names for word in statement.children):
            raise UnverifiableError(place)


def _names_of_value(reading: CodeReading) -> Iterator[str]:
    """Yield the variables that have the value, a part of it or an object with it. `order.id` is no part of `order`."""
    trace = reading.trace
    owners = {term.receiver for term in reading.terms if term.receiver.kind not in CALLS}
    parts = set(reading.terms) - owners

    def contents_of(term: Term) -> Sequence[Term]:
        changes = (step.term for step in trace.changes.get(term.identity, ()))
        is_response = is_sending(term) and term not in parts
        return () if is_response else (*term.parts, *changes)

    yield from (term.name for term in parts if term.kind == "name")
    for value, variables in trace.variables.items():
        if not parts.isdisjoint(value.walk(contents_of)):
            yield from (name for name, _ in variables)


def reject_new_errors(reading: CodeReading, head: CodeTrace | None, difference: CodeDifference) -> None:
    """Raise UnverifiableError if the head has new unparsed code, in which a value that seems lost may still be."""
    known = {statement.name for statement in reading.trace.unparsed.values()}
    for place, statement in head.unparsed.items() if head else ():
        if statement.name not in known:
            raise UnverifiableError(place)
    names = {definition.name for definition in reading.trace.followed}
    edited = (definition.module for definition in difference.removed if definition in reading.trace.followed)
    for old in dict.fromkeys(edited):
        new = difference.after.module(old.path)
        lines = _errors_near(names, new) if new else []
        if len(lines) > len(_errors_near(names, old)):
            raise UnverifiableError((old.path, lines[0]))


def _errors_near(names: Container[str], module: ParsedModule) -> list[int]:
    """Return the lines that the grammar rejects, except those inside a function with another name."""
    others = [found for found in module.definitions if found.is_function and found.name not in names]
    return [line for line in module.error_lines if all(line not in other.lines for other in others)]
