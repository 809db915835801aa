"""Writes the line that sets an origin or a cited number when it is pasted at the end of a manifest."""

from __future__ import annotations

from archlint.manifest.field_paths import format_route
from archlint.manifest.origins import ORIGINS
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.problems import Path
from archlint.manifest.text.writing import scalar


def origin_line(holder: Path, route: str, text: str) -> str:
    return f"{format_route((*holder, ORIGINS, route), {})}: {scalar(without_credentials(text))}"


def value_line(path: Path, value: object, data: dict[str, object]) -> str:
    """Return the line that gives a cited number a new value."""
    return f"{format_route(path, data)}: {value}"
