"""Where lines turn between two columns: none runs on another line, or more crosswise than it must."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Mapping, Sequence
from functools import cache
from itertools import pairwise
from typing import TypeAlias

from archlint.report.picture.columns import Node
from archlint.report.picture.levels import Size
from archlint.report.picture.ports import Link, Ports, Trunk, Trunks

CLEAR = 4.0
"""Pixels between two level lines from which on they do not read as one."""
APART = 10.0
"""Pixels between two trunks on one track."""
PASSES = 40
RADIUS = 5.0

Point: TypeAlias = tuple[float, float]
Row: TypeAlias = dict[Trunk, list[Link]]


def row_of(links: Sequence[Link], trunks: Trunks, ports: Ports) -> Row:
    """The trunks between two columns that turn, from left to right, with the links that do."""
    bent: Row = defaultdict(list)
    for link in links:
        if ports[link][0] != ports[link][1]:
            bent[trunks[link]].append(link)
    keys = sorted(bent, key=lambda key: _span(bent[key], ports))
    spans = [_span(bent[key], ports) for key in keys]
    starts, stops = ([sorted({ports[link][end] for link in bent[key]}) for key in keys] for end in (0, 1))

    @cache
    def cost(p: int, q: int) -> int:
        """Of p left of q: crossings, and lines that would lie on each other."""
        crossed = _within(starts[q], *spans[p]) + _within(stops[p], *spans[q])
        return crossed + 9 * sum(_within(stops[p], start - CLEAR, start + CLEAR) for start in starts[q])

    row = list(range(len(keys)))
    for _ in range(PASSES):
        before = list(row)
        for number in range(len(row) - 1):
            if cost(row[number], row[number + 1]) > cost(row[number + 1], row[number]):
                row[number : number + 2] = row[number + 1], row[number]
        if row == before:
            break
    return {keys[number]: bent[keys[number]] for number in row}


def _span(links: Sequence[Link], ports: Ports) -> tuple[float, float]:
    heights = [height for link in links for height in ports[link]]
    return min(heights), max(heights)


def _within(ordered: Sequence[float], low: float, high: float) -> int:
    return max(0, bisect_left(ordered, high) - bisect_right(ordered, low))


def step_aside(
    links: Sequence[Link], row: Row, ports: Ports, y: Mapping[Node, float], size: Mapping[Node, Size]
) -> None:
    """Move each right end that would continue the left end of another trunk: the two would read as one line."""
    place = {link: number for number, bent in enumerate(row.values()) for link in bent}
    starts = sorted({(ports[link][0], number) for link, number in place.items()})
    sides: dict[Node, dict[float, list[Link]]] = defaultdict(lambda: defaultdict(list))
    for link in links:
        sides[link.right][ports[link][1]].append(link)
    for node, side in sides.items():
        top, bottom = y[node], y[node] + size[node][1]
        near = starts[bisect_left(starts, (top - CLEAR,)) : bisect_left(starts, (bottom + CLEAR,))]
        for level, bundle in side.items():
            mine = [place[link] for link in bundle if link in place]
            later = [start for start, number in near if mine and number > min(mine) and number not in mine]
            if any(abs(start - level) < CLEAR for start in later):
                others = [ports[other[0]][1] for other in side.values() if other is not bundle]
                free = _free(level, [*later, *others], top, bottom)
                for link in bundle:
                    ports[link][1] = free


def _free(level: float, taken: Sequence[float], top: float, bottom: float) -> float:
    """The nearest height that is clear of all that are taken; else the clearest."""
    margin = min(4.0, (bottom - top) // 10)
    ordered = sorted(taken)
    tried = [
        top + margin,
        bottom - margin,
        *(one + side * CLEAR for one in ordered for side in (-1, 1)),
        *((above + below) / 2 for above, below in pairwise(ordered)),
    ]

    def badness(height: float) -> tuple[float, float]:
        return -round(min(CLEAR, *(abs(height - one) for one in taken)), 1), abs(height - level)

    return min((height for height in tried if top + margin <= height <= bottom - margin), key=badness)


def tracks_of(row: Row, ports: Ports) -> dict[Trunk, int]:
    """The vertical track of each trunk: the first right of all trunks before it that reach the same height."""
    placed: list[tuple[float, float, int]] = []
    for bent in row.values():
        low, high = _span(bent, ports)
        track = max((other + 1 for top, bottom, other in placed if top < high and low < bottom), default=0)
        placed.append((low - APART, high + APART, track))
    return {trunk: track for trunk, (_, _, track) in zip(row, placed, strict=True)}


def length(points: Sequence[Point]) -> float:
    """Of the `path`: a rounded turn is shorter than its corner by 0.377 of its radius."""
    parts = [abs(a[0] - b[0]) + abs(a[1] - b[1]) for a, b in pairwise(_corners(points))]
    return sum(parts) - 0.377 * sum(min(RADIUS, before / 2, after / 2) for before, after in pairwise(parts))


def _corners(points: Sequence[Point]) -> list[Point]:
    """Without the points at which a line runs straight on."""
    found = [points[0]]
    for point, after in pairwise(points[1:]):
        if not (found[-1][0] == point[0] == after[0] or found[-1][1] == point[1] == after[1]):
            found.append(point)
    return [*found, points[-1]]


def path(points: Sequence[Point]) -> str:
    """An SVG path with rounded turns."""
    points = _corners(points)
    out = f"M{points[0][0]:.1f} {points[0][1]:.1f}"
    for (a, b), (_, c) in pairwise(pairwise(points)):
        before, after = abs(a[0] - b[0]) + abs(a[1] - b[1]), abs(c[0] - b[0]) + abs(c[1] - b[1])
        r = min(RADIUS, before / 2, after / 2)
        p = b[0] + (a[0] - b[0]) * r / before, b[1] + (a[1] - b[1]) * r / before
        q = b[0] + (c[0] - b[0]) * r / after, b[1] + (c[1] - b[1]) * r / after
        out += f"L{p[0]:.1f} {p[1]:.1f}Q{b[0]:.1f} {b[1]:.1f} {q[0]:.1f} {q[1]:.1f}"
    return f"{out}L{points[-1][0]:.1f} {points[-1][1]:.1f}"
