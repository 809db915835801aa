"""Finds a declared number in code, in any unit, and the number that a change puts in its place."""

from __future__ import annotations

import math
import re
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from msgspec import Struct

from archlint.knowledge.languages import TIME_SCALES
from archlint.knowledge.words import word_list
from archlint.manifest.grammar import DURATIONS
from archlint.manifest.text.problems import Path
from archlint.manifest.text.tree import leaves
from archlint.source_code.citations.name_hints import arguments_with, name_hints_of
from archlint.source_code.citations.source_files import CLOSING
from archlint.source_code.citations.spans import CodeSpan
lazy from archlint.manifest.formatting import format_duration

_NUMBER = re.compile(r"([0-9][0-9_]{0,18}(?:\.[0-9]{1,9})?)([A-Za-z%/]*)")
COUNTS_FIRST_ATTEMPT = ("attempts", "max_deliveries", "retries")
"""3 retries in code are 4 of these."""
_CRON = re.compile(r"\*[ ,/]+[*?]|\*/\d")
_MASK = "#"


class _Literal(NamedTuple):
    """A number in code. `identity` is its argument with all numbers masked, and its position among equal ones."""

    text: str
    number: float
    unit: str
    identity: tuple[tuple[str, ...], int]
    line: int


class DeclaredNumber(Struct, frozen=True):
    """The number of the manifest field at `path`, and the unit that follows it there."""

    path: Path
    number: float
    unit: str


class Replacement(Struct, frozen=True):
    """A declared number that changes in code from `before` to `after`, on `line` (from 0) of the new file.

    `value` is what the manifest would have to say. `words` are the names around the number.
    """

    before: str
    after: str
    value: int | float | str
    line: int
    words: tuple[str, ...]


def declared_numbers(path: Path, value: object) -> list[DeclaredNumber]:
    """Return the numbers and quantities of a value, or of the mapping below it."""
    matches = ((leaf_path, _NUMBER.fullmatch(str(leaf))) for leaf_path, leaf in leaves(path, value))
    return [DeclaredNumber(leaf_path, _number_in(match), match[2]) for leaf_path, match in matches if match]


def shows(span: CodeSpan, declared: DeclaredNumber) -> bool:
    """Return whether the span has the declared number, in any unit."""
    return any(_conversion(literal, declared) for literal in _literals(span, name_hints_of(declared.path)))


def is_declared_as(value: object, declared: DeclaredNumber) -> bool:
    """Return whether the manifest already declares the new number."""
    number = next(iter(declared_numbers(declared.path, value)), None)
    if number is None:  # too large to be written without an exponent
        return False
    if number.unit in DURATIONS and declared.unit in DURATIONS:
        return math.isclose(number.number * DURATIONS[number.unit], declared.number * DURATIONS[declared.unit])
    return number == declared


def has_schedule(span: CodeSpan) -> bool:
    """Return whether the span has a cron expression, whose numbers aren't quantities."""
    return any(_CRON.search(span.file.lines[line]) for line in span.code_lines)


def replacement(declared: DeclaredNumber, cited: CodeSpan, old: CodeSpan, new: CodeSpan) -> Replacement | None:
    """Return how an edit from `old` to `new` changes the declared number, as in `timeout=5` to `timeout=9`.

    Return None if the number is ambiguous or unchanged, or if more of its argument changes. `cited` is the code as it
    was cited, which still has the number if an earlier change replaced it in `old`.
    """
    source = old if shows(old, declared) else cited
    matching = [
        literal for literal in _literals(source, name_hints_of(declared.path)) if _conversion(literal, declared)
    ]
    if len(matching) != 1:
        return None
    if not _time_units(source) == _time_units(old) == _time_units(new):
        return None

    (original,) = matching
    # `identity` is the argument with its numbers masked, so it finds the same argument in both versions.
    before = next((literal for literal in _literals(old) if literal.identity == original.identity), None)
    after = next((literal for literal in _literals(new) if literal.identity == original.identity), None)
    if before is None or after is None or (before.number, before.unit) == (after.number, after.unit):
        return None
    value = _value_for(after, original, declared)
    words, _ = after.identity
    return None if value is None else Replacement(before.text, after.text, value, after.line, words)


