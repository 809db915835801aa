"""The instances of resources that a plan or a state lists."""

from __future__ import annotations

import re
from collections.abc import Iterator

from msgspec import Struct

from archlint.production.identity import TERRAFORM, Address
from archlint.production.parts import Part

MAX_MODULES = 50
_STEP = re.compile(r"module\.([^.\[]+)(\[(?:\"(?:[^\"\\]|\\.)*\"|[^\]]*)\])?\.?")
_KEY = re.compile(r"\[(?:\"((?:[^\"\\]|\\.)*)\"|(\d+))\]$")


class Instance(Struct, frozen=True):
    """One instance of a resource: its type, name and key, the names and keys of its modules, and its known values."""

    type: str
    name: str
    mode: str
    index: int | None
    key: str
    modules: tuple[str, ...]
    module_keys: tuple[str, ...]
    values: Part
    origin: Part

    @property
    def configured(self) -> str:
        """Return the address of the resource in the configuration, where modules and resources have no keys."""
        steps = [f"module.{name}" for name in self.modules]
        data = ["data"] if self.mode == "data" else []
        return ".".join([*steps, *data, self.type, self.name])

    @property
    def address(self) -> Address:
        """Return the full address with keys. Its folder is empty, because a plan does not name its root module's."""
        keys = (int(key) if key.isdecimal() else key or None for key in self.module_keys)
        calls = tuple(zip(self.modules, keys, strict=True))
        return Address(TERRAFORM, "", self.type, self.name, self.key or self.index, calls)


def instances_in_module(module: Part, depth: int = 0) -> Iterator[Instance]:
    """Yield the instances in a module of `values` or `planned_values`, and in its child modules."""
    for resource in module["resources"].each():
        type = resource["type"].text()
        name = resource["name"].text()
        if not type or not name:
            continue
        # Some versions of Terraform 0.12 name the module only in its own address.
        modules, keys = _module_names_and_keys(module["address"].text() or resource["address"].text() or "")
        index, key = _index_and_key(resource["index"], resource["address"].text() or "")
        yield Instance(
            type, name, resource["mode"].text() or "managed", index, key, modules, keys,
            resource["values"], resource,
        )  # fmt: skip
    for child in module["child_modules"].each():
        if depth < MAX_MODULES:
            yield from instances_in_module(child, depth + 1)


def instances_in_state(document: Part) -> Iterator[Instance]:
    """Yield the instances in a state file of version 4."""
    for resource in document["resources"].each():
        type = resource["type"].text()
        name = resource["name"].text()
        if not type or not name:
            continue
        modules, keys = _module_names_and_keys(resource["module"].text() or "")
        for instance in resource["instances"].each():
            index, key = _index_and_key(instance["index_key"], "")
            yield Instance(
                type, name, resource["mode"].text() or "managed", index, key, modules, keys,
                instance["attributes"], resource,
            )  # fmt: skip


def instance_before_change(entry: Part) -> Instance:
    """Return the instance of an entry of `resource_changes`, with the values that it has before the change."""
    address = entry["address"].text() or ""
    (modules, keys) = _module_names_and_keys(address)
    (index, key) = _index_and_key(entry["index"], address)
    type = entry["type"].text() or ""
    name = entry["name"].text() or ""
    mode = entry["mode"].text() or "managed"
    return Instance(type, name, mode, index, key, modules, keys, entry["change"]["before"], entry)


def _module_names_and_keys(address: str) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Return the names of the modules in an address, and the instance key of each ("" for none)."""
    names = []
    keys = []
    position = 0
    while step := _STEP.match(address, position):
        name, brackets = step.groups()
        names.append(name)
        if key := _KEY.search(brackets or ""):
            quoted_key, number = key.groups()
            keys.append(quoted_key or number or "")
        else:
            keys.append("")
        position = step.end()
    return tuple(names), tuple(keys)


def _index_and_key(index: Part, address: str) -> tuple[int | None, str]:
    """Return an instance's `count` index and `for_each` key. The one that it does not have is None or ""."""
    if isinstance(index.value, int) and not isinstance(index.value, bool):
        return index.value, ""
    if isinstance(index.value, str):
        return None, index.value
    match = _KEY.search(address)
    if not match:
        return None, ""
    quoted_key, number = match.groups()
    if number:
        return int(number), ""
    return None, quoted_key or ""
