"""How high each node stands: as level with its neighbours as the order allows, each lane in its own band."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from typing import TypeAlias

from archlint.records import dataclass
from archlint.report.picture.columns import Edge, Node

ROUNDS, FEW_ROUNDS = 30, 6
MANY = 600
"""Links from which on few rounds are made: such a picture gains little from more."""

Size: TypeAlias = tuple[float, float]
Bands: TypeAlias = dict[str, tuple[float, float]]
_Cells: TypeAlias = dict[tuple[str, int], list[Node]]


@dataclass(frozen=True, slots=True)
class Gaps:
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
    """The upper edge of each node, and the bands of the lanes."""
    near: dict[Node, list[Node]] = defaultdict(list)
    for a, b in links:
        near[a].append(b)
        near[b].append(a)
    cells: _Cells = defaultdict(list)
    for number, rank in enumerate(ranks):
        for node in rank:
            cells[lanes[node], number].append(node)
    bands = _bands(cells, size, order, gaps)
    y = _centred(cells, size, bands, gaps.row)
    for _ in range(ROUNDS if len(links) <= MANY else FEW_ROUNDS):
        for (lane, _), cell in cells.items():
            _settle(cell, near, size, y, bands[lane], gaps.row)
    return y, bands


def _bands(cells: _Cells, size: Mapping[Node, Size], order: Sequence[str], gaps: Gaps) -> Bands:
    tall = dict.fromkeys(order, 0.0)
    for (lane, _), cell in cells.items():
        tall[lane] = max(tall[lane], sum(size[node][1] + gaps.row for node in cell) - gaps.row)
    bands, top = {}, 0.0
    for lane, height in tall.items():
        bands[lane] = top, top + height
        top += height + gaps.lane
    return bands


def _centred(cells: _Cells, size: Mapping[Node, Size], bands: Bands, row: float) -> dict[Node, float]:
    y = {}
    for (lane, _), cell in cells.items():
        top, bottom = bands[lane]
        here = top + (bottom - top - sum(size[node][1] + row for node in cell) + row) / 2
        for node in cell:
            y[node], here = here, here + size[node][1] + row
    return y


def _settle(
    cell: Sequence[Node],
    near: Mapping[Node, list[Node]],
    size: Mapping[Node, Size],
    y: dict[Node, float],
    band: tuple[float, float],
    row: float,
) -> None:
    """Towards the middle of the neighbours: pushed down from above, then back up into the band."""
    wish = {}
    for node in cell:
        others = near.get(node, [])
        middle = sum(y[other] + size[other][1] / 2 for other in others) / len(others) if others else 0.0
        wish[node] = middle - size[node][1] / 2 if others else y[node]
    low, high = band
    for node in cell:
        y[node] = low = max(wish[node], low)
        low += size[node][1] + row
    for node in reversed(cell):
        y[node] = min(y[node], high - size[node][1])
        high = y[node] - row
