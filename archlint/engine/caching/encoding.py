"""Converts records to JSON data and back. The declared types decide what is built, so data cannot name a class.

It cannot name a function either. The decoders of msgspec don't fit, because they turn an integer in a `float` field
into a float, so a cached report would differ from a fresh one.
"""

from __future__ import annotations

from collections.abc import Callable
from enum import Enum
from functools import cache
from types import UnionType
from typing import Any, cast, get_args, get_origin

from msgspec import Struct
from msgspec.structs import astuple, fields

Convert = Callable[[Any], Any]
_SCALARS = frozenset({str, int, float, bool, type(None)})


def to_json_data(value: Any) -> Any:
    """Return records and sequences as nested lists of scalars. A record becomes the list of its field values."""
    if type(value) in _SCALARS or isinstance(value, int | float | str):
        return value
    items = astuple(value) if isinstance(value, Struct) else value
    return [item if type(item) in _SCALARS else to_json_data(item) for item in items]


def from_json_data[T](record_class: type[T], data: Any) -> T:
    """Rebuild a record of this class from the output of `to_json_data`."""
    record: T = _record_decoder(cast(Any, record_class))(data)
    return record


@cache
def _record_decoder(record_class: Any) -> Convert:
    """Return a function that builds a record of this class from the list of its field values."""

    # The field types are looked up at the first record, because a record may contain others of its class.
    @cache
    def field_converters() -> list[tuple[int, Convert]]:
        """Return the index and the converter of each field whose JSON value must be converted."""
        types = [field.type for field in fields(record_class)]
        return [(index, convert) for index, convert in enumerate(map(_converter, types)) if convert is not None]

    def decode_record(values: list[Any]) -> Any:
        values = values.copy()
        for index, convert in field_converters():
            values[index] = convert(values[index])
        return record_class(*values)

    return decode_record


def _converter(hint: Any) -> Convert | None:
    """Return a function that converts JSON data to this type, or None if the data needs no conversion."""
    arguments = get_args(hint)
    if isinstance(hint, UnionType):
        # An optional value, `X | None`.
        inner = next(filter(None, map(_converter, arguments)), None)
        return inner and (lambda value: None if value is None else inner(value))
    if get_origin(hint) is not None and (len(arguments) == 1 or arguments[1] is Ellipsis):
        # A sequence of one type, such as `tuple[X, ...]`.
        convert_item = _converter(arguments[0])
        return tuple if convert_item is None else lambda values: tuple(map(convert_item, values))
    if get_origin(hint) is tuple:
        converters = [_converter(argument) for argument in arguments]
        return lambda values: tuple(
            convert(value) if convert else value for convert, value in zip(converters, values, strict=True)
        )
    if isinstance(hint, type) and issubclass(hint, Enum):
        return hint
    return _record_decoder(hint) if isinstance(hint, type) and issubclass(hint, Struct) else None
