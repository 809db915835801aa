"""Reads the answer to a plugin's question from its remedy, which is plain text."""

from __future__ import annotations

import re

_LEADING_VALUE = re.compile(r"`(?P<value>[^`]+)`")


def value_and_explanation(remedy: str) -> tuple[str, str]:
    """Return the value to type, which is in backticks at the start, and its explanation. Either may be empty."""
    match = _LEADING_VALUE.match(remedy)
    if match is None:
        return "", remedy
    return match["value"], "" if match[0] == remedy else remedy
