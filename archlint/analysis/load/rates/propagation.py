"""Solves load = constants + factors x load of the sources, over a whole workspace, sources first."""

from __future__ import annotations

import math
from collections.abc import Callable, Container, Hashable, Iterator, Mapping
from typing import NamedTuple, cast

from msgspec import Struct, field

from archlint.analysis.formulas.graph import Graph, postorder, strongly_connected_components
from archlint.analysis.values import Known
from archlint.system.elements import Call, Component, Flow, Publish, Transaction

BUDGET = 60_000
"""The most sums to compute for one cycle: enough for a small cycle that returns 99.8% of its load to itself."""

ROUNDS = 200
"""The rounds that even a very large cycle gets: enough for one that returns 87% of its load to itself."""

SETTLED = 1e-12
"""The relative change in one round below which a cycle has converged."""

READ, WRITE = "read", "write"

type Terms[N: Hashable] = dict[N, list[tuple[N | None, float | None]]]
"""For each node, its sources with their factors. A constant has no source, and a factor is None if it is unknown."""


class RunningSum(Struct):
    """A running sum: the `value` of its known terms, and whether it is `complete` or a term is unknown."""

    value: float = 0.0
    complete: bool = True

    def add(self, other: RunningSum, factor: float = 1.0) -> None:
        """Add another sum times a factor. A factor of 0 adds nothing, even if the other sum is unknown."""
        if factor:
            self.value += other.value * factor
            self.complete = self.complete and other.complete

    def capped(self, most: float) -> RunningSum:
        """Return the sum limited to `most`. The result is complete if the known terms alone exceed the limit."""
        return RunningSum(most) if self.value > most else self

    @property
    def derived(self) -> Known[float] | None:
        """Return the sum as a derived value, or None if a term is unknown."""
        return Known(self.value, "derived") if self.complete else None


MISSING = RunningSum(0.0, complete=False)


class Amount(Struct):
    """A load: its total, and the reads and writes whose access is known. `sources` counts the terms."""

    total: RunningSum = field(default_factory=RunningSum)
    reads: RunningSum = field(default_factory=RunningSum)
    writes: RunningSum = field(default_factory=RunningSum)
    sources: int = 0

    def add(self, rate: RunningSum, access: str | None, factor: float = 1.0) -> None:
        """Add a rate times a factor to the total, and to the reads or writes; without `access`, both become unknown."""
        self.sources += 1
        self.total.add(rate, factor)
        if access == READ:
            self.reads.add(rate, factor)
        elif access == WRITE:
            self.writes.add(rate, factor)
        elif factor:
            self.reads.complete = self.writes.complete = False

    def part(self, name: str) -> RunningSum:
        """Return the "total", "reads" or "writes"; MISSING if no load is known to arrive."""
        return getattr(self, name) if self.sources else MISSING


NOTHING = Amount()


class Inflow(Struct, frozen=True):
    """The load that `source` sends to a target: `factor` requests for each request that the source handles.

    `factor` is None if the manifest does not state it. `part` says which of the source's requests count. Beyond `most`
    a second, they wait at the source.
    """

    source: Component
    factor: float | None
    access: str | None
    part: str = "total"
    most: float = math.inf


class Sender(NamedTuple):
    """The element that causes a constant rate. The target gets its rate divided by `split`."""

    element: Flow | Call | Publish | Transaction
    split: float = 1.0


class Traffic(Struct):
    """The terms of one component's load: constant rates (None if unknown), and shares of the load of others.

    `senders` has the cause of each constant from `add_constant`; None if the rate is unknown.
    """

    constant: list[tuple[float | None, str | None]] = field(default_factory=list)
    inflows: list[Inflow] = field(default_factory=list)
    senders: list[Sender | None] = field(default_factory=list)

    def __bool__(self) -> bool:
        return bool(self.constant or self.inflows)

    def add_constant(self, rate: float | None, access: str | None, sender: Sender | None = None) -> None:
        self.constant.append((rate, access))
        self.senders.append(None if rate is None else sender)


