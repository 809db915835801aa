"""The values of HCL. Each knows where the user would change it, and which resources it was made from."""

from __future__ import annotations

import math
import re
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Iterator, Mapping
from decimal import Decimal

from msgspec import Struct

from archlint.importers.expanders.hcl.language.limits import check_size
from archlint.importers.reading.tokens import TOKEN, is_set_by_pipeline
from archlint.production.parts import UNKNOWN_TEXT, Origin, Part

_FLAGS = {
    spelled: word in ("y", "yes", "on")
    for word in ("y", "yes", "on", "n", "no", "off")
    for spelled in (word, word.title(), word.upper())
}
"""What `yamldecode` makes of these words without quotes."""
_MAX_NUMBER = 1e40
_NUMBER = re.compile(r"[+-]?(?:[0-9]++\.?[0-9]*+|\.[0-9]++)(?:[eE][+-]?[0-9]++)?")
GAP = "${?}"
"""The placeholder for an unknown part of a text. `${id.attribute}` is one for a resource's future attribute."""
ONLY_KEYS = "${keys}"
"""As the key of a `Derivation`: the value depends on a collection's keys, but not on its entries."""
_REPLACE_TOKENS = "replace tokens"
_ANY_GAP = re.compile(r"\$\{(?:\?|[^{}]{0,300}:hcl:[^{}]{1,300})\}")


class EvaluationError(Exception):
    """Terraform would report an error here. `try` and `can` catch it; else the value is unknown."""


class Derivation(Struct, frozen=True):
    """How an unknown value was computed: by an `operation` on `operands`.

    `candidates` are values that it may equal, or take its entries from. With `key`, it is that entry of a candidate.
    """

    operation: str
    operands: tuple[Value, ...] = ()
    candidates: tuple[Value, ...] = ()
    key: Value | None = None


class Unknown(Struct, frozen=True):
    """An unknown value. For a collection, `item` is what each item looks like. `options` are its likely values."""

    text: str = GAP
    item: Value | None = None
    options: tuple[Value, ...] = ()
    derivation: Derivation | None = None
    pieces: tuple[Value, ...] = ()
    """The values that were concatenated into `text`."""


class Lazy(ABC):
    """An object whose attributes are evaluated when they are asked for: a resource, a module, `var`."""

    may_be_null = False
    """Whether it is unknown if the resource or module exists."""

    @abstractmethod
    def get(self, name: str) -> Value:
        """Return the value of an attribute. Raises EvaluationError if there is no such attribute."""

    @abstractmethod
    def entries(self) -> dict[str, Value]: ...


class Namespace(Lazy):
    """An object such as `var` or `local`, whose attributes a function evaluates on demand."""

    def __init__(self, get: Callable[[str], Value], names: Iterable[str] = (), *, may_be_null: bool = False) -> None:
        self.may_be_null = may_be_null
        self._get = get
        self._names = names

    def get(self, name: str) -> Value:
        """Evaluate and return one attribute."""
        return self._get(name)

    def entries(self) -> dict[str, Value]:
        """Evaluate and return all attributes whose names are known."""
        return {name: self._get(name) for name in self._names}


class SetOf(list["Value"]):
    """A set, in the order in which Terraform goes through it."""


class TypedList(list["Value"]):
    """A list, whose items have one type. For a plain `list`, it isn't known whether it is a list or a tuple."""


class TupleOf(list["Value"]):
    """A tuple, as brackets make it."""


class TypedMap(dict[str, "Value"]):
    """A map, whose items have one type. For a plain `dict`, it isn't known whether it is a map or an object."""


class Record(dict[str, "Value"]):
    """An object, as braces make it."""


class OpenMap(dict[str, "Value"]):
    """A map that may have more keys. `sources` are the maps that these may come from."""

    sources: tuple[Value, ...] = ()


class BlockMap(dict[str, "Value"]):
    """A block of a resource. The provider fills in what it does not set, so a missing key is unknown."""


Data = str | int | float | bool | None | list["Value"] | dict[str, "Value"] | Unknown | Lazy
Plain = str | int | float | bool | None | list["Plain"] | dict[str, "Plain"]


