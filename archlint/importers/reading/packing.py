"""Serializes parts to JSON and back. A position is stored as a number, so entries survive edits that move lines."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from archlint.production.certainty import Guess
from archlint.production.parts import UNKNOWN, Composed, Entry, Fields, Items, Origin, Part, SourceFile, Span, Unknown
from archlint.production.values import Link, LinkedFields, LinkedItems

_LONGEST_WORD = 32
"""How many characters of the source text decide how a value is read, such as `off` without quotes."""
SCALARS = frozenset({str, int, float, bool, type(None)})


def entries_in(parts: Iterable[Part]) -> list[Entry]:
    """Return the parts and all that they contain, level by level."""
    entries = [part.entry for part in parts]
    for _, value, file, _, _ in entries:  # also visits the entries appended below
        if isinstance(value, Fields | Items):
            entries += value.entries(file)
    return entries


class Packer:
    """A serializer of parts. Positions in `files` are stored as they are; others must have been `described` first."""

    def __init__(self, files: Iterable[SourceFile]) -> None:
        self._files = list(dict.fromkeys(files))
        self._file_numbers = {file: number for number, file in enumerate(self._files)}
        self._places: list[tuple[SourceFile, Span]] = []
        self._numbers: dict[tuple[SourceFile, Span], int] = {}
        self._packed_at: dict[tuple[int, SourceFile], int] = {}
        self._collections: list[Fields | Items] = []
        """In the order in which they were packed or unpacked. One that stands in several parts is kept once."""

    def described(self, parts: Iterable[Part]) -> list[object]:
        """Return a cache key for the parts: their names and values, and their offsets if in the packer's own files.

        This also numbers the positions, so that packed parts can refer to them.
        """
        cache_key: list[object] = []
        for name, value, file, key_span, (start, end) in entries_in(parts):
            file_number = self._file_numbers.setdefault(file, len(self._file_numbers))
            is_own_file = file_number < len(self._files)
            spans = (key_span, start, end) if is_own_file else None
            cache_key += (
                name,
                file_number,
                spans,
                self._place_number(file, key_span),
                self._place_number(file, (start, end)),
            )
            # The source text can change a value's meaning, as with `off` in or out of quotes.
            sample_length = max(2, min(end - start, _LONGEST_WORD))
            cache_key.append(file.text[start : start + sample_length])
            # A collection only adds its type and size, because its children are entries of their own.
            cache_key.append((isinstance(value, Fields), len(value)) if isinstance(value, Fields | Items) else value)
        return cache_key

    def packed(self, parts: Iterable[Part]) -> Any:
        """Return the parts as data for JSON.

        Raises LookupError for a part whose position is neither in `files` nor described, or whose value is not data.
        """
        position_count = len(self._places)
        packed = [self._entry(*part.entry) for part in parts]
        new_positions = [(self._file_numbers[file], *span) for file, span in self._places[position_count:]]
        # Higher numbers belong to files outside `files`, whose new positions can't be restored.
        if any(number >= len(self._files) for number, *_ in new_positions):
            raise LookupError
        return new_positions, packed

    def unpacked(self, data: Any) -> list[Part]:
        """Return the parts that `packed` turned into `data`."""
        new_positions, packed = data
        self._places += ((self._files[number], (start, end)) for number, start, end in new_positions)
        return [self._part(*entry) for entry in packed]

    def _place_number(self, file: SourceFile, span: Span) -> int:
        """Return the number of a position in a file. A new position gets the next number."""
        place = (file, span)
        number = self._numbers.setdefault(place, len(self._places))
        if number == len(self._places):
            self._places.append(place)
        return number

    def _entry(self, name: str | int, value: Any, file: SourceFile, key_span: Span, value_span: Span) -> list[Any]:
        """Return a part as a list for JSON: its name, the numbers of its key's and value's positions, and its value."""
        packed = value if type(value) in SCALARS else self._pack_value(value, file)
        return [name, self._place_number(file, key_span), self._place_number(file, value_span), packed]

    def _pack_value(self, value: Any, file: SourceFile) -> list[Any]:
        """Return a value that is not a scalar as a tagged list for JSON. Raises LookupError if it is not data."""
        if isinstance(value, Unknown):
            return ["unknown", *value.gaps]
        if isinstance(value, Guess):
            return ["guess", value]
        if isinstance(value, Link):
            return ["link", value.text, value.targets, value.gaps]
        if isinstance(value, Composed):
            origins = (value.template, *value.template.aliases)
            return ["composed", str(value), *(self._place_number(at.file, (at.start, at.end)) for at in origins)]
        if not isinstance(value, Fields | Items):
            raise LookupError
        if (key := (id(value), file)) in self._packed_at:
            return ["same", self._packed_at[key]]
        entries = [self._entry(*entry) for entry in value.entries(file)]
        targets = getattr(value, "targets", None)
        self._packed_at[key] = len(self._collections)
        self._collections.append(value)
        if isinstance(value, Items):
            return ["items", entries, targets]
        template_origins = (value.templates or {}).items()
        templates = {
            name: self._place_number(origin.file, (origin.start, origin.end)) for name, origin in template_origins
        }
        return ["fields", entries, targets, value.is_open, value.repeated, templates]

    def _part(self, name: str | int, key_at: int, value_at: int, value: Any) -> Part:
        """Return the Part of a packed entry. `key_at` and `value_at` are the numbers of its positions."""
        file, key_span = self._places[key_at]
        _, value_span = self._places[value_at]
        is_scalar = type(value) is not list
        return Part(file, value if is_scalar else self._unpack_value(*value), key_span, value_span, name)

    def _unpack_value(self, kind: str, *data: Any) -> object:
        """Return the value of a tagged list that `_pack_value` made."""
        if kind == "same":
            return self._collections[data[0]]
        if kind == "unknown":
            return Unknown(data) if data else UNKNOWN
        if kind == "guess":
            return Guess(*data)
        if kind == "composed":
            text, *numbers = data
            template, *values = (Origin(file, *span) for file, span in (self._places[number] for number in numbers))
            return Composed(text, template.also_at(*values))
        if kind == "link":
            text, targets, gaps = data
            return Link(text, tuple(targets), tuple(gaps))
        value = self._unpack_fields(*data) if kind == "fields" else self._unpack_items(*data)
        if isinstance(value, LinkedFields | LinkedItems):
            value.targets = tuple(data[1])
        self._collections.append(value)
        return value

    def _unpack_items(self, entries: list[Any], targets: object) -> Items:
        items = Items() if targets is None else LinkedItems()
        for entry in entries:
            items.add(self._part(*entry))
        return items

    def _unpack_fields(
        self, entries: list[Any], targets: object, is_open: bool, repeated: list[str], templates: Any
    ) -> Fields:
        """Rebuild a mapping from its packed entries, in which each position is an index into `_places`."""
        fields = Fields() if targets is None else LinkedFields()
        places = self._places
        fields.is_open = is_open
        fields.repeated = tuple(repeated)
        fields.files = {}
        for key, key_at, value_at, value in entries:
            is_scalar = type(value) is not list
            fields[key] = value if is_scalar else self._unpack_value(*value)
            fields.files[key], fields.keys_at[key] = places[key_at]
            _, fields.values_at[key] = places[value_at]
        if templates:
            origins = {}
            for key, number in templates.items():
                file, (start, end) = places[number]
                origins[key] = Origin(file, start, end)
            fields.templates = origins
        return fields
