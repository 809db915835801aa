"""Gives the components unique names."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Protocol

from archlint.importers.drafting.names import as_name, slug
from archlint.production.objects import DEFAULT


class NameRequest(Protocol):
    """Something that becomes a component: the name that it asks for, and its namespace and kind."""

    name: str

    @property
    def namespace(self) -> str: ...

    @property
    def kind(self) -> str: ...


def assign_names(things: Iterable[NameRequest]) -> None:
    """Give each thing a unique `name`. Equal names get the namespace as a prefix, and then the kind as a suffix."""
    by_name: dict[str, list[NameRequest]] = {}
    for thing in things:
        thing.name = as_name(thing.name) or slug(thing.kind)
        by_name.setdefault(thing.name, []).append(thing)
    taken_names = set(by_name)
    for name, namesakes in by_name.items():
        if len(namesakes) > 1:
            _disambiguate(name, namesakes, taken_names)


def _disambiguate(name: str, namesakes: list[NameRequest], taken_names: set[str]) -> None:
    """Rename things that ask for the same name, by adding the namespace, the kind and, last, an index."""
    has_several_namespaces = len({thing.namespace for thing in namesakes}) > 1
    seen: set[str] = set()
    for index, thing in enumerate(namesakes):
        prefix = f"{as_name(thing.namespace)}-" if has_several_namespaces and thing.namespace != DEFAULT else ""
        unique_name = f"{prefix}{name}"
        if unique_name in seen or (prefix and unique_name in taken_names):
            unique_name = f"{unique_name}-{slug(thing.kind.partition('.')[0])}"
        while unique_name in seen:
            unique_name = f"{unique_name}-{index}"
        seen.add(unique_name)
        thing.name = unique_name