class Value:
    """A value of HCL. Without an `origin`, it is located wherever it is used.

    `links` are the ids of the resources that it depends on. `encodes` is the value that a JSON text was made from, with
    its origins.
    """

    __slots__ = ("data", "encodes", "links", "origin", "size")

    def __init__(
        self, data: Data, origin: Origin | None = None, links: tuple[str, ...] = (), encodes: Value | None = None
    ) -> None:
        self.data = data
        self.origin = origin
        self.links = links
        self.encodes = encodes
        self.size: int = 1 + len(links) + _size(data) + (encodes.size if encodes else 0)
        check_size(self.size)

    def at(self, origin: Origin | None) -> Value:
        """Return the value with this origin, unless it already has one."""
        if self.origin or not origin:
            return self
        # The constructor would measure the same data again.
        located = Value.__new__(Value)
        located.data = self.data
        located.origin = origin
        located.links = self.links
        located.encodes = self.encodes
        located.size = self.size
        return located

    def holding(self, data: Data) -> Value:
        """Return a value with other data, and the same origin and links."""
        return Value(data, self.origin, self.links)

    def derived(
        self, operation: str, *operands: Value, candidates: Iterable[Value] = (), key: Value | None = None
    ) -> Value:
        """Return an unknown value with this `Derivation`. A known value needs none, and is returned unchanged."""
        data = self.data
        if not isinstance(data, Unknown):
            return self
        derivation = Derivation(operation, operands, tuple(candidates), key)
        unknown = Unknown(data.text, data.item, data.options, derivation, data.pieces)
        return Value(unknown, self.origin, self.links, self.encodes)

    @property
    def is_unknown(self) -> bool:
        return isinstance(self.data, Unknown)

    @property
    def is_filled(self) -> bool:
        """Return whether the value is unknown, but certainly neither null nor empty."""
        # A bare `GAP` may be anything. Any other text has a known part or refers to a resource's attribute.
        return isinstance(self.data, Unknown) and self.data.text != GAP

    @property
    def text(self) -> str | None:
        """Return the data if it is a known string, else None."""
        return self.data if isinstance(self.data, str) else None


def _size(data: Data) -> int:
    """Return the size of the data for the limits: its items at any depth, where 16 characters count as one."""
    if isinstance(data, str):
        return len(data) >> 4
    if isinstance(data, list | dict):
        return sum([item.size for item in (data.values() if isinstance(data, dict) else data)])
    if isinstance(data, Unknown):
        return (len(data.text) >> 4) + (data.item.size if data.item else 0)
    return 0


NULL = Value(None)
TRUE = Value(True)
FALSE = Value(False)
NOT_KNOWN = Value(Unknown())


def walk_values(values: Iterable[Value]) -> Iterator[Value]:
    """Yield the values and all values inside them, depth first."""
    waiting = list(values)[::-1]
    while waiting:
        value = waiting.pop()
        yield value
        if isinstance(value.data, list | dict):
            waiting += reversed(value.data.values() if isinstance(value.data, dict) else value.data)


def links_of(values: Iterable[Value]) -> tuple[str, ...]:
    """Return the ids of the resources that the values depend on, at any depth and without repeats."""
    return tuple({link: None for value in walk_values(values) for link in value.links})


def unknown_from(*values: Value, item: Value | None = None) -> Value:
    """Return an unknown value with the links of these values. `item` is what each of its items looks like."""
    links = links_of([*values, item] if item else values)
    return Value(Unknown(item=item), None, links) if links or item else NOT_KNOWN


def is_known(*values: Value) -> bool:
    """Return whether all values are fully known, at any depth."""
    return not any(isinstance(value.data, Unknown | Lazy | OpenMap) for value in walk_values(values))


def as_plain_data(value: Value) -> Plain:
    """Return a value as plain Python data with sorted keys. An unknown value becomes its text with gaps."""
    data = value.data
    if isinstance(data, list):
        return [as_plain_data(item) for item in data]
    if isinstance(data, dict):
        return {key: as_plain_data(data[key]) for key in sorted(data)}
    if isinstance(data, Lazy):
        return GAP
    return data.text if isinstance(data, Unknown) else data


def from_plain_data(data: object, links: tuple[str, ...] = ()) -> Value:
    """Return plain Python data as a Value. The texts in it get the links."""
    if isinstance(data, Mapping):
        return Value({str(key): from_plain_data(item, links) for key, item in data.items()})
    if isinstance(data, list | tuple):
        return Value([from_plain_data(item, links) for item in data])
    if isinstance(data, float):
        return Value(normalized_number(data))
    return Value(data) if isinstance(data, int) or data is None else Value(str(data), None, links)


def without_gaps(text: str) -> str:
    """Return the text with each gap replaced by the marker that the YAML readers use for unknown text."""
    return _ANY_GAP.sub(UNKNOWN_TEXT, text)


def text_with_tokens(text: str) -> Value:
    """Return a text as an unknown value, with a gap for each pipeline token.

    A token is a placeholder that a pipeline replaces, so `db-__env__` becomes `db-${?}`.
    """
    template = GAP if is_set_by_pipeline(text) else TOKEN.sub(GAP, text)
    return Value(Unknown(template, derivation=Derivation(_REPLACE_TOKENS, (Value(text),))))


def with_tokens_as_text(value: Value) -> Value:
    """Undo `text_with_tokens`, so that a token such as `__env__` is literal text again. Other values stay."""
    derivation = value.data.derivation if isinstance(value.data, Unknown) else None
    if derivation is None or derivation.operation != _REPLACE_TOKENS:
        return value
    return value.holding(derivation.operands[0].data)


