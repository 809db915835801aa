"""A small directed graph. All algorithms are iterative and follow insertion order, so results repeat.

`networkx` isn't used because it takes 0.7 s to import.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Hashable, Iterable, Iterator, KeysView, Sequence

CYCLE_STARTS = 64
"""The most start nodes in the search for a shortest cycle: exact up to this size, linear beyond it."""


class Graph[N: Hashable]:
    """A directed graph with at most one edge from one node to another."""

    __slots__ = ("_predecessors", "_successors")

    def __init__(self, nodes: Iterable[N] = (), edges: Iterable[tuple[N, N]] = ()) -> None:
        self._successors: dict[N, dict[N, None]] = {node: {} for node in nodes}
        self._predecessors: dict[N, dict[N, None]] = {node: {} for node in self._successors}
        for source, target in edges:
            self.add_edge(source, target)

    def add_node(self, node: N) -> None:
        self._successors.setdefault(node, {})
        self._predecessors.setdefault(node, {})

    def add_edge(self, source: N, target: N) -> None:
        if source not in self._successors:
            self.add_node(source)
        if target not in self._successors:
            self.add_node(target)
        self._successors[source][target] = None
        self._predecessors[target][source] = None

    def __contains__(self, node: object) -> bool:
        return node in self._successors

    def __iter__(self) -> Iterator[N]:
        return iter(self._successors)

    def __len__(self) -> int:
        return len(self._successors)

    @property
    def nodes(self) -> KeysView[N]:
        return self._successors.keys()

    def edges(self) -> Iterator[tuple[N, N]]:
        return ((source, target) for source, targets in self._successors.items() for target in targets)

    def successors(self, node: N) -> KeysView[N]:
        return self._successors[node].keys()

    def predecessors(self, node: N) -> KeysView[N]:
        return self._predecessors[node].keys()

    def subgraph(
        self,
        keep_node: Callable[[N], bool] | None = None,
        keep_edge: Callable[[N, N], bool] | None = None,
    ) -> Graph[N]:
        """Return a copy with the nodes and edges that the predicates accept. An edge needs both its ends."""
        copy: Graph[N] = Graph(self if keep_node is None else filter(keep_node, self))
        for source, target in self.edges():
            if source not in copy or target not in copy:
                continue
            if keep_edge is None or keep_edge(source, target):
                copy.add_edge(source, target)
        return copy


def reachable[N: Hashable](graph: Graph[N], starts: Iterable[N]) -> dict[N, N | None]:
    """Return each node that the starts reach, nearest first, with the node from which it was reached.

    The starts are included, with None. `path_in` reads a shortest path from this breadth-first tree.
    """
    reached: dict[N, N | None] = dict.fromkeys(starts)
    queue = deque(reached)
    while queue:
        node = queue.popleft()
        for target in graph.successors(node):
            if target not in reached:
                reached[target] = node
                queue.append(target)
    return reached


def path_in[N: Hashable](tree: dict[N, N | None], end: N) -> list[N]:
    """Return the nodes from a start of a `reachable` tree to `end`, both included."""
    path = [end]
    while (previous := tree[path[-1]]) is not None:
        path.append(previous)
    return path[::-1]


def strongly_connected_components[N: Hashable](graph: Graph[N]) -> list[list[N]]:
    """Return the strongly connected components, each after all the components that it points at.

    Kosaraju and Sharir (1981): two depth-first passes, linear. Nodes of a component keep the graph's order. Without a
    cycle one pass is enough.
    """
    order = topological_order(graph)
    if order is not None:
        return [[node] for node in reversed(order)]
    rank = {node: position for position, node in enumerate(graph)}
    assigned: set[N] = set()
    components = []
    for root in reversed(postorder(graph, graph.predecessors)):
        if root not in assigned:
            component = _collect_unassigned(root, graph.successors, assigned)
            components.append(component if len(component) == 1 else sorted(component, key=rank.__getitem__))
    return components


def postorder[N: Hashable](roots: Iterable[N], neighbours: Callable[[N], Iterable[N]]) -> list[N]:
    """Return the reachable nodes depth first: each after all that it leads to, except in a cycle."""
    finished: list[N] = []
    seen: set[N] = set()
    for root in roots:
        if root in seen:
            continue
        seen.add(root)
        path = [root]
        pending = [iter(neighbours(root))]
        while path:
            for neighbour in pending[-1]:
                if neighbour not in seen:
                    seen.add(neighbour)
                    path.append(neighbour)
                    pending.append(iter(neighbours(neighbour)))
                    break
            else:
                finished.append(path.pop())
                pending.pop()
    return finished


def _collect_unassigned[N: Hashable](root: N, neighbours: Callable[[N], Iterable[N]], assigned: set[N]) -> list[N]:
    """Return `root` and the nodes that it reaches without passing an assigned node, and assign them all."""
    assigned.add(root)
    collected = [root]
    for node in collected:
        for neighbour in neighbours(node):
            if neighbour not in assigned:
                assigned.add(neighbour)
                collected.append(neighbour)
    return collected


def cyclic_components[N: Hashable](graph: Graph[N]) -> list[list[N]]:
    """Return the strongly connected components with a cycle: several nodes, or one that points at itself."""
    components = strongly_connected_components(graph)
    return [nodes for nodes in components if len(nodes) > 1 or nodes[0] in graph.successors(nodes[0])]


def topological_order[N: Hashable](graph: Graph[N]) -> list[N] | None:
    """Return the nodes with sources first (Kahn 1962), or None if there is a cycle."""
    in_degree = {node: len(sources) for node, sources in graph._predecessors.items()}
    order = [node for node, count in in_degree.items() if count == 0]
    for node in order:
        for target in graph._successors[node]:
            in_degree[target] -= 1
            if in_degree[target] == 0:
                order.append(target)
    return order if len(order) == len(graph) else None


def shortest_cycle[N: Hashable](graph: Graph[N], component: Sequence[N]) -> list[N] | None:
    """Return the nodes of a short cycle in the component, each once, or None if it has no cycle.

    In a component of up to CYCLE_STARTS nodes, this is the shortest cycle. In a larger one, it is the shortest through
    any of the first CYCLE_STARTS nodes, which keeps the search linear.
    """
    inside = graph.subgraph(set(component).__contains__)
    best: list[N] | None = None
    for start in component[:CYCLE_STARTS]:
        cycle = _shortest_cycle_through(inside, start)
        if cycle is not None and (best is None or len(cycle) < len(best)):
            best = cycle
    return best


def _shortest_cycle_through[N: Hashable](graph: Graph[N], start: N) -> list[N] | None:
    tree = reachable(graph, [start])
    last = next((node for node in tree if start in graph.successors(node)), None)
    return None if last is None else path_in(tree, last)
