"""Addresses: what a deployed thing is known by, whatever its file, its neighbours and the folder of the checkout."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING

from archlint.records import dataclass, replace

if TYPE_CHECKING:  # each run imports this module
    from archlint.production.parts import Origin

KUBERNETES, COMPOSE, TERRAFORM, CLOUDFORMATION = "kubernetes", "compose", "terraform", "cloudformation"

Key = int | str | None
"""Of `count` or `for_each`."""
Step = tuple[str, Key]

_SHORT_COMMIT = 7


@dataclass(frozen=True, slots=True)
class Address:
    """`scope` is a namespace, a Compose project, the folder of a root module, or the path of a template.

    Paths start at the root of the repository. Without `type` it stands for a whole module, or for the whole scope.
    """

    format: str
    scope: str
    type: str = ""
    name: str = ""
    key: Key = None
    modules: tuple[Step, ...] = ()

    @property
    def steps(self) -> tuple[Step, ...]:
        calls = tuple((f"module.{name}", key) for name, key in self.modules)
        return (*calls, (f"{self.type}.{self.name}", self.key)) if self.type else calls

    @property
    def identity(self) -> str:
        """Equal for the same thing. Terraform keeps a resource that gets `count = 1`, or loses it."""
        steps = (replace(self, key=None) if self.key == 0 else self).steps
        return f"{self.format}:{self.scope}:{_written(steps)}"

    @property
    def block(self) -> Address:
        """Without the keys of its instances."""
        return replace(self, key=None, modules=tuple((name, None) for name, _ in self.modules))

    def holds(self, other: Address) -> bool:
        """Whether the other is this one, or lies in it. A step without a key stands for all instances."""
        own, others = self.steps, other.steps
        if (self.format, self.scope) != (other.format, other.scope) or len(own) > len(others):
            return False
        return all(step in (inner, (inner[0], None)) for step, inner in zip(own, others, strict=False))

    def __str__(self) -> str:
        """As its own tool writes it."""
        if self.format == TERRAFORM:
            return _written(self.steps)
        return f"{self.type.partition('.')[0]} {self.name}" if self.format in (KUBERNETES, COMPOSE) else self.name


NOWHERE = Address("", "")
"""Of what no file deploys, such as a queue that is only named."""


def _written(steps: Iterable[Step]) -> str:
    return ".".join(
        name + ("" if key is None else f"[{key}]" if isinstance(key, int) else f'["{key}"]') for name, key in steps
    )


def by_name(component: str) -> Address:
    """Of a component whose source has only names, such as a catalogue, or that no file deploys."""
    return Address("", "", "component", component)


def without_tags(name: str, images: Iterable[str]) -> str:
    """`migrate` for `migrate-1-4-0` or `migrate-3f9a2c1`, where an image has that tag, or a longer one with it."""
    for image in images:
        tag = image.rpartition("/")[2].partition(":")[2].lower()
        whole = tag.partition("@")[0].removeprefix("v")
        for version in (
            (whole, *re.findall(r"\d{1,20}(?:\.\d{1,20}){1,5}", whole)) if any(map(str.isdigit, tag)) else ()
        ):
            if spelled := "[-._]?".join(re.findall(r"[a-z0-9]+", version)):
                name = re.sub(rf"[-.]v?{spelled}(?![a-z0-9])|^v?{spelled}[-.]", "", name)
        first, *others = name.split("-")
        name = "-".join([first, *(word for word in others if not _is_commit(word) or word not in tag)])
    return name


def _is_commit(word: str) -> bool:
    return len(word) >= _SHORT_COMMIT and all(sign in "0123456789abcdef" for sign in word)


@dataclass(frozen=True, slots=True)
class Move:
    """A `moved` block; without `new`, a `removed` block that keeps what it names."""

    old: Address
    new: Address | None
    origin: Origin

    def applied_to(self, address: Address) -> Address:
        """Where neither side names an instance, all instances move and keep their keys."""
        if self.new is None or not self.old.holds(address):
            return address
        depth = len(self.old.steps)
        old_key, new_key, key = self.old.steps[-1][1], self.new.steps[-1][1], address.steps[depth - 1][1]
        if old_key is None and new_key is None:
            new_key = key
        elif key != old_key:
            return address
        if self.new.type:
            return replace(self.new, key=new_key)
        *outer, (call, _) = self.new.modules
        return replace(address, modules=(*outer, (call, new_key), *address.modules[depth:]))


def trail(address: Address, moves: Iterable[Move]) -> Iterator[Address]:
    """The address, and each that the moves lead it to. A move applies once."""
    waiting = list(moves)
    yield address
    while move := next((move for move in waiting if move.applied_to(address) != address), None):
        yield (address := move.applied_to(address))
        waiting.remove(move)