def value_of_part(part: Part) -> Value:
    """Return the contents of a YAML or JSON part as a Value, with its origins."""
    if part.is_mapping:
        entries = {str(key): value_of_part(child) for key, child in part.items()}
        return Value(OpenMap(entries) if part.value.is_open else entries, part.origin)
    if isinstance(part.value, str) and UNKNOWN_TEXT in part.value:
        return Value(Unknown(part.value.replace(UNKNOWN_TEXT, GAP)), part.origin)
    if isinstance(part.value, str) and TOKEN.search(part.value):
        return text_with_tokens(part.value).at(part.origin)
    if part.is_list:
        return Value([value_of_part(child) for child in part.each()], part.origin)
    # `yamldecode` reads words such as `yes` and `off` as booleans, but only without quotes.
    source = part.value_origin
    if (
        isinstance(part.value, str)
        and part.value in _FLAGS
        and source.file.text[source.start : source.end] == part.value
    ):
        return Value(_FLAGS[part.value], part.origin)
    is_unknown = part.is_unknown or (type(part.value) in (int, float) and not abs(part.value) <= _MAX_NUMBER)
    return NOT_KNOWN if is_unknown else from_plain_data(part.value).at(part.origin)


def normalized_number(number: float) -> int | float:
    """Return a number as an int if it is whole, because HCL has only one number type.

    Raises EvaluationError for a number that is larger than any configuration needs.
    """
    if not math.isfinite(number) or abs(number) > _MAX_NUMBER:
        raise EvaluationError
    return int(number) if number == int(number) else number


def as_text(value: Value) -> str:
    """Return a scalar as a string, with gaps if it is unknown. Raises EvaluationError for null or a collection."""
    data = value.data
    if isinstance(data, bool):
        return "true" if data else "false"
    if isinstance(data, str | int):
        return str(data)
    if isinstance(data, float):
        return format(Decimal(str(data)), "f")  # without an exponent
    if isinstance(data, Unknown):
        return data.text
    raise EvaluationError


def as_number(value: Value) -> int | float:
    """Return a number, or a string that holds one, as a number. Raises EvaluationError for anything else."""
    data = value.data
    if isinstance(data, bool) or not isinstance(data, str | int | float):
        raise EvaluationError
    if not isinstance(data, str):
        return data
    if not _NUMBER.fullmatch(data):
        raise EvaluationError
    return normalized_number(float(data))


def as_flag(value: Value) -> bool:
    """Return a bool, or the string `true`, `false`, `1` or `0`, as a bool. Raises EvaluationError otherwise."""
    if isinstance(value.data, bool):
        return value.data
    if value.text not in ("true", "false", "1", "0"):
        raise EvaluationError
    return value.text in ("true", "1")


def as_list(value: Value) -> list[Value]:
    """Return the items of a list, with its links and origin. Raises EvaluationError for anything else."""
    if not isinstance(value.data, list):
        raise EvaluationError
    return [with_context_of(item, value) for item in value.data]


def as_map(value: Value) -> dict[str, Value]:
    """Return the entries of a map sorted by key, with its links and origin. Raises EvaluationError otherwise."""
    data = value.data.entries() if isinstance(value.data, Lazy) else value.data
    if not isinstance(data, dict):
        raise EvaluationError
    entries = type(data)((key, with_context_of(data[key], value)) for key in sorted(data))
    if isinstance(entries, OpenMap) and isinstance(data, OpenMap):
        entries.sources = data.sources
    return entries


def with_context_of(item: Value, collection: Value) -> Value:
    """Return an item with the links of its collection added, and with that origin if it has none."""
    if collection.links and not isinstance(collection.data, Lazy):
        item = Value(item.data, item.origin, tuple(dict.fromkeys(collection.links + item.links)), item.encodes)
    return item.at(collection.origin)


def joined(parts: Iterable[Value], separator: str = "") -> Value:
    """Return the values joined into one text. It is unknown, with gaps, if one of them is unknown."""
    parts = list(parts)
    check_size(sum(part.size for part in parts) + len(separator) * len(parts) / 16)
    text = separator.join([as_text(part) for part in parts])
    if any(part.is_unknown for part in parts):
        pieces = [piece for part in parts for piece in (Value(separator), part)][1:] if separator else parts
        unknown = Unknown(text, derivation=Derivation("join", tuple(parts)), pieces=tuple(pieces))
        return Value(unknown, None, links_of(parts))
    return Value(text, None, links_of(parts))


def set_of(items: Iterable[Value]) -> SetOf:
    """Return the items without repeats, sorted if they are all strings or all numbers."""
    distinct = {repr(as_plain_data(item)) if is_known(item) else id(item): item for item in items}
    values = list(distinct.values())
    if all(isinstance(item.data, str) for item in values):
        values.sort(key=as_text)
    elif all(type(item.data) in (int, float) for item in values):
        values.sort(key=as_number)
    return SetOf(values)


def equal(left: Value, right: Value) -> bool | None:
    """Return whether two values are equal, or None if that is not known."""
    if is_known(left, right):
        if isinstance(left.data, bool) != isinstance(right.data, bool):  # Python would find `True == 1`
            return False
        return as_plain_data(left) == as_plain_data(right)
    # A partly unknown value may still be known to differ from null and "".
    for known, other in ((left, right), (right, left)):
        if isinstance(other.data, Lazy) and other.data.may_be_null:
            return None
        if known.data in (None, "") and (other.is_filled or not other.is_unknown):
            return False
    return None
