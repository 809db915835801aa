"""Decides where lines turn between two columns, so that none overlap and few cross."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Mapping, Sequence
from functools import cache
from itertools import pairwise
from typing import TypeAlias

from archlint.report.diagram.columns import Node
from archlint.report.diagram.levels import Size
from archlint.report.diagram.ports import LEFT, RIGHT, Link, Ports, Trunk, Trunks

CLEAR = 4.0
"""The distance in pixels from which two horizontal lines do not look like one."""
APART = 10.0
"""Pixels between two trunks on one track."""
PASSES = 40
RADIUS = 5.0

Point: TypeAlias = tuple[float, float]
Row: TypeAlias = dict[Trunk, list[Link]]


def order_trunks(links: Sequence[Link], trunks: Trunks, ports: Ports) -> Row:
    """Return the bending trunks between two columns, from left to right with few crossings, and their bent links."""
    bent: Row = defaultdict(list)
    for link in links:
        if ports[link][LEFT] != ports[link][RIGHT]:
            bent[trunks[link]].append(link)
    keys = sorted(bent, key=lambda key: _vertical_span(bent[key], ports))
    spans = [_vertical_span(bent[key], ports) for key in keys]
    starts = [sorted({ports[link][LEFT] for link in bent[key]}) for key in keys]
    stops = [sorted({ports[link][RIGHT] for link in bent[key]}) for key in keys]

    @cache
    def cost(left: int, right: int) -> int:
        """Return the penalty for crossings and overlaps if the trunk `left` is placed left of the trunk `right`."""
        crossed = _count_between(starts[right], *spans[left]) + _count_between(stops[left], *spans[right])
        return crossed + 9 * sum(_count_between(stops[left], start - CLEAR, start + CLEAR) for start in starts[right])

    row = list(range(len(keys)))
    # Swap neighbouring trunks until no swap lowers the penalty.
    for _ in range(PASSES):
        before = list(row)
        for number in range(len(row) - 1):
            if cost(row[number], row[number + 1]) > cost(row[number + 1], row[number]):
                row[number : number + 2] = row[number + 1], row[number]
        if row == before:
            break
    return {keys[number]: bent[keys[number]] for number in row}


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
    starts = sorted({(ports[link][LEFT], number) for link, number in trunk_index.items()})
    bundles_by_node: dict[Node, dict[float, list[Link]]] = defaultdict(lambda: defaultdict(list))
    for link in links:
        bundles_by_node[link.right][ports[link][RIGHT]].append(link)
    for node, bundles in bundles_by_node.items():
        top = y[node]
        bottom = y[node] + size[node][1]
        near_starts = starts[bisect_left(starts, (top - CLEAR,)) : bisect_left(starts, (bottom + CLEAR,))]
        for level, bundle in bundles.items():
            own_trunks = [trunk_index[link] for link in bundle if link in trunk_index]
            if not own_trunks:  # all of its lines are straight
                continue
            # Only a trunk further right has a left end long enough to overlap this right end.
            first_trunk = min(own_trunks)
            later_starts = [start for start, number in near_starts if number > first_trunk and number not in own_trunks]
            if any(abs(start - level) < CLEAR for start in later_starts):
                other_ends = [ports[other[0]][RIGHT] for other in bundles.values() if other is not bundle]
                free = _nearest_free_height(level, [*later_starts, *other_ends], top, bottom)
                for link in bundle:
                    ports[link][RIGHT] = free


def _nearest_free_height(level: float, occupied: Sequence[float], top: float, bottom: float) -> float:
    """Return the height nearest to `level` that is clear of all occupied heights, or else the clearest height."""
    margin = min(4.0, (bottom - top) // 10)
    ordered = sorted(occupied)
    candidates = [
        top + margin,
        bottom - margin,
        *(used + side * CLEAR for used in ordered for side in (-1, 1)),
        *((above + below) / 2 for above, below in pairwise(ordered)),
    ]

    def sort_key(height: float) -> tuple[float, float]:
        """Rank a height: more clearance first, then less distance from `level`."""
        return -round(min(CLEAR, *(abs(height - used) for used in occupied)), 1), abs(height - level)

    return min((height for height in candidates if top + margin <= height <= bottom - margin), key=sort_key)


def tracks_of(row: Row, ports: Ports) -> dict[Trunk, int]:
    """Return the track of each trunk: the first that is right of all earlier trunks at the same height."""
    placed: list[tuple[float, float, int]] = []
    for bent in row.values():
        low, high = _vertical_span(bent, ports)
        track = max((other + 1 for top, bottom, other in placed if top < high and low < bottom), default=0)
        placed.append((low - APART, high + APART, track))
    return {trunk: track for trunk, (_, _, track) in zip(row, placed, strict=True)}


def path_length(points: Sequence[Point]) -> float:
    """Return the length of the path through the points. A rounded turn saves 0.377 of its radius."""
    parts = [abs(a[0] - b[0]) + abs(a[1] - b[1]) for a, b in pairwise(_corners(points))]
    return sum(parts) - 0.377 * sum(min(RADIUS, before / 2, after / 2) for before, after in pairwise(parts))


def _corners(points: Sequence[Point]) -> list[Point]:
    """Return the points without those at which the line runs straight on."""
    corners = [points[0]]
    for point, after in pairwise(points[1:]):
        if not (corners[-1][0] == point[0] == after[0] or corners[-1][1] == point[1] == after[1]):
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
