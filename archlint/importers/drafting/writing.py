"""Writes a drafted manifest as block-style YAML, with a comment on the origin of each field."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import cached_property
from typing import Any

from archlint.importers.drafting.data import FinishedDraft
from archlint.manifest.origins import ORIGINS
from archlint.manifest.text.problems import Path
from archlint.manifest.text.writing import Literal, flow, scalar
from archlint.production.parts import Origin

INDENT_STEP = "  "
_FLOW_WIDTH = 100


class _Origins:
    """The origins of a draft by path."""

    def __init__(self, at: Mapping[Path, Origin]) -> None:
        self.at = at

    @cached_property
    def first_below(self) -> dict[Path, Origin]:
        """Return the origin of the first value inside each mapping and list, by path."""
        first: dict[Path, Origin] = {}
        for path, origin in self.at.items():
            for length in range(1, len(path)):
                first.setdefault(path[:length], origin)
        return first


def commented(heading: list[str]) -> str:
    """Return the lines as YAML comments."""
    return "".join(f"# {line}".rstrip() + "\n" for line in heading)


def body(finished: FinishedDraft) -> str:
    """Return the text of the manifest, without a heading."""
    origins = _Origins(finished.origins)
    lines: list[str] = []
    for name, value in finished.data.items():
        if isinstance(value, dict):
            lines.append("")
        lines += _field_lines(name, value, (name,), origins, "", INDENT_STEP)
    return "\n".join(lines) + "\n"


def render(name: str, value: Any, path: Path, finished: FinishedDraft, step: str = INDENT_STEP) -> list[str]:
    """Return the YAML lines of one field, without indentation. Each nested level is indented by `step`."""
    return list(_field_lines(name, value, path, _Origins(finished.origins), "", step))


def _field_lines(name: str, value: Any, path: Path, origins: _Origins, indent: str, step: str) -> Iterator[str]:
    """Yield the YAML lines of one field, with comments on the origins."""
    key = scalar(name)
    origin = origins.at.get(path)
    if isinstance(value, dict) and value and not _fits_one_line(value, path, origins):
        # A mapping only gets a comment of its own if it is an entry of a section, such as `services.api`.
        yield f"{indent}{key}:{origin_comment(origin if len(path) == 2 else None)}"
        for inner, part in value.items():
            yield from _field_lines(inner, part, (*path, inner), origins, indent + step, step)
    elif isinstance(value, list) and any(isinstance(item, dict) for item in value):
        yield f"{indent}{key}:"
        for index, item in enumerate(value):
            yield from _list_item_lines(item, (*path, index), origins, indent + step, step)
    else:
        text = value.text if isinstance(value, Literal) else flow(value)
        yield f"{indent}{key}: {text}{origin_comment(origin or origins.first_below.get(path))}"


def _list_item_lines(value: Any, path: Path, origins: _Origins, indent: str, step: str) -> Iterator[str]:
    if not isinstance(value, dict) or _fits_one_line(value, path, origins):
        yield f"{indent}- {flow(value)}{origin_comment(origins.at.get(path))}"
        return
    lead = "- "
    for name, part in value.items():
        first, *rest = _field_lines(name, part, (*path, name), origins, indent + " " * len(lead), step)
        yield f"{indent}{lead}{first.lstrip()}"
        yield from rest
        lead = "  "


def _fits_one_line(value: dict[str, Any], path: Path, origins: _Origins) -> bool:
    """Return whether a mapping is short, flat and from one source line. A component never goes on one line."""
    is_component = len(path) == 2  # such as `services.api`
    if is_component or path[-1] == ORIGINS or any(isinstance(part, dict) for part in value.values()):
        return False
    places = {_place_text(origins.at.get((*path, name))) for name in value}
    return len(places) == 1 and len(flow(value)) <= _FLOW_WIDTH


def _place_text(origin: Origin | None) -> str:
    """Return an origin as text, or "" if the value was not read from a file."""
    return "" if origin is None or origin.basis else str(origin)


def origin_comment(origin: Origin | None) -> str:
    """Return the `# from ...` comment for the end of a field's line, or "" if the value was not read from a file."""
    if origin is None or origin.basis:  # a value with a `basis` is listed in the manifest's `origins` instead
        return ""
    note = f", {origin.note}" if origin.note else ""
    return f"  # from {_replace_unprintable(str(origin) + note)}"


def _replace_unprintable(text: str) -> str:
    if text.isprintable():
        return text
    return "".join(char if char.isprintable() else "?" for char in text)
