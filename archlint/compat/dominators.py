"""Dominators of a graph: released, and no longer used by archlint."""

from __future__ import annotations

from archlint.analysis.formulas.graph import Graph, N


def immediate_dominators(graph: Graph[N], entry: N) -> dict[N, N | None]:
    """Return for each node that `entry` reaches the nearest other node on every path to it (None for the entry).

    Lengauer and Tarjan (1979), the simple variant: O(edges x log nodes). Works on depth-first numbers.
    `path_in` reads all dominators of a node from the result.
    """
    order, parent = _depth_first_tree(graph, entry)
    number = {node: position for position, node in enumerate(order)}
    forest = _Forest(len(order))
    dominator = [0] * len(order)
    waiting: list[list[int]] = [[] for _ in order]
    for node in range(len(order) - 1, 0, -1):
        predecessors = (number[predecessor] for predecessor in graph.predecessors(order[node]) if predecessor in number)
        forest.semi[node] = min(forest.semi[forest.best(predecessor)] for predecessor in predecessors)
        waiting[forest.semi[node]].append(node)
        forest.ancestor[node] = parent[node]
        for other in waiting[parent[node]]:
            best = forest.best(other)
            dominator[other] = best if forest.semi[best] < forest.semi[other] else parent[node]
        waiting[parent[node]].clear()
    for node in range(1, len(order)):
        if dominator[node] != forest.semi[node]:
            dominator[node] = dominator[dominator[node]]
    return {node: order[dominator[i]] if i else None for i, node in enumerate(order)}


def _depth_first_tree(graph: Graph[N], entry: N) -> tuple[list[N], list[int]]:
    """Return the nodes in depth-first preorder, and the position of each node's parent (0 for the entry)."""
    order = [entry]
    parent = [0]
    seen = {entry}
    walk = [(0, iter(graph.successors(entry)))]
    while walk:
        position, rest = walk[-1]
        unseen = next((target for target in rest if target not in seen), None)
        if unseen is None:
            walk.pop()
            continue
        seen.add(unseen)
        walk.append((len(order), iter(graph.successors(unseen))))
        order.append(unseen)
        parent.append(position)
    return order, parent


class _Forest:
    """The linked part of the depth-first tree, with path compression."""

    def __init__(self, size: int) -> None:
        self.ancestor = [-1] * size
        self.semi = list(range(size))
        self._label = list(range(size))

    def best(self, node: int) -> int:
        """Return the node with the least semidominator on the linked path from `node` upwards."""
        if self.ancestor[node] >= 0:
            self._compress_path(node)
        return self._label[node]

    def _compress_path(self, node: int) -> None:
        path = [node]
        while self.ancestor[self.ancestor[path[-1]]] >= 0:
            path.append(self.ancestor[path[-1]])
        for lower in reversed(path[:-1]):
            upper = self.ancestor[lower]
            if self.semi[self._label[upper]] < self.semi[self._label[lower]]:
                self._label[lower] = self._label[upper]
            self.ancestor[lower] = self.ancestor[upper]
