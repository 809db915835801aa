"""Serializes records that contain parts and other records to JSON and back.

An entry names a class only by its index in a list.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from itertools import chain
from typing import Any

from msgspec.structs import astuple

from archlint.importers.reading.packing import SCALARS, Packer
from archlint.production.certainty import Guess
from archlint.production.parts import Part, SourceFile

_LIST, _TUPLE, _SET, _DICT, _PART, _FILE, _GUESS, _SAME = range(-8, 0)
_COLLECTIONS: dict[type, int] = {list: _LIST, tuple: _TUPLE, set: _SET, dict: _DICT}
_CONSTRUCTORS: dict[int, Callable[[list[Any]], object]] = {
    _LIST: list,
    _TUPLE: tuple,
    _SET: set,
    _DICT: lambda values: dict(zip(values[::2], values[1::2], strict=True)),
    _GUESS: lambda values: Guess(*values),
}


class RecordPacker(Packer):
    """A serializer for one value, whose origins are in `files`.

    `kinds` are the record classes that the value may contain. No record may contain itself.
    """

    def __init__(self, files: Iterable[SourceFile], kinds: Sequence[type]) -> None:
        super().__init__(files)
        self._kinds = kinds
        self._objects: list[object] = []
        self._object_numbers: dict[int, int] = {}

    def pack(self, value: object) -> Any:
        """Return the value as data for JSON. Raises LookupError if it refers to an unlisted file or class."""
        packed = self._pack_any(value)
        return [(self._file_numbers[file], *span) for file, span in self._places], packed

    def unpack(self, data: Any) -> Any:
        """Return the value that `pack` turned into `data`."""
        positions, packed = data
        self._places = [(self._files[number], (start, end)) for number, start, end in positions]
        return self._unpack_any(packed)

    def _pack_any(self, value: Any) -> Any:
        """Return a scalar, collection, part, file or record as data for JSON. A repeated record is a reference."""
        kind = type(value)
        if kind in SCALARS:
            return value
        if kind in _COLLECTIONS:
            items = chain.from_iterable(value.items()) if kind is dict else value
            return [_COLLECTIONS[kind], *map(self._pack_any, items)]
        if kind is Part:
            return [_PART, *self._entry(*value.entry)]
        if kind is Guess:
            return [_GUESS, value]
        if isinstance(value, SourceFile):
            return [_FILE, self._file_numbers[value]]
        if id(value) in self._object_numbers:
            return [_SAME, self._object_numbers[id(value)]]
        if kind not in self._kinds:
            raise LookupError(kind)
        packed = [self._kinds.index(kind), *map(self._pack_any, astuple(value))]
        # A record gets its number after those that it contains, which is the order in which they are unpacked.
        self._object_numbers[id(value)] = len(self._objects)
        self._objects.append(value)
        return packed

    def _unpack_any(self, packed: Any) -> Any:
        """Return the scalar, collection, part, file or record that `_pack_any` turned into `packed`."""
        if type(packed) is not list:
            return packed
        tag, *values = packed
        if tag == _PART:
            return self._part(*values)
        if tag == _SAME:
            return self._objects[values[0]]
        if tag == _FILE:
            return self._files[values[0]]
        # Negative tags are built-in types. Any other tag is the index of a record's class.
        if tag < 0:
            return _CONSTRUCTORS[tag](list(map(self._unpack_any, values)))
        record = self._kinds[tag](*map(self._unpack_any, values))
        self._objects.append(record)
        return record
