"""Names the missing fields of other elements by their full path in the manifest."""

from __future__ import annotations

from archlint.analysis.values import Unknown
from archlint.manifest.field_paths import field_keys, format_route
from archlint.system.elements import Element


def unknown_at(element: Element, *fields: str) -> Unknown:
    """Return an Unknown that names the element's fields by their full path in the manifest."""
    system = element.system
    paths = ((*element.path, *field_keys(field)) for field in fields)
    return Unknown(*(format_route(path, system.document.data, system.ordinals) for path in paths))
