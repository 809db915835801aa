"""Writes what to type for a fix: in a manifest, or in the files that a system is drafted from."""

from __future__ import annotations

from collections.abc import Mapping

from archlint.checks.fixes.alternatives import listed_changes
from archlint.fix import only_precautions
from archlint.plugin import Component, Element, Fix, Remedy, edit, quoted_edit

CLIENT_SCOPES = ("producer", "consumer", "subscriber", "receiver")
"""The scopes of limits that are configured in a broker's client. The broker itself ignores their keys."""


def set_settings(owner: Component, values: Mapping[str, object]) -> Fix:
    """Return an instruction without its period, such as "set `settings: {appendonly: yes}` on 'jobs'"."""
    if any(owner.has_imported(f"settings.{key}") for key in values):  # these belong in the technology's own files
        changes = [f"`{key}` to " + edit(setting_field(key), str(value), owner) for key, value in values.items()]
        return "set " + listed_changes(changes)
    return "set " + quote_settings(values, owner) + f" on '{owner.short_label}'"


def quote_settings(values: Mapping[str, object], owner: Element | None = None) -> Fix:
    """Return the settings as a manifest declares them: "`settings: {appendonly: yes}`"."""
    pairs = ", ".join(f"{key}: {value}" for key, value in values.items())
    return quoted_edit(f"settings: {{{pairs}}}", owner)


def setting_field(key: str) -> str:
    """Return the field of a setting, whose key may have dots."""
    return f'settings["{key}"]'


def in_manifest(element: Element, statement: str, under: str = "") -> Remedy:
    """Return " (`statement`)" with its edit, or only its precautions if the change belongs in deployment files."""
    field = statement.partition(":")[0]
    change = quoted_edit(statement, element, under=under)
    if element.has_imported(f"{under}.{field}" if under else field):
        return only_precautions(change)
    return " (" + change + ")"
