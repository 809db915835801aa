"""Builds the dated `origins` lines with which the gate accepts values as new measurements."""

from __future__ import annotations

import datetime
from collections.abc import Iterable
from typing import TYPE_CHECKING

from archlint.engine.gate.edits.classification import is_measurable
from archlint.engine.gate.edits.effects import MEASURABLE
from archlint.engine.gate.edits.owners import owner_of
from archlint.engine.gate.loading.rewriting import Spot
from archlint.manifest.origins import ORIGINS, place_of_origin
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.tree import value_at
from archlint.manifest.text.writing import flow
from archlint.production.blind_spots import OriginsLine

if TYPE_CHECKING:
    from archlint.engine.gate.edits.fields import ChangedField
    from archlint.engine.gate.edits.stated_edits import JudgedEdit


def measurable_values(*edits: JudgedEdit) -> list[ChangedField]:
    """Return the eased values that a new `measured` origin would justify."""
    eased = (edit for edit in edits if edit.effect and edit.effect.name in MEASURABLE)
    return [value for edit in eased for value in edit.change.leaves() if is_measurable(value)]


class OriginLines:
    """Holds one line per element for all the `values`, so pasting one finding's line never undoes another's."""

    def __init__(self, values: Iterable[ChangedField], today: datetime.date) -> None:
        self._origins: dict[Spot, dict[str, str]] = {}
        for value in values:
            element, route = _place(value)
            if element not in self._origins:
                self._origins[element] = _existing_origins(element)
            self._origins[element][route] = _dated_origin(value, today)

    def for_values(self, values: Iterable[ChangedField], manifest: str) -> tuple[OriginsLine, ...]:
        """Return the lines that cover these values, for a finding in `manifest`."""
        elements = dict.fromkeys(_place(value)[0] for value in values)
        owners: dict[str, list[str]] = {}
        for element in elements:
            owners.setdefault(f"{ORIGINS}: {flow(self._origins[element])}", []).append(_label(element, manifest))
        return tuple(OriginsLine(text, tuple(labels)) for text, labels in owners.items())


def _place(value: ChangedField) -> tuple[Spot, str]:
    """Return the element whose `origins` cover a value, and the value's key there."""
    field = value.either
    path, route = place_of_origin(field.path, field.version.merged)
    return Spot(field.version, path), route


def _existing_origins(element: Spot) -> dict[str, str]:
    origins = value_at(element.version.manifest.data, (*element.path, ORIGINS))
    if not isinstance(origins, dict):
        return {}
    return {route: without_credentials(text) for route, text in origins.items()}


def _dated_origin(value: ChangedField, today: datetime.date) -> str:
    origin = f"measured on {today.isoformat()}"
    # Only a changed origin counts, so a second measurement on the same day also names its value.
    if value.old and value.old.origin and value.old.origin.text == origin:
        return f"measured {value.either.text} on {today.isoformat()}"
    return origin


def _label(element: Spot, manifest: str) -> str:
    label = f"{owner_of(element.path).noun} '{element.path[1]}'" if element.path[1:] else "`system`"
    file = element.version.document.name
    return label if file == manifest else f"{label} in {file}"
