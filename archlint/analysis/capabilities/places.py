"""Names the missing fields of other elements by their full path in the manifest."""

from __future__ import annotations

from archlint.analysis.values import Unknown
from archlint.manifest.field_paths import format_route
from archlint.system.elements import Element


def unknown_at(element: Element, *fields: str) -> Unknown:
    """Return an Unknown that names the element's fields by their full path in the manifest."""
    system = element.system
    paths = ((*element.path, *_split_field_path(field)) for field in fields)
    return Unknown(*(format_route(path, system.document.data, system.ordinals) for path in paths))


def _split_field_path(field: str) -> list[str]:
    # The key of a setting may have dots.
    return field.split(".", 1 if field.startswith("settings.") else -1)
