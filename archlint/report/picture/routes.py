"""The way of each edge through the columns: links from one to the next, and slots where it passes one."""

from __future__ import annotations

from collections.abc import Hashable, Mapping, Sequence

from archlint.records import NamedTuple
from archlint.report.picture.columns import Edge, Node
from archlint.report.picture.ports import Link


class Slot(NamedTuple):
    """Where the lines of one kind to one node pass a column."""

    to: Node
    kind: Hashable
    column: int


def routes(edges: Sequence[Edge], kinds: Sequence[Hashable], column: Mapping[Node, int]) -> dict[Link, list[int]]:
    """Each link, with the numbers of the edges that use it.

    The way from a slot to its node is walked once: a thousand callers in a row may share it.
    """
    found: dict[Link, list[int]] = {}
    passing: dict[Slot, list[int]] = {}
    for number, (source, target) in enumerate(edges):
        link, slot = _step(source, Slot(target, kinds[number], column[source]), column)
        found.setdefault(link, []).append(number)
        if slot is not None:
            passing.setdefault(slot, []).append(number)
        while slot is not None:
            link, slot = _step(slot, slot, column)
            if link in found:
                break
            found[link] = []
            if slot is not None:
                passing.setdefault(slot, [])
    for slot in sorted(passing, key=lambda slot: -abs(column[slot.to] - slot.column)):
        link, after = _step(slot, slot, column)
        found[link] = passing[slot]
        if after is not None:
            passing[after] += passing[slot]
    return found


def _step(node: Node, at: Slot, column: Mapping[Node, int]) -> tuple[Link, Slot | None]:
    """The link from a node in the column of `at` towards its target, and the slot at its end if it does not arrive."""
    back = column[at.to] < at.column
    following = at.column + (-1 if back else 1)
    slot = None if following == column[at.to] else Slot(at.to, at.kind, following)
    end = at.to if slot is None else slot
    return Link(end, node, at.kind, back) if back else Link(node, end, at.kind, back), slot
