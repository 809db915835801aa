"""Routes each edge through the columns, as links between neighbouring columns and waypoints in those it passes."""

from __future__ import annotations

from collections.abc import Hashable, Mapping, Sequence
from typing import NamedTuple

from archlint.report.diagram.columns import Edge, Node
from archlint.report.diagram.ports import Link


class Waypoint(NamedTuple):
    """Where the lines of one kind to one node pass a column."""

    to: Node
    kind: Hashable
    column: int


def routes(edges: Sequence[Edge], kinds: Sequence[Hashable], column: Mapping[Node, int]) -> dict[Link, list[int]]:
    """Split the edges into links between adjacent columns, and return each link with the indexes of its edges.

    An edge has a waypoint in each column that it passes. Edges of one kind to one target share their waypoints.
    """
    edges_by_link: dict[Link, list[int]] = {}
    edges_by_waypoint: dict[Waypoint, list[int]] = {}
    for number, (source, target) in enumerate(edges):
        link, waypoint = _next_link(source, Waypoint(target, kinds[number], column[source]), column)
        edges_by_link.setdefault(link, []).append(number)
        if waypoint is not None:
            edges_by_waypoint.setdefault(waypoint, []).append(number)
        # Walk the way from a waypoint to its node only once: a thousand callers may share it.
        while waypoint is not None:
            link, waypoint = _next_link(waypoint, waypoint, column)
            if link in edges_by_link:
                break
            edges_by_link[link] = []
            if waypoint is not None:
                edges_by_waypoint.setdefault(waypoint, [])
    # Pass the edges along the shared links, starting with the waypoints farthest from their target.
    for waypoint in sorted(edges_by_waypoint, key=lambda waypoint: -abs(column[waypoint.to] - waypoint.column)):
        link, next_waypoint = _next_link(waypoint, waypoint, column)
        edges_by_link[link] = edges_by_waypoint[waypoint]
        if next_waypoint is not None:
            edges_by_waypoint[next_waypoint] += edges_by_waypoint[waypoint]
    return edges_by_link


def _next_link(node: Node, position: Waypoint, column: Mapping[Node, int]) -> tuple[Link, Waypoint | None]:
    """Return the link from a node to the next column towards the target, and its end waypoint (None on arrival)."""
    back = column[position.to] < position.column
    following = position.column + (-1 if back else 1)
    waypoint = None if following == column[position.to] else Waypoint(position.to, position.kind, following)
    end = position.to if waypoint is None else waypoint
    left, right = (end, node) if back else (node, end)
    return Link(left, right, position.kind, back), waypoint
