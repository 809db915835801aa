"""Traces a line of a template back to the variables, named templates and Helm values that it may read."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from archlint.production.inputs import Inputs
from archlint.production.parts import Origin, Part, SourceFile, nested_mappings
from archlint.production.provenance import Feed, code_at, feed_at, feed_of, line_at

_HELM_VALUE = re.compile(r"\.Values\.([\w.]+)")
_RELATIVE_VALUE = re.compile(r"(?<=[\s({])\.(?!Values\b)([A-Za-z_][\w.]*)")
_INCLUDE = re.compile(r'\b(?:include|template) +"([^"]+)"')
_DEFINITION = re.compile(r'\bdefine +"([^"]+)".*?(?=\bdefine +"|\Z)', re.DOTALL)
_MAX_DEFINITIONS = 200
_TEMPLATE_VARIABLE = re.compile(r"\$\w+")


def template_feeds(start: Origin, releases: Sequence[Inputs]) -> Iterator[Feed]:
    """Yield a template's line, and the variables, named templates and Helm values that it reads."""
    helpers = [file for release in releases for file in release.helpers]
    origins = [start]
    # The list grows during the loop, so definitions are followed transitively.
    for origin in origins:
        yield feed_at(origin, code_at(origin))
        for release in releases:
            for value in _values_read(origin, release.values):
                yield from _value_feeds(value)
        if len(origins) < _MAX_DEFINITIONS:
            origins.extend(definition for definition in _definitions(origin, helpers) if definition not in origins)


def _values_read(use: Origin, values: Part) -> Iterator[Part]:
    """Yield the values that a line may read. A path inside `with` or `range` may start in any mapping."""
    code = line_at(use)
    subcharts = [inner for name, inner in values.items() if f"charts/{name}/" in use.file.name]
    for path in _HELM_VALUE.findall(code):
        yield from (scope.at(*path.split(".")) for scope in (values, *subcharts))
    for path in _RELATIVE_VALUE.findall(code):
        yield from filter(None, (scope.at(*path.split(".")) for scope in nested_mappings(values)))


def _definitions(use: Origin, helpers: Sequence[SourceFile]) -> Iterator[Origin]:
    """Yield the assignments of the variables that a piece of a template uses, and the templates that it includes."""
    code = line_at(use)
    for variable in dict.fromkeys(_TEMPLATE_VARIABLE.findall(code)):
        for assignment in re.finditer(rf"{re.escape(variable)} *:?=", use.file.text):
            yield Origin(use.file, *assignment.span())
    included = _INCLUDE.findall(code)
    if not included:
        return
    for file in (use.file, *helpers):
        for definition in _DEFINITION.finditer(file.text):
            template_name = definition[1]
            if template_name in included:
                # The match runs up to the next `define`, so cut it at its last `end`.
                last_end = file.text.rfind("end", *definition.span())
                yield Origin(file, definition.start(), max(last_end, definition.start()))


def _value_feeds(part: Part) -> Iterator[Feed]:
    """Yield each leaf of a merged mapping, because each may be in another file."""
    if part.is_mapping:
        for child in part.values():
            yield from _value_feeds(child)
    else:
        yield feed_of(part)
