"""Computes the probability that each node works, when some variables work only for a share of requests.

Groups that share no variable are multiplied. Others are solved by a diagram, which can take exponential time. When
a run has used up its effort for these, sample requests are followed instead: all at once, as the bits of a number.
"""

from __future__ import annotations

import math
import random
from collections.abc import Callable, Hashable, Iterator, Sequence

from archlint.analysis.formulas.graph import Graph, postorder, strongly_connected_components
from archlint.analysis.formulas.requirements import Group
from archlint.analysis.formulas.structure import StructureFunction

SAMPLES = 16_384
"""The number of sample requests. The standard error of a share is then at most 0.4 points."""
DIGITS = 14
"""Binary digits of the share of one variable."""

EFFORT = 60_000
"""The budget of one run, in nodes of structures and diagrams: about a third of a second."""
DIAGRAM = 12_000
"""The most nodes that one diagram may have."""
FEW = 12
SMALL = 60
"""A structure with at most FEW variables and SMALL nodes is always solved exactly."""
MANY = 90
"""No diagram is tried for more variables than this."""

_NEVER = 0b00
_SOMETIMES = 0b01
_ALWAYS = 0b11
"""Two-bit masks. The low bit means that a node works in the best case, and the high bit in the worst case."""


class Effort:
    """State that all questions of one run share: the budget that is `left`, and each variable's samples."""

    def __init__(self) -> None:
        self.left = EFFORT
        self._seeds: dict[Hashable, int] = {}
        self._last: dict[Hashable, tuple[int, int]] = {}

    def requests(self, variable: Hashable, share: float) -> int:
        """Return the sample requests for which the variable works, as a bit mask.

        The mask for a larger share includes the mask for a smaller share.
        """
        steps = min(round(share * 2**DIGITS), 2**DIGITS - 1)
        cached_steps, bits = self._last.get(variable, (None, 0))
        if cached_steps == steps:
            return bits
        generator = random.Random(self._seeds.setdefault(variable, len(self._seeds)))
        bits = 0
        # OR with random bits turns a probability p into (1 + p) / 2, and AND into p / 2. Following the binary digits
        # of `steps`, lowest first, therefore sets each bit with the probability `share`.
        for digit in range(DIGITS):
            random_bits = generator.getrandbits(SAMPLES)
            bits = bits | random_bits if steps >> digit & 1 else bits & random_bits
        self._last[variable] = steps, bits
        return bits


