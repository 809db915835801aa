"""Finds the types that the models allow at a path, from a section down to one field.

Only problems and the schema use it; a run on a valid manifest never imports this module.
"""

from __future__ import annotations

from types import NoneType, UnionType
from typing import Annotated, Any, Literal, Union, get_args, get_origin

from msgspec import Struct
from pydantic import BaseModel
from pydantic.fields import FieldInfo

from archlint.manifest.models import SECTIONS, load
from archlint.manifest.text.problems import Path


class Arm(Struct, frozen=True):
    """One alternative of a field: a model, `dict[...]`, `list[...]`, `Literal[...]` or a scalar type."""

    type: Any
    metadata: tuple[object, ...] = ()

    @property
    def model(self) -> type[BaseModel] | None:
        """Return the type if it is a model, else None."""
        return self.type if isinstance(self.type, type) and issubclass(self.type, BaseModel) else None

    @property
    def items(self) -> Any:
        """Return the type of the items of a list or of a mapping of names; None for any other type."""
        origin = get_origin(self.type)
        inner = get_args(self.type)
        if origin is dict:
            return inner[-1]
        return inner[0] if origin is list else None

    @property
    def choices(self) -> tuple[object, ...]:
        """Return the values of a `Literal`; empty for any other type."""
        return get_args(self.type) if get_origin(self.type) is Literal else ()

    @property
    def names_components(self) -> bool:
        """Return whether this type maps user-chosen names to models, as `services` does."""
        return get_origin(self.type) is dict and any(arm.model for arm in arms(self.items))


def arms(annotation: Any, metadata: tuple[object, ...] = ()) -> tuple[Arm, ...]:
    """Return the alternatives of a type, with aliases and nested unions expanded, and without None."""
    if hasattr(annotation, "__value__"):
        return arms(annotation.__value__, metadata)
    origin = get_origin(annotation)
    if origin is Annotated:
        base, *more = get_args(annotation)
        return arms(base, (*metadata, *more))
    if origin in (Union, UnionType):
        parts = (part for part in get_args(annotation) if part is not NoneType)
        return tuple(arm for part in parts for arm in arms(part, metadata))
    return (Arm(annotation, metadata),)


def fields(model: type[BaseModel]) -> dict[str, FieldInfo]:
    """Return the fields of a model, by the key that a manifest writes."""
    return {info.alias or name: info for name, info in model.model_fields.items()}


def step(arm: Arm, part: str | int) -> tuple[Arm, ...]:
    """Return the types that the type `arm` allows under a key or index, or () if it allows none."""
    if arm.model:
        info = fields(arm.model).get(str(part))
        return arms(info.annotation, tuple(info.metadata)) if info else ()
    step_type = str if get_origin(arm.type) is dict else int
    return arms(arm.items) if arm.items and isinstance(part, step_type) else ()


def at(path: Path) -> tuple[Arm, ...]:
    """Return the alternatives that are allowed at `path`; empty if the language has no such path."""
    if not path or path[0] not in SECTIONS:
        return ()
    allowed = arms(load(str(path[0])))
    for part in path[1:]:
        allowed = tuple(inner for arm in allowed for inner in step(arm, part))
    return allowed


def model_at(path: Path) -> type[BaseModel] | None:
    """Return the model of the mapping at `path`; None for a mapping of names or a single value."""
    return next((arm.model for arm in at(path) if arm.model), None)


def is_item(path: Path) -> bool:
    """Return whether the last step of `path` is a name or an index, and not the key of a field."""
    return isinstance(path[-1], int) or any(arm.names_components for arm in at(path[:-1]))
