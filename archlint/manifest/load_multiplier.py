"""A manifest whose loads follow a multiplier, like `--scale-load` but without reading the file again."""

from __future__ import annotations

import copy
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from decimal import Decimal
from functools import partial
from typing import Any

from msgspec.structs import replace

from archlint.manifest.manifest import Manifest
from archlint.manifest.scaling import scale_loads
from archlint.manifest.text.reader import Document
from archlint.manifest.text.tree import TreeCopy
from archlint.manifest.validation import validate


class LoadMultiplier:
    """The `multiple` by which each declared load is multiplied when it is read. It is 1 outside of `at`."""

    def __init__(self) -> None:
        self.multiple = 1.0
        self._subclasses: dict[tuple[type, tuple[str, ...]], type] = {}

    @contextmanager
    def at(self, multiple: float) -> Iterator[None]:
        """Set the multiple for the duration of a `with` block."""
        previous = self.multiple
        self.multiple = multiple
        try:
            yield
        finally:
            self.multiple = previous

    def attached(self, document: Document, manifest: Manifest) -> Manifest:
        """Return a copy of the manifest whose loads follow this multiplier.

        Loads are the values that `--scale-load` changes.
        """
        # To find out which numbers are loads, halve the loads in a copy and see which numbers differ.
        tree = TreeCopy(document.data or {})
        scale_loads(tree, Decimal("0.5"))
        halved, _ = validate(replace(document, data=tree.data))
        assert halved is not None, "half of a valid load is valid"
        names = manifest.__struct_fields__
        return Manifest(
            **{name: self._with_scaled_loads(getattr(manifest, name), getattr(halved, name)) for name in names}
        )

    def _with_scaled_loads(self, value: Any, halved: Any) -> Any:
        """Return a copy of the value whose loads follow the multiplier, or the value itself if it has no load.

        `halved` is the same value with all loads halved, so any number that differs in it is a load.
        """
        if isinstance(value, str | int | float | None):
            return value
        if isinstance(value, list):
            items = list(map(self._with_scaled_loads, value, halved, strict=False))
            return value if all(new is old for new, old in zip(items, value, strict=True)) else items
        if isinstance(value, dict):
            changed = self._scaled_entries(value, halved.get)
            return value | changed if changed else value
        # What remains is a model object. It may have loads in nested objects, and in its own fields.
        attributes = getattr(value, "__dict__", None)
        if not attributes:
            return value
        halved_value = partial(getattr, halved)
        changed = self._scaled_entries(attributes, halved_value)
        load_fields = tuple(
            name for name, number in attributes.items() if isinstance(number, float) and number != halved_value(name)
        )
        if not changed and not load_fields:
            return value
        spec = copy.copy(value)
        vars(spec).update(changed)
        # The subclass multiplies those fields on each read. Models are frozen, so bypass their `__setattr__`.
        object.__setattr__(spec, "__class__", self._scaling_subclass(type(value), load_fields))
        return spec

    def _scaled_entries(self, values: dict[str, Any], halved: Callable[[str], Any]) -> dict[str, Any]:
        """Return only the entries that contain a load, each as a copy that follows the multiplier.

        `halved` looks up an entry in the manifest with halved loads. An entry without a load comes back as the same
        object.
        """
        return {
            name: new for name, old in values.items() if (new := self._with_scaled_loads(old, halved(name))) is not old
        }

    def _scaling_subclass(self, base: type, loads: tuple[str, ...]) -> type:
        """Return a subclass of `base` that multiplies the fields `loads` when they are read."""
        if loads and (base, loads) not in self._subclasses:
            # The subclass keeps the name of its base, because readers are found by that name.
            subclass = type(base.__name__, (base,), {"__module__": __name__})
            self._subclasses[base, loads] = subclass
            for name in loads:
                setattr(subclass, name, self._scaled_property(name))
        return self._subclasses.get((base, loads), base)

    def _scaled_property(self, name: str) -> property:
        """Return a property that gives the declared value of the field times the current multiple."""

        def read(spec: Any) -> float:
            stated: float = spec.__dict__[name]
            return stated * self.multiple

        return property(read)
