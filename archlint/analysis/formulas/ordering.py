"""In which order the variables of a diagram stand: what is used together close together, or the diagram grows.

F. A. Aloul, I. L. Markov, K. A. Sakallah, "FORCE: a fast and easy-to-implement variable-ordering heuristic", Great
Lakes Symposium on VLSI, 2003: every variable moves to the mean place of the sets that it is in, again and again.
"""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from typing import TypeVar

from archlint.analysis.formulas.graph import Graph, strongly_connected_components

N = TypeVar("N", bound=Hashable)

ROUNDS = 60
PATIENCE = 8
"""Rounds without a better order after which there is none to be expected."""


def arranged(graph: Graph[N], sets: Sequence[Sequence[N]]) -> list[N]:
    """The nodes in the best order found, from one with dependencies first: where the sets stretch least in all."""
    nodes = from_the_bottom(graph)
    numbers = {node: number for number, node in enumerate(nodes)}  # numbers are looked up much faster than nodes
    return [nodes[number] for number in _best(len(nodes), [[numbers[node] for node in members] for members in sets])]


def _best(count: int, sets: Sequence[Sequence[int]]) -> list[int]:
    inside: list[list[int]] = [[] for _ in range(count)]
    for number, members in enumerate(sets):
        for node in members:
            inside[node].append(number)
    order = best = list(range(count))
    least, centres = _placed(order, sets)
    waited = 0
    for _ in range(ROUNDS):
        before, order = order, _pulled(order, centres, inside)
        if order == before:
            break
        (span, centres), waited = _placed(order, sets), waited + 1
        if span < least:
            best, least, waited = order, span, 0
        elif waited == PATIENCE:
            break
    return best


def from_the_bottom(graph: Graph[N]) -> list[N]:
    """By the longest way down to something without dependencies; a circle counts as one node."""
    height: dict[N, int] = {}
    for circle in strongly_connected_components(graph):
        below = [height[other] + 1 for node in circle for other in graph.successors(node) if other in height]
        height.update(dict.fromkeys(circle, max(below, default=0)))
    return sorted(graph, key=height.__getitem__)


def _pulled(order: Sequence[int], centres: Sequence[float], inside: Sequence[Sequence[int]]) -> list[int]:
    wanted, centre = [0.0] * len(order), centres.__getitem__
    for position, node in enumerate(order):
        numbers = inside[node]
        wanted[node] = sum(map(centre, numbers)) / len(numbers) if numbers else position
    return sorted(order, key=wanted.__getitem__)


def _placed(order: Sequence[int], sets: Sequence[Sequence[int]]) -> tuple[int, list[float]]:
    """The sum, over the sets, of the distance between their first and last member; and the mean place of each."""
    place = sorted(range(len(order)), key=order.__getitem__).__getitem__
    places = [sorted(map(place, members)) for members in sets]
    return sum([found[-1] - found[0] for found in places]), [sum(found) / len(found) for found in places]