Handled = Callable[[Component, Amount], Amount]
"""A function from the arriving load to the handled load. They differ if a component declares or rejects load."""

Cut = Callable[[Component], bool]
"""A function that tells whether a component states its load, so that what arrives is not passed on."""


class Solution(Struct):
    """For each component: the load that arrives, whatever the component states, and the load that it handles."""

    arriving: Mapping[Component, Amount] = field(default_factory=dict)
    handled: Mapping[Component, Amount] = field(default_factory=dict)


def solve(traffic: Mapping[Component, Traffic], handled: Handled, cut: Cut) -> Solution:
    """Return the arriving and the handled load of every component, from the terms in `traffic`."""
    propagation = Propagation(traffic, handled)
    for members, is_cycle in sources_first(traffic, cut):
        propagation.settle_group(members, is_cycle)
    return Solution(propagation.arriving, propagation.amounts)


def solve_sums[N: Hashable](terms: Terms[N]) -> dict[N, RunningSum]:
    """Solve node = constants + sum(factor x source) for nodes of any type, and return each node's value.

    Each term is (source, factor). A term without a source is a constant.
    """
    # The solver only compares its components, so it takes any node in their place.
    traffic: dict[Component, Traffic] = {}
    for node, node_terms in terms.items():
        # Start with a constant of 0, because the solver treats a sum without terms as unknown.
        equation = Traffic(constant=[(0.0, None)])
        for source, factor in node_terms:
            if source is None:
                equation.constant.append((factor, None))
            elif source:
                equation.inflows.append(Inflow(cast(Component, source), factor, access=None))
        traffic[cast(Component, node)] = equation
    solved = solve(traffic, handled=lambda _, arriving: arriving, cut=lambda _: False).arriving
    return {node: solved[cast(Component, node)].total for node in terms}


def solve_cycle(traffic: Mapping[Component, Traffic], handled: Handled) -> Solution:
    """Return the loads of the members of one cycle from `sources_first`, in its order.

    `handled` must also know the sources outside the cycle.
    """
    propagation = Propagation(traffic, handled)
    propagation.settle_cycle(list(traffic))
    return Solution(propagation.arriving, propagation.amounts)


def sources_first(traffic: Mapping[Component, Traffic], cut: Cut) -> Iterator[tuple[list[Component], bool]]:
    """Yield single components and cycles, each after all that send it load, and with whether it is a cycle.

    `cut` tells which components declare their own load. Their receivers needn't wait for them to be solved.
    """
    graph: Graph[Component] = Graph(traffic)
    for target, arriving in traffic.items():
        for inflow in arriving.inflows:
            if inflow.source in traffic and not cut(inflow.source):
                graph.add_edge(target, inflow.source)
    for members in strongly_connected_components(graph):
        is_cycle = len(members) > 1 or members[0] in graph.successors(members[0])
        yield members, is_cycle


