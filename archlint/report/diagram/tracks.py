"""Decides where lines turn between two columns, so that none overlap and few cross."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Mapping, Sequence
from functools import cache
from itertools import pairwise

from archlint.report.diagram.columns import Node
from archlint.report.diagram.levels import Size
from archlint.report.diagram.ports import LEFT, RIGHT, Link, Ports, Trunk, Trunks

MIN_LINE_GAP = 4.0
"""The distance in pixels from which two horizontal lines do not look like one."""
TRUNK_GAP = 10.0
"""Pixels between two trunks on one track."""
PASSES = 40
RADIUS = 5.0

type Point = tuple[float, float]
type Row = dict[Trunk, list[Link]]


def order_trunks(links: Sequence[Link], trunks: Trunks, ports: Ports) -> Row:
    """Order the trunks (shared vertical lines) between two columns from left to right, so that few links cross.

    Return each trunk with its bent links. A straight link, whose ends are level, needs no trunk.
    """
    bent_links: Row = defaultdict(list)
    for link in links:
        if ports[link][LEFT] != ports[link][RIGHT]:
            bent_links[trunks[link]].append(link)
    bending = sorted(bent_links, key=lambda trunk: _vertical_span(bent_links[trunk], ports))
    spans = [_vertical_span(bent_links[trunk], ports) for trunk in bending]
    left_ends = [sorted({ports[link][LEFT] for link in bent_links[trunk]}) for trunk in bending]
    right_ends = [sorted({ports[link][RIGHT] for link in bent_links[trunk]}) for trunk in bending]

    @cache
    def cost(left: int, right: int) -> int:
        """Return the penalty for crossings and overlaps if the trunk `left` is placed left of the trunk `right`."""
        crossings = _count_between(left_ends[right], *spans[left]) + _count_between(right_ends[left], *spans[right])
        overlaps = sum(
            _count_between(right_ends[left], start - MIN_LINE_GAP, start + MIN_LINE_GAP) for start in left_ends[right]
        )
        return crossings + 9 * overlaps  # overlapping lines look like one, which is far worse than a crossing

    order = list(range(len(bending)))
    # Swap neighbouring trunks until no swap lowers the penalty.
    for _ in range(PASSES):
        before = list(order)
        for number in range(len(order) - 1):
            if cost(order[number], order[number + 1]) > cost(order[number + 1], order[number]):
                order[number : number + 2] = order[number + 1], order[number]
        if order == before:
            break
    return {bending[number]: bent_links[bending[number]] for number in order}


def _vertical_span(links: Sequence[Link], ports: Ports) -> tuple[float, float]:
    heights = [height for link in links for height in ports[link]]
    return min(heights), max(heights)


def _count_between(ordered: Sequence[float], low: float, high: float) -> int:
    """Return how many of the sorted values are strictly between `low` and `high`."""
    return max(0, bisect_left(ordered, high) - bisect_right(ordered, low))


def step_aside(
    links: Sequence[Link], row: Row, ports: Ports, y: Mapping[Node, float], size: Mapping[Node, Size]
) -> None:
    """Move each right end that is level with the left end of another trunk, since both would look like one line."""
    trunk_index = {link: number for number, bent in enumerate(row.values()) for link in bent}
    left_ends = sorted({(ports[link][LEFT], number) for link, number in trunk_index.items()})
    bundles_by_node = _bundles_at_right_ends(links, ports)
    for node, bundles in bundles_by_node.items():
        top = y[node]
        bottom = y[node] + size[node][1]
        nearby_left_ends = left_ends[
            bisect_left(left_ends, (top - MIN_LINE_GAP,)) : bisect_left(left_ends, (bottom + MIN_LINE_GAP,))
        ]
        for right_y, bundle in bundles.items():
            own_trunks = [trunk_index[link] for link in bundle if link in trunk_index]
            if not own_trunks:  # all of its lines are straight
                continue
            # Only a trunk further right has a left end long enough to overlap this right end.
            first_trunk = min(own_trunks)
            obstacles = [
                left_y for left_y, number in nearby_left_ends if number > first_trunk and number not in own_trunks
            ]
            if any(abs(left_y - right_y) < MIN_LINE_GAP for left_y in obstacles):
                other_ends = [ports[other[0]][RIGHT] for other in bundles.values() if other is not bundle]
                free_y = _nearest_free_height(right_y, [*obstacles, *other_ends], top, bottom)
                for link in bundle:
                    ports[link][RIGHT] = free_y


def _bundles_at_right_ends(links: Sequence[Link], ports: Ports) -> dict[Node, dict[float, list[Link]]]:
    """Group the links by their right node, and then by the y at which they meet it."""
    bundles: dict[Node, dict[float, list[Link]]] = defaultdict(lambda: defaultdict(list))
    for link in links:
        bundles[link.right][ports[link][RIGHT]].append(link)
    return bundles


def _nearest_free_height(level: float, occupied: Sequence[float], top: float, bottom: float) -> float:
    """Return the height nearest to `level` that is clear of all occupied heights, or else the clearest height."""
    margin = min(4.0, (bottom - top) // 10)
    ordered = sorted(occupied)
    candidates = [
        top + margin,
        bottom - margin,
        *(used + side * MIN_LINE_GAP for used in ordered for side in (-1, 1)),
        *((above + below) / 2 for above, below in pairwise(ordered)),
    ]

    def sort_key(height: float) -> tuple[float, float]:
        """Rank a height: more clearance first, then less distance from `level`."""
        return -round(min(MIN_LINE_GAP, *(abs(height - used) for used in occupied)), 1), abs(height - level)

    return min((height for height in candidates if top + margin <= height <= bottom - margin), key=sort_key)


def tracks_of(row: Row, ports: Ports) -> dict[Trunk, int]:
    """Return the track of each trunk: the first that is right of all earlier trunks at the same height."""
    placed: list[tuple[float, float, int]] = []
    for bent in row.values():
        low, high = _vertical_span(bent, ports)
        overlapping = [other_track for top, bottom, other_track in placed if top < high and low < bottom]
        track = max(overlapping) + 1 if overlapping else 0
        placed.append((low - TRUNK_GAP, high + TRUNK_GAP, track))
    return {trunk: track for trunk, (_, _, track) in zip(row, placed, strict=True)}


def path_length(points: Sequence[Point]) -> float:
    """Return the length of the path through the points. A rounded turn saves 0.377 of its radius."""
    parts = [abs(a[0] - b[0]) + abs(a[1] - b[1]) for a, b in pairwise(_corners(points))]
    return sum(parts) - 0.377 * sum(min(RADIUS, before / 2, after / 2) for before, after in pairwise(parts))


def _corners(points: Sequence[Point]) -> list[Point]:
    """Return the points without those at which the line runs straight on."""
    corners = [points[0]]
    for point, after in pairwise(points[1:]):
        previous_x, previous_y = corners[-1]
        x, y = point
        next_x, next_y = after
        is_straight = previous_x == x == next_x or previous_y == y == next_y
        if not is_straight:
            corners.append(point)
    return [*corners, points[-1]]


def path(points: Sequence[Point]) -> str:
    """Return SVG path data through the points, with rounded turns."""
    points = _corners(points)
    commands = f"M{points[0][0]:.1f} {points[0][1]:.1f}"
    for (previous_x, previous_y), (x, y), (next_x, next_y) in zip(points, points[1:], points[2:], strict=False):
        before = abs(previous_x - x) + abs(previous_y - y)
        after = abs(next_x - x) + abs(next_y - y)
        radius = min(RADIUS, before / 2, after / 2)
        start_x = x + (previous_x - x) * radius / before
        start_y = y + (previous_y - y) * radius / before
        end_x = x + (next_x - x) * radius / after
        end_y = y + (next_y - y) * radius / after
        commands += f"L{start_x:.1f} {start_y:.1f}Q{x:.1f} {y:.1f} {end_x:.1f} {end_y:.1f}"
    return f"{commands}L{points[-1][0]:.1f} {points[-1][1]:.1f}"
