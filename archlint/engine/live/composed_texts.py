"""Places a field that was read from a command line or URL which a template builds from several values."""

from __future__ import annotations

import re

from msgspec.structs import replace

lazy from archlint.production.parts import Origin

_WORD = re.compile(r"\d{1,20}|[A-Za-z][\w-]{0,200}")
"""A number ends before its unit, because `512m` in a file is `512MiB` in a field."""
_MAX_VALUE_LENGTH = 400


def deciding_origin(origin: Origin, template: Origin, field_value: object) -> Origin:
    """Return the origin moved to the only value that the field has, or else to the template line.

    The other places become aliases, so that an ignore comment acts at any of them.
    """
    target = field_value.get("to", "") if isinstance(field_value, dict) else field_value
    words = set(_WORD.findall(str(target)))
    matching = [value for value in template.aliases if _first_word(value) in words]
    place = matching[0] if len(matching) == 1 else template
    moved = replace(origin, file=place.file, start=place.start, end=place.end, composed_at=None)
    return moved.also_at(replace(template, aliases=()), *template.aliases)


def _first_word(key: Origin) -> str:
    """Return the start of the value that follows a key in a values file, or ""."""
    rest_of_line = key.file.text[key.end : key.end + _MAX_VALUE_LENGTH].partition("\n")[0]
    match = _WORD.search(rest_of_line)
    return match[0] if match else ""
