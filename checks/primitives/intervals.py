"""Formats how often something happens, for messages."""

from __future__ import annotations

from archlint.plugin import show

_UNITS: dict[float, str] = {1: "second", 60: "minute", 3600: "hour", 86400: "day"}


def show_every(seconds: float) -> str:
    """Return a phrase such as "every 5m", or "every day" for exactly one unit."""
    return f"every {_UNITS.get(seconds) or show(seconds, 's')}"
