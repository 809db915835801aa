"""A picture before it has a heading and a legend."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec import Struct

from archlint.queries.graph import Line


class Drawing(Struct, frozen=True):
    """The SVG elements of a picture, its lines and its extent. `notes` say what is left out."""

    body: Sequence[str]
    lines: Sequence[Line]
    width: float
    top: float
    bottom: float
    notes: Sequence[str] = ()
