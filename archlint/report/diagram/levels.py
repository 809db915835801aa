"""Places nodes vertically: as level with their neighbours as the order allows, each lane in its own band."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence

from msgspec import Struct

from archlint.report.diagram.columns import Edge, Node

ROUNDS, FEW_ROUNDS = 30, 6
MANY_LINKS = 600
"""Above this number of links, few rounds are run: such a picture gains little from more."""

type Size = tuple[float, float]
type Bands = dict[str, tuple[float, float]]
type _Cells = dict[tuple[str, int], list[Node]]


class Gaps(Struct, frozen=True):
    """Pixels between rows, between a column and its lines, between two lines, and between lanes."""

    row: float = 12
    gutter: float = 26
    track: float = 6
    lane: float = 20


def levels(
    ranks: Sequence[Sequence[Node]],
    size: Mapping[Node, Size],
    lanes: Mapping[Node, str],
    links: Sequence[Edge],
    order: Sequence[str],
    gaps: Gaps,
) -> tuple[dict[Node, float], Bands]:
    """Return the y of each node's top edge, and the band of each lane."""
    neighbours: dict[Node, list[Node]] = defaultdict(list)
    for left, right in links:
        neighbours[left].append(right)
        neighbours[right].append(left)
    cells: _Cells = defaultdict(list)
    for number, rank in enumerate(ranks):
        for node in rank:
            cells[lanes[node], number].append(node)
    bands = _bands(cells, size, order, gaps)
    y = _centre_in_bands(cells, size, bands, gaps.row)
    for _ in range(ROUNDS if len(links) <= MANY_LINKS else FEW_ROUNDS):
        for (lane, _), cell in cells.items():
            _move_towards_neighbours(cell, neighbours, size, y, bands[lane], gaps.row)
    return y, bands


def _bands(cells: _Cells, size: Mapping[Node, Size], order: Sequence[str], gaps: Gaps) -> Bands:
    """Return the top and bottom of each lane, which is as tall as its tallest column."""
    heights = dict.fromkeys(order, 0.0)
    for (lane, _), cell in cells.items():
        heights[lane] = max(heights[lane], sum(size[node][1] + gaps.row for node in cell) - gaps.row)
    bands, top = {}, 0.0
    for lane, height in heights.items():
        bands[lane] = top, top + height
        top += height + gaps.lane
    return bands


def _centre_in_bands(cells: _Cells, size: Mapping[Node, Size], bands: Bands, row_gap: float) -> dict[Node, float]:
    """Return a first y for each node, with the nodes of each column centred in their band."""
    y = {}
    for (lane, _), cell in cells.items():
        top, bottom = bands[lane]
        next_y = top + (bottom - top - sum(size[node][1] + row_gap for node in cell) + row_gap) / 2
        for node in cell:
            _, height = size[node]
            y[node] = next_y
            next_y = next_y + height + row_gap
    return y


def _move_towards_neighbours(
    cell: Sequence[Node],
    neighbours: Mapping[Node, list[Node]],
    size: Mapping[Node, Size],
    y: dict[Node, float],
    band: tuple[float, float],
    row_gap: float,
) -> None:
    """Move the nodes of one cell towards the mean height of their neighbours, in order and inside the band."""
    ideal_y = {}
    for node in cell:
        linked = neighbours.get(node, [])
        if linked:
            middle = sum(y[other] + size[other][1] / 2 for other in linked) / len(linked)
            ideal_y[node] = middle - size[node][1] / 2
        else:
            ideal_y[node] = y[node]
    # Push overlapping nodes down, then push them back up if they leave the band.
    top, bottom = band
    for node in cell:
        _, height = size[node]
        y[node] = max(ideal_y[node], top)
        top = y[node] + (height + row_gap)
    for node in reversed(cell):
        _, height = size[node]
        y[node] = min(y[node], bottom - height)
        bottom = y[node] - row_gap
