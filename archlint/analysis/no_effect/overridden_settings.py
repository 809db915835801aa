"""Finds the settings that give a field another value than the field itself states. The field wins."""

from __future__ import annotations

from collections.abc import Iterator
from math import isclose

from archlint.analysis.limits.configured_fields import numeric_settings
from archlint.analysis.no_effect.model import KEEP_ONE, NoEffect
from archlint.analysis.no_effect.written import is_handwritten
from archlint.manifest.text.tree import value_at
from archlint.system.elements import Component, stated

ROUNDING = 0.1
"""People write 1MB for a setting of 1,048,576 bytes, and 200 connections for 197."""


def overridden_settings(component: Component) -> Iterator[NoEffect]:
    """Yield each handwritten setting whose value differs from that of the handwritten field for the same fact."""
    system = component.system
    seen = set()
    for setting, field, configured in numeric_settings(component):
        declared = stated(component.as_written, field)
        if not isinstance(declared, int | float) or isclose(declared, configured, rel_tol=ROUNDING) or setting in seen:
            continue
        seen.add(setting)
        field_path = (*component.path, *field.split("."))
        if is_handwritten(system, field_path) and is_handwritten(system, (*component.path, "settings", setting.key)):
            because = f"`{field}` is set to {value_at(system.document.data, field_path)} and overrides `settings`"
            yield NoEffect(component, setting.field, because, KEEP_ONE, shown=f"{setting.key}: {setting.value}")
