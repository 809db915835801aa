"""Phrases that the messages of every package use."""

from __future__ import annotations

from collections.abc import Sequence


def listed(words: Sequence[str], conjunction: str = "and", most: int | None = None) -> str:
    """Return `a, b and c`, or `a, b and 5 more` if there are more than `most` words."""
    if most is not None and len(words) > most:
        words = [*words[: most - 1], f"{len(words) - most + 1:,} more"]
    return f" {conjunction} ".join(filter(None, (", ".join(words[:-1]), words[-1])))
