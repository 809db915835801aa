"""Tells what was written into a manifest by hand, and what an importer has drafted."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.manifest.text.tree import ABSENT, value_at
from archlint.system.elements import Path, System
lazy from archlint.manifest.origins import imported_from


def values_at(value: object, steps: Path, path: Path = ()) -> Iterator[tuple[Path, object]]:
    """Yield the path and value of a field below `value`, once for each item of the lists on the way and at its end."""
    if isinstance(value, list):
        for index, item in enumerate(value):
            yield from values_at(item, steps, (*path, index))
    elif not steps:
        yield path, value
    elif isinstance(value, dict) and steps[0] in value:
        yield from values_at(value[steps[0]], steps[1:], (*path, steps[0]))


def is_handwritten(system: System, path: Path) -> bool:
    """Return whether the manifest itself declares the value at `path`, and no importer has written it."""
    document = system.document
    value = value_at(document.data, path)
    if value is ABSENT:
        return False
    # Importers mark scalar values, and may have written only part of a mapping. So check its first scalar.
    while isinstance(value, dict | list) and value:
        step = next(iter(value)) if isinstance(value, dict) else 0
        path = (*path, step)
        value = value_at(value, (step,))
    if document.layers is not None:
        # A live manifest is layered over imported (drafted) values. Once exported, it can't tell them apart.
        return not document.layers.is_exported and path not in document.layers.drafted
    return imported_from(document, path) is None
