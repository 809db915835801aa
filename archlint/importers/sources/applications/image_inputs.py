"""Finds the variables and Helm values from which an unknown image is computed, however they are spelled."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from msgspec import Struct

from archlint.production.parts import Origin, SourceFile
from archlint.production.programs import ImageExpression
from archlint.production.provenance import HELM_VALUE, RELATIVE_VALUE, line_at, with_definitions

_WORD = re.compile(r"\w[\w.-]*")
_SYNTAX = re.compile(r"""^["']?image["']?: |(?:!|\bFn::)\w+|\bRef\b|\| *\w+| #.*|, ["']?\w{1,80}["']?: .*|["']""")
"""Matches the key, CloudFormation's functions, filters such as `| quote`, comments, further keys and quotes."""
_VERSION = re.compile(r"(?<=[\w})>])[:@](?![\s:?-])[^/]{0,400}$")
_REFERENCE = re.compile(r"\$\{[^{}]{1,400}\}")
_NAMES_A_VERSION = re.compile(r"(?i)(?:tag|digest|sha\d{0,3}|version|commit|revision)$")
_BLOCK = re.compile(r"\{\{-?\s*(if|with|range|define|block|end)\b([^{}]{0,400})")


class ImageInputs(Struct, frozen=True):
    """The inputs of an image, and those that aren't for its tag or digest. Without any, it can't be traced."""

    all: frozenset[str]
    of_name: frozenset[str]


def inputs_of(expression: ImageExpression, helpers: Sequence[SourceFile]) -> ImageInputs:
    values = _helm_values(expression, helpers)
    code = _code_of(expression)
    before_version = values or _WORD.findall(_VERSION.sub("", code))
    of_name = frozenset(name for name in before_version if not _NAMES_A_VERSION.search(name))
    return ImageInputs(values or frozenset(_WORD.findall(code)), of_name)


def _code_of(expression: ImageExpression) -> str:
    if expression.place:
        return _SYNTAX.sub("", line_at(expression.place))
    # A colon inside a reference to a resource starts no tag.
    return _REFERENCE.sub(lambda reference: reference[0].replace(":", "."), expression.text)


def _helm_values(expression: ImageExpression, helpers: Sequence[SourceFile]) -> frozenset[str]:
    """Return the values that a chart's template reads for an image, each after the chart's folder."""
    place = expression.place
    if place is None:
        return frozenset()
    chart = place.file.name.rpartition("templates/")[0]
    # Other charts may define templates of the same name.
    own_helpers = [file for file in helpers if file.name.startswith(chart)]
    paths = [path for origin in with_definitions(place, own_helpers) for path in HELM_VALUE.findall(line_at(origin))]
    return frozenset(chart + path for path in (*paths, *_values_under_with(place)))


def _values_under_with(place: Origin) -> Iterator[str]:
    """Yield `image.tag` for `.tag` inside `with .Values.image`."""
    blocks: list[tuple[str, str]] = []
    for keyword, argument in _BLOCK.findall(place.file.text, 0, place.start):
        blocks = blocks[:-1] if keyword == "end" else [*blocks, (keyword, argument)]
    keyword, argument = next((block for block in reversed(blocks) if block[0] != "if"), ("", ""))
    if keyword == "with" and (selected := HELM_VALUE.search(argument)):
        yield from (f"{selected[1]}.{path}" for path in RELATIVE_VALUE.findall(line_at(place)))
