"""The values of evaluated code, and how mappings of them merge."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from msgspec import Struct

from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Origin

CORES = "x0cores0x"
"""A marker in a text for the number of the node's processors. A number before it is a factor."""
ANY_KEY = UNKNOWN_TEXT
"""A mapping has this key if it spreads one that can't be evaluated. It stands for each key that isn't listed."""


class Cores(Struct, frozen=True):
    """A count for each processor of the node. A small constant that is added to it is ignored."""

    factor: float = 1


class Seconds(Struct, frozen=True):
    amount: float


class Name(Struct, frozen=True):
    """A module, class or function by its dotted name."""

    dotted: str


class Evaluated(Struct, frozen=True):
    """A plain value, or a dict or list of `Evaluated`. `origin` is that of the variable or key that gave it."""

    value: Any = UNKNOWN
    origin: Origin | None = None

    @property
    def text(self) -> str:
        """Return the value as the text of a setting, or `UNKNOWN_TEXT`."""
        value = self.value
        if value is None:
            return "none"
        if self.truth is None:
            return UNKNOWN_TEXT
        if isinstance(value, bool | dict):
            return "true" if value else "false"
        if isinstance(value, list):
            return " ".join(item.text for item in value)
        if isinstance(value, Cores | Seconds):
            return f"{value.factor:g}{CORES}" if isinstance(value, Cores) else f"{value.amount:f}s"
        return str(value) if isinstance(value, str | int | float) else UNKNOWN_TEXT

    @property
    def truth(self) -> bool | None:
        """Return whether the value is truthy, or None if it is unknown.

        A variable from a Secret counts as not empty.
        """
        is_unknown = self.value is UNKNOWN or isinstance(self.value, Name | PossibleEntries) or is_open(self.value)
        return None if is_unknown else bool(self.value)


class PossibleEntries(dict[str, Evaluated]):
    """The keys of a mapping that depends on an unknown test. Each may be absent, so its value is unknown."""


def is_open(value: object) -> bool:
    """Return whether a value is a mapping that may have any further key."""
    return isinstance(value, dict) and ANY_KEY in value


def entries_of(evaluated: Evaluated) -> dict[str, Evaluated]:
    """Return the entries that a value adds where it is spread."""
    value = evaluated.value
    if isinstance(value, dict):
        return value
    return {} if evaluated.truth is False else {ANY_KEY: Evaluated()}


def merged(mappings: Iterable[Mapping[str, Evaluated]], *, is_deep: bool = False) -> dict[str, Evaluated]:
    """Return the entries of all mappings, of which the last wins. An open one makes those before it unknown."""
    result: dict[str, Evaluated] = {}
    for mapping in mappings:
        if ANY_KEY in mapping:
            result = {key: Evaluated(origin=old.origin) for key, old in result.items()}
        for key, new in mapping.items():
            if is_deep and isinstance(new.value, dict):
                old = entries_of(result.get(key) or result.get(ANY_KEY) or Evaluated({}))
                result[key] = Evaluated(merged([old, new.value], is_deep=True), new.origin)
            else:
                result[key] = new
    return result


def either(first: Evaluated, second: Evaluated) -> Evaluated:
    """Return what is known of a value that is one of two: the keys that it may have, if it is a mapping."""
    keys = entries_of(first) | entries_of(second)
    if ANY_KEY in keys or not (isinstance(first.value, dict) or isinstance(second.value, dict)):
        return Evaluated()
    return Evaluated(PossibleEntries.fromkeys(keys, Evaluated()))


def entry_at(evaluated: Evaluated, path: Sequence[str]) -> Evaluated | None:
    """Return the value under nested keys, or None if it is certainly absent."""
    for key in path:
        entries = entries_of(evaluated)
        if key not in entries:
            return entries.get(ANY_KEY)
        evaluated = entries[key]
    return evaluated
