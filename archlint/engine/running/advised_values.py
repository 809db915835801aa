"""Sets the values of a Fix in the tree of a manifest."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from archlint.engine.findings.results import AdvisedValue
from archlint.manifest.field_paths import FieldPathError, parse_route, resolve
from archlint.manifest.overrides import REMOVE, OverrideError, parse_value
from archlint.manifest.text.problems import Path
from archlint.manifest.text.short_forms import long_form_at
from archlint.manifest.text.tree import ABSENT, TreeCopy, value_at


class UnfitValueError(Exception):
    """The values of a Fix cannot be set in a manifest. The message says why."""


ReadValues = dict[AdvisedValue, tuple[Path, object]]
"""A cache of each advised value's path and parsed data. The fixes for a service's callers repeat the same values."""


def fields_of(values: Iterable[AdvisedValue], data: object, read: ReadValues | None = None) -> dict[Path, object]:
    """Map each advised value's path to its parsed value, or to `REMOVE`. Raises UnfitValueError."""
    read = {} if read is None else read
    fields = {}
    for advised in values:
        if advised not in read:
            read[advised] = _field_of(advised, data)
        path, value = read[advised]
        fields[path] = value
    return fields


def _field_of(advised: AdvisedValue, data: object) -> tuple[Path, object]:
    try:
        path = _path_of(advised.path, data)
        return path, parse_value(path[-1], advised.value)
    except (OverrideError, FieldPathError) as error:
        raise UnfitValueError(f"{advised.path}: {error.message}") from None


def _path_of(route: str, data: object) -> Path:
    """Resolve a route to a path. Its trailing keys don't have to exist, even if their parent is set to `none`."""
    path: Path = ()
    for part in parse_route(route):
        holder = value_at(data, path)
        is_item = part.bracketed and not part.quoted
        if is_item and not isinstance(holder, list):  # as a call that only the deployment files have
            raise FieldPathError(f"there is no item `{part}`")
        path += resolve((part,), holder if isinstance(holder, dict | list) else None, absent=True)
    return path


def with_fields(data: dict[str, Any], fields: Mapping[Path, object]) -> dict[str, Any]:
    """Return a copy of a manifest's tree with these fields set or removed, and their short forms spelled out."""
    tree = TreeCopy(data)
    for path, value in fields.items():
        if value is not REMOVE:
            tree.put(path, long_form_at(path, value))
        elif value_at(tree.data, path) is not ABSENT:
            tree.remove(path)
    return tree.data
