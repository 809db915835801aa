"""A building block of systems: what it is, when it is worth its price, and what proves that it works."""

from __future__ import annotations

from typing import Literal, get_args

from msgspec import Struct

from archlint.knowledge.facts import spelled
from archlint.knowledge.technology import Source

Layer = Literal["capability", "primitive", "pattern", "system-pattern"]

LAYERS: tuple[Layer, ...] = get_args(Layer)


class Partner(Struct, frozen=True):
    """Another block that a block needs or excludes, `when` and with which `effect`. A need always holds."""

    block: str
    effect: str
    when: str = ""


class Block(Struct, frozen=True):
    """A capability, primitive or pattern. `provided_by` and `provides` name blocks by id, other things in words.

    `fields` are routes of the manifest that declare the block, and `checks` the codes of its checks. If there is no
    check, `unseen` says why a manifest cannot show it.
    """

    layer: Layer
    id: str
    name: str
    group: str
    definition: str
    trigger: str
    provided_by: tuple[str, ...]
    proof: tuple[str, ...]
    avoid: tuple[str, ...]
    incompatible: tuple[Partner, ...]
    requires: tuple[Partner, ...]
    capacity: str
    latency: str
    cost: str
    scale: tuple[str, ...]
    conditions: tuple[str, ...]
    migration: tuple[str, ...]
    sources: tuple[Source, ...]
    provides: tuple[str, ...] = ()
    corrections: tuple[str, ...] = ()
    aliases: tuple[str, ...] = ()
    fields: tuple[str, ...] = ()
    checks: tuple[str, ...] = ()
    unseen: str = ""

    @property
    def qualified(self) -> str:
        """Return the id with its layer, which is unique: `system-pattern/cqrs`."""
        return f"{self.layer}/{self.id}"

    def is_called(self, name: str) -> bool:
        """Return whether `name` is the block's id, with or without its layer, its name or an alias, in any spelling."""
        return spelled(name) in map(spelled, (self.id, self.qualified, self.name, *self.aliases))
