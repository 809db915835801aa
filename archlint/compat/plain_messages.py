"""Guesses what a finding of a plug-in or a rule quotes from deployment files, if it doesn't set `quoted`."""

from __future__ import annotations

import re

_QUOTED_OR_DOTTED = re.compile(r"`([^`]+)`|(?<![\w-])([\w-]+(?:\.[\w-]+)+)")


def quoted_in(message: str) -> tuple[str, ...]:
    """Return the texts in backticks, and the addresses with dots."""
    return tuple(quoted or dotted for quoted, dotted in _QUOTED_OR_DOTTED.findall(message))
