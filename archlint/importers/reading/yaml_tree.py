"""Parses the YAML of other tools: several documents, any tags, nulls and any keys, with a manifest's size limits."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, NoReturn

import yaml
from yaml.events import (
    AliasEvent,
    DocumentEndEvent,
    MappingEndEvent,
    MappingStartEvent,
    ScalarEvent,
    SequenceEndEvent,
    SequenceStartEvent,
    StreamEndEvent,
)

from archlint.common.yaml_loader import LOADER
from archlint.common.yaml_scalars import CORE, Memo
from archlint.importers.reading.tokens import mask_tokens, unmask_tokens
from archlint.production.parts import Fields, Items, Part, SourceError, SourceFile, Span, SyntaxFault, pointed_at
lazy from archlint.manifest.text.syntax import syntax_problem
lazy from archlint.manifest.text.typos import invisible_near

MAX_DEPTH = 100
MAX_EXPANDED = 100_000
"""The most nodes that aliases may expand to, counted as if each were written out."""

_Anchor = tuple[Any, int]


def read_yaml(file: SourceFile) -> tuple[Part, ...]:
    """Return the documents of a file that are not empty. Raises SourceError, with the position, for invalid YAML."""
    try:
        return tuple(_DeploymentTreeBuilder(file).documents())
    except yaml.YAMLError as error:
        problem = syntax_problem(error, file.text)
        problem = invisible_near(problem, file.text)
        raise SyntaxFault(file.name, problem.message, problem.place) from error


def _events_with_tokens(text: str) -> Callable[[], Any]:
    """Return a function that gives the parser's next event, and reads an unquoted `#{name}#` as text."""
    loader = LOADER(mask_tokens(text))

    def next_event() -> Any:
        event = loader.get_event()
        if isinstance(event, ScalarEvent):
            event.value = unmask_tokens(event.value)
        return event

    return next_event


