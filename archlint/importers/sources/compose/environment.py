"""Reads `.env` files and the `environment` of a service."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from msgspec import Struct

from archlint.importers.sources.compose.interpolation import Text, fill_variables, interpolate, without_tokens
from archlint.importers.sources.compose.layers import Layers, Scope
from archlint.production.parts import Origin, Part, SourceFile

_LINE = re.compile(r"^[ \t]*(?:export[ \t]+)?([A-Za-z_][\w.-]*)[ \t]*(?:=[ \t]*([^\r\n]*+))?\r?$", re.MULTILINE)
_QUOTED = re.compile(r"'([^']*)'|\"((?:[^\"\\]|\\.)*)\"")


class Variable(Struct, frozen=True):
    """A variable of a service's environment. `text` is None where it comes from whoever starts the service."""

    key: str
    text: Text | None
    origin: Origin
    is_inline: bool = True
    """Whether the service sets it itself, and not an env file that services may share."""


def variables_of(file: SourceFile, known: Mapping[str, str]) -> Iterator[tuple[str, Text | None, Origin]]:
    """Yield the name, value and origin of each entry of an env file. The value is None for a name without `=`.

    Variables in a value are filled in from earlier entries and from `known`. Pipeline tokens stay, so that their
    variables count as set and get no default.
    """
    values = dict(known)
    for match in _LINE.finditer(file.text):
        key = match[1]
        raw = match[2]
        origin = Origin(file, match.start(1), match.end(1))
        if raw is None:
            yield key, None, origin
            continue
        text = _parse_value(raw.strip(), values)
        if not text.missing:
            values[key] = text.value
        yield key, text, origin


def _parse_value(raw: str, values: Mapping[str, str]) -> Text:
    """Return the value of an env file's line, without quotes and comment, and with variables filled in."""
    quoted = _QUOTED.match(raw)
    if quoted is None:
        return fill_variables(re.split(r"\s#", raw, maxsplit=1)[0].rstrip(), values)
    single_quoted, double_quoted = quoted.groups()
    if single_quoted is not None:  # taken literally, as in a shell
        return Text(single_quoted)
    unescaped = re.sub(r"\\(.)", r"\1", double_quoted)
    return fill_variables(unescaped, values)


def environment_of(stated: Layers, scope: Scope) -> Iterator[Variable]:
    """Yield the variables of an `environment`, a mapping or a list, layer by layer. Later ones replace earlier ones."""
    for part in stated.parts:
        for key, value in part.items():
            text = scope.text(value) if value.value is not None else _inherited_value(key, scope.of(part.file))
            yield Variable(key, text, value.origin)
        for item in part.each():
            yield from _parse_list_entry(item, scope)


def _parse_list_entry(item: Part, scope: Scope) -> Iterator[Variable]:
    """Yield the variable of a list item `KEY=value` or `KEY`; nothing if it has no name."""
    key, equals, value = (item.text() or "").partition("=")
    if not key:
        return
    variables = scope.of(item.file)
    if not equals:
        yield Variable(key, _inherited_value(key, variables), item.origin)
        return
    yield Variable(key, interpolate(value, variables), item.origin)


def _inherited_value(key: str, variables: Mapping[str, str]) -> Text | None:
    """Return the value that a variable without a value gets from the project's variables, or None."""
    return without_tokens(Text(variables[key])) if key in variables else None
