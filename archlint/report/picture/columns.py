"""The column of each node: callers stand left of what they call."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Hashable, Sequence
from typing import TypeAlias

Node: TypeAlias = Hashable
Edge: TypeAlias = tuple[Node, Node]


def columns(names: Sequence[Node], edges: Sequence[Edge], first: Collection[Node] = ()) -> dict[Node, int]:
    """The columns. Each cycle has an edge that goes back, from right to left.

    The `first` nodes have the first column for themselves, but those that something calls.
    """
    turned = _turned(names, edges)
    down = [(b, a) if number in turned else (a, b) for number, (a, b) in enumerate(edges)]
    after, waits = defaultdict(list), dict.fromkeys(names, 0)
    for a, b in down:
        after[a].append(b)
        waits[b] += 1
    place = dict.fromkeys(names, 0)
    ready = [name for name in names if not waits[name]]
    for name in ready:
        for other in after[name]:
            place[other] = max(place[other], place[name] + 1)
            waits[other] -= 1
            if not waits[other]:
                ready.append(other)
    called = {b for _, b in down}
    for name in names:  # what nobody calls stands next to what it calls
        if name not in called and after[name]:
            place[name] = min(place[other] for other in after[name]) - 1
    alone = set(first) - {b for _, b in edges}
    rest = [place[name] for name in names if name not in alone]
    if alone and rest:
        place = {name: 0 if name in alone else place[name] - min(rest) + 1 for name in names}
    return place


def _turned(names: Sequence[Node], edges: Sequence[Edge]) -> set[int]:
    """Edges back to a node on the way to them, depth first from what nobody calls."""
    after: dict[Node, list[tuple[Node, int]]] = defaultdict(list)
    for number, (a, b) in enumerate(edges):
        after[a].append((b, number))
    called = {b for _, b in edges}
    turned, state = set[int](), dict[Node, str]()
    for start in sorted(names, key=lambda name: name in called):
        if start in state:
            continue
        stack = [(start, iter(after[start]))]
        state[start] = "open"
        while stack:
            node, rest = stack[-1]
            for other, number in rest:
                if state.get(other) == "open":
                    turned.add(number)
                elif other not in state:
                    state[other] = "open"
                    stack.append((other, iter(after[other])))
                    break
            else:
                state[node] = "done"
                stack.pop()
    return turned
