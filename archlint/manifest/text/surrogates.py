r"""Characters that JSON writes as two escapes, `"\ud83d\uded2"`: YAML 1.2 reads them, and libyaml does not."""

from __future__ import annotations

import json
import re
from typing import Any

import yaml

from archlint.common.yaml_loader import LOADER

_ESCAPE = re.compile(r"\\\\|\\u[dD][89abAB][0-9a-fA-F]{2}\\u[dD][c-fC-F][0-9a-fA-F]{2}")
"""A pair, or an escaped backslash, after which a `u` is only a letter."""


class PairReader:
    """Gives the events of libyaml for a text that may have such pairs, with each place as it is in that text."""

    def __init__(self, text: str) -> None:
        self._text = text
        # Mask each pair with underscores of the same length. A two-character match is an escaped backslash.
        self._masked = _ESCAPE.sub(lambda match: match[0] if len(match[0]) == 2 else "_" * len(match[0]), text)
        self._next = LOADER(self._masked).get_event

    def get_event(self) -> Any:
        """Return the next event of the parser, with the surrogate pairs in a scalar decoded."""
        event = self._next()
        if isinstance(event, yaml.ScalarEvent):
            start = event.start_mark.index  # type: ignore[union-attr]
            end = event.end_mark.index  # type: ignore[union-attr]
            if (source := self._text[start:end]) != self._masked[start:end]:
                event.value = _parse_scalar(_ESCAPE.sub(_as_single_escape, source) if event.style == '"' else source)
        return event


def _as_single_escape(match: re.Match[str]) -> str:
    """Return a matched surrogate pair as one escape of eight digits. An escaped backslash stays."""
    if len(match[0]) == 2:
        return match[0]
    character = json.loads(f'"{match[0]}"')
    return f"\\U{ord(character):08x}"


def _parse_scalar(scalar: str) -> str:
    events = yaml.parse(f"- {scalar}", Loader=LOADER)
    return next(str(event.value) for event in events if isinstance(event, yaml.ScalarEvent))
