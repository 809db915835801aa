"""The manifest schema as a tree: the values that each node accepts, and the nodes below it."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cached_property
from typing import Annotated, TypeVar, get_args, get_origin

from pydantic.fields import FieldInfo

from archlint.manifest import shapes
from archlint.manifest.fast_path.compiling import plan_of
from archlint.manifest.fast_path.specs import Plan, can_read
from archlint.manifest.fields import Quantity, Reference
from archlint.manifest.grammar import Dimension
from archlint.manifest.models import SECTIONS, load
from archlint.manifest.models.base import Spec
from archlint.manifest.text.problems import Path
from archlint.manifest.text.short_forms import long_form

ANY_NAME = "*"
_KINDS_OF_DEFAULTS = {"call": "calls", "service": "services", "store": "datastores"}
_Note = TypeVar("_Note")


class SchemaNode:
    """One node of the manifest schema, such as `services.*.calls.*.pool`. `*` is any name or any item of a list."""

    def __init__(
        self, annotation: object, parent: SchemaNode | None, step: str, description: str = "", is_needed: bool = False
    ) -> None:
        self.annotation = annotation
        self.parent = parent
        self.route: tuple[str, ...] = () if parent is None else (*parent.route, step)
        self.description = description
        self.is_needed = is_needed

    @property
    def is_item(self) -> bool:
        """Return whether the node is an item of a list or of a mapping of names."""
        return self.route[-1:] == (ANY_NAME,)

    @cached_property
    def kind(self) -> str:
        """Return the key that the node is under, such as `calls` for a call, also for `defaults.call`."""
        key = next((step for step in reversed(self.route) if step != ANY_NAME), "manifest")
        return _KINDS_OF_DEFAULTS.get(key, key) if self.route[:-1] == ("defaults",) else key

    @cached_property
    def holder(self) -> SchemaNode | None:
        """Return the nearest mapping of fields above this node."""
        if self.parent is None or self.parent.fields:
            return self.parent
        return self.parent.holder

    @cached_property
    def arms(self) -> tuple[shapes.Arm, ...]:
        """Return the alternatives of the node's type."""
        return shapes.arms(self.annotation)

    @cached_property
    def model(self) -> type[Spec] | None:
        """Return the model of the mapping that the node takes, or None."""
        return next((arm.model for arm in self.arms if arm.model and issubclass(arm.model, Spec)), None)

    @cached_property
    def fields(self) -> Mapping[str, SchemaNode]:
        """Return the schema of each field of this mapping, by key."""
        if self.parent is None:
            return {
                key: SchemaNode(load(key), self, key, kind.description, kind.required) for key, kind in SECTIONS.items()
            }
        infos = shapes.fields(self.model) if self.model else {}
        return {key: self._slot_of_field(key, info) for key, info in infos.items()}

    def _slot_of_field(self, key: str, info: FieldInfo) -> SchemaNode:
        annotation = Annotated[info.annotation, *info.metadata] if info.metadata else info.annotation
        return SchemaNode(annotation, self, key, info.description or "", info.is_required())

    @cached_property
    def list_item(self) -> SchemaNode | None:
        """Return the schema of an item if this is a list, or None."""
        return next((SchemaNode(arm.items, self, ANY_NAME) for arm in self.arms if get_origin(arm.type) is list), None)

    @cached_property
    def named_item(self) -> SchemaNode | None:
        """Return the schema of an item if this is a mapping of names, such as `services`, or None."""
        return next((SchemaNode(arm.items, self, ANY_NAME) for arm in self.arms if get_origin(arm.type) is dict), None)

    @cached_property
    def name(self) -> SchemaNode:
        """Return the node of a key in a mapping of names."""
        key_type = next(get_args(arm.type)[0] for arm in self.arms if get_origin(arm.type) is dict)
        return SchemaNode(key_type, self, ANY_NAME)

    @cached_property
    def choices(self) -> tuple[str, ...]:
        """Return the literal choices that the node takes."""
        return tuple(str(choice) for arm in self.arms for choice in arm.choices)

    @cached_property
    def takes_single_value(self) -> bool:
        """Return whether an alternative of the node's type is an open scalar: no mapping, list or fixed choice."""
        return any(not (arm.model or arm.items or arm.choices) for arm in self.arms)

    @cached_property
    def main_field(self) -> SchemaNode | None:
        """Return the field whose value may be written alone, as the short form of this mapping."""
        if self.model is None or self.model.SHORT is None or self.takes_single_value:
            return None
        return self.fields[self.model.SHORT.key]

    @property
    def summary(self) -> str:
        """Return the first sentence of the description in parentheses; empty if there is none."""
        sentence = self.description.partition(". ")[0].removesuffix(".")
        return f"({sentence}.)" if sentence else ""

    @property
    def dimensions(self) -> tuple[Dimension, ...]:
        """Return the dimensions of the quantity that the node takes, such as duration."""
        quantity = self.note(Quantity)
        return quantity.dimensions if quantity else ()

    @property
    def is_reference(self) -> bool:
        """Return whether the value names another component or a topic."""
        reference_marker = get_args(Reference)[1]  # `Reference` is `Annotated[type, marker]`
        return any(reference_marker in arm.metadata for arm in self.arms)

    @property
    def is_flag(self) -> bool:
        return any(arm.type is bool for arm in self.arms)

    @cached_property
    def plan(self) -> Plan:
        """Return the plan by which the fast path reads a value at this node."""
        return plan_of(self.annotation)

    def note(self, kind: type[_Note]) -> _Note | None:
        """Return the first annotation of class `kind` on the node's type, or None."""
        return next((note for arm in self.arms for note in arm.metadata if isinstance(note, kind)), None)

    def accepts(self, value: object) -> bool:
        """Return whether the value, or the mapping that it is short for, is valid here. Always False for the root."""
        return self.parent is not None and can_read(self.plan, long_form(self.plan, value))

    def below(self, path: Path) -> SchemaNode | None:
        """Return the descendant at a relative path, or None if the schema has no such path."""
        if not path:
            return self
        step = path[0]
        inner = self.list_item if isinstance(step, int) else self.fields.get(step) or self.named_item
        return inner.below(path[1:]) if inner else None


MANIFEST = SchemaNode(None, None, "")
