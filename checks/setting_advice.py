"""Writes what to type for a Fix: in a manifest, or in the files that a system is drafted from."""

from __future__ import annotations

from collections.abc import Mapping

from archlint.phrases import listed
from archlint.plugin import Component, Element


def set_settings(owner: Component, values: Mapping[str, object]) -> str:
    """Return an instruction without its period, such as "set `settings: {appendonly: yes}` on jobs"."""
    if owner.system.drafted:  # its settings stand in the technology's own files
        return "set " + listed([f"`{key}` to {value}" for key, value in values.items()])
    return f"set {quote_settings(values)} on {owner.label}"


def quote_settings(values: Mapping[str, object]) -> str:
    """Return the settings as a manifest states them: "`settings: {appendonly: yes}`"."""
    pairs = ", ".join(f"{key}: {value}" for key, value in values.items())
    return f"`settings: {{{pairs}}}`"


def in_manifest(element: Element, statement: str) -> str:
    """Return " (`statement`)", or "" for a draft, which reads the change from its files."""
    return "" if element.system.drafted else f" (`{statement}`)"
