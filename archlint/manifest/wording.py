"""The words that messages use for the parts and values of a manifest."""

from __future__ import annotations

from collections.abc import Mapping

from archlint.manifest.text.problems import Path

NAME = "names start with a letter or digit and contain only letters, digits, `.`, `_` and `-`"


def not_a_name(value: object) -> str:
    """Return the message that a value is not a valid name."""
    return f"invalid name `{value}`; {NAME}"


def plain(value: object) -> str:
    """Return a value of the manifest in words, such as "a mapping" or `string "abc"`."""
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, Mapping):
        return "a mapping"
    if isinstance(value, list | tuple):
        return "a list"
    if isinstance(value, float):
        return {"nan": ".nan", "inf": ".inf", "-inf": "-.inf"}.get(str(value), f"{value:.12g}")
    if isinstance(value, str):
        return f'string "{shortened(value)}"'
    return "nothing" if value is None else str(value)


def label(path: Path) -> str:
    """Return the last key of a path in backticks, or "each item in `key`" for an item of a list."""
    key = next((part for part in reversed(path) if isinstance(part, str)), "manifest")
    return f"`{key}`" if path and isinstance(path[-1], str) else f"each item in `{key}`"


def shortened(value: object) -> str:
    """Return the value as text on one line, cut to 60 characters."""
    text = " ".join(str(value).split())
    return text if len(text) <= 60 else f"{text[:57]}..."
