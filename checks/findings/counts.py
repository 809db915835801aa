"""Formats counts for messages and fixes."""

from __future__ import annotations

from archlint.fix import Alternative, FieldEdit, Fix
from archlint.plugin import Element, show


def show_all(count: float, things: str) -> str:
    """Return a phrase such as `all 8 workers`, or `the only worker` for a count of 1."""
    counted = show(count, things)
    return f"the only {counted.removeprefix('1 ')}" if count == 1 else f"all {counted}"


def edit_count(field: str, count: float, things: str, at: Element | None = None) -> Fix:
    """Return a phrase such as `3 replicas` as a part of a sentence, with the edit that gives the count to the field."""
    return Fix((Alternative(show(count, things), (FieldEdit(field, f"{count:.0f}", at),)),))
