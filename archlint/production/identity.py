"""Addresses, which identify a deployed thing independently of its file, its neighbours and the checkout's folder."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from msgspec import Struct
from msgspec.structs import replace

lazy from archlint.production.parts import Origin

KUBERNETES, COMPOSE, TERRAFORM, CLOUDFORMATION = "kubernetes", "compose", "terraform", "cloudformation"
PROJECT_NAME = "COMPOSE_PROJECT_NAME"

Key = int | str | None
"""The key of an instance, from `count` or `for_each`."""
Step = tuple[str, Key]

_SHORT_COMMIT = 7


class Address(Struct, frozen=True):
    """The identity of a deployed thing.

    `scope` is a namespace, a Compose project, the folder of a root module, or the path of a template. Paths start at
    the root of the repository. Without `type`, the address means a whole module, or the whole scope.
    """

    format: str
    scope: str
    type: str = ""
    name: str = ""
    key: Key = None
    modules: tuple[Step, ...] = ()

    @property
    def steps(self) -> tuple[Step, ...]:
        """Return the name and instance key of each enclosing module, followed by those of the thing itself."""
        calls = tuple((f"module.{name}", key) for name, key in self.modules)
        return (*calls, (f"{self.type}.{self.name}", self.key)) if self.type else calls

    @property
    def identity(self) -> str:
        """Return a text that is equal for the same thing.

        The key 0 is ignored, because Terraform keeps a resource that gets or loses `count = 1`.
        """
        steps = (replace(self, key=None) if self.key == 0 else self).steps
        return f"{self.format}:{self.scope}:{_format_steps(steps)}"

    @property
    def block(self) -> Address:
        """Return the address without the instance keys, of the thing and of its modules."""
        return replace(self, key=None, modules=tuple((name, None) for name, _ in self.modules))

    def holds(self, other: Address) -> bool:
        """Return whether `other` is this address or lies inside it. A step without a key means all instances."""
        steps = self.steps
        other_steps = other.steps
        if (self.format, self.scope) != (other.format, other.scope) or len(steps) > len(other_steps):
            return False
        for (name, key), (other_name, other_key) in zip(steps, other_steps, strict=False):
            if name != other_name or key not in (None, other_key):
                return False
        return True

    def __str__(self) -> str:
        """Return the address as its deploy tool writes it."""
        if self.format == TERRAFORM:
            return _format_steps(self.steps)
        return f"{self.type.partition('.')[0]} {self.name}" if self.format in (KUBERNETES, COMPOSE) else self.name


def kind_and_name(address: Address) -> tuple[str, str]:
    """Return `("Deployment", "web")`. The kind is "" for a cloud resource, which goes by its whole address."""
    if address.format in (KUBERNETES, COMPOSE):
        return address.type.partition(".")[0], address.name
    return "", str(address)


NOWHERE = Address("", "")
"""The address of something that no file deploys, such as a queue that is only named."""


def _format_steps(steps: Iterable[Step]) -> str:
    """Return steps as Terraform writes them: `module.a["x"].aws_s3_bucket.b[0]`."""
    parts = []
    for name, key in steps:
        if key is None:
            parts.append(name)
        elif isinstance(key, int):
            parts.append(f"{name}[{key}]")
        else:
            parts.append(f'{name}["{key}"]')
    return ".".join(parts)


def by_name(component: str) -> Address:
    """Return the address of a component that no file deploys, or whose source has only names, like a catalogue."""
    return Address("", "", "component", component)


def without_image_tag(image: str) -> str:
    return re.sub(r"[:@][^/]*$", "", image)


def without_tags(name: str, images: Iterable[str]) -> str:
    """Return a name without the versions and commits that the images' tags contain.

    For example, `migrate-1-4-0` and `migrate-3f9a2c1` become `migrate`.
    """
    for image in images:
        tag = image.rpartition("/")[2].partition(":")[2].lower()
        name = _without_version(name, tag)
        first, *others = name.split("-")
        name = "-".join([first, *(word for word in others if not _is_commit(word) or word not in tag)])
    return name


def _without_version(name: str, tag: str) -> str:
    """Remove an image tag's version from a name, whatever its separators: `v1.4.0` removes `-1-4-0` or `-v140`."""
    if not any(map(str.isdigit, tag)):
        return name
    tag_without_digest, _, _ = tag.partition("@")
    full_version = tag_without_digest.removeprefix("v")
    dotted_numbers = re.findall(r"\d{1,20}(?:\.\d{1,20}){1,5}", full_version)  # `1.4.0` in `1.4.0-alpine`
    for version in (full_version, *dotted_numbers):
        if version_pattern := "[-._]?".join(re.findall(r"[a-z0-9]+", version)):
            after_separator = rf"[-.]v?{version_pattern}(?![a-z0-9])"
            at_start = rf"^v?{version_pattern}[-.]"
            name = re.sub(f"{after_separator}|{at_start}", "", name)
    return name


def _is_commit(word: str) -> bool:
    """Return whether a word looks like a commit hash: at least seven hexadecimal digits."""
    return len(word) >= _SHORT_COMMIT and all(character in "0123456789abcdef" for character in word)


class Move(Struct, frozen=True):
    """A `moved` block of Terraform. Without `new`, it is a `removed` block that does not destroy the resource."""

    old: Address
    new: Address | None
    origin: Origin

    def applied_to(self, address: Address) -> Address:
        """Return the address after this move; it is unchanged if the move does not apply to it."""
        if self.new is None or not self.old.holds(address):
            return address
        depth = len(self.old.steps)
        _, old_key = self.old.steps[-1]
        _, new_key = self.new.steps[-1]
        _, key = address.steps[depth - 1]
        # If neither side names an instance, all instances move and keep their keys.
        if old_key is None and new_key is None:
            new_key = key
        elif key != old_key:
            return address
        moves_single_resource = bool(self.new.type)
        if moves_single_resource:
            return replace(self.new, key=new_key)
        # A whole module moves, so replace its prefix and keep everything inside it.
        *outer, (call, _) = self.new.modules
        return replace(address, modules=(*outer, (call, new_key), *address.modules[depth:]))


def trail(address: Address, moves: Iterable[Move]) -> Iterator[Address]:
    """Yield the address, and then each address that the moves lead it to. Each move applies at most once."""
    waiting = list(moves)
    yield address
    while move := next((move for move in waiting if move.applied_to(address) != address), None):
        address = move.applied_to(address)
        yield address
        waiting.remove(move)
