"""Joins the lines of an answer that a terminal, a chat or a mail has wrapped."""

from __future__ import annotations

import re
from itertools import product

from archlint.manifest.fast_path.plans import plan_at
from archlint.manifest.fast_path.specs import can_read, reader
from archlint.manifest.field_paths import FieldPathError, parse_route
from archlint.manifest.overrides import OverrideError, parse_value
from archlint.manifest.text.problems import Path
from archlint.manifest.text.short_forms import long_form_at

_BREAK_AT_MARGIN = re.compile(r"(?:\r\n|\r|\n)(?=\S)")
_MAX_BREAKS = 6
"""Each break doubles the number of readings."""


def indented(value: str) -> str:
    """Return the value with all further lines indented, so that YAML reads each line break as a space."""
    return _BREAK_AT_MARGIN.sub("\n ", value)


def valid_readings(route: str, value: str) -> list[str]:
    """Return the different ways to join the value's lines that are valid for its field.

    A terminal wraps in the middle of a word, so a line that starts at the margin may or may not follow a space.
    """
    first, *others = _BREAK_AT_MARGIN.split(value, _MAX_BREAKS)
    path = _path_in_schema(route)
    field_schema = plan_at(path)
    if not field_schema:
        return []
    readings = []
    parsed_values = []  # `1d` and `1 d` are one reading
    # Try each break as nothing, and as an indented line break, which YAML reads as a space.
    for separators in product(("", "\n "), repeat=len(others)):
        text = first + "".join(separator + line for separator, line in zip(separators, others, strict=True))
        try:
            data = parse_value(path[-1], text.lstrip(" \t").rstrip())
        except OverrideError:
            continue
        data = long_form_at(path, data)
        if not can_read(field_schema, data):
            continue
        parsed = reader(field_schema)(data)
        if parsed not in parsed_values:
            parsed_values.append(parsed)
            readings.append(text)
    return readings


def _path_in_schema(route: str) -> Path:
    """Return a route as a path for schema lookups, or () if it is invalid: `calls[db]` gives `("calls", 0)`."""
    try:
        steps = parse_route(route)
    except FieldPathError:
        return ()
    path: Path = ()
    for step in steps:
        # Brackets may also quote a key, so ask the schema whether there is a list here.
        is_item = step.bracketed and plan_at((*path, 0))
        path = (*path, 0 if is_item else step.name or "")
    return path
