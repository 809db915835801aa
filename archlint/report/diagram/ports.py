"""Decides where lines leave and enter a node, and which lines share a trunk."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Hashable, Mapping, Sequence
from typing import NamedTuple

from archlint.report.diagram.columns import Node
from archlint.report.diagram.levels import Size

MAX_PORT_GAP, MIN_PORT_GAP = 11.0, 4.5
"""The maximum and minimum distance in pixels between two lines at one side of a node."""
USABLE_HEIGHT_SHARE = 0.7
"""The share of the height of a node that its lines use."""


class Link(NamedTuple):
    """A line from one column to the next. `back`: it is read from right to left."""

    left: Node
    right: Node
    kind: Hashable
    back: bool


class Trunk(NamedTuple):
    """Links that may lie on each other, because they have one end, one kind and one direction in common.

    `gathers`: their common `node` is on the right.
    """

    node: Node
    kind: Hashable
    back: bool
    gathers: bool


type Trunks = Mapping[Link, Trunk]
type Ports = dict[Link, list[float]]
"""The y of each link's left and right end."""
LEFT, RIGHT = 0, 1


def _branching_trunk(link: Link) -> Trunk:
    """Return the trunk that a link shares with similar links from its left node."""
    return Trunk(link.left, link.kind, link.back, gathers=False)


def _gathering_trunk(link: Link) -> Trunk:
    """Return the trunk that a link shares with similar links to its right node."""
    return Trunk(link.right, link.kind, link.back, gathers=True)


def _crowded_nodes(links: Sequence[Link], size: Mapping[Node, Size]) -> set[Node]:
    """Return the nodes with more links on their left side than a reader can tell apart."""
    crowded = set()
    for node, link_count in Counter(link.right for link in links).items():
        _, height = size[node]
        if link_count * MIN_PORT_GAP > USABLE_HEIGHT_SHARE * height:
            crowded.add(node)
    return crowded


def trunks_of(links: Sequence[Link], size: Mapping[Node, Size]) -> Trunks:
    """Return each link's trunk, the vertical line that it shares with similar links.

    A trunk fans out from one node or fans in to one. Doing both would connect callers to nodes that they don't call.
    """
    branches = Counter(map(_branching_trunk, links))
    crowded = _crowded_nodes(links, size)
    trunks = {}
    for link in links:
        fan_out = _branching_trunk(link)
        is_only_branch = branches[fan_out] == 1
        trunks[link] = _gathering_trunk(link) if link.right in crowded and is_only_branch else fan_out
    return trunks


def ports_of(links: Sequence[Link], y: Mapping[Node, float], size: Mapping[Node, Size]) -> Ports:
    """Return the y of the left and right end of each link. At a node, links are in the order of their other ends."""
    ports: Ports = {link: [0.0, 0.0] for link in links}
    middle = {node: top + size[node][1] / 2 for node, top in y.items()}
    crowded = _crowded_nodes(links, size)
    for end in (LEFT, RIGHT):
        bundles_by_node: dict[Node, dict[Hashable, list[Link]]] = defaultdict(lambda: defaultdict(list))
        for link in links:
            bundle: Hashable = link  # links in one bundle share a port
            if end == LEFT:
                bundle = _branching_trunk(link)
            elif link.right in crowded:
                bundle = _gathering_trunk(link)
            bundles_by_node[link[end]][bundle].append(link)
        for node, bundles in bundles_by_node.items():
            _spread_ports(list(bundles.values()), end, ports, middle, size[node][1])
    return ports


def _spread_ports(
    bundles: list[list[Link]], end: int, ports: Ports, middle: Mapping[Node, float], height: float
) -> None:
    """Set the y at which each bundle of links meets a node, evenly spaced around the node's middle.

    `end` (LEFT or RIGHT) is the end of the links that touches the node, and `1 - end` is the other.
    """
    if len(bundles) > 1:
        bundles.sort(key=lambda bundle: sum(middle[link[1 - end]] for link in bundle) / len(bundle))
    step = min(MAX_PORT_GAP, height * USABLE_HEIGHT_SHARE / len(bundles))
    snap_distance = height * 0.3 if len(bundles) == 1 else 0.5
    for number, bundle in enumerate(bundles):
        node = bundle[0][end]
        steps_from_middle = number - (len(bundles) - 1) / 2
        level = middle[node] + steps_from_middle * step
        if end == RIGHT:  # keep a line straight if it would only bend by a few pixels
            level = next(
                (ports[link][LEFT] for link in bundle if abs(ports[link][LEFT] - level) < snap_distance), level
            )
        for link in bundle:
            ports[link][end] = level