class Propagation:
    """The state while loads are solved. `amounts` are the loads that the components handle."""

    def __init__(self, traffic: Mapping[Component, Traffic], handled: Handled) -> None:
        self.traffic = traffic
        self.handled = handled
        self.arriving: dict[Component, Amount] = {}
        self.amounts: dict[Component, Amount] = {}
        self._stated: dict[Component, Amount] = {}

    def settle_group(self, members: list[Component], is_cycle: bool) -> None:
        """Compute and store the loads of a single component or a cycle from `sources_first`."""
        if is_cycle:
            self.settle_cycle(members)
        else:
            self.settle(members[0])

    def settle(self, component: Component) -> None:
        """Compute and store the arriving and handled load of a component from the current loads of its sources."""
        arriving = self._sum_arriving(component)
        self.arriving[component] = arriving
        self.amounts[component] = self.handled(component, arriving)

    def settle_cycle(self, members: list[Component]) -> None:
        """Compute the loads of a cycle by repeating until they converge.

        The load is unknown if the cycle amplifies it, so that there is no fixed point, or if nothing enters the cycle.
        What goes around once is then its lower bound.
        """
        for member in members:
            known_zero = Amount(sources=1)
            self.amounts[member] = self.handled(member, known_zero)
        if self._iterate_to_fixed_point(members) and self._is_entered(members):
            return
        # Go around once, and mark each load as having an unknown rest.
        unsettled = set(members)
        for member in self._from_entrances(members):
            amount = self._sum_arriving(member, without=unsettled)
            amount.add(MISSING, access=None)
            self.arriving[member] = amount
            self.amounts[member] = self.handled(member, amount)
            unsettled.remove(member)

    def _from_entrances(self, members: list[Component]) -> list[Component]:
        """Return the members of a cycle in the order in which load reaches them, from where most of it enters."""
        in_cycle = set(members)
        edges = ((inflow.source, member) for member in members for inflow in self.traffic[member].inflows)
        graph = Graph(members, ((source, target) for source, target in edges if source in in_cycle))
        busiest_entrance = max(members, key=lambda member: self._sum_arriving(member, without=in_cycle).total.value)
        in_flow_order = reversed(postorder([busiest_entrance], graph.successors))
        return list(dict.fromkeys([*in_flow_order, *members]))

    def _iterate_to_fixed_point(self, members: list[Component]) -> bool:
        """Recompute the members' loads until they stop changing, and return whether they did."""
        # A snapshot lists (value, whether all its terms are known) for each load.
        before = self._snapshot(members)
        last_steps = None
        # A small cycle gets more rounds out of the same budget of work.
        max_rounds = max(ROUNDS, BUDGET // len(members))
        for _ in range(max_rounds):
            for member in members:
                self.settle(member)
            after = self._snapshot(members)
            steps = [new - old for (new, _), (old, _) in zip(after, before, strict=True)]
            same_completeness = all(new == old for (_, new), (_, old) in zip(after, before, strict=True))
            negligible_steps = (step <= SETTLED * load for step, (load, _) in zip(steps, after, strict=True))
            if same_completeness and all(negligible_steps):
                return True
            # A step that is nowhere smaller than the one before shows that the spectral radius is at least 1 (Collatz
            # 1942), so no further round can converge.
            if last_steps is not None and same_completeness and _is_diverging(last_steps, steps):
                return False
            before, last_steps = after, steps
        return False

    def _snapshot(self, members: list[Component]) -> list[tuple[float, bool]]:
        """Return the value and completeness of the total, reads and writes of each member, as one flat list."""
        amounts = [self.amounts[member] for member in members]
        return [
            (part.value, part.complete) for amount in amounts for part in (amount.total, amount.reads, amount.writes)
        ]

    def _is_entered(self, members: list[Component]) -> bool:
        """Return whether any load enters the cycle from outside."""
        in_cycle = set(members)
        return any(
            self.traffic[member].constant
            or any(inflow.source not in in_cycle for inflow in self.traffic[member].inflows)
            for member in members
        )

    def _sum_arriving(self, component: Component, without: Container[Component] = ()) -> Amount:
        """Return the load that arrives at the component, leaving out the sources in `without`."""
        amount = Amount()
        traffic = self.traffic[component]
        for rate, access in traffic.constant:
            amount.add(MISSING if rate is None else RunningSum(rate), access)
        for inflow in traffic.inflows:
            if inflow.source in without:
                continue
            if inflow.factor is None:
                amount.add(MISSING, inflow.access)
            else:
                amount.add(self._load_of_source(inflow).capped(inflow.most), inflow.access, inflow.factor)
        return amount

    def _load_of_source(self, inflow: Inflow) -> RunningSum:
        """Return the part of the source's handled load that the inflow takes a share of."""
        source = inflow.source
        handled = self.amounts.get(source) or self._stated.get(source)
        # A source can only be unsolved here if it declares its load, so its incoming load doesn't matter.
        if handled is None:
            handled = self._stated[source] = self.handled(source, NOTHING)
        return handled.part(inflow.part)


def _is_diverging(last_steps: list[float], steps: list[float]) -> bool:
    """Return whether some load still grows, and no step is smaller than in the round before."""
    return any(step > 0 for step in steps) and all(
        step >= last_step * (1 - 1e-12) for step, last_step in zip(steps, last_steps, strict=True)
    )
