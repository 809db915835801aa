"""Assigns a column to each node: callers are left of what they call."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Hashable, Sequence

type Node = Hashable
type Edge = tuple[Node, Node]


def columns(names: Sequence[Node], edges: Sequence[Edge], first: Collection[Node] = ()) -> dict[Node, int]:
    """Return the column of each node. One edge of each cycle goes back, from right to left.

    The `first` nodes that nothing calls get the first column for themselves.
    """
    back_edges = _back_edges(names, edges)
    forward_edges = [
        (target, source) if number in back_edges else (source, target) for number, (source, target) in enumerate(edges)
    ]
    successors = defaultdict(list)
    unplaced_callers = dict.fromkeys(names, 0)
    for source, target in forward_edges:
        successors[source].append(target)
        unplaced_callers[target] += 1
    column = dict.fromkeys(names, 0)
    ready = [name for name in names if not unplaced_callers[name]]
    # Topological order: `ready` grows as each node's last caller is placed.
    for name in ready:
        for successor in successors[name]:
            column[successor] = max(column[successor], column[name] + 1)
            unplaced_callers[successor] -= 1
            if not unplaced_callers[successor]:
                ready.append(successor)
    called = {target for _, target in forward_edges}
    for name in names:  # what nobody calls stands next to what it calls
        if name not in called and successors[name]:
            column[name] = min(column[successor] for successor in successors[name]) - 1
    leftmost = set(first) - {target for _, target in edges}
    other_columns = [column[name] for name in names if name not in leftmost]
    if leftmost and other_columns:
        column = {name: 0 if name in leftmost else column[name] - min(other_columns) + 1 for name in names}
    return column


def _back_edges(names: Sequence[Node], edges: Sequence[Edge]) -> set[int]:
    """Return the indexes of the edges that close a cycle, in a depth-first search from the uncalled nodes."""
    successors: dict[Node, list[tuple[Node, int]]] = defaultdict(list)
    for number, (source, target) in enumerate(edges):
        successors[source].append((target, number))
    called = {target for _, target in edges}
    back_edges = set[int]()
    state = dict[Node, str]()
    for start in sorted(names, key=lambda name: name in called):
        if start in state:
            continue
        stack = [(start, iter(successors[start]))]
        state[start] = "open"
        while stack:
            node, rest = stack[-1]
            for successor, number in rest:
                if state.get(successor) == "open":
                    back_edges.add(number)
                elif successor not in state:
                    state[successor] = "open"
                    stack.append((successor, iter(successors[successor])))
                    break
            else:
                state[node] = "done"
                stack.pop()
    return back_edges
