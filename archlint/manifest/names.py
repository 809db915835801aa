"""When two names mean the same thing, and which follow from others."""

from __future__ import annotations


def normal(name: str) -> str:
    """Names that differ in case and in `_` for `-` are one."""
    return name.lower().replace("_", "-")


def drafted_flow(entry: str) -> str:
    """A draft names the flow of an entry after it, so the flow follows when the entry gets another name."""
    return f"use-{entry}"
