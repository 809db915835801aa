"""The published schemas of Kubernetes, Kustomize and Compose, reduced to types, fields and required fields."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache

from msgspec import Struct

from archlint.knowledge.parsing import rows_of

TABLE = "deployment_schemas.tsv"
ANY, CLOSED = "any", "none"
QUANTITY = "api.resource.Quantity"


class Shape(Struct, frozen=True):
    """What a value may be. A Kubernetes kind is named like `apps/v1/Deployment`."""

    name: str
    scalars: tuple[str, ...]
    """The scalar types that fit, by their names in JSON Schema."""
    items: str
    """The shape of a list's items, or "" if no list fits."""
    other_keys: str
    """The shape of the values under keys outside `fields`. It is CLOSED if there are none, or "" if that may change."""
    required: tuple[str, ...]
    """The fields that a mapping must have. `a|b` is one of the two."""
    fields: Mapping[str, str]
    """The shape of each field."""

    @property
    def takes_mapping(self) -> bool:
        return bool(self.fields or self.other_keys)

    @property
    def types(self) -> list[str]:
        """Return all types that fit, except null."""
        containers = {"array": bool(self.items), "object": self.takes_mapping}
        return [*(name for name in self.scalars if name != "null"), *filter(containers.get, containers)]


@cache
def shape_named(name: str) -> Shape | None:
    """Return the shape with this name, or None if anything fits."""
    if name not in _rows():
        return None
    scalars, items, other_keys, required, fields = ("" if cell == "-" else cell for cell in _rows()[name])
    shape_by_field = frozendict(field.partition("=")[::2] for field in fields.split())
    return Shape(name, tuple(scalars.split()), items, other_keys, tuple(required.split()), shape_by_field)


def kinds() -> list[tuple[str, str]]:
    """Return the `apiVersion` and `kind` of each Kubernetes kind in the table."""
    return [name.rpartition("/")[::2] for name in _rows() if "/" in name and "|" not in name]


def is_field_of_any(key: str, *, in_compose: bool) -> bool:
    """Return whether some type of Compose, or else of Kubernetes or Kustomize, has a field of this name."""
    rows = (cells for name, cells in _rows().items() if name.startswith("compose") == in_compose)
    return any(f" {key}=" in f" {fields}" for *_, fields in rows)


@cache
def _rows() -> dict[str, list[str]]:
    return {name: cells for name, *cells in rows_of(TABLE)}
