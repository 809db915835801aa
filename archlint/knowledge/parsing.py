"""Parses YAML to plain data straight from the parser's events, because these files are read at each start.

As in a manifest: scalars by YAML 1.2, no key twice, no tags but those of plain data. An alias is its anchor's value.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import cache
from pathlib import Path
from typing import Any

import yaml
from yaml.events import AliasEvent, MappingEndEvent, MappingStartEvent, ScalarEvent, SequenceEndEvent, StreamEndEvent

from archlint.common.yaml_loader import LOADER
from archlint.common.yaml_scalars import resolve, tagged


@cache
def rows_of(name: str) -> list[list[str]]:
    """Return the rows of a tab-separated table below this folder, without comment lines."""
    lines = (Path(__file__).parent / name).read_text("utf-8").splitlines()
    return [line.split("\t") for line in lines if not line.startswith("#")]


def parse(text: str) -> Any:
    """Return the only YAML document of a text; None if there is none. Raises yaml.YAMLError or RecursionError."""
    parser = LOADER(text)
    try:
        parser.get_event()  # the stream begins
        if isinstance(parser.get_event(), StreamEndEvent):
            return None
        data = _PlainDataBuilder(parser.get_event).value()
        parser.get_event()  # the document ends
        next_event = parser.get_event()
        if not isinstance(next_event, StreamEndEvent):
            raise _error_at("expected a single YAML document", next_event)
        return data
    finally:
        parser.dispose()


class _PlainDataBuilder:
    """Builds one document from the parser's events."""

    def __init__(self, next_event: Callable[[], Any]) -> None:
        self._next_event = next_event
        self._anchors: dict[str, Any] = {}

    def value(self) -> Any:
        """Read and return the next value."""
        return self._value_of_event(self._next_event())

    def _value_of_event(self, event: Any) -> Any:
        """Return the value that begins with this event, and read the rest of it if it is a collection."""
        kind = type(event)
        if kind is ScalarEvent:
            value = _scalar_value(event)
            if event.anchor is not None:
                self._anchors[event.anchor] = value
            return value
        if kind is AliasEvent:
            if event.anchor not in self._anchors:
                raise _error_at(f"found undefined alias `{event.anchor}`", event)
            return self._anchors[event.anchor]
        if event.tag is not None and not event.implicit:
            raise _unknown_tag_error(event)
        return self._read_mapping(event) if kind is MappingStartEvent else self._read_sequence(event)

    def _read_mapping(self, start: Any) -> dict[Any, Any]:
        mapping: dict[Any, Any] = {}
        if start.anchor is not None:
            self._anchors[start.anchor] = mapping
        while type(event := self._next_event()) is not MappingEndEvent:
            key = self._value_of_event(event)
            if isinstance(key, list | dict):
                raise _error_at("a key must be a scalar", event)
            if key in mapping:
                raise _error_at(f"duplicate key `{key}`", event)
            mapping[key] = self.value()
        return mapping

    def _read_sequence(self, start: Any) -> list[Any]:
        items: list[Any] = []
        if start.anchor is not None:
            self._anchors[start.anchor] = items
        while type(event := self._next_event()) is not SequenceEndEvent:
            items.append(self._value_of_event(event))
        return items


def _scalar_value(event: Any) -> Any:
    if event.tag is None or event.tag == "!":
        is_unquoted = event.implicit[0]
        return resolve(event.value) if is_unquoted else event.value
    try:
        return tagged(event.value, event.tag)
    except ValueError:
        raise _unknown_tag_error(event) from None


def _unknown_tag_error(event: Any) -> yaml.YAMLError:
    return _error_at(f"could not determine a constructor for the tag `{event.tag}`", event)


def _error_at(problem: str, event: Any) -> yaml.MarkedYAMLError:
    """Return a YAML error at the position of an event."""
    return yaml.MarkedYAMLError(None, None, problem, event.start_mark)
