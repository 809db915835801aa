"""Builds the dated `origins` lines with which the gate accepts eased values as new measurements."""

from __future__ import annotations

import datetime
from collections.abc import Iterable
from typing import TYPE_CHECKING

from archlint.engine.comparing.edits.effects import MEASURABLE
from archlint.engine.comparing.edits.judging import is_measurable
from archlint.engine.comparing.edits.owners import owner_of
from archlint.engine.comparing.loading.rewriting import Spot
from archlint.manifest.origins import ORIGINS, place_of_origin
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.tree import value_at
from archlint.manifest.text.writing import flow
from archlint.production.blind_spots import OriginsLine

if TYPE_CHECKING:
    from archlint.engine.comparing.edits.fields import ChangedField
    from archlint.engine.comparing.edits.stated_edits import JudgedEdit


def measurable_values(edit: JudgedEdit) -> list[ChangedField]:
    """Return the values of an edit that a new `measured` origin would justify."""
    if edit.effect is None or edit.effect.name not in MEASURABLE:
        return []
    return list(filter(is_measurable, edit.change.leaves()))


class OriginLines:
    """Holds one line per element for all the `edits`, so pasting one finding's line never undoes another's."""

    def __init__(self, edits: Iterable[JudgedEdit], today: datetime.date) -> None:
        self._origins: dict[Spot, dict[str, str]] = {}
        for edit in edits:
            for value in measurable_values(edit):
                element, route = _place(value)
                if element not in self._origins:
                    self._origins[element] = _existing_origins(element)
                self._origins[element][route] = _dated_origin(value, today)

    def for_edits(self, edits: Iterable[JudgedEdit], manifest: str) -> tuple[OriginsLine, ...]:
        """Return the lines that cover these edits, for a finding in `manifest`."""
        elements = dict.fromkeys(_place(value)[0] for edit in edits for value in measurable_values(edit))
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
