"""Tells whether a figure was measured, or typed by a person."""

from __future__ import annotations

from typing import TYPE_CHECKING

from archlint.analysis.memo import once
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.system.elements import Element, Path, System

if TYPE_CHECKING:
    from archlint.manifest.origins import FigureOrigin


def was_measured(element: Element, field: str) -> bool:
    origin = _origins(element.system).get((*element.path, *field.split(".")))
    return origin is not None and origin.is_measured


def is_typed(element: Element, field: str) -> bool:
    """Return whether the manifest states the field without an origin, so that a person has typed it."""
    path = (*element.path, *field.split("."))
    # The spec cannot tell, because it also has the defaults of the language.
    return value_at(element.system.document.data, path) is not ABSENT and path not in _origins(element.system)


@once
def _origins(system: System) -> dict[Path, FigureOrigin]:
    from archlint.manifest.origins import origins_of

    return origins_of(system.document)
