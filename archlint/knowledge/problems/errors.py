"""Error texts that people often paste, each with its usual causes."""

from __future__ import annotations

import re
from functools import cache

from msgspec import Struct

from archlint.knowledge.parsing import rows_of

_SHORTEST_QUOTE = 16
"""A part of an error text identifies it from this length on. A code such as 502 does too."""
_MAX_MATCHES = 3


class CommonError(Struct, frozen=True):
    """`text` has `...` for what differs from case to case. `topic` is the page of the most common cause."""

    origin: str
    text: str
    topic: str
    cause: str

    def stands_in(self, pasted: str) -> bool:
        """Return whether the error's text occurs in `pasted`, which must be normalised with `_normalise`."""
        position = 0
        for part in map(_normalise, self.text.split("...")):
            position = pasted.find(part, position)
            if position < 0:
                return False
            position += len(part) - 1  # its trailing space may start the next part
        return True


@cache
def common_errors() -> tuple[CommonError, ...]:
    """Return the well-known error texts of `errors.tsv`, each with its cause."""
    rows = rows_of("problems/errors.tsv")
    return tuple(
        CommonError(origin, text, topic, cause) for origin, texts, topic, cause in rows for text in texts.split(" | ")
    )


def common_errors_in(text: str) -> list[CommonError]:
    """Return up to three known errors that occur in a log line, or else that contain the text.

    The most specific comes first.
    """
    pasted = _normalise(text)
    matches = [error for error in common_errors() if error.stands_in(pasted)]
    if not matches and (len(pasted.strip()) >= _SHORTEST_QUOTE or pasted.strip().isdigit()):
        matches = [error for error in common_errors() if pasted in _normalise(error.text)]
    by_cause: dict[str, CommonError] = {}
    for error in matches:
        by_cause.setdefault(error.cause, error)
    return list(by_cause.values())[:_MAX_MATCHES]


def _normalise(text: str) -> str:
    """Return the text's letters and digits in lower case, with one space around each word."""
    return f" {' '.join(re.findall(r'[a-z0-9]+', text.lower()))} "