class Chances[N: Hashable]:
    """The probability that each node of a requirement structure works.

    A node works if each of its `groups` has an alternative that works. A cycle alone stops none of its members. `share`
    returns the probability that a variable works, and None for all other nodes.
    """

    def __init__(
        self, groups: Callable[[N], Sequence[Group[N]]], share: Callable[[N], float | None], effort: Effort
    ) -> None:
        self._groups_of = groups
        self._share = share
        self._effort = effort
        self._groups: dict[N, Sequence[Group[N]]] = {}
        self._order: list[list[N]] = []
        self._when_it_works: dict[N, int] = {}
        self._uncertain_groups: dict[N, Sequence[Group[N]]] = {}
        self._variable_masks: dict[N, int] = {}
        self._independent: set[N] = set()
        self._works: dict[N, float] = {}
        self._samples: dict[N, int] = {}
        self._sampled_cycle_count = 0

    @property
    def is_sampled(self) -> bool:
        """Return whether any answer so far is an estimate from samples."""
        return bool(self._samples)

    def of(self, node: N) -> float:
        """Return the probability that the node works."""
        if node not in self._works:
            self._explore(node)
            for factor in postorder([node], self._factors):
                if factor not in self._works:
                    if factor in self._independent:
                        self._works[factor] = self._probability_as_product(factor)
                    else:
                        self._works[factor] = self._probability_by_diagram(factor)
        return self._works[node]

    def failing_groups(self, node: N) -> list[Group[N]]:
        """Return the groups that make the node fail, worst first. The order treats alternatives as independent."""
        if self.of(node) >= 1:
            return []
        failing_shares = {
            group: math.prod(1.0 - self.of(alternative) for alternative in group.alternatives)
            for group in self._groups[node]
        }
        failing = [group for group, share in failing_shares.items() if share]
        return sorted(failing, key=failing_shares.__getitem__, reverse=True)

    def _explore(self, start: N) -> None:
        """Visit the new nodes below `start`, and record whether each works always, sometimes or never."""
        graph: Graph[N] = Graph(() if start in self._groups else (start,))
        to_visit = list(graph)
        for node in to_visit:
            self._groups[node] = self._groups_of(node)
            for dependency in _all_alternatives(self._groups[node]):
                if dependency in self._when_it_works:
                    continue
                if dependency not in graph:
                    to_visit.append(dependency)
                graph.add_edge(node, dependency)
        for cycle in strongly_connected_components(graph):
            self._order.append(cycle)
            _propagate_failures(cycle, self._groups, self._when_it_works, self._extreme_cases)
            self._record_dependencies(cycle)

    def _extreme_cases(self, node: N) -> int:
        """Return whether the node itself works always, sometimes or never, ignoring its dependencies."""
        share = self._share(node)
        if share is None or share >= 1:
            return _ALWAYS
        return _SOMETIMES if share > 0 else _NEVER

    def _record_dependencies(self, cycle: Sequence[N]) -> None:
        """Record the variables that a cycle's nodes depend on, and settle those nodes that always or never work."""
        cycle_mask = 0
        for node in cycle:
            if self._when_it_works[node] != _SOMETIMES:
                self._works[node] = 0.0 if self._when_it_works[node] == _NEVER else 1.0
                self._uncertain_groups[node] = ()
                continue
            groups = self._groups_that_may_fail(node)
            self._uncertain_groups[node] = groups

            masks = [self._variable_masks.get(member, 0) for member in _all_alternatives(groups)]
            if self._share(node) is not None:
                masks.append(1 << len(self._order))  # a new bit for the node's own variable
            for mask in masks:
                cycle_mask |= mask
            # The sum of bit masks equals their union only if they share no variable.
            if len(cycle) == 1 and sum(masks) == cycle_mask and 0 not in masks:
                self._independent.add(node)
        self._variable_masks.update(dict.fromkeys(cycle, cycle_mask))

    def _groups_that_may_fail(self, node: N) -> list[Group[N]]:
        """Return the node's distinct groups that don't always work, without the alternatives that never work."""
        distinct: dict[tuple[N, ...], None] = {}
        for group in self._groups[node]:
            if _ALWAYS in map(self._when_it_works.get, group.alternatives):
                continue
            usable = [member for member in group.alternatives if self._when_it_works[member] != _NEVER]
            distinct[tuple(usable)] = None
        return [Group(alternatives) for alternatives in distinct]

    def _factors(self, node: N) -> Iterator[N]:
        """Yield the nodes whose probabilities are needed to compute this node's probability as a product."""
        is_unsolved_product = node in self._independent and node not in self._works
        return _all_alternatives(self._uncertain_groups[node] if is_unsolved_product else ())

    def _probability_as_product(self, node: N) -> float:
        """Return the probability that a node works, if its alternatives share no variable."""
        node_share = self._share(node)
        failing = (
            math.prod(1.0 - self._works[alternative] for alternative in group.alternatives)
            for group in self._uncertain_groups[node]
        )
        return math.prod(
            (1.0 - group_fails for group_fails in failing), start=1.0 if node_share is None else node_share
        )

    def _probability_by_diagram(self, node: N) -> float:
        """Return the probability that a node works: exact by a diagram if the budget allows, else from samples."""
        effort = self._effort
        variable_count = self._variable_masks[node].bit_count()
        node_count = len(self._groups)
        is_affordable = effort.left > 0 and variable_count <= MANY
        is_always_cheap = variable_count <= FEW and node_count <= SMALL
        if not is_affordable and not is_always_cheap:
            return self._probability_by_samples(node)

        function = StructureFunction[N](node, self._uncertain_groups.__getitem__, self._is_variable, budget=DIAGRAM)
        setup_cost = node_count + variable_count * variable_count
        effort.left -= setup_cost
        if function.exact:
            return function.probability([self._share(variable) or 0.0 for variable in function.variables]).low
        effort.left -= DIAGRAM  # the abandoned diagram used up its whole budget
        return self._probability_by_samples(node)

    def _is_variable(self, node: N) -> bool:
        return self._share(node) is not None

    def _probability_by_samples(self, node: N) -> float:
        """Return the share of sample requests for which the node works.

        A set of sample requests is a bit mask, with one bit per request.
        """
        all_requests = (1 << SAMPLES) - 1

        def initial_samples(member: N) -> int:
            """Return the sample requests for which the node itself works, ignoring its groups."""
            if self._when_it_works[member] != _SOMETIMES:
                return 0 if self._when_it_works[member] == _NEVER else all_requests
            share = self._share(member)
            return all_requests if share is None else self._effort.requests(member, share)

        for cycle in self._order[self._sampled_cycle_count :]:
            _propagate_failures(cycle, self._uncertain_groups, self._samples, initial_samples)
        self._sampled_cycle_count = len(self._order)
        # Never return 0 or 1: the node is known to work for some requests, but not for all.
        return min(max(self._samples[node].bit_count(), 0.5), SAMPLES - 0.5) / SAMPLES


def _all_alternatives[N: Hashable](groups: Sequence[Group[N]]) -> Iterator[N]:
    return (alternative for group in groups for alternative in group.alternatives)


def _propagate_failures[N: Hashable](
    cycle: Sequence[N], groups: dict[N, Sequence[Group[N]]], working_masks: dict[N, int], initial: Callable[[N], int]
) -> None:
    """Store in `working_masks` the requests for which each member of a cycle works.

    Each mask starts at `initial`, and loses requests until nothing changes.
    """
    working_masks.update((node, initial(node)) for node in cycle)
    changed = True
    while changed:
        changed = False
        for node in cycle:
            working = working_masks[node]
            for group in groups[node]:
                any_works = 0
                for alternative in group.alternatives:
                    any_works |= working_masks[alternative]
                working &= any_works
            changed = changed or (len(cycle) > 1 and working != working_masks[node])
            working_masks[node] = working
