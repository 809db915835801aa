"""Writes a manifest as YAML, with short mappings on one line."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from archlint.design.assumed import unmarked

WIDTH = 110
_NEEDS_NO_QUOTES = re.compile(r"(?!(?i:true|false|null|[\d.]+)$)[A-Za-z0-9_/.][A-Za-z0-9_/.+@%() -]*")


def manifest_text(sections: Mapping[str, Any], heading: Sequence[str]) -> str:
    """Return the sections as YAML text, below the `heading` lines as comments. Assumed values look like others."""
    lines = [f"# {line}".rstrip() for line in heading]
    for name, section in unmarked(sections).items():
        if isinstance(section, dict) and not _fits_one_line(section, 0):
            lines += ["", f"{name}:", *_mapping_lines(section, 1)]
        else:
            lines.append(f"{name}: {flow_style(section)}")
    return "\n".join(lines) + "\n"


def _mapping_lines(fields: Mapping[str, Any], depth: int) -> Iterator[str]:
    """Yield the YAML lines of a mapping at this depth."""
    indent = "  " * depth
    for name, value in fields.items():
        if isinstance(value, dict) and not _fits_one_line(value, depth):
            yield f"{indent}{_scalar(name)}:"
            yield from _mapping_lines(value, depth + 1)
        elif isinstance(value, list) and value and isinstance(value[0], dict):
            yield f"{indent}{_scalar(name)}:"
            for item in value:
                yield from _item_lines(item, depth + 1)
        else:
            yield f"{indent}{_scalar(name)}: {flow_style(value)}"


def _item_lines(item: Mapping[str, Any], depth: int) -> Iterator[str]:
    """Yield the YAML lines of one list item at this depth."""
    indent = "  " * depth
    if _fits_one_line(item, depth):
        yield f"{indent}- {flow_style(item)}"
        return
    first, *others = _mapping_lines(item, depth + 1)
    yield f"{indent}- {first.lstrip()}"
    yield from others


def _fits_one_line(value: Mapping[str, Any], depth: int) -> bool:
    return len(flow_style(value)) + 2 * depth < WIDTH


def flow_style(value: Any) -> str:
    """Return a value as one line of YAML, with braces and brackets."""
    if isinstance(value, dict):
        return "{" + ", ".join(f"{_scalar(name)}: {flow_style(part)}" for name, part in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(flow_style, value)) + "]"
    return _scalar(value)


def _scalar(value: Any) -> str:
    """Return a scalar as YAML text, quoted if necessary."""
    if isinstance(value, bool):
        return "true" if value else "false"
    text = str(value)
    return (
        text if not isinstance(value, str) or _NEEDS_NO_QUOTES.fullmatch(text) else json.dumps(text, ensure_ascii=False)
    )
