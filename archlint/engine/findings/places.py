"""Finds where a finding is: turns an element and a field into a route, a line and a column."""

from __future__ import annotations

from msgspec import Struct

from archlint.engine.findings.results import RelatedPlace
from archlint.manifest.defaults import default_path
from archlint.manifest.field_paths import FieldPathError, format_route, parse_route, resolve
from archlint.manifest.text.problems import Place
from archlint.manifest.text.tree import value_at
from archlint.system.elements import Element, Outside, Path, System
from archlint.system.suppressions import Ignore


class Located(Struct, frozen=True):
    """A place in a file, the route to it, and the related places that explain it."""

    file: str
    path: str
    place: Place
    related: tuple[RelatedPlace, ...] = ()


def locate(element: Element, field: str = "") -> Located:
    """Return the place of an element's field. If the field isn't set, use its nearest ancestor that is.

    If `defaults:` supplies the field, the place is the component, and the default is a related place. If an alias or a
    merge key supplies it, the place is the alias, and the anchor is a related place. An ignore has the place of its
    comment, and the route of the field next to it.
    """
    document = element.system.document
    if isinstance(element, Ignore):
        return Located(document.name, route_of(element), element.place)
    path = concrete_path(element, field)
    return Located(
        file=document.name,
        path=format_route(path, document.data, element.system.ordinals),
        place=document.spans.nearest(path)[1],
        related=tuple(_default_and_anchor_places(element.system, path)),
    )


def place_of_field(element: Element, field: str) -> Place:
    """Return only the place that `locate` finds."""
    if isinstance(element, Ignore):
        return element.place
    return element.system.document.spans.nearest(concrete_path(element, field))[1]


def route_of(element: Element, field: str = "") -> str:
    """Return the route of an element's field as text. List items appear by their names."""
    system = element.system
    return format_route(concrete_path(element, field), system.document.data, system.ordinals)


def concrete_path(element: Element, field: str) -> Path:
    """Return the keys and indexes that lead from the top of the manifest to an element's field.

    `field` is a route below the element: keys joined by dots, `settings["log.retention"]` for other keys, `zones[0]` or
    `steps[charge]` for list items. A component outside the run has only the path of the system.
    """
    if isinstance(element, Outside) or not field:
        return element.path
    if "[" not in field:
        return (*element.path, *field.split("."))
    element_data = value_at(element.system.document.data, element.path)
    try:
        return (*element.path, *resolve(parse_route(field), element_data, absent=True))
    except FieldPathError:  # an item that defaults or an assumption gave: its list is the place
        return (*element.path, field.partition("[")[0])


def _default_and_anchor_places(system: System, path: Path) -> list[RelatedPlace]:
    """Return the places of the default and of the YAML anchor that supply the value at `path`, if any."""
    document = system.document
    places: list[RelatedPlace] = []
    default = default_path(document, path)
    if default is not None:
        places.append(RelatedPlace(document.name, document.spans.nearest(default)[1], "inherited from this default"))
    anchor = document.spans.anchor_of(path)
    if anchor is not None:
        places.append(RelatedPlace(document.name, anchor, "inherited from this anchor"))
    return places
