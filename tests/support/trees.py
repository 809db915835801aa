"""Walks parsed YAML and JSON."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any


def children(node: Any) -> Iterable[tuple[Any, Any]]:
    """Return each key or index of a mapping or list, with its value. Anything else has none."""
    if isinstance(node, dict):
        return node.items()
    return enumerate(node) if isinstance(node, list) else ()


def not_kept(before: Any, after: Any, path: tuple = ()) -> Iterator[tuple[tuple, Any]]:
    """Yield each value of `before` that `after` lacks or has changed, with its path. Additions don't count."""
    if isinstance(before, dict | list) and type(before) is type(after):
        kept = dict(children(after))
        for step, value in children(before):
            if step in kept:
                yield from not_kept(value, kept[step], (*path, step))
            else:
                yield (*path, step), value
    elif before != after:
        yield path, before
