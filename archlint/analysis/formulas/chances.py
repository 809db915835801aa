"""How likely each of many nodes works, where some variables work only for a share of the requests.

Groups that share no variable are multiplied. Others are solved by a diagram, which can take exponential time. When
a run has used up its effort for these, sample requests are followed instead: all at once, as the bits of a number.
"""

from __future__ import annotations

import math
import random
from collections.abc import Callable, Hashable, Iterator, Sequence
from typing import Generic, TypeVar

from archlint.analysis.formulas.graph import Graph, postorder, strongly_connected_components
from archlint.analysis.formulas.requirements import Group
from archlint.analysis.formulas.structure import StructureFunction

N = TypeVar("N", bound=Hashable)

SAMPLES = 16_384
"""Requests that are followed: the standard error of a share is at most 0.4 points."""
DIGITS = 14
"""Binary digits of the share of one variable."""

EFFORT = 60_000
"""Nodes of the structures and diagrams of one run: about a third of a second."""
DIAGRAM = 12_000
"""Nodes of one diagram."""
FEW = 12
SMALL = 60
"""Variables and nodes up to which a structure is always solved exactly."""
MANY = 90
"""Variables above which no diagram is tried."""

_ALWAYS, _AT_BEST = 0b11, 0b01
"""Two requests: for the first all variables work that can, for the second only those that always do."""


class Effort:
    """What the questions of one run share: the work that is `left`, and the sample requests of each variable."""

    def __init__(self) -> None:
        self.left = EFFORT
        self._seeds: dict[Hashable, int] = {}
        self._last: dict[Hashable, tuple[int, int]] = {}

    def requests(self, variable: Hashable, share: float) -> int:
        """Those for which it works. A larger share has all those of a smaller one."""
        steps = min(round(share * 2**DIGITS), 2**DIGITS - 1)
        if self._last.get(variable, (None,))[0] != steps:
            chance, bits = random.Random(self._seeds.setdefault(variable, len(self._seeds))), 0
            for digit in range(DIGITS):
                other = chance.getrandbits(SAMPLES)
                bits = bits | other if steps >> digit & 1 else bits & other
            self._last[variable] = steps, bits
        return self._last[variable][1]


class Chances(Generic[N]):
    """A node works if each of its `groups` has one alternative that does; a circle alone stops none of its members.

    `share` says how likely a variable works, and is None for all other nodes.
    """

    def __init__(
        self, groups: Callable[[N], Sequence[Group[N]]], share: Callable[[N], float | None], effort: Effort
    ) -> None:
        self._groups_of, self._share, self._effort = groups, share, effort
        self._groups: dict[N, Sequence[Group[N]]] = {}
        self._order: list[list[N]] = []
        self._ends: dict[N, int] = {}
        self._open: dict[N, Sequence[Group[N]]] = {}
        self._variables: dict[N, int] = {}
        self._apart: set[N] = set()
        self._works: dict[N, float] = {}
        self._samples: dict[N, int] = {}
        self._sampled = 0

    @property
    def is_sampled(self) -> bool:
        """Whether any answer so far is an estimate."""
        return bool(self._samples)

    def of(self, node: N) -> float:
        if node not in self._works:
            self._read(node)
            for one in postorder([node], self._factors):
                if one not in self._works:
                    self._works[one] = self._product(one) if one in self._apart else self._solved(one)
        return self._works[node]

    def _read(self, start: N) -> None:
        """All that is new below a node: what is certain, and which variables the rest depends on."""
        graph: Graph[N] = Graph(() if start in self._groups else (start,))
        for node in (waiting := list(graph)):
            self._groups[node] = self._groups_of(node)
            for other in (one for one in _members(self._groups[node]) if one not in self._ends):
                waiting += () if other in graph else (other,)
                graph.add_edge(node, other)
        for circle in strongly_connected_components(graph):
            self._order.append(circle)
            _settle(circle, self._groups, self._ends, self._end_of)
            self._note(circle)

    def _end_of(self, node: N) -> int:
        share = self._share(node)
        return _ALWAYS if share is None or share >= 1 else _AT_BEST if share > 0 else 0

    def _note(self, circle: Sequence[N]) -> None:
        ends, variables = self._ends, 0
        for node in circle:
            if ends[node] != _AT_BEST:
                self._works[node], self._open[node] = float(bool(ends[node])), ()
                continue
            groups = (one.alternatives for one in self._groups[node])
            needed = (tuple(filter(ends.__getitem__, one)) for one in groups if _ALWAYS not in map(ends.get, one))
            self._open[node] = [Group(one) for one in dict.fromkeys(needed)]
            parts = [self._variables.get(other, 0) for other in _members(self._open[node])]
            parts += [] if self._share(node) is None else [1 << len(self._order)]
            for part in parts:
                variables |= part
            if len(circle) == 1 and sum(parts) == variables and 0 not in parts:
                self._apart.add(node)
        self._variables.update(dict.fromkeys(circle, variables))

    def _factors(self, node: N) -> Iterator[N]:
        return _members(self._open[node] if node in self._apart and node not in self._works else ())

    def _product(self, node: N) -> float:
        own = self._share(node)
        failing = (math.prod(1.0 - self._works[one] for one in group.alternatives) for group in self._open[node])
        return math.prod((1.0 - one for one in failing), start=1.0 if own is None else own)

    def _solved(self, node: N) -> float:
        effort, count = self._effort, self._variables[node].bit_count()
        if (effort.left > 0 and count <= MANY) or (count <= FEW and len(self._groups) <= SMALL):
            function = StructureFunction[N](node, self._open.__getitem__, self._varies, DIAGRAM)
            effort.left -= len(self._groups) + count * count
            if function.exact:
                return function.probability([self._share(one) or 0.0 for one in function.variables]).low
            effort.left -= DIAGRAM
        return self._by_samples(node)

    def _varies(self, node: N) -> bool:
        return self._share(node) is not None

    def _by_samples(self, node: N) -> float:
        """Never 0 or 1: it is known to work for some requests, and not for all."""
        every = (1 << SAMPLES) - 1

        def own(one: N) -> int:
            if self._ends[one] != _AT_BEST:
                return every if self._ends[one] else 0
            share = self._share(one)
            return every if share is None else self._effort.requests(one, share)

        for circle in self._order[self._sampled :]:
            _settle(circle, self._open, self._samples, own)
        self._sampled = len(self._order)
        return min(max(self._samples[node].bit_count(), 0.5), SAMPLES - 0.5) / SAMPLES


def _members(groups: Sequence[Group[N]]) -> Iterator[N]:
    return (one for group in groups for one in group.alternatives)


def _settle(
    circle: Sequence[N], groups: dict[N, Sequence[Group[N]]], bits: dict[N, int], own: Callable[[N], int]
) -> None:
    """The requests for which each member works: from all of them downwards, until nothing changes."""
    bits.update((node, own(node)) for node in circle)
    changed = True
    while changed:
        changed = False
        for node in circle:
            found = bits[node]
            for group in groups[node]:
                some = 0
                for other in group.alternatives:
                    some |= bits[other]
                found &= some
            changed, bits[node] = changed or (len(circle) > 1 and found != bits[node]), found
