"""Takes a snapshot of the model, to detect and roll back the changes that a plugin makes.

Elements, specs, lists and mappings keep their identity; only their contents are restored. The snapshot does not cover
what is computed from the model, so that must be computed again after a change.
"""

from __future__ import annotations

import operator
from collections.abc import Iterable, Iterator
from typing import Any

from msgspec import Struct

from archlint.manifest.fast_path.specs import Spec
from archlint.manifest.manifest import Manifest
from archlint.manifest.text.reader import Document
from archlint.manifest.text.tree import ABSENT
from archlint.production.model import Production
from archlint.production.objects import Object, Objects
from archlint.production.parts import Part
from archlint.production.resources import Resource
from archlint.production.values import Value
from archlint.production.workloads import Workload
from archlint.system.elements import Dependency, Element, System

_SLOTTED_TYPES = (Element, Dependency, Manifest, Document, Production, Workload, Object, Resource, Part, Value)
_LAZY = frozenset({"ordinals"})
"""Attributes that are filled on first use."""


class _SavedContainer(Struct, frozen=True):
    """A container, and a copy of its contents. The contents of an object are its attributes."""

    container: Any
    held: Any


class Snapshot:
    """A copy of all mutable state of the systems of a run, or of what its files deploy."""

    def __init__(self, models: Iterable[System | Production]) -> None:
        self._saved: list[_SavedContainer] = []
        self._seen: set[int] = set()
        pending: list[Any] = list(models)
        while pending:
            pending.extend(self._save(pending.pop()))

    def restore(self) -> str | None:
        """Roll back all changes since the snapshot. Return a description of the first, or None if nothing changed."""
        changed = [saved for saved in self._saved if not _is_unchanged(saved)]
        description = _describe_change(changed[0]) if changed else None
        for saved in changed:
            _restore_contents(saved)
        return description

    def _save(self, value: Any) -> Iterable[Any]:
        """Save a copy of one container's contents, and return the contained values, which must be saved next."""
        kind = type(value)
        if kind in _SCALAR_TYPES or id(value) in self._seen:
            return ()
        if kind is tuple or kind is frozenset:
            return value  # type: ignore[no-any-return]
        contents = _copy_contents(value)
        if contents is None:
            return ()
        self._seen.add(id(value))
        self._saved.append(_SavedContainer(value, contents))
        return contents.values() if isinstance(contents, dict) else contents


_SCALAR_TYPES = frozenset({str, int, float, bool, type(None)})


def _copy_contents(value: Any) -> Any:
    """Return a shallow copy of a container's contents, or None if the value is no container of the model."""
    if isinstance(value, dict | list | set):
        return value.copy()
    if isinstance(value, Spec | Objects):
        return vars(value).copy()
    if isinstance(value, _SLOTTED_TYPES):
        return dict(_slot_values(value))
    return None


def _slot_values(value: Any) -> Iterator[tuple[str, Any]]:
    """Yield the name and value of each attribute in `__slots__` that is set, except the lazily computed ones."""
    for base in type(value).__mro__:
        for name in vars(base).get("__slots__", ()):
            is_lazy = name in _LAZY or (base is Production and name.startswith("_"))
            if not is_lazy and hasattr(value, name):
                yield name, getattr(value, name)


def _is_unchanged(saved: _SavedContainer) -> bool:
    current = _copy_contents(saved.container)
    if isinstance(current, set):
        return bool(current == saved.held)
    if isinstance(current, dict) and list(current) != list(saved.held):
        return False
    before = saved.held.values() if isinstance(saved.held, dict) else saved.held
    after = current.values() if isinstance(current, dict) else current
    return len(current) == len(saved.held) and all(map(operator.is_, before, after, strict=False))


def _restore_contents(saved: _SavedContainer) -> None:
    container = saved.container
    contents = saved.held
    if isinstance(container, list):
        container[:] = contents
    elif isinstance(container, dict | set):
        container.clear()
        container.update(contents)
    elif isinstance(container, Spec | Objects):
        vars(container).clear()
        vars(container).update(contents)
    else:
        for name in [name for name, _ in _slot_values(container) if name not in contents]:
            object.__delattr__(container, name)
        for name, value in contents.items():
            object.__setattr__(container, name, value)


def _describe_change(saved: _SavedContainer) -> str:
    """Return a phrase that names the changed container and what has changed in it."""
    container = saved.container
    before = saved.held
    after = _copy_contents(container)
    if isinstance(container, Element):
        return f"{container.kind} `{container.name}` ({_describe_changed_keys(before, after)})"
    if isinstance(container, dict) or isinstance(after, dict):
        return f"a {type(container).__name__} ({_describe_changed_keys(before, after)})"
    return f"a {type(container).__name__} (length {len(before)}, now {len(after)})"


def _describe_changed_keys(before: dict[Any, Any], after: dict[Any, Any]) -> str:
    """Return the keys whose values differ, in backticks, or "its order" if only the order differs."""
    names = [key for key in {**before, **after} if before.get(key, ABSENT) is not after.get(key, ABSENT)]
    return ", ".join(f"`{name}`" for name in names) or "its order"
