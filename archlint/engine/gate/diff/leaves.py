"""Lists the single values of a parsed file, each with its key path and its lines."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence

from archlint.engine.gate.diff.comments import TEMPLATE_CODE
from archlint.importers.reading.files import ParsedFile
from archlint.production.parts import Fields, Items, Origin, Part, SourceError
from archlint.records import NamedTuple

Keys = tuple[str | int, ...]
"""The path of a value. A number is a position, and so has no meaning of its own."""

NAME_KEYS = ("name", "Name", "key", "Key", "ParameterKey")
VALUE_KEYS = ("value", "Value", "ParameterValue")
_WITH_DOCUMENT = re.compile(r"(?i)(?:values|patch|definitions|yaml_body|\.ya?ml|\.json)$")
_NAME_AND_VALUE = re.compile(r"([A-Za-z_][\w./-]*)=(.*)")
_YAML_1_1_BOOLEANS = ("yes", "no", "on", "off", "y", "n")
_MAX_DEPTH = 60


class ComputedValue(NamedTuple):
    """A value that is computed, such as `var.size`. `text` is empty if nothing is known about it."""

    text: str


class Order(NamedTuple):
    """The names of a list's items, in their order."""

    names: tuple[str, ...]


class KeyedValue(NamedTuple):
    """A single value. `lines` are its own, and `headings` those of the keys above it."""

    keys: Keys
    value: object
    lines: range = range(0)
    headings: tuple[int, ...] = ()


def leaves_of_documents(documents: Sequence[Part]) -> Iterator[KeyedValue]:
    """Yield the values of all documents. Those of a Kubernetes object start with its kind and name."""
    seen: Counter[Keys] = Counter()
    for document in documents:
        name = tuple(filter(None, (document["kind"].text(), document.at("metadata", "name").text())))
        yield from leaves_of(document, (*name, seen[name]))
        seen[name] += 1


def leaves_of(part: Part, keys: Keys = (), headings: tuple[int, ...] = ()) -> Iterator[KeyedValue]:
    """Yield each single value at or below a part. `{name: A, value: b}` and `A=b` in a list are read as `A: b`."""
    if part.value and isinstance(part.value, Fields | Items) and len(keys) < _MAX_DEPTH:
        inner_headings = (*headings, _lines_of(part.origin).start)
        if part.is_list:
            yield from _leaves_of_list(part, keys, inner_headings)
        for key, inner in part.items():
            yield from leaves_of(inner, (*keys, key), inner_headings)
        return
    lines = range(_lines_of(part.origin).start, _lines_of(part.value_origin).stop)
    embedded = _embedded_leaves(part, keys)
    for leaf in embedded:
        yield KeyedValue((*keys, *leaf.keys), leaf.value, lines, headings)
    if not embedded:
        yield KeyedValue(keys, _value_of(part), lines, headings)


def _value_of(part: Part) -> object:
    if part.is_unknown:
        return ComputedValue("")
    origin = part.value_origin
    is_quoted = origin.file.text[origin.start : origin.start + 1] in ("'", '"')
    # Helm and Kubernetes read an unquoted `no` as false, so adding quotes is an edit.
    if isinstance(part.value, str) and part.value.lower() in _YAML_1_1_BOOLEANS and not is_quoted:
        return part.value.lower() in ("yes", "on", "y")
    return part.value


def _leaves_of_list(part: Part, keys: Keys, headings: tuple[int, ...]) -> Iterator[KeyedValue]:
    items = list(part.each())
    names = [name for name in map(_name_of_item, items) if name]
    if len(set(names)) < len(items):
        for index, item in enumerate(items):
            yield from leaves_of(item, (*keys, index), headings)
        return
    yield KeyedValue((*keys, -1), Order(tuple(names)), range(headings[-1], _lines_of(part.value_origin).stop), headings)
    for name, item in zip(names, items, strict=True):
        if isinstance(item.value, str):
            yield from leaves_of(item.with_value(item.value.partition("=")[2]), (*keys, name), headings)
            continue
        item_headings = (*headings, _lines_of(item.origin).start)
        fields = [(key, inner) for key, inner in item.items() if not (key in NAME_KEYS and inner.text() == name)]
        if not fields:
            yield KeyedValue((*keys, name), ComputedValue(""), _lines_of(item.origin), headings)
        for key, inner in fields:
            is_value = key in VALUE_KEYS and len(fields) == 1
            yield from leaves_of(inner, (*keys, name) if is_value else (*keys, name, key), item_headings)


def _name_of_item(item: Part) -> str | None:
    if isinstance(item.value, str):
        match = _NAME_AND_VALUE.fullmatch(item.value)
        return match[1] if match else None
    return item.first(*NAME_KEYS).text()


def _embedded_leaves(part: Part, keys: Keys) -> list[KeyedValue]:
    """Return the values of the YAML or JSON in a text, such as the `values` of an Argo CD application."""
    name = next((key for key in reversed(keys) if isinstance(key, str)), "")
    text = part.value
    if not isinstance(text, str) or "\n" not in text or not _WITH_DOCUMENT.search(name) or TEMPLATE_CODE.search(text):
        return []
    try:
        return list(leaves_of_documents(ParsedFile(name, text).documents))
    except SourceError:  # then it is a plain text
        return []


def _lines_of(origin: Origin) -> range:
    position = origin.file.lines.position
    return range(position(origin.start)[0], position(max(origin.start, origin.end - 1))[0] + 1)
