"""Evaluates a term as a number or a duration."""

from __future__ import annotations

import math
import operator
import re
from collections.abc import Callable, Sequence

from archlint.records import dataclass, replace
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


@dataclass(frozen=True, slots=True)
class CodeQuantity:
    """A number, in seconds if it `is_duration`. With `is_default`, a variable or a caller may override it."""

    value: float
    is_duration: bool = False
    is_default: bool = False


@trace_cache(4096)
def quantity_of(term: Term) -> CodeQuantity | None:
    """Return the term's value, or None if it isn't a known number."""
    if term.kind in ("number", "text"):
        literal = _LITERAL.fullmatch(term.name.replace("_", "").lower())
        has_unit = term.kind == "text" and term.name[-1:].isalpha()
        return CodeQuantity(float(literal[1])) if literal and not has_unit else None
    if term.kind == "call" and term.name.lower() in ("min", "max") and len(term.arguments) == 2:
        return _calculated(Term("operation", term.name.lower(), term.arguments))
    if term.kind == "operation":
        return _calculated(term)
    if term.kind == "choice":
        return _chosen(term)
    if term.kind == "input":
        return _as_default(term.parts[0]) if term.parts else None
    if (
        term.kind == "call"
        and term.name == "Add"
        and len(term.arguments) == 1
        and is_call_named("clock", term.receiver)
    ):
        return quantity_of(term.arguments[0])  # a deadline
    if duration := _duration(term):
        return duration
    if term.kind == "call" and len(term.arguments) > 1 and _reads_a_setting(term):
        last = term.arguments[-1]
        if last.kind == "pair":
            return _as_default(last.parts[1]) if last.label == "default" else None
        return _as_default(last.parts[0] if last.kind == "callback" else last)
    return None


def alternatives_of(term: Term) -> Sequence[Term]:
    """Return both sides of a choice, or the term with each side of a choice among its operands."""
    if term.kind == "choice":
        return term.parts
    choice = next((part for part in term.parts if part.kind == "choice"), None)
    sides = choice.parts if choice else ()
    return [Term(term.kind, term.name, [side if part is choice else part for part in term.parts]) for side in sides]


def _reads_a_setting(call: Term) -> bool:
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
