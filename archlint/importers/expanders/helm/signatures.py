"""Finds the calls of template functions that Go rejects, from `template_functions.tsv` and the arguments' types."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from functools import cache
from typing import Any

from msgspec import Struct

from archlint.importers.expanders.helm.functions import entry_of, kind_of
from archlint.importers.expanders.helm.stops import Cause, HelmStop
from archlint.importers.expanders.helm.traced import (
    MISSING,
    Fraction,
    Missing,
    Row,
    Table,
    Text,
    Undecided,
    is_placeholder,
)
from archlint.knowledge.parsing import rows_of

_STRINGS = frozenset({str, Text, Missing, Undecided})
_MAPS = frozenset({dict, Table})
_LISTS = frozenset({list, Row})
_TYPES: Mapping[str, frozenset[type]] = {
    "string": _STRINGS,
    "int": frozenset({int}),
    "bool": frozenset({bool}),
    "map": _MAPS,
    "list": _LISTS,
    "optional-list": _LISTS | {type(None)},
    "sized": _STRINGS | _MAPS | _LISTS,
}
_NOUNS = {
    "string": "a string",
    "int": "an int",
    "int64": "an int64",
    "float64": "a float64",
    "bool": "a bool",
    "map": "a map",
    "slice": "a list",
    "list": "a list",
    "optional-list": "a list",
    "sized": "a string, list or map",
}
_LABELS = r"[0-9A-Za-z-]{1,200}(?:\.[0-9A-Za-z-]{1,200}){0,50}"
VERSION = re.compile(rf"v?\d{{1,20}}(?:\.\d{{1,20}}){{0,2}}(?:-{_LABELS})?(?:\+{_LABELS})?")
"""Matches what `NewVersion` of Masterminds/semver accepts."""


class Argument(Struct, frozen=True):
    """How an argument is written. `name` is the field or variable that it comes from, such as `.Values.image.tag`."""

    name: str = ""
    is_field: bool = False
    """Whether it is that field itself, without a pipe or parentheses."""
    is_literal: bool = False

    @property
    def key(self) -> str:
        return self.name.lstrip("$.").removeprefix("Values.")


class Parameter(Struct, frozen=True):
    """A parameter that takes only one `kind` of value. A value of one of the Python `types` certainly fits."""

    position: int
    kind: str
    types: frozenset[type]


@cache
def signatures() -> Mapping[str, list[str]]:
    """Return the kinds of the parameters of each function that Helm has."""
    rows = rows_of("template_functions.tsv")
    return {name: kinds.removeprefix("-").split() for kinds, names in rows for name in names.split()}


@cache
def typed_parameters(function: str, count: int) -> tuple[Parameter, ...] | None:
    """Return the typed parameters of a call with `count` arguments, or None if the function can't take that many."""
    kinds = signatures().get(function, ["any..."])
    if kinds and kinds[-1].endswith("..."):
        kinds = kinds[:-1] + [kinds[-1].removesuffix("...")] * (count - len(kinds) + 1)
    if len(kinds) != count:
        return None
    return tuple(Parameter(position, kind, _TYPES[kind]) for position, kind in enumerate(kinds) if kind != "any")


def stop_for_argument(function: str, kind: str, value: object, argument: Argument) -> HelmStop | None:
    """Return why Go rejects a value for a parameter of this kind, or None if it may not."""
    if value is None:
        # Go turns nil into an empty map, except where it comes straight from a field.
        is_empty_map = kind == "map" and not argument.is_field and function != "set"
        return None if is_empty_map else _missing_argument(function, argument)
    noun = noun_of(value)
    is_whole_literal = argument.is_literal and isinstance(value, float) and value.is_integer()
    if noun in (None, _NOUNS[kind]) or (kind == "int" and is_whole_literal):
        return None
    return wrong_value(f"passes {noun} to `{function}`, which needs {_NOUNS[kind]}", value, argument)


def noun_of(value: object) -> str | None:
    """Return a value's type for a message, such as "a string", or None if it is nil or isn't certain."""
    return None if is_placeholder(value) else _NOUNS.get(kind_of(value))


def wrong_value(reason: str, value: object, argument: Argument) -> HelmStop:
    """Return the stop for a known value of the wrong type."""
    if argument.is_literal:
        return HelmStop(reason, Cause.TEMPLATE)
    if argument.name:
        reason += f" (`{argument.name}`)"
    # An empty default often stands for a value that the pipeline supplies.
    is_empty = value in ("", [], {})
    return HelmStop(reason, Cause.MISSING_VALUE if is_empty else Cause.WRONG_VALUE, argument.key)


def _missing_argument(function: str, argument: Argument) -> HelmStop:
    reason = f"passes a missing value to `{function}`"
    if argument.name:
        reason += f" (`{argument.name}`)"
    return HelmStop(reason, Cause.MISSING_VALUE, argument.key or function)


def _check_required(_function: str, values: Sequence[Any], arguments: Sequence[Argument]) -> HelmStop | None:
    message, value = values
    if value is not None and value != "":
        return None
    source = arguments[1]
    reason = f"requires `{source.name}`, which has no value" if source.name else "requires a value that is missing"
    # A variable's name is no key of the values, so then the message says what is missing.
    return HelmStop(reason, Cause.MISSING_VALUE, source.key if source.name.startswith(".") else "", str(message))


