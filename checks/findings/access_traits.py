"""Marks the findings whose limit counts only reads or only writes."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.plugin import Trait

_TRAITS: dict[str | None, Trait] = {
    "reads": Trait.READ_LIMIT,
    "read units": Trait.READ_LIMIT,
    "writes": Trait.WRITE_LIMIT,
    "write units": Trait.WRITE_LIMIT,
}


def access_traits(counted: Iterable[str | None]) -> tuple[Trait, ...]:
    """Return `READ_LIMIT` or `WRITE_LIMIT` if all the counted loads are of that kind, and no trait otherwise."""
    traits = {_TRAITS.get(load) for load in counted}
    return tuple(filter(None, traits)) if len(traits) == 1 else ()
