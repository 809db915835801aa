"""Tells what a change adds from what it only moves or edits."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Iterator


def unpaired[Item](added: list[Item], removed: list[Item], keys: Iterable[Callable[[Item], Hashable]]) -> list[Item]:
    """Return the `added` items that have no partner among the `removed` ones. The strictest key comes first."""
    for key in keys:
        still_added = list(_without_partner(added, removed, key))
        removed = list(_without_partner(removed, added, key))
        added = still_added
    return added


def _without_partner[Item](items: list[Item], others: list[Item], key: Callable[[Item], Hashable]) -> Iterator[Item]:
    partners = Counter(map(key, others))
    for item in items:
        partners[key(item)] -= 1
        if partners[key(item)] < 0:
            yield item
