"""Gives the different ways to write one string, mapping or conversion the same term."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence

from archlint.source_code.tracing.calls import is_call_named
from archlint.source_code.tracing.terms import NOTHING, CodeLine, Term
from archlint.source_code.vocabulary import plain

_PLACEHOLDER = re.compile(r"%[sdv]|\{(\w*)\}")
_STRINGS = ("text", "template")
_MAX_POSITION_DIGITS = 2
_MAX_PARTS = 200
_MAX_TEXT = 10_000
"""With `_MAX_PARTS`, this stops repeated doubling from filling the memory."""


def template(pieces: Iterable[Term], place: CodeLine) -> Term:
    """Return the concatenation of the pieces."""
    parts: list[Term] = []
    for piece in pieces:
        for part in piece.parts if piece.kind == "template" and len(piece.parts) < _MAX_PARTS else [piece]:
            if part.kind == "text" and parts and parts[-1].kind == "text" and len(part.name) < _MAX_TEXT:
                parts[-1] = Term("text", parts[-1].name + part.name, place=parts[-1].place)
            elif part.kind != "text" or part.name:
                parts.append(part)
    if len(parts) == 1:
        return parts[0]
    return Term("template" if parts else "text", parts=parts, place=place)


def without_overridden(items: Sequence[Term]) -> list[Term]:
    """Return the items of a mapping or a call, with only the last pair for each key."""
    last = {item.parts[0].spelling: item for item in items if item.kind == "pair"}
    return [item for item in items if item.kind != "pair" or last[item.parts[0].spelling] is item]


def entry_of(owner: Term, name: str) -> Term | None:
    """Return the value that a literal or a constructor has at a key or a position, or None.

    Examples: the 5 of `{"timeout": 5}["timeout"]`, `Options(timeout=5).timeout` and `(2, 5)[1]`.
    """
    if owner.kind == "new":
        return _value_at_key(owner.arguments, name)
    if owner.kind != "collection":
        return None
    items = owner.parts
    is_position = name.isdecimal() and len(name) <= _MAX_POSITION_DIGITS and int(name) < len(items)
    if not is_position:
        return _value_at_key(items, name)
    # A mapping has no positions, and a spread shifts them.
    if any(item.kind in ("pair", "spread") for item in items):
        return None
    return items[int(name)]


def _value_at_key(items: Sequence[Term], key: str) -> Term | None:
    for item in items:
        if item.kind == "pair" and plain(item.label) == plain(key):
            return item.parts[1]
    return None


def operands_of(call: Term) -> list[Term]:
    """Return a call's receiver and arguments, without a receiver such as `String` or `fmt` that is only a namespace."""
    is_namespace = call.receiver is NOTHING or (call.receiver.kind == "name" and bool(call.arguments))
    return list(call.parts[is_namespace:])


def simplified(term: Term) -> Term:
    """Return a simpler term for a call or an operation that only converts or builds a string, or else the term."""
    if term.kind == "operation":
        return _simplified_operation(term)
    operands = operands_of(term)
    if not operands:
        return term
    if is_call_named("same value", term) and (len(operands) == 1 or _has_only_a_mode(operands)):
        return operands[0]
    if is_call_named("formats", term):
        return _formatted(operands[0], operands[1:], term)
    if is_call_named("concatenates", term):
        return template(operands, term.place)
    if is_call_named("joins", term) and len(operands) > 1:
        separator, *items = operands if operands[0].kind == "text" else reversed(operands)
        if separator.kind == "text" and (len(items) > 1 or items[0].kind in ("collection", "new")):
            listed = items if len(items) > 1 else [part for part in items[0].parts if part is not NOTHING]
            return template([piece for item in listed for piece in (separator, item)][1:], term.place)
    return term


def _has_only_a_mode(operands: Sequence[Term]) -> bool:
    """Return whether the second operand doesn't affect the value, as in `parseInt(text, 10)`."""
    return len(operands) == 2 and operands[1].name in ("10", "false")


def _simplified_operation(term: Term) -> Term:
    if term.name == "+" and any(part.kind in _STRINGS for part in term.parts):
        return template(term.parts, term.place)
    if term.name == "%" and len(term.parts) == 2:
        pattern, values = term.parts
        return _formatted(pattern, values.parts if values.kind == "collection" else [values], term)
    return term


def _formatted(pattern: Term, values: Sequence[Term], original: Term) -> Term:
    placeholders = list(_PLACEHOLDER.finditer(pattern.name)) if pattern.kind == "text" else []
    if not placeholders or len(placeholders) != len(values):
        return original
    by_name = {str(index): value for index, value in enumerate(values)}
    by_name |= {value.label: value.parts[1] for value in values if value.kind == "pair"}

    def pieces() -> Iterator[Term]:
        end = 0
        for placeholder, value in zip(placeholders, values, strict=True):
            yield Term("text", pattern.name[end : placeholder.start()], place=pattern.place)
            yield by_name.get(placeholder[1], value)
            end = placeholder.end()
        yield Term("text", pattern.name[end:], place=pattern.place)

    return template(pieces(), original.place)
