"""A layered layout: break cycles, give each node a column, reduce crossings, align, and give each line its own track.

A line that passes a column gets a waypoint there, which takes up space like a node, so no line runs under a label.
Lines of one kind to one node share their waypoints, so a node that all others call has only a few lines. Lines that go
back, in a cycle, never share anything with lines that go forward.

K. Sugiyama, S. Tagawa, M. Toda, "Methods for visual understanding of hierarchical system structures", IEEE Transactions
on Systems, Man, and Cybernetics 11(2), 1981.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Hashable, Mapping, Sequence

from msgspec import Struct

from archlint.report.diagram.columns import Node, columns
from archlint.report.diagram.levels import Bands, Gaps, Size, levels
from archlint.report.diagram.order import order_columns
from archlint.report.diagram.ports import Link, Ports, Trunk, Trunks, ports_of, trunks_of
from archlint.report.diagram.routes import Waypoint, routes
from archlint.report.diagram.tracks import Point, order_trunks, step_aside, tracks_of

type Tracks = Mapping[int, Mapping[Link, int]]
"""The track of each link, by the column on its left."""


JOINT_OFFSET = 7.0
"""Pixels behind the edge of a waypoint at which lines join."""
ARROWHEAD_ROOM = 10.0
"""More pixels behind a column at which lines come back, so that their arrowheads stand clear of other lines."""
HEIGHT_PER_LINK, MAX_SPACED_LINKS = 8.0, 4
"""Height of a waypoint for each line that joins there, and for how many lines at most."""


class LineSegment(Struct, frozen=True):
    """A line that is drawn once, for one edge or as a segment that several edges share.

    `arrives`: it ends at their target. `joins`: other pieces may overlap its end, but not its start.
    """

    edges: tuple[int, ...]
    points: list[Point]
    arrives: bool
    joins: bool


class Layout(Struct, frozen=True):
    """The top left corners of nodes, the pieces of lines, the bands of lanes, and the size.

    `left` is where the columns after the first nodes begin.
    """

    corners: dict[Node, Point]
    pieces: list[LineSegment]
    bands: Bands
    left: float
    width: float
    height: float


def layout[N: Hashable](
    sizes: Mapping[N, Size],
    edges: Sequence[tuple[N, N]],
    kinds: Sequence[Hashable],
    lanes: Mapping[N, str] | None = None,
    gaps: Gaps | None = None,
    *,
    first: Collection[N] = (),
    labels: Mapping[str, float] | None = None,
) -> Layout:
    """Place the nodes in columns and route the edges between them.

    `lanes` keep nodes in horizontal bands, in the order of their first nodes. Edges of one caller and one of the
    `kinds` share a trunk. The `first` nodes that nothing calls get their own column on the left. `labels` has the width
    of the text above each lane, which begins at `left` and which no line crosses.
    """
    gaps = gaps or Gaps()
    lane: dict[Node, str] = {node: "" if lanes is None else lanes[node] for node in sizes}
    lane_order = list(dict.fromkeys(lane.values()))

    # 1. Assign columns. An edge becomes one link per gap, with a waypoint in each column that it passes.
    column = columns(list(sizes), edges, first)
    edges_by_link = routes(edges, kinds, column)
    links = list(edges_by_link)
    size: dict[Node, Size] = dict(sizes.items())
    for waypoint, incoming_links in Counter(link.right for link in links).items():
        if isinstance(waypoint, Waypoint):
            column[waypoint] = waypoint.column
            lane[waypoint] = lane[waypoint.to]
            size[waypoint] = (0, HEIGHT_PER_LINK * min(incoming_links, MAX_SPACED_LINKS))

    # 2. Order each column to reduce crossings, and give each node its y.
    pairs = list(dict.fromkeys((link.left, link.right) for link in links))
    ranks = order_columns(column, lane, pairs, lane_order)
    y, bands = levels(ranks, size, lane, pairs, lane_order, gaps)

    # 3. Choose where each link meets its nodes (ports), and where it runs vertically (tracks).
    trunks = trunks_of(links, size)
    ports = ports_of(links, y, size)
    tracks = _assign_tracks(trunks, column, ports, y, size)

    # 4. Give each node its x, with room for the tracks and the lane labels.
    first_have_own_column = len(ranks) > 1 and set(ranks[0]) <= set(first)
    label_column = 1 if first_have_own_column else 0
    label_width_by_y = {bands[name][0] - gaps.lane / 2: width for name, width in (labels or {}).items()}
    x, turns, width = _horizontal_positions(
        ranks, tracks, size, gaps, label_column, _widest_crossed_labels(tracks, ports, label_width_by_y)
    )
    left = x[ranks[label_column][0]]
    points = _link_points(ports, turns, x, size)
    return Layout(
        {node: (x[node], y[node]) for node in sizes},
        [_piece_of_link(link, edges_by_link[link], points[link], trunks[link]) for link in links],
        bands,
        left,
        max(width, left + max(label_width_by_y.values(), default=0.0)),
        max((bottom for _, bottom in bands.values()), default=0),
    )


def _assign_tracks(
    trunks: Trunks, column: Mapping[Node, int], ports: Ports, y: Mapping[Node, float], size: Mapping[Node, Size]
) -> Tracks:
    """Return each link's track, by column, and move line ends in `ports` that would overlap.

    A track is the position of a line's vertical part in the gap between two columns. Links in one trunk share it.
    """
    links_by_column = defaultdict(list)
    for link in trunks:
        links_by_column[column[link.left]].append(link)
    tracks = {}
    for number, links in links_by_column.items():
        ordered_trunks = order_trunks(links, trunks, ports)
        step_aside(links, ordered_trunks, ports, y, size)
        track_by_trunk = tracks_of(ordered_trunks, ports)
        tracks[number] = {link: track_by_trunk.get(trunks[link], 0) for link in links}
    return tracks


def _widest_crossed_labels(tracks: Tracks, ports: Ports, labels: Mapping[float, float]) -> dict[int, float]:
    """Return for each column the width of the widest label that a line after that column passes.

    `labels` has the widths of labels by their y positions.
    """
    widths = {}
    for number, links in tracks.items():
        spans = [sorted(ports[link]) for link in links]
        passed = (width for level, width in labels.items() if any(low < level < high for low, high in spans))
        widths[number] = max(passed, default=0.0)
    return widths


def _horizontal_positions(
    nodes_by_column: Sequence[Sequence[Node]],
    tracks: Tracks,
    size: Mapping[Node, Size],
    gaps: Gaps,
    label_column: int,
    label_clearance: Mapping[int, float],
) -> tuple[dict[Node, float], dict[Link, float], float]:
    """Return the left edge of each node, the x at which each link turns, and the total width.

    Lane labels start at `label_column`. `label_clearance` has, for each column, the label width to keep clear.
    """
    x = dict[Node, float]()
    turns = dict[Link, float]()
    left = 0.0
    for number, nodes in enumerate(nodes_by_column):
        x.update(dict.fromkeys(nodes, left))
        column_width = max(size[node][0] for node in nodes)
        left += column_width
        if number >= label_column:
            labels_start = x[nodes_by_column[label_column][0]]
            left = max(left, labels_start + label_clearance.get(number, 0.0))
        if number == len(nodes_by_column) - 1:
            break

        # In the gap before the next column, each link runs vertically on a numbered track.
        track_by_link = tracks.get(number, {})
        has_arrowhead = any(link.back and not isinstance(link.left, Waypoint) for link in track_by_link)
        if has_arrowhead:
            left += ARROWHEAD_ROOM
        for link, track in track_by_link.items():
            turns[link] = left + gaps.gutter / 2 + track * gaps.track
        left += gaps.gutter + max(track_by_link.values(), default=0) * gaps.track
    return x, turns, left


def _link_points(
    ports: Ports, turns: Mapping[Link, float], x: Mapping[Node, float], size: Mapping[Node, Size]
) -> dict[Link, list[Point]]:
    """Return the points of each link from left to right, up to its node or the exit of its waypoint."""
    exit_y_by_node = {link.left: start_y for link, (start_y, _) in ports.items()}
    points = {}
    for link, (start_y, end_y) in ports.items():
        left = x[link.left] + (2 * JOINT_OFFSET if isinstance(link.left, Waypoint) else size[link.left][0])
        right = x[link.right]
        points[link] = [(left, start_y), (turns[link], start_y), (turns[link], end_y)]
        if isinstance(link.right, Waypoint):
            # All links that enter a waypoint bend to the height of the one link that leaves it.
            exit_y = exit_y_by_node[link.right]
            points[link] += (
                (right + JOINT_OFFSET, end_y),
                (right + JOINT_OFFSET, exit_y),
                (right + 2 * JOINT_OFFSET, exit_y),
            )
        else:
            points[link].append((right, end_y))
    return points


def _piece_of_link(link: Link, edges: Sequence[int], points: list[Point], trunk: Trunk) -> LineSegment:
    """Return a link as a piece to draw, with its points in the direction of the call."""
    if link.back:  # the call runs from right to left
        destination = link.left
        points = points[::-1]
        shares_destination = not trunk.gathers
    else:
        destination = link.right
        shares_destination = trunk.gathers  # a gathering trunk's links share their right node
    return LineSegment(tuple(edges), points, arrives=not isinstance(destination, Waypoint), joins=shares_destination)
