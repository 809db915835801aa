"""Parses the JSON of other tools. The standard parser validates it, and a walk over the tokens finds positions."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from typing import Any

from archlint.production.parts import Fields, Items, Part, SourceError, SourceFile, Span, SyntaxFault, pointed_at
lazy from archlint.importers.reading.yaml_tree import read_yaml

MAX_DEPTH = 100

_TOKEN = re.compile(r'"(?>(?:[^"\\]|\\.)*)"?|[\[\]{},:]|[^\s\[\]{},:"]+', re.DOTALL)
_Token = tuple[str, int, int]


def read_json(file: SourceFile) -> tuple[Part, ...]:
    """Return one document for each top-level JSON value of a file. Raises SourceError.

    Text that starts like JSON but is not JSON is read as YAML in flow style.
    """
    start, end = _json_span(file.text)
    try:
        json.loads(file.text[start:end])
    except RecursionError as error:
        raise SourceError(file.name, f"the data is nested more than {MAX_DEPTH} levels deep") from error
    except ValueError as error:
        if isinstance(error, json.JSONDecodeError) and not _is_json_sequence(error, file.text):
            return _read_as_yaml(file, error)
    return tuple(
        Part(file, value, pointed_at(value, span), span) for value, span in _top_level_values(file, start, end)
    )


def _json_span(text: str) -> tuple[int, int]:
    """Return the start and end of the JSON, without the `[command]...` output that a wrapper printed around it."""
    line_break = text.find("\n{") if text.startswith("[command]") else -1
    if line_break < 0:
        return 0, len(text)
    try:
        return line_break + 1, json.JSONDecoder().raw_decode(text, line_break + 1)[1]
    except ValueError, RecursionError:
        return 0, len(text)


def _is_json_sequence(error: json.JSONDecodeError, text: str) -> bool:
    """Return whether the text is several JSON values in a row, as tools write them line by line."""
    if error.msg != "Extra data":
        return False
    decoder = json.JSONDecoder(parse_int=float)
    index = 0
    try:
        while index < len(text):
            index = decoder.raw_decode(text, index)[1]
            index += len(text[index:]) - len(text[index:].lstrip())
    except ValueError, RecursionError:
        return False
    return True


def _read_as_yaml(file: SourceFile, error: json.JSONDecodeError) -> tuple[Part, ...]:
    """Return the documents of a file that is not JSON, read as YAML. If that fails too, raise the JSON error."""
    try:
        return read_yaml(file)
    except SourceError:
        place = file.lines.place(min(error.pos, len(file.text)), min(error.pos + 1, len(file.text)))
        raise SyntaxFault(file.name, f"invalid JSON: {error.msg}", place) from error


def _top_level_values(file: SourceFile, start: int, end: int) -> Iterator[tuple[Any, Span]]:
    """Yield each top-level JSON value between `start` and `end`, with its span."""
    tokens = ((match[0], *match.span()) for match in _TOKEN.finditer(file.text, start, end))
    for token in tokens:
        yield _ValueBuilder(file, tokens).value(token, 0)


class _ValueBuilder:
    """Builds values from tokens that are known to be JSON."""

    def __init__(self, file: SourceFile, tokens: Iterator[_Token]) -> None:
        self._file = file
        self._tokens = tokens

    def value(self, token: _Token, depth: int) -> tuple[Any, Span]:
        """Return the value that starts with `token`, and its span. This consumes the rest of the value's tokens."""
        text, start, end = token
        if depth > MAX_DEPTH:
            place = self._file.lines.place(start, end)
            raise SourceError(self._file.name, f"the data is nested more than {MAX_DEPTH} levels deep", place)
        if text == "{":
            return self._read_object(start, depth + 1)
        if text == "[":
            return self._read_array(start, depth + 1)
        return _scalar(text), (start, end)

    def _read_object(self, start: int, depth: int) -> tuple[Fields, Span]:
        """Consume the tokens of an object whose `{` is at `start`, and return its fields and span."""
        fields = Fields()
        for text, key_start, end in self._tokens:
            if text == "}":
                return fields, (start, end)
            if text == ",":
                continue
            name = _scalar(text)
            next(self._tokens)  # the colon
            fields[name], fields.values_at[name] = self.value(next(self._tokens), depth)
            fields.keys_at[name] = (key_start, end)
        raise AssertionError("JSON that was read before ends too early")

    def _read_array(self, start: int, depth: int) -> tuple[Items, Span]:
        """Consume the tokens of an array whose `[` is at `start`, and return its items and span."""
        items = Items()
        for token in self._tokens:
            text, _, end = token
            if text == "]":
                return items, (start, end)
            if text == ",":
                continue
            value, span = self.value(token, depth)
            items.append(value)
            items.values_at.append(span)
        raise AssertionError("JSON that was read before ends too early")


def _scalar(text: str) -> Any:
    """Return the value of a valid JSON token. A number that is too long for Python becomes infinity."""
    if text[0] == '"' and "\\" not in text:
        return text[1:-1]
    try:
        return json.loads(text)
    except ValueError:
        return float(text)
