"""Records what feeds the safeguards whose values are unknown.

Two unknown values compare as equal, so only their inputs show that a change has edited them.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from hashlib import sha256

from msgspec import Struct

from archlint.production.parts import UNKNOWN_TEXT, Origin, Part, SourceFile
lazy from archlint.production.safeguards import weakened_safeguard

_COMMENT_OR_SPACE = re.compile(r"(?:^|(?<=\s))(?:#(?!@)|//).*|\s")
HELM_VALUE = re.compile(r"\.Values\.([\w.]+)")
RELATIVE_VALUE = re.compile(r"(?<=[\s({])\.(?!Values\b)([A-Za-z_][\w.]*)")
_INCLUDE = re.compile(r'\b(?:include|template) +"([^"]+)"')
_DEFINITION = re.compile(r'\bdefine +"([^"]+)".*?(?=\bdefine +"|\Z)', re.DOTALL)
_MAX_DEFINITIONS = 200
_TEMPLATE_VARIABLE = re.compile(r"\$\w+")


class Feed(Struct, frozen=True):
    """An input of an unknown value: a known value, a name or an operation. It is hashed, as it may be sensitive."""

    origin: Origin
    fingerprint: str


Keys = tuple[str, ...]
"""The path of a value without list indexes, starting with the type of its resource or object."""
Provenance = dict[Keys, list[Feed]]
"""The inputs of each unknown safeguard, in evaluation order. An unknown section around safeguards has no inputs."""


def provenance_from(traces: Iterable[tuple[Keys, Iterable[Feed]]]) -> Provenance:
    """Return the inputs grouped by path. List items and branches share a path."""
    provenance: Provenance = {}
    for keys, feeds in traces:
        provenance.setdefault(keys, []).extend(feeds)
    return provenance


def is_safeguard(keys: Keys) -> bool:
    """Return whether some change of the value at this path weakens a safeguard."""
    any_value = None
    return weakened_safeguard(keys, before=any_value, after=any_value) is not None


def feed_at(origin: Origin, content: object) -> Feed:
    """Return an input of an unknown value, with its content hashed because it may be sensitive."""
    return Feed(origin, sha256(ascii(content).encode()).hexdigest()[:16])


def feed_of(part: Part) -> Feed:
    """Return a part as an input: its value, or its source code if that has a placeholder."""
    if part.is_unknown or UNKNOWN_TEXT in (part.text() or ""):
        return feed_at(part.origin, code_at(part.origin))
    return feed_at(part.origin, part.value)


def line_at(origin: Origin) -> str:
    """Return the text from the origin to the end of its last line."""
    text = origin.file.text
    end = text.find("\n", origin.end)
    return text[origin.start : end if end >= 0 else None]


def code_at(origin: Origin) -> str:
    """Return the origin's line without comments and white space."""
    return _COMMENT_OR_SPACE.sub("", line_at(origin))


def with_definitions(start: Origin, helpers: Sequence[SourceFile]) -> list[Origin]:
    """Return a template's line, and the definitions of the variables and named templates that it uses."""
    origins = [start]
    # The list grows during the loop, so definitions are followed transitively.
    for origin in origins:
        if len(origins) < _MAX_DEFINITIONS:
            origins.extend(definition for definition in _definitions(origin, helpers) if definition not in origins)
    return origins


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
