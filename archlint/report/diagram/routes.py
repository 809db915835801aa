"""Routes each edge through the columns, as links between neighbouring columns and slots in those it passes."""

from __future__ import annotations

from collections.abc import Hashable, Mapping, Sequence

from archlint.records import NamedTuple
from archlint.report.diagram.columns import Edge, Node
from archlint.report.diagram.ports import Link


class Slot(NamedTuple):
    """Where the lines of one kind to one node pass a column."""

    to: Node
    kind: Hashable
    column: int


def routes(edges: Sequence[Edge], kinds: Sequence[Hashable], column: Mapping[Node, int]) -> dict[Link, list[int]]:
    """Return each link with the indexes of the edges that use it."""
    edges_by_link: dict[Link, list[int]] = {}
    passing: dict[Slot, list[int]] = {}
    for number, (source, target) in enumerate(edges):
        link, slot = _step(source, Slot(target, kinds[number], column[source]), column)
        edges_by_link.setdefault(link, []).append(number)
        if slot is not None:
            passing.setdefault(slot, []).append(number)
        # Walk the way from a slot to its node only once: a thousand callers may share it.
        while slot is not None:
            link, slot = _step(slot, slot, column)
            if link in edges_by_link:
                break
            edges_by_link[link] = []
            if slot is not None:
                passing.setdefault(slot, [])
    for slot in sorted(passing, key=lambda slot: -abs(column[slot.to] - slot.column)):
        link, next_slot = _step(slot, slot, column)
        edges_by_link[link] = passing[slot]
        if next_slot is not None:
            passing[next_slot] += passing[slot]
    return edges_by_link


def _step(node: Node, position: Slot, column: Mapping[Node, int]) -> tuple[Link, Slot | None]:
    """Return the link from a node to the next column towards the target, and its end slot (None on arrival)."""
    back = column[position.to] < position.column
    following = position.column + (-1 if back else 1)
    slot = None if following == column[position.to] else Slot(position.to, position.kind, following)
    end = position.to if slot is None else slot
    return Link(end, node, position.kind, back) if back else Link(node, end, position.kind, back), slot
