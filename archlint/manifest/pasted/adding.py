"""Adds an answer to a manifest's tree, by default without overwriting a value."""

from __future__ import annotations

from typing import Any

from archlint.knowledge.catalogue import Catalogue
from archlint.manifest import shapes
from archlint.manifest.field_paths import item_name
from archlint.manifest.layering import index_of_item, naming_field
from archlint.manifest.layers import MISREAD
from archlint.manifest.models import EDGE_KEYS
from archlint.manifest.origins import ORIGINS
from archlint.manifest.text.problems import Path
from archlint.manifest.text.short_forms import extendable
from archlint.manifest.text.tree import ABSENT, value_at


class ConflictError(Exception):
    """The manifest already has another `value` at `path`."""

    def __init__(self, path: Path, value: object) -> None:
        super().__init__(path, value)
        self.path = path
        self.value = value


def with_answer(
    written: Any, joined: Any, path: Path, value: Any, depth: int = 0, *, overwrites: bool = False
) -> tuple[Any, Path]:
    """Return a copy of the manifest tree `written` with the value added, and its path there. Raises ConflictError.

    `path` leads into `joined`, the manifest merged with its deployment files. Each recursive call handles the step
    `path[depth]`, and gets the subtree of `written` at that depth.
    """
    here = path[:depth]
    if depth == len(path):
        return value if overwrites else _merged(written, value, path), ()
    step = path[depth]
    if written in (ABSENT, None):
        written = [] if isinstance(step, int) else _new_mapping(here, joined)
    holder = extendable(here, written)
    if not isinstance(holder, list if isinstance(step, int) else dict):
        raise ConflictError(here, written)
    copy: Any = holder.copy()
    if isinstance(step, int):
        # The index refers to the merged list. The manifest may have that item elsewhere, or not at all.
        step = index_of_item(copy, step, value_at(joined, (*here, step)))
    copy[step], below = with_answer(value_at(copy, (step,)), joined, path, value, depth + 1, overwrites=overwrites)
    return copy, (step, *below)


def _new_mapping(path: Path, joined: Any) -> dict[str, Any]:
    """Return the initial fields for a mapping that an answer adds to the manifest.

    If the deployment files (in `joined`) have that mapping, its required fields are copied, and for a list item also
    the field that identifies it, such as `to`.
    """
    drafted = value_at(joined, path)
    model = shapes.model_at(path)
    if model is None or not isinstance(drafted, dict):
        return {}
    required = [key for key, field in shapes.fields(model).items() if field.is_required()]
    name = naming_field(drafted) if isinstance(path[-1], int) else {}
    return name | {key: drafted[key] for key in required if key in drafted}


def _merged(old: Any, new: Any, path: Path) -> Any:
    """Return the existing value at `path` merged with an answer. Raises ConflictError if they disagree."""
    if old in (ABSENT, None):
        return new
    if old == new:
        return old
    if path[-2:-1] == (ORIGINS,) and isinstance(new, str):  # a confirmation or a measurement replaces the old origin
        return new
    if path[-1] == "technology" and _only_adds_version(str(old), str(new)):
        return f"{old}@{new.partition('@')[2]}"
    fields = extendable(path, old)
    new_fields = extendable(path, new)
    if isinstance(fields, dict) and isinstance(new_fields, dict):
        return fields | {key: _merged(fields.get(key), part, (*path, key)) for key, part in new_fields.items()}
    if isinstance(old, list) and isinstance(new, list) and path[-1] in EDGE_KEYS and old and new:
        return _merged_dependencies(old, new, path)
    if isinstance(old, list) and isinstance(new, list) and path[-1] == MISREAD:
        return [*old, *(route for route in new if route not in old)]
    raise ConflictError(path, old)


def _only_adds_version(old: str, new: str) -> bool:
    """Return whether both name one technology, and only the new one has a version: `postgres`, `postgresql@16`."""
    name, _, version = new.partition("@")
    if "@" in old or not version:
        return False
    return name in (old, Catalogue().resolve(old))


def _merged_dependencies(old: list[Any], new: list[Any], path: Path) -> list[Any]:
    """Merge two lists of dependencies by name. An answer such as `calls: [db]` never removes other calls."""
    items = list(old)
    for item in new:
        index = next((index for index, other in enumerate(old) if _is_same_dependency(other, item)), None)
        if index is None:
            items.append(item)
        else:
            items[index] = _merged(items[index], item, (*path, index))
    return items


def _is_same_dependency(old: Any, new: Any) -> bool:
    """Return whether both items are one dependency. A read and a write to the same target are two calls."""
    accesses = {value_at(item, ("access",)) for item in (old, new)}
    return item_name(old) == item_name(new) and accesses != {"read", "write"}
