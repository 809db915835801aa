"""The values of cloud resources, in which references to other resources are known."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from functools import cache
from typing import Any, Protocol

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.records import compare_without
from archlint.production.parts import UNKNOWN_TEXT, Fields, Items, Origin, Part

MAX_EMBEDDED = 1024 * 1024

_TEMPLATED_ARN = re.compile(
    r"arn:(?:[\w-]+|\$\{[^{}]*\}):([\w-]+):(?:[\w-]*|\$\{[^{}]*\}):(?:\w*|\$\{[^{}]*\}):([^$]+)"
)
_UNQUOTED_PLACEHOLDER = re.compile(r'(" ?: ?)(\$\{[^{}]*+\})')
"""A placeholder that a JSON template fills in without quotes, such as a number."""


def _without_region_and_account(text: str) -> str:
    """Return a templated ARN, such as `arn:aws:sqs:${?}:${?}:mails`, with an empty region and account.

    Any other text is returned unchanged.
    """
    match = _TEMPLATED_ARN.fullmatch(text) if "${" in text else None
    return text if match is None else f"arn:aws:{match[1]}:::{match[2]}"


@compare_without("gaps")
class Link(Struct, frozen=True):
    """A text that depends on resources: the ids of these, and the text as far as it is known.

    The text has `${id}` or `${id.attribute}` where a resource is filled in.
    """

    text: str
    targets: tuple[str, ...] = ()
    gaps: tuple[str, ...] = ()


class LinkedFields(Fields):
    """A mapping that was computed from the resources `targets`. It is not known which entry uses which."""

    __slots__ = ("targets",)
    targets: tuple[str, ...]


class LinkedItems(Items):
    """A list that was computed from the resources `targets`. It is not known which item uses which."""

    __slots__ = ("targets",)
    targets: tuple[str, ...]


class Identities(Protocol):
    """Finds the id of the resource that a text, such as an ARN or an address, means."""

    def identify(self, text: str) -> str | None: ...


class Value:
    """A property of a resource. A missing property is false and has no parts.

    `expression` is where the property is written, if its value comes from a variable or parameter.
    """

    __slots__ = ("expression", "known", "part")

    def __init__(self, part: Part, known: Identities, expression: Origin | None = None) -> None:
        self.part = part
        self.known = known
        self.expression = expression

    def __bool__(self) -> bool:
        """Return whether the property is set, even if to an unknown value."""
        return self.part.value is not None

    @property
    def is_hidden(self) -> bool:
        """Return whether the property is set, but its value is not known."""
        return self.part.is_unknown or (isinstance(self.part.value, Link) and self.text() is None)

    def get(self, *names: str) -> Value:
        """Return the first of these properties that is set, spelled `like_this`, `LikeThis` or `LIKEThis`.

        If none is set, the result is an absent or unknown value. Terraform's nested blocks are a list: the first one
        that sets a property counts.
        """
        fields = self.part.value
        if not isinstance(fields, Fields):
            if self.part.is_list:
                for block in self.blocks():
                    if block.part.is_mapping and (value := block.get(*names)):
                        return value
            return Value(self.part[names[0]], self.known)
        for name in names:
            key = name
            if fields.get(key) is None:
                key = pascal(name)
            if fields.get(key) is None:
                key = _cloudformation_key(fields, name)
            if fields.get(key) is not None:
                return Value(self.part[key], self.known, fields.templates.get(key) if fields.templates else None)
        return Value(self.part[names[0]], self.known)

    def at(self, *names: str) -> Value:
        """Return the value at a path of names. A list on the way means its first item, as with Terraform blocks."""
        value = self
        for name in names:
            value = value.get(name).block()
        return value

    def block(self) -> Value:
        """Return the first item if the value is a list, otherwise the value itself."""
        return Value(self.part[0], self.known) if self.part.is_list else self

    def blocks(self) -> Iterator[Value]:
        """Yield the items of a list, or the value itself if it is a mapping."""
        if self.part.is_list:
            yield from (Value(part, self.known) for part in self.part.each())
        elif self.part.is_mapping:
            yield self

    def items(self) -> Iterator[tuple[str, Value]]:
        yield from ((key, Value(part, self.known)) for key, part in self.part.items())

    def values(self) -> Iterator[Value]:
        yield from (value for _, value in self.items())

    def texts(self) -> list[str]:
        """Return the known texts of a list, or of a single value."""
        parts = list(self.part.each()) if self.part.is_list else [self.part]
        return [text for part in parts if (text := Value(part, self.known).text())]

    def text(self) -> str | None:
        """Return the value as text; None if it is empty, not a scalar, or has an unresolved reference."""
        if isinstance(self.part.value, Link):
            return self.part.value.text if "${" not in self.part.value.text and self.part.value.text else None
        return self.part.text()

    def template(self) -> str | None:
        """Return the value as text, with `${id}` where it refers to a resource; None if it is not a scalar."""
        return self.part.value.text if isinstance(self.part.value, Link) else self.part.text()

    def templates(self) -> Iterator[str]:
        """Yield the texts in the value, at any depth, that refer to resources."""
        pending = [self.part.value]
        while pending:
            value = pending.pop()
            if isinstance(value, Link):
                yield value.text
            elif isinstance(value, dict | list):
                pending += value.values() if isinstance(value, dict) else value

    def integer(self) -> int | None:
        return self.part.integer()

    def number(self) -> float | None:
        return self.part.number()

    def flag(self) -> bool | None:
        """Return the value as a boolean, even as a text such as "true" or "1"; None if it is not one."""
        return self.part.value == "1" if self.part.value in ("0", "1") else self.part.flag()

    @property
    def origin(self) -> Origin:
        origin = self.part.origin
        return origin if self.expression is None else replace(origin, expression=self.expression)

    def targets(self) -> tuple[str, ...]:
        """Return the ids of all resources that the value refers to, at any depth, each once."""
        return tuple(dict.fromkeys(self._referenced_ids(self.part.value)))

    def _referenced_ids(self, value: Any) -> Iterator[str]:
        """Yield the ids of the resources that raw data refers to, by links or by texts such as ARNs."""
        if isinstance(value, Link):
            yield from value.targets
            value = value.text
        if isinstance(value, LinkedFields | LinkedItems):
            yield from value.targets
        if isinstance(value, dict):
            for inner in value.values():
                yield from self._referenced_ids(inner)
        elif isinstance(value, list):
            for inner in value:
                yield from self._referenced_ids(inner)
        elif isinstance(value, str) and "${" not in (text := _without_region_and_account(value)):
            resource_id = self.known.identify(text)
            if resource_id is not None:
                yield resource_id

    def embedded(self) -> Value:
        """Return the JSON in a text as a value, with its references kept; an absent value if it is not valid JSON.

        A value that is not a text, or is too long, is returned unchanged.
        """
        template = None if self.part.is_mapping or self.part.is_list else self.template()
        if template is None or len(template) > MAX_EMBEDDED:
            return self
        if "${" in template:
            # Quote bare placeholders, as in `"port": ${port}`, to make the JSON valid.
            template = _UNQUOTED_PLACEHOLDER.sub(r'\1"\2"', template)
        key_span, value_span = self._spans()
        try:
            data = json.loads(template)
        except ValueError, RecursionError:
            return Value(Part(self.part.file, None, key_span, value_span), self.known)
        targets = self.part.value.targets if isinstance(self.part.value, Link) else ()
        placed = _with_positions(data, value_span, targets)
        return Value(Part(self.part.file, placed, key_span, value_span), self.known)

    def _spans(self) -> tuple[tuple[int, int], tuple[int, int]]:
        """Return the character spans of the key and of the value."""
        origin = self.part.origin
        value_origin = self.part.value_origin
        return (origin.start, origin.end), (value_origin.start, value_origin.end)


def _with_positions(data: Any, span: tuple[int, int], links: tuple[str, ...]) -> Any:
    """Return JSON data as `Fields` and `Items` that are all at `span`. A text that names one of `links` is a `Link`."""
    if isinstance(data, dict):
        fields = Fields()
        for key, value in data.items():
            fields[key] = _with_positions(value, span, links)
            fields.keys_at[key] = span
            fields.values_at[key] = span
        return fields
    if isinstance(data, list):
        items = Items()
        items.extend(_with_positions(value, span, links) for value in data)
        items.values_at = [span] * len(data)
        return items
    if isinstance(data, str):
        referenced = tuple(id for id in links if names(data, id))
        return Link(data, referenced) if referenced else data
    return data


def plain(part: Part) -> object:
    """Return a part as plain data for a comparison between revisions, with a marker for references and unknowns.

    References are replaced because resources have other ids in another revision.
    """
    if part.is_mapping:
        return {key: plain(part[key]) for key in sorted(part.value)}
    if part.is_list:
        return [plain(item) for item in part.each()]
    if isinstance(part.value, Link):
        return re.sub(r"\$\{[^{}]*\}", UNKNOWN_TEXT, part.value.text) or UNKNOWN_TEXT
    return UNKNOWN_TEXT if part.is_unknown else part.text()


def names(text: str, id: str) -> bool:
    """Return whether a text has a reference `${id}` or `${id.attribute}` to this resource."""
    return f"${{{id}}}" in text or f"${{{id}." in text


def _cloudformation_key(fields: Mapping[str, Any], name: str) -> str:
    """Return the key in `fields` for a snake-case name, such as `DBClusterIdentifier`; the name if there is none."""
    first_key = next(iter(fields), "")
    is_pascal_case = first_key[:1].isupper()
    if is_pascal_case:
        folded = name.replace("_", "").lower()
        return next((field for field in fields if field.lower() == folded), name)
    return name


@cache
def pascal(name: str) -> str:
    """Return a snake-case name as CloudFormation writes it: `MemorySize` for `memory_size`."""
    return "".join(word[:1].upper() + word[1:] for word in name.split("_"))
