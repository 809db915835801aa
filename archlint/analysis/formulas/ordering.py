"""Orders the variables of a decision diagram. Variables used together must be close, or the diagram grows.

F. A. Aloul, I. L. Markov, K. A. Sakallah, "FORCE: a fast and easy-to-implement variable-ordering heuristic", Great
Lakes Symposium on VLSI, 2003: every variable moves to the mean place of the sets that it is in, again and again.
"""

from __future__ import annotations

from collections.abc import Hashable, Sequence

from archlint.analysis.formulas.graph import Graph, strongly_connected_components

ROUNDS = 60
PATIENCE = 8
"""The search stops after this many rounds without a better order."""


def arranged[N: Hashable](graph: Graph[N], sets: Sequence[Sequence[N]]) -> list[N]:
    """Return the nodes in an order that keeps the members of each set close together.

    The search starts from the order with dependencies first, and minimises the total span of the sets.
    """
    nodes = from_the_bottom(graph)
    numbers = {node: number for number, node in enumerate(nodes)}  # numbers are looked up much faster than nodes
    return [
        nodes[number] for number in _best_order(len(nodes), [[numbers[node] for node in members] for members in sets])
    ]


def _best_order(count: int, sets: Sequence[Sequence[int]]) -> list[int]:
    """Return the numbers below `count` in the order with the smallest total span of the sets that was found."""
    sets_of_node: list[list[int]] = [[] for _ in range(count)]
    for number, members in enumerate(sets):
        for node in members:
            sets_of_node[node].append(number)
    order = list(range(count))
    best = order
    best_span, centres = _span_and_centres(order, sets)
    stale_rounds = 0
    for _ in range(ROUNDS):
        before = order
        order = _sorted_by_centres(order, centres, sets_of_node)
        if order == before:
            break
        span, centres = _span_and_centres(order, sets)
        stale_rounds = stale_rounds + 1
        if span < best_span:
            best, best_span, stale_rounds = order, span, 0
        elif stale_rounds == PATIENCE:
            break
    return best


def from_the_bottom[N: Hashable](graph: Graph[N]) -> list[N]:
    """Return the nodes with dependencies first, by their longest path to a leaf. A cycle counts as one node."""
    height: dict[N, int] = {}
    for cycle in strongly_connected_components(graph):
        below = [height[successor] + 1 for node in cycle for successor in graph.successors(node) if successor in height]
        height.update(dict.fromkeys(cycle, max(below, default=0)))
    return sorted(graph, key=height.__getitem__)


def _sorted_by_centres(
    order: Sequence[int], centres: Sequence[float], sets_of_node: Sequence[Sequence[int]]
) -> list[int]:
    """Return the nodes sorted by the mean centre of the sets that each node is in."""
    targets = [0.0] * len(order)
    centre = centres.__getitem__
    for position, node in enumerate(order):
        numbers = sets_of_node[node]
        targets[node] = sum(map(centre, numbers)) / len(numbers) if numbers else position
    return sorted(order, key=targets.__getitem__)


def _span_and_centres(order: Sequence[int], sets: Sequence[Sequence[int]]) -> tuple[int, list[float]]:
    """Return the total distance between each set's first and last member, and each set's mean position."""
    position_by_node = sorted(range(len(order)), key=order.__getitem__)  # the inverse permutation
    positions_by_set = [sorted(map(position_by_node.__getitem__, members)) for members in sets]
    total_span = sum([positions[-1] - positions[0] for positions in positions_by_set])
    centres = [sum(positions) / len(positions) for positions in positions_by_set]
    return total_span, centres