def _check_fail(_function: str, values: Sequence[Any], _arguments: Sequence[Argument]) -> HelmStop:
    return HelmStop("calls `fail` with these values", Cause.MISSING_VALUE, message=str(values))


def _check_equality(function: str, values: Sequence[Any], _arguments: Sequence[Argument]) -> HelmStop | None:
    """Return the stop for `eq` or `ne` of unlike types, or of collections. Nil compares with anything."""
    first, *others = values
    for other in others:
        if type(first) in _STRINGS and type(other) in _STRINGS:
            if first == other or is_placeholder(first) or is_placeholder(other):
                return None
        elif first is not None and other is not None:
            stop = _stop_for_comparison(function, first, other)
            if stop or first == other:
                return stop
    return None


def _check_order(function: str, values: Sequence[Any], arguments: Sequence[Argument]) -> HelmStop | None:
    """Return the stop for `lt`, `le`, `gt` or `ge` of anything but two strings, two integers or two floats."""
    for value, argument in zip(values, arguments, strict=True):
        if value is None:
            return _missing_argument(function, argument)
        if isinstance(value, bool):
            return wrong_value(f"passes a bool to `{function}`", value, argument)
    return _stop_for_comparison(function, *values)


def _stop_for_comparison(function: str, first: object, second: object) -> HelmStop | None:
    nouns = noun_of(first), noun_of(second)
    if None in nouns:
        return None
    is_comparable = nouns[0] == nouns[1] or {kind_of(first), kind_of(second)} == {"int", "int64"}
    if is_comparable and not isinstance(first, dict | list):
        return None
    return HelmStop(f"compares {nouns[0]} with {nouns[1]} in `{function}`", Cause.WRONG_VALUE)


def _check_index(function: str, values: Sequence[Any], arguments: Sequence[Argument]) -> HelmStop | None:
    """Return the stop for `index` of nil or a scalar, with the wrong type of key, or beyond the end of a list."""
    value, *keys = values
    for position, key in enumerate(keys):
        texts = (step for step in keys[:position] if isinstance(step, str))
        source = Argument(".".join((arguments[0].name, *texts)) if arguments[0].name else "")
        if value is None or key is None:
            return _missing_argument(function, source if value is None else arguments[position + 1])
        if isinstance(value, dict) and isinstance(key, str):
            value = MISSING if is_placeholder(key) else entry_of(value, key)
        elif isinstance(value, list) and isinstance(key, int) and 0 <= key < len(value):
            value = value[key]
        else:
            return _stop_for_key(value, key, source)
    return None


def _stop_for_key(value: object, key: object, source: Argument) -> HelmStop | None:
    """Return the stop for a key that a value can't have, or None if either isn't known."""
    is_position = isinstance(key, int) and not isinstance(key, bool)
    if is_position and isinstance(value, list):
        # A list that was computed, as by `splitList`, may be shorter here only because a part of its input is unknown.
        is_certain = isinstance(value, Row) and not any(map(is_placeholder, value))
        return wrong_value("reads beyond the end of a list", value, source) if is_certain else None
    if not noun_of(value) or not noun_of(key) or (is_position and isinstance(value, str)):
        return None
    return wrong_value(f"indexes {noun_of(value)} with {noun_of(key)}", value, source)


def _check_dig(function: str, values: Sequence[Any], arguments: Sequence[Argument]) -> HelmStop | None:
    """Return the stop for `dig KEYS DEFAULT MAP` through something that isn't a map."""
    *keys, _default, value = values
    for key in keys:
        if not isinstance(value, dict):
            return stop_for_argument(function, "map", value, Argument(arguments[-1].name, is_field=True))
        if not isinstance(key, str) or value.get(key) is None:
            return None
        value = value[key]
    return None


def _check_divisor(function: str, values: Sequence[Any], arguments: Sequence[Argument]) -> HelmStop | None:
    """Return the stop for an integer division by zero. A missing divisor counts as zero."""
    divisor = values[1]
    if isinstance(divisor, Fraction) and abs(divisor) < 1:
        return wrong_value(f"divides by zero in `{function}`", divisor, arguments[1])
    if divisor is None or divisor == 0:
        return HelmStop(f"divides by zero in `{function}`", Cause.MISSING_VALUE, arguments[1].key)
    return None


def _check_version(function: str, values: Sequence[Any], arguments: Sequence[Argument]) -> HelmStop | None:
    """Return the stop for a text that is no semantic version. It is mostly a tag, which the pipeline may replace."""
    version = values[-1]
    if not isinstance(version, str) or is_placeholder(version) or VERSION.fullmatch(version):
        return None
    if not arguments[-1].name:
        return None
    return HelmStop(f"passes an invalid version to `{function}`", Cause.MISSING_VALUE, arguments[-1].key)


VALUE_CHECKS: Mapping[str, Callable[[str, Sequence[Any], Sequence[Argument]], HelmStop | None]] = {
    **dict.fromkeys(("eq", "ne"), _check_equality),
    **dict.fromkeys(("lt", "le", "gt", "ge"), _check_order),
    **dict.fromkeys(("div", "mod"), _check_divisor),
    **dict.fromkeys(("semver", "semverCompare"), _check_version),
    "dig": _check_dig,
    "index": _check_index,
    "required": _check_required,
    "fail": _check_fail,
}
"""The checks of the functions that fail for some values of the right type."""
