"""A layered layout: break cycles, give each node a column, reduce crossings, align, and give each line its own track.

A line that passes a column gets a slot there, as a node does, so that none runs under a label. Lines of one kind to one
node share their slots: they join on the way, and a node that all others call has a few lines and not one from each.
Lines that go back, in a cycle, never share anything with lines that go forward.

K. Sugiyama, S. Tagawa, M. Toda, "Methods for visual understanding of hierarchical system structures", IEEE Transactions
on Systems, Man, and Cybernetics 11(2), 1981.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Hashable, Mapping, Sequence
from typing import TypeAlias, TypeVar

from archlint.records import dataclass
from archlint.report.picture.columns import Node, columns
from archlint.report.picture.levels import Bands, Gaps, Size, levels
from archlint.report.picture.order import arranged
from archlint.report.picture.ports import Link, Ports, Trunk, Trunks, ports_of, trunks_of
from archlint.report.picture.routes import Slot, routes
from archlint.report.picture.tracks import Point, row_of, step_aside, tracks_of

N = TypeVar("N", bound=Hashable)
Tracks: TypeAlias = Mapping[int, Mapping[Link, int]]
"""The track of each link, by the column on its left."""


JOINT = 7.0
"""Pixels behind the edge of a slot at which lines join."""
ARROW = 10.0
"""More pixels behind a column at which lines come back, so that their arrowheads stand clear of other lines."""
ROOM, JOINING = 8.0, 4
"""Height of a slot for each line that joins there, and for how many lines at most."""


@dataclass(frozen=True, slots=True)
class Piece:
    """What is drawn once: a line, or a part that the lines of several edges share.

    `arrives`: it ends at their node. `joins`: other pieces may lie on its end, not on its start.
    """

    edges: tuple[int, ...]
    points: list[Point]
    arrives: bool
    joins: bool


@dataclass(frozen=True, slots=True)
class Layout:
    """Left upper corners, the lines in pieces, the bands of the lanes, and the size.

    `left`: where the columns after the first nodes begin.
    """

    corners: dict[Node, Point]
    pieces: list[Piece]
    bands: Bands
    left: float
    width: float
    height: float


def layout(
    sizes: Mapping[N, Size],
    edges: Sequence[tuple[N, N]],
    kinds: Sequence[Hashable],
    lanes: Mapping[N, str] | None = None,
    gaps: Gaps | None = None,
    *,
    first: Collection[N] = (),
    labels: Mapping[str, float] | None = None,
) -> Layout:
    """`lanes` keep nodes in horizontal bands, in the order of their first nodes; edges of one caller and one of the
    `kinds` share a trunk. The `first` nodes have a column of their own on the left, as far as nothing calls them.
    `labels`: the width of the text above each lane, which begins at `left` and which no line crosses."""
    gaps = gaps or Gaps()
    lane: dict[Node, str] = {node: "" if lanes is None else lanes[node] for node in sizes}
    order = list(dict.fromkeys(lane.values()))
    column = columns(list(sizes), edges, first)
    used = routes(edges, kinds, column)
    links = list(used)
    size: dict[Node, Size] = dict(sizes.items())
    for slot, joining in Counter(link.right for link in links).items():
        if isinstance(slot, Slot):
            column[slot], lane[slot], size[slot] = slot.column, lane[slot.to], (0, ROOM * min(joining, JOINING))
    pairs = list(dict.fromkeys((link.left, link.right) for link in links))
    ranks = arranged(column, lane, pairs, order)
    y, bands = levels(ranks, size, lane, pairs, order, gaps)
    trunks, ports = trunks_of(links, size), ports_of(links, y, size)
    tracks = _tracks(trunks, column, ports, y, size)
    begin = int(len(ranks) > 1 and set(ranks[0]) <= set(first))
    wide = {bands[name][0] - gaps.lane / 2: width for name, width in (labels or {}).items()}
    x, turns, width = _across(ranks, tracks, size, gaps, begin, _crossed(tracks, ports, wide))
    left = x[ranks[begin][0]]
    drawn = _drawn(ports, turns, x, size)
    return Layout(
        {node: (x[node], y[node]) for node in sizes},
        [_piece(link, used[link], drawn[link], trunks[link]) for link in links],
        bands,
        left,
        max(width, left + max(wide.values(), default=0.0)),
        max((bottom for _, bottom in bands.values()), default=0),
    )


def _tracks(
    trunks: Trunks, column: Mapping[Node, int], ports: Ports, y: Mapping[Node, float], size: Mapping[Node, Size]
) -> Tracks:
    """Ports move where lines would lie on each other."""
    between = defaultdict(list)
    for link in trunks:
        between[column[link.left]].append(link)
    found = {}
    for number, links in between.items():
        row = row_of(links, trunks, ports)
        step_aside(links, row, ports, y, size)
        places = tracks_of(row, ports)
        found[number] = {link: places.get(trunks[link], 0) for link in links}
    return found


def _crossed(tracks: Tracks, ports: Ports, labels: Mapping[float, float]) -> dict[int, float]:
    """For each column, the widest label that a line behind it passes. `labels` has their widths by their heights."""
    found = {}
    for number, links in tracks.items():
        spans = [sorted(ports[link]) for link in links]
        passed = (wide for level, wide in labels.items() if any(low < level < high for low, high in spans))
        found[number] = max(passed, default=0.0)
    return found


def _across(
    ranks: Sequence[Sequence[Node]],
    tracks: Tracks,
    size: Mapping[Node, Size],
    gaps: Gaps,
    begin: int,
    crossed: Mapping[int, float],
) -> tuple[dict[Node, float], dict[Link, float], float]:
    """The left edge of each node, where each link turns, and the width. Labels start at the column `begin`."""
    x, turns, left = dict[Node, float](), dict[Link, float](), 0.0
    for number, rank in enumerate(ranks):
        x.update(dict.fromkeys(rank, left))
        left += max(size[node][0] for node in rank)
        if number >= begin:
            left = max(left, x[ranks[begin][0]] + crossed.get(number, 0.0))
        if number < len(ranks) - 1:
            places = tracks.get(number, {})
            left += ARROW if any(link.back and not isinstance(link.left, Slot) for link in places) else 0.0
            turns.update({link: left + gaps.gutter / 2 + place * gaps.track for link, place in places.items()})
            left += gaps.gutter + max(places.values(), default=0) * gaps.track
    return x, turns, left


def _drawn(
    ports: Ports, turns: Mapping[Link, float], x: Mapping[Node, float], size: Mapping[Node, Size]
) -> dict[Link, list[Point]]:
    """The points of each link from left to right, to where it leaves its slot."""
    leaves = {link.left: start for link, (start, _) in ports.items()}
    found = {}
    for link, (start, end) in ports.items():
        left = x[link.left] + (2 * JOINT if isinstance(link.left, Slot) else size[link.left][0])
        right = x[link.right]
        found[link] = [(left, start), (turns[link], start), (turns[link], end)]
        if isinstance(link.right, Slot):
            level = leaves[link.right]
            found[link] += (right + JOINT, end), (right + JOINT, level), (right + 2 * JOINT, level)
        else:
            found[link].append((right, end))
    return found


def _piece(link: Link, edges: Sequence[int], points: list[Point], trunk: Trunk) -> Piece:
    arrives = not isinstance(link.left if link.back else link.right, Slot)
    return Piece(tuple(edges), points[::-1] if link.back else points, arrives, joins=trunk.gathers != link.back)
