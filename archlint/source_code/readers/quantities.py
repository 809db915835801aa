"""Evaluates a term as a number or a duration."""

from __future__ import annotations

import math
import operator
import re
from collections.abc import Callable, Sequence

from msgspec import Struct
from msgspec.structs import replace

from archlint.source_code.budget import trace_cache
from archlint.source_code.tracing.calls import is_call_named
from archlint.source_code.tracing.terms import CALLS, Term
from archlint.source_code.vocabulary import has_word, time_units, words_in

_LITERAL = re.compile(r"(\d{0,18}\.?\d{1,18}\.?(?:e-?\d)?)(?:[lfdmn]|ul?)?")
_ARITHMETIC: dict[str, Callable[[float, float], float]] = {
    "min": min,
    "max": max,
    "+": operator.add,
    "-": operator.sub,
    "*": operator.mul,
    "/": operator.truediv,
    "//": operator.floordiv,
}


class CodeQuantity(Struct, frozen=True):
    """A number, in seconds if it `is_duration`. With `is_default`, a variable or a caller may override it."""

    value: float
    is_duration: bool = False
    is_default: bool = False


@trace_cache(4096)
def quantity_of(term: Term) -> CodeQuantity | None:
    """Return the term's value, or None if it isn't a known number."""
    if term.kind in ("number", "text"):
        return _literal_value(term)
    if _is_min_or_max(term):
        return _calculated(Term("operation", term.name.lower(), term.arguments))
    if term.kind == "operation":
        return _calculated(term)
    if term.kind == "choice":
        return _chosen(term)
    if _is_deadline(term):
        return quantity_of(term.arguments[0])
    if duration := _duration(term):
        return duration
    default = _default_of(term)
    return None if default is None else _as_default(default)


def alternatives_of(term: Term) -> Sequence[Term]:
    """Return both sides of a choice, or the term with each side of a choice among its operands."""
    if term.kind == "choice":
        return term.parts
    choice = next((part for part in term.parts if part.kind == "choice"), None)
    sides = choice.parts if choice else ()
    return [Term(term.kind, term.name, [side if part is choice else part for part in term.parts]) for side in sides]


def _literal_value(literal: Term) -> CodeQuantity | None:
    """Return the value of `5_000`, `5L` or `"5"`. In a text such as `"5m"` the letter is a unit, so it has none."""
    digits = _LITERAL.fullmatch(literal.name.replace("_", "").lower())
    has_unit = literal.kind == "text" and literal.name[-1:].isalpha()
    if digits is None or has_unit:
        return None
    return CodeQuantity(float(digits[1]))


def _is_min_or_max(term: Term) -> bool:
    return term.kind == "call" and term.name.lower() in ("min", "max") and len(term.arguments) == 2


def _is_deadline(term: Term) -> bool:
    """Return whether a term adds to the current time, as `time.Now().Add(5 * time.Second)` does."""
    is_addition = term.kind == "call" and term.name == "Add" and len(term.arguments) == 1
    return is_addition and is_call_named("clock", term.receiver)


def _default_of(term: Term) -> Term | None:
    """Return the default of a parameter, or of a call that reads a setting.

    Examples: the 5 of `def send(timeout=5)`, `getenv("TIMEOUT", 5)` and `config("TIMEOUT", default=5)`.
    """
    if term.kind == "input":
        return term.parts[0] if term.parts else None
    if term.kind != "call" or not _reads_a_setting(term):
        return None
    last = term.arguments[-1]
    if last.kind == "pair":
        return last.parts[1] if last.label == "default" else None
    if last.kind == "callback":  # `ENV.fetch("TIMEOUT") { 5 }`
        return last.parts[0]
    return last


def _reads_a_setting(call: Term) -> bool:
    """Return whether a call gets a setting's name and a further argument, as `getenv("TIMEOUT", 5)` does."""
    has_name = any(argument.kind == "text" for argument in call.arguments[:-1])
    return has_name and (is_call_named("has default", call) or has_word("environment", call.name))


def _as_default(term: Term) -> CodeQuantity | None:
    quantity = quantity_of(term)
    return replace(quantity, is_default=True) if quantity else None


def _chosen(choice: Term) -> CodeQuantity | None:
    """Return the value of `setting or 5`, or of a choice between equal numbers."""
    first, second = map(quantity_of, choice.parts)
    if first and second:
        return first if first == second else None
    known, other = choice.parts if first else reversed(choice.parts)
    return None if other.kind in ("constant", "choice") else _as_default(known)


def _calculated(term: Term) -> CodeQuantity | None:
    operands = [quantity for quantity in map(quantity_of, term.parts) if quantity]
    if term.name not in _ARITHMETIC or len(operands) != len(term.parts):
        return None
    left, right = [CodeQuantity(0), *operands][-2:]
    if "/" in term.name and (not right.value or right.is_duration):
        return None
    if term.name == "*" and left.is_duration and right.is_duration:
        return None
    value = _ARITHMETIC[term.name](left.value, right.value)
    is_default = left.is_default or right.is_default
    return CodeQuantity(value, left.is_duration or right.is_duration, is_default) if math.isfinite(value) else None


def _duration(term: Term) -> CodeQuantity | None:
    """Return the value of `time.Second`, `5.seconds`, `ofSeconds(5)` or `seconds=5`."""
    words = words_in(term.label)
    unit = time_units().get("".join(words[1:] if words[:1] in (("of",), ("from",)) else words))
    if unit is None:
        return None
    if term.kind == "name" or (term.kind == "member" and term.receiver.kind == "name"):
        return CodeQuantity(unit, is_duration=True) if term.name[0].isupper() else None
    count = quantity_of(term.parts[-1]) if term.kind in ("member", "pair", *CALLS) else None
    if count is None or count.is_duration:
        return count
    return CodeQuantity(count.value * unit, is_duration=True, is_default=count.is_default)
