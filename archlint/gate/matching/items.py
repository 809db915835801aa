"""Pairs the items of a list, such as the calls of a service, in whatever order they stand."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from archlint.manifest.field_paths import item_name
lazy from archlint.gate.snapshots.values import FieldValue


class PairedItem(NamedTuple):
    """One item in both revisions, or in one. Its steps are as routes have them: `db`, `db#2`, or "" without a name."""

    base: FieldValue | None
    head: FieldValue | None
    base_step: str
    step: str


def pair_items(
    base: Sequence[FieldValue], head: Sequence[FieldValue], renamed: Callable[[str], str]
) -> Iterator[PairedItem]:
    """Yield the head's items with their partners, then the removed items. `renamed` translates a base reference.

    Items pair if they have a target or a name in common. Of several, those with the most equal values pair first.
    """
    base_index_by_head = _partners(base, head, renamed)
    # A step is an item's name in a route: `db`, or `db#2` for the second item of that name.
    base_steps = list(_steps([item_name(item.data) or "" for item in base]))
    removed = [index for index in range(len(base)) if index not in base_index_by_head.values()]
    names = [item_name(item.data) or "" for item in head]
    # A removed item is numbered after those that stay, so that no two have the same step.
    for index in removed:
        base_name = item_name(base[index].data)
        names.append(renamed(base_name) if base_name else "")
    steps = list(_steps(names))
    for index, item in enumerate(head):
        base_index = base_index_by_head.get(index)
        if base_index is None:
            yield PairedItem(base=None, head=item, base_step="", step=steps[index])
        else:
            yield PairedItem(base[base_index], item, base_steps[base_index], steps[index])
    for index, step in zip(removed, steps[len(head) :], strict=True):
        yield PairedItem(base[index], head=None, base_step=base_steps[index], step=step)


def _partners(base: Sequence[FieldValue], head: Sequence[FieldValue], renamed: Callable[[str], str]) -> dict[int, int]:
    """Return the index of the base item for each head item that has one."""
    by_name: dict[str, list[int]] = {}
    for index, item in enumerate(base):
        for name in _names_of(item):
            by_name.setdefault(renamed(name) if _is_link(item) else name, []).append(index)
    candidates = [
        (-equal_values(base[base_index], item), index, base_index)
        for index, item in enumerate(head)
        for name in _names_of(item)
        for base_index in by_name.get(name, ())
    ]
    partners: dict[int, int] = {}
    taken: set[int] = set()
    # Pair greedily. The scores are negated, so the most similar items come first.
    for _, index, base_index in sorted(candidates):
        if index not in partners and base_index not in taken:
            partners[index] = base_index
            taken.add(base_index)
    return partners


def _names_of(item: FieldValue) -> list[str]:
    """Return the targets of a link, or the name of another item; [""] if it has neither."""
    alternatives = item.inner.get("any_of")
    if alternatives is not None and isinstance(alternatives.data, list):
        return list(map(str, alternatives.data))
    return [item_name(item.data) or ""]


def _is_link(item: FieldValue) -> bool:
    return not item.inner.keys().isdisjoint(("to", "from", "on", "any_of"))


def equal_values(base: FieldValue, head: FieldValue) -> float:
    """Return how many values two items share, plus a fraction for their shared keys as a tie-breaker."""
    base_values = {keys: leaf.value for keys, leaf in base.leaves()}
    head_values = {keys: leaf.value for keys, leaf in head.leaves()}
    shared = base_values.keys() & head_values.keys()
    return sum(base_values[keys] == head_values[keys] for keys in shared) + len(shared) / (
        len(base_values | head_values) + 1
    )


def _steps(names: Sequence[str]) -> Iterator[str]:
    """Yield the route step for each item name, numbering repeats as `db`, `db#2` and so on."""
    seen: Counter[str] = Counter()
    for name in names:
        seen[name] += 1
        yield name if seen[name] == 1 else f"{name}#{seen[name]}"
