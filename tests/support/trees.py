"""Walks parsed YAML and JSON."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any


def children(node: Any) -> Iterable[tuple[Any, Any]]:
    """Return each key or index of a mapping or list, with its value. Anything else has none."""
    if isinstance(node, dict):
        return node.items()
    return enumerate(node) if isinstance(node, list) else ()
