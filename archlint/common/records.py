"""Adds to `msgspec.Struct`, the base class of records, the one option that it lacks.

Records aren't dataclasses, because defining so many of those makes a run take 1.4 times as long. Only `Options` and its
subclasses are, because plugins subclass it as a dataclass.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import cache
from operator import attrgetter
from typing import Any

from msgspec import Struct


def compare_without[T: Struct](*names: str) -> Callable[[type[T]], type[T]]:
    """Return a decorator for a frozen record class. It leaves the named fields out of `==`, `!=` and `hash`."""

    @cache
    def key_getter(record_class: type[Struct]) -> Callable[[Struct], object]:
        """Return a function that returns what is compared. A subclass has its own, because it may add fields."""
        compared = [name for name in record_class.__struct_fields__ if name not in names]
        return attrgetter("__class__", *compared)

    def equals(record: Struct, other: Any) -> Any:
        if type(other) is not type(record):
            return NotImplemented
        key_of = key_getter(record.__class__)
        return key_of(record) == key_of(other)

    def hash_of(record: Struct) -> int:
        return hash(key_getter(record.__class__)(record))

    def decorate(record_class: Any) -> Any:
        if unknown := set(names).difference(record_class.__struct_fields__):
            raise TypeError(f"{record_class.__name__} has no field {min(unknown)!r}")
        record_class.__eq__ = equals
        record_class.__ne__ = object.__ne__  # negates `__eq__`, whereas that of `Struct` compares all fields
        record_class.__hash__ = hash_of
        return record_class

    return decorate