class _DeploymentTreeBuilder:
    """Pulls parser events one at a time, so it can stop deep nesting before that costs quadratic time."""

    def __init__(self, file: SourceFile) -> None:
        self._file = file
        self._next_event = _events_with_tokens(file.text) if "#{" in file.text else LOADER(file.text).get_event
        self._unquoted_values = Memo()
        self._anchors: dict[str, _Anchor] = {}
        self._open_anchors: set[str] = set()
        self._written_node_count = 0
        self._aliased_node_count = 0

    def documents(self) -> list[Part]:
        """Read the whole file and return its documents that are not empty."""
        documents = []
        while not isinstance(event := self._next_event(), StreamEndEvent):
            if not isinstance(event, ScalarEvent | MappingStartEvent | SequenceStartEvent | AliasEvent):
                if isinstance(event, DocumentEndEvent):
                    self._anchors.clear()
                continue
            value, span = self._read_node(event, 0)
            if value is not None:
                documents.append(Part(self._file, value, pointed_at(value, span), span))
        return documents

    def _read_node(self, event: Any, depth: int) -> tuple[Any, Span]:
        """Read the node that starts with `event`, and return its value and span."""
        self._written_node_count += 1
        kind = type(event)
        if kind is ScalarEvent:
            # `implicit[0]` marks an unquoted scalar, whose type is inferred from its text.
            value: Any = self._unquoted_values[event.value] if event.implicit[0] else event.value
            start = event.start_mark.index
            end = event.end_mark.index
            if event.anchor is not None or event.tag is not None:
                value = self._apply_tag_and_anchor(event, value)
            return value, (start, end)
        if kind is AliasEvent:
            return self._resolve_alias(event), (event.start_mark.index, event.end_mark.index)
        return self._read_collection(event, depth)

    def _apply_tag_and_anchor(self, event: Any, value: Any) -> Any:
        """Return a scalar with its tag applied, and remember it under its anchor."""
        value = self._apply_tag(event, value)
        if event.anchor is not None:
            self._anchors[event.anchor] = (value, 1)
        return value

    def _apply_tag(self, event: Any, value: Any) -> Any:
        """Return `{"!Name": value}` for a value with the custom tag `!Name`, else the value itself."""
        tag = event.tag
        # YAML's standard tags add nothing to the value, except that `!!str` keeps the text.
        if tag is None or tag == "!" or tag.startswith(CORE):
            return event.value if tag == f"{CORE}str" and isinstance(event, ScalarEvent) else value
        span = (event.start_mark.index, event.end_mark.index)
        wrapped = Fields()
        wrapped[tag] = value
        wrapped.keys_at[tag] = span
        wrapped.values_at[tag] = span
        return wrapped

    def _resolve_alias(self, event: Any) -> Any:
        """Return the value of an alias. Raises SourceError if it is unknown, recursive or expands too far."""
        if event.anchor in self._open_anchors:
            self._raise_at(event, "the alias is used inside its own anchor")
        if event.anchor not in self._anchors:
            self._raise_at(event, "the alias refers to an undefined anchor", SyntaxFault)
        value, size = self._anchors[event.anchor]
        self._aliased_node_count += size
        if self._aliased_node_count > MAX_EXPANDED:
            self._raise_at(event, f"aliases expand to more than {MAX_EXPANDED} nodes")
        return value

    def _read_collection(self, event: Any, depth: int) -> tuple[Any, Span]:
        """Read the mapping or sequence that starts with `event`, and return its value and span."""
        if depth >= MAX_DEPTH:
            self._raise_at(event, f"the data is nested more than {MAX_DEPTH} levels deep")
        nodes_before = self._written_node_count + self._aliased_node_count
        if event.anchor is not None:
            self._open_anchors.add(event.anchor)
        build = self._read_mapping if type(event) is MappingStartEvent else self._read_sequence
        value, end = build(depth + 1)
        value = self._apply_tag(event, value)
        if event.anchor is not None:
            self._open_anchors.discard(event.anchor)
            # Each alias of this anchor counts this many nodes towards the expansion limit.
            size = self._written_node_count + self._aliased_node_count - nodes_before + 1
            self._anchors[event.anchor] = (value, size)
        return value, (event.start_mark.index, end)

    def _read_mapping(self, depth: int) -> tuple[Fields, int]:
        """Read a mapping with its `<<` merges applied, and return its fields and the index of its end."""
        fields = Fields()
        next_event: Any = self._next_event
        merge_sources: list[Any] = []
        while type(event := next_event()) is not MappingEndEvent:
            key, key_span = self._read_node(event, depth)
            is_plain = type(event) is ScalarEvent and event.implicit[0]
            value, span = self._read_node(next_event(), depth)
            if key == "<<" and is_plain:
                merge_sources += value if isinstance(value, Items) else [value]
                continue
            name = key if isinstance(key, str) else _key_text(key, event)
            # A duplicate key is only recorded if it overwrites a different value.
            if name in fields and fields[name] not in (value, None, {}) and name not in fields.repeated:
                fields.repeated += (name,)
            fields[name] = value
            fields.keys_at[name] = key_span
            fields.values_at[name] = span
        for source in merge_sources:
            _add_missing_keys(fields, source)
        end: Any = event.end_mark
        return fields, end.index

    def _read_sequence(self, depth: int) -> tuple[Items, int]:
        """Read a sequence, and return its items and the index of its end."""
        items = Items()
        next_event: Any = self._next_event
        while type(event := next_event()) is not SequenceEndEvent:
            value, span = self._read_node(event, depth)
            items.append(value)
            items.values_at.append(span)
        end: Any = event.end_mark
        return items, end.index

    def _raise_at(self, event: Any, message: str, error: type[SourceError] = SourceError) -> NoReturn:
        """Raise a SourceError with the message, located at the start of the event."""
        place = self._file.lines.place(event.start_mark.index, event.start_mark.index + 1)
        raise error(self._file.name, message, place)


def _key_text(key: Any, event: Any) -> str:
    """Return a key that is not a string, such as a number or `on`, as the text that is written in the file."""
    return event.value if isinstance(event, ScalarEvent) else str(key)


def _add_missing_keys(fields: Fields, source: Any) -> None:
    """Copy the keys that `fields` does not have from a `<<` merge source, with their positions."""
    if not isinstance(source, Fields):
        return
    for name, value in source.items():
        if name not in fields:
            fields[name] = value
            fields.keys_at[name] = source.keys_at[name]
            fields.values_at[name] = source.values_at[name]
