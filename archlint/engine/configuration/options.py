"""Converts the options in a configuration to the dataclass that their check declares."""

from __future__ import annotations

from collections.abc import Mapping
from types import NoneType, UnionType
from typing import Any, Literal, Union, get_args, get_origin, get_type_hints

from archlint.engine.configuration.file import Mistake
from archlint.engine.configuration.keys import kind_of, suggestion
from archlint.engine.running.deferral import load_check
from archlint.plugin import Check, Options

SCALARS: Mapping[type, str] = {bool: "a boolean", int: "an integer", float: "a number", str: "a string"}


class _WrongType(Exception):  # noqa: N818 - caught here
    """A value of the wrong type for an option. The message describes the right type."""


def options_of(check: Check, configured: Mapping[str, Any]) -> tuple[Options | None, list[Mistake]]:
    """Return the check's options built from the configured values and [], or None and the mistakes.

    The path of a mistake is relative to `configured`.
    """
    types = option_types(check)
    values: dict[str, Any] = {}
    mistakes: list[Mistake] = []
    for name, value in configured.items():
        field = name.replace("-", "_")
        if field not in types:
            mistakes.append(Mistake((name,), _unknown_option_message(check, name, types), "key"))
            continue
        try:
            values[field] = _convert_value(value, types[field])
        except _WrongType as expected:
            mistakes.append(
                Mistake((name,), f"{check.code} option `{name}` must be {expected}, got {_describe_value(value)}")
            )
    if mistakes:
        return None, mistakes
    try:
        return load_check(check).options(**values), []
    except (ValueError, TypeError) as error:  # raised by the options' own `__post_init__`
        return None, [Mistake((), f"{check.code} {check.name}: {error}")]


def option_types(check: Check) -> dict[str, Any]:
    """Return the type of each option of the check, by the name of its field.

    A configuration may write that name with hyphens or with underscores.
    """
    try:
        return {
            name: hint for name, hint in get_type_hints(load_check(check).options).items() if not name.startswith("_")
        }
    except NameError:  # a class within a function, or types that only a type checker imports
        return dict.fromkeys(getattr(load_check(check).options, "__dataclass_fields__", {}), Any)


def default_of(check: Check, field: str) -> Any:
    """Return the default value of one option of the check."""
    return getattr(load_check(check).options(), field)


def option_name(field: str) -> str:
    """Return a field's name as configurations write it, with hyphens."""
    return field.replace("_", "-")


def _unknown_option_message(check: Check, name: str, types: Mapping[str, Any]) -> str:
    if not types:
        return f"{check.code} {check.name} has no options"
    return f"{check.code} {check.name} has no option `{name}`{suggestion(name, tuple(map(option_name, types)))}"


def _convert_value(value: Any, hint: Any) -> Any:
    """Return the value converted to the type `hint`. Raises _WrongType if it does not fit."""
    origin = get_origin(hint)
    if origin is Literal:
        if any(value == choice and type(value) is type(choice) for choice in get_args(hint)):
            return value
    elif origin in (Union, UnionType):
        for member in get_args(hint):
            try:
                return _convert_value(value, member)
            except _WrongType:
                continue
    elif origin is tuple and get_args(hint)[1:] == (...,):
        if isinstance(value, list):
            return tuple(_convert_value(item, get_args(hint)[0]) for item in value)
    elif hint is float and type(value) in (int, float):
        return float(value)
    elif hint is Any or (hint in SCALARS and type(value) is hint):
        return value
    raise _WrongType(_describe_type(hint))


def _describe_type(hint: Any) -> str:
    """Return a type hint in plain words, such as "a list, each item a string"."""
    origin = get_origin(hint)
    arguments = get_args(hint)
    if origin is Literal:
        return "one of " + ", ".join(map(str, arguments))
    if origin in (Union, UnionType):
        return " or ".join(_describe_type(member) for member in arguments if member is not NoneType)
    if origin is tuple:
        return f"a list where each item is {_describe_type(arguments[0])}"
    return SCALARS.get(hint, "a type that configuration files don't support")


def _describe_value(value: Any) -> str:
    """Return a number as text, and for any other value the name of its type."""
    return f"{value!r}" if isinstance(value, int | float) and not isinstance(value, bool) else kind_of(value)