def _conversion(literal: _Literal, declared: DeclaredNumber) -> tuple[float, int] | None:
    """Return the factor and offset that turn a number in code into the declared one, or None if there are none."""
    conversions: list[tuple[float, int]] = [(1, 0)]
    if declared.unit in DURATIONS:
        scales = [DURATIONS[literal.unit]] if literal.unit in DURATIONS else TIME_SCALES
        conversions = [(scale / DURATIONS[declared.unit], 0) for scale in scales]
    elif declared.path[-1] in COUNTS_FIRST_ATTEMPT:
        # 3 retries in code may be declared as 4 attempts.
        conversions.append((1, 1))
    for factor, offset in conversions:
        if math.isclose(literal.number * factor + offset, declared.number):
            return factor, offset
    return None


def _value_for(after: _Literal, original: _Literal, declared: DeclaredNumber) -> int | float | str | None:
    """Convert the code's new number to a manifest value as `original` was, or return None if its unit is unclear."""
    conversion = _conversion(original, declared)
    assert conversion is not None
    if after.unit != original.unit:
        are_times = {after.unit, original.unit, declared.unit} <= DURATIONS.keys()
        return after.text if are_times else None
    factor, offset = conversion
    return in_declared_unit(after.number * factor + offset, declared)


def in_declared_unit(amount: float, declared: DeclaredNumber) -> int | float | str:
    """Return the manifest value for an amount of the declared number's unit."""
    number = round(float(amount), 9)
    if not declared.unit:
        return int(number) if number.is_integer() else number
    if declared.unit in DURATIONS and not number.is_integer():
        return format_duration(number * DURATIONS[declared.unit])
    return f"{number:.15g}{declared.unit}"


def _literals(span: CodeSpan, hints: Sequence[str] = ()) -> list[_Literal]:
    """Return the numbers in a span. If some arguments have one of `hints` in their name, return only theirs."""
    if has_schedule(span):
        return []
    tokens = span.tokens
    wanted = {index for argument in arguments_with(hints, tokens) for index in argument}
    # The extra token per line is its line break.
    line_of_token = [line for line in span.code_lines for _ in range(len(span.file.tokens(line)) + 1)]
    literals = []
    seen: Counter[tuple[str, ...]] = Counter()
    for item in _argument_indexes(tokens):
        # A number is identified across edits by its masked argument, such as `timeout = #`, and its occurrence.
        masked = tuple(_MASK if _NUMBER.fullmatch(tokens[index]) else tokens[index] for index in item)
        for index in item:
            if match := _NUMBER.fullmatch(tokens[index]):
                seen[masked] += 1
                if not wanted or index in wanted:
                    identity = masked, seen[masked]
                    literals.append(_Literal(match[0], _number_in(match), match[2], identity, line_of_token[index]))
    return literals


def _number_in(match: re.Match[str]) -> float:
    return float(match[1].replace("_", ""))


def _argument_indexes(tokens: Sequence[str]) -> Iterator[list[int]]:
    """Yield the token indexes of each argument, splitting at commas and line breaks and skipping closing brackets."""
    item: list[int] = []
    for index, token in enumerate(tokens):
        # A named argument is the same item whether it follows its bracket, or starts a line.
        starts_named = token in "({" and tokens[index + 2 : index + 3] in (["="], [":"])
        if token in (",", "\n") or starts_named:
            yield item
            item = []
        elif token not in CLOSING:
            item.append(index)


def _time_units(span: CodeSpan) -> set[str]:
    """Return the units of time that a span names, as in `TimeUnit.SECONDS`."""
    return {unit for unit in word_list("unit of time in code") if unit in span.signature.lower()}
