"""The structure function: the probability that an entry works, from the probabilities of what it needs.

What every way of working needs is multiplied out. Only groups with a choice go into diagrams, one for each set of
groups that share something, so that shared parts count once. Where a diagram would grow over its budget, the result
is an interval that holds the truth: increasing events of independent parts are positively associated, so the product
of the groups' probabilities is a lower bound, and the product over groups that share nothing an upper one.

J. D. Esary, F. Proschan, D. W. Walkup, "Association of random variables, with applications", Annals of Mathematical
Statistics 38(5), 1967.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence, Set
from functools import cached_property

from archlint.analysis.formulas.blocks import Alternatives, Bounded, Exact, Interval, products_of_others
from archlint.analysis.formulas.graph import Graph, postorder, strongly_connected_components
from archlint.analysis.formulas.reduction import Reduced, reduce_choices
from archlint.analysis.formulas.requirements import Group, Requirements
lazy from archlint.analysis.formulas.diagram import TRUE, Diagram, OverBudget
lazy from archlint.analysis.formulas.ordering import arranged

BUDGET = 200_000
"""The most nodes in all diagrams of one entry: about a quarter of a second."""

WHOLE = 0.75
"""The share of a block's budget that a single diagram of the whole block may take. The rest is for bounds."""

NODES_OF_ONE = 100
"""A diagram is tried only if the budget has this many nodes per variable: ordering variables takes time too."""

NODES_AS_FOUND = 10
"""The depth-first order is kept if it needs at most this many nodes per variable: a better one takes longer."""

CHOICE = 8
"""A node below a choice takes about this many times the work of a node that is always needed."""

KEPT = 64
"""How many lists of probabilities have their results cached. Derivatives ask for the same lists again."""

ROUNDING = 1e-12

LEVELS = 400
"""The most variables in one diagram, because its operations recurse once per variable."""


class StructureFunction[N: Hashable]:
    """Whether `entry` works, as a function of `variables`: the nodes below it that can fail independently.

    A node works if it is up (if it `varies`) and each of its groups has enough working alternatives. Nodes that only
    need each other in a cycle work. `works` has one probability per variable, in the order of `variables`.
    """

    def __init__(
        self,
        entry: N,
        groups: Callable[[N], Sequence[Group[N]]],
        varies: Callable[[N], bool],
        budget: int = BUDGET,
    ) -> None:
        nodes, groups_by_number = _number_nodes(entry, groups)
        reduced = reduce_choices(entry=0, groups_of=groups_by_number)
        variable_numbers = [number for number in reduced.nodes if varies(nodes[number])]
        self.variables = tuple(nodes[number] for number in variable_numbers)
        positions = {number: position for position, number in enumerate(variable_numbers)}
        self.required = tuple(positions[node] for node in reduced.required if node in positions)
        """Positions of the variables without which the entry cannot work."""
        self._choices = [_Block(reduced, choices, positions) for choices in reduced.blocks]
        self._budget = budget
        self._solved_for: dict[tuple[float, ...], list[Interval]] = {}
        self.work = len(reduced.nodes) + CHOICE * sum(map(len, reduced.members.values()))
        """The estimated cost of solving: 1 for each node, plus CHOICE for each node below a choice."""

    @cached_property
    def blocks(self) -> list[Exact | Bounded]:
        """Return the solved blocks of groups that have a choice. They are solved on first use."""
        solutions = list[Exact | Bounded]()
        budget = self._budget
        for number, block in enumerate(self._choices):
            # Each block gets an equal share of the remaining budget.
            solved, used = block.solve(budget // (len(self._choices) - number))
            budget -= used
            solutions.append(solved)
        return solutions

    @property
    def exact(self) -> bool:
        """Return whether all results are exact, because no diagram exceeded the budget."""
        return all(isinstance(block, Exact) for block in self.blocks)

    def probability(self, works: Sequence[float]) -> Interval:
        """Return the probability that the entry works, as bounds that are equal if the result is exact."""
        low = math.prod(map(works.__getitem__, self.required))
        high = low
        if high:
            for part in self._block_probabilities(works):
                low = low * part.low
                high = high * part.high
        return Interval(low, high)

    def _block_probabilities(self, works: Sequence[float]) -> list[Interval]:
        key = tuple(works) if self.blocks else ()
        intervals = self._solved_for.get(key)
        if intervals is None:
            intervals = [block.interval(works) for block in self.blocks]
            if len(self._solved_for) < KEPT:
                self._solved_for[key] = intervals
        return intervals

    def derivatives(self, works: Sequence[float]) -> list[float]:
        """Return for each variable how much more likely the entry works if the variable works than if it fails.

        The result is 0 for variables in blocks that are only bounded.
        """
        if not self._choices and len(self.required) == len(works):
            return products_of_others(works)
        slopes = [0.0] * len(self.variables)
        # The entry's probability is a product of required variables and blocks, so the product rule applies.
        block_chances = [interval.low for interval in self._block_probabilities(works)]
        required_chances = [works[position] for position in self.required]

        all_blocks_work = math.prod(block_chances)
        for position, other_required_work in zip(self.required, products_of_others(required_chances), strict=True):
            slopes[position] = other_required_work * all_blocks_work

        all_required_work = math.prod(required_chances)
        for block, other_blocks_work in zip(self.blocks, products_of_others(block_chances), strict=True):
            if isinstance(block, Exact):
                for position, slope in block.derivatives(works):
                    slopes[position] += slope * other_blocks_work * all_required_work
        return slopes

    def overlaps(self, idle: Mapping[int, float], absent: Set[int] = frozenset()) -> dict[int, Interval]:
        """Return how far the share of requests that a loss stops may be off, if `idle` variables are correlated.

        Variables are given by position. Each `idle` variable holds for the given share of requests, and `absent` ones
        never hold. An interval of 0.5 to 2 means that losing the variable stops between half and twice as many requests
        as with independent `idle` variables. Only exact blocks count, and unaffected variables are left out.
        """
        works = [idle.get(position, float(position not in absent)) for position in range(len(self.variables))]
        factors: dict[int, Interval] = {}
        for block, solved in zip(self._choices, self.blocks, strict=True):
            if not isinstance(solved, Exact):
                continue
            idle_count = sum(member in idle for level in solved.levels for member in level)
            if idle_count < 2:
                continue  # a correlation takes two variables
            stopped_bounds = block.stopped(idle, absent)
            for position, if_independent in solved.derivatives(works):
                least, most = stopped_bounds.get(position, (if_independent, if_independent))
                if if_independent > 0 and most - least > ROUNDING:
                    factors[position] = Interval(min(1.0, least / if_independent), max(1.0, most / if_independent))
        return factors


def _number_nodes[N: Hashable](
    entry: N, groups: Callable[[N], Sequence[Group[N]]]
) -> tuple[list[N], Callable[[int], Sequence[Group[int]]]]:
    """Return a list that collects the nodes as they are found, and a function that gives groups by number."""
    # With numbers no record has to be hashed, which took half of the work.
    nodes = [entry]
    numbers = {entry: 0}

    def number_of(node: N) -> int:
        number = numbers.setdefault(node, len(nodes))
        if number == len(nodes):
            nodes.append(node)
        return number

    return nodes, lambda number: [
        Group(tuple(map(number_of, group.alternatives)), group.needed) for group in groups(nodes[number])
    ]


type _Stopped[N: Hashable] = dict[N, tuple[float, float]]
"""For each single loss, the smallest and the largest share of requests that fail."""


def all_stopped[N: Hashable](each: Iterable[_Stopped[N]]) -> _Stopped[N]:
    """Combine the failing shares of parts that are all needed, into bounds for each loss.

    The same requests may fail in each part, or different ones. Source: M. Fréchet, "Généralisation du théorème des
    probabilités totales", Fundamenta Mathematicae 25, 1935.
    """
    combined: _Stopped[N] = {}
    for stopped in each:
        shared = {key: combined[key] for key in combined.keys() & stopped.keys()}
        combined.update(stopped)
        for key, (least, most) in shared.items():
            part_least, part_most = stopped[key]
            combined[key] = max(least, part_least), min(1.0, most + part_most)
    return combined


def any_stopped[N: Hashable](each: Sequence[_Stopped[N]], share: float) -> _Stopped[N]:
    """Combine the failing shares of alternatives into bounds for each loss that stops all alternatives.

    `share` is the share of requests that need one of the alternatives.
    """
    combined = each[0] if each else {}
    for alternative in each[1:]:
        stopping_both: _Stopped[N] = {}
        for loss, (least, most) in combined.items():
            if loss in alternative:
                other_least, other_most = alternative[loss]
                # Fréchet bounds: the two sets of failing requests overlap as little, or as much, as they can.
                stopping_both[loss] = max(0.0, least + other_least - 1.0), min(most, other_most)
        combined = stopping_both
    return combined if share == 1 else {key: (least * share, most * share) for key, (least, most) in combined.items()}


class _Block[N: Hashable]:
    """Groups that have a choice and share some node."""

    def __init__(self, reduced: Reduced[N], choices: Sequence[Group[N]], positions: Mapping[N, int]) -> None:
        self._reduced = reduced
        self._choices = choices
        self._positions = positions

    def solve(self, budget: int) -> tuple[Exact | Bounded, int]:
        """Return the block as an exact diagram or else as bounds, and the nodes of the budget that were used."""
        whole, used = self._try_diagram(self._choices, int(budget * WHOLE))
        if whole is not None:
            return whole, used
        # One diagram would be too large, so solve each choice on an equal share of the remaining budget.
        groups = list[Exact | Alternatives]()
        variable_masks = list[int]()
        for number, choice in enumerate(self._choices):
            choice_budget = (budget - used) // (len(self._choices) - number)
            exact, group_used = self._try_diagram([choice], choice_budget)
            used += group_used
            groups.append(exact if exact is not None else self._bounding_alternatives(choice))
            variable_masks.append(self._support(choice))
        levels, critical_pairs = self._levels_and_critical_pairs(budget)
        return Bounded(groups, variable_masks, levels, critical_pairs), used

    def stopped(self, idle: Mapping[int, float], absent: Set[int]) -> _Stopped[int]:
        """Return for each variable the lowest and highest share of requests that its loss stops in this block.

        Variables are given by position. Each `idle` variable holds for the given share of requests, which then need no
        other alternative of its group. `absent` variables never hold. An edge that closes a cycle adds nothing.
        """
        stopped_by_node: dict[N, _Stopped[int]] = {}

        def group_shares(group: Group[N]) -> _Stopped[int]:
            share_needing_group = 1.0
            stopped_by_alternative = []
            for node in group.alternatives:
                position = self._positions.get(node, -1)  # -1 if the node isn't a variable
                if position in idle:
                    share_needing_group *= 1.0 - idle[position]
                elif position not in absent:
                    stopped_by_alternative.append(stopped_by_node.get(node, {}))
            return any_stopped(stopped_by_alternative, share_needing_group)

        for node in reversed(self._nodes_below(self._choices)):
            own_losses = dict.fromkeys(self._variable_positions(node), (1.0, 1.0))
            stopped_by_node[node] = all_stopped((*map(group_shares, self._reduced.groups[node]), own_losses))
        return all_stopped(map(group_shares, self._choices))

    def _levels_and_critical_pairs(self, budget: int) -> tuple[list[tuple[int, ...]], list[tuple[int, int]] | None]:
        """Return the levels, and the pairs of levels whose loss stops the block (None if there are too many).

        A level is the variables of one node, which only matter together. A pair has two indexes into the levels.
        """
        below = self._nodes_below(self._choices)
        nodes = [node for node in below if self._variable_positions(node)]
        levels = [self._variable_positions(node) for node in nodes]
        # Testing all pairs takes quadratic time.
        if len(nodes) > min(LEVELS, math.isqrt(budget)):
            return levels, None
        entry = self._reduced.nodes[0]
        structure = Requirements({node: self._reduced.groups[node] for node in below} | {entry: self._choices})
        level_numbers = {node: number for number, node in enumerate(nodes)}
        return levels, [
            (level_numbers[first], level_numbers[second]) for first, second in structure.critical_pairs(entry, nodes)
        ]

    def _try_diagram(self, choices: Sequence[Group[N]], budget: int) -> tuple[Exact | None, int]:
        """Return the exact diagram of the choices, or None if it exceeds the budget, and the nodes used."""
        nodes = self._nodes_below(choices)
        variable_count = sum(1 for node in nodes if self._variable_positions(node))
        max_variables = min(LEVELS, budget // NODES_OF_ONE)
        if variable_count > max_variables:
            return None, 0
        graph = self._dependency_graph(nodes)
        # Try the discovery order on a small budget before searching for a better variable order.
        exact, used = self._try_diagram_in_order(choices, graph, nodes, budget=variable_count * NODES_AS_FOUND)
        if exact is not None:
            return exact, used
        better_order = arranged(graph, self._sets_to_keep_close(choices, nodes))
        return self._try_diagram_in_order(choices, graph, better_order, budget)

    def _try_diagram_in_order(
        self, choices: Sequence[Group[N]], graph: Graph[N], nodes: list[N], budget: int
    ) -> tuple[Exact | None, int]:
        """Return the diagram with variables in the order of `nodes`, or None if over budget, and the nodes used."""
        ordered = [node for node in nodes if self._variable_positions(node)]
        variables_by_level = [self._variable_positions(node) for node in ordered]
        level_by_node = {node: number for number, node in enumerate(ordered)}
        diagram = Diagram(budget)
        try:
            root = _groups_function(diagram, choices, self._node_functions(diagram, graph, level_by_node))
        except OverBudget:
            return None, budget
        return Exact(diagram.compiled(root), variables_by_level), len(diagram)

    def _dependency_graph(self, nodes: list[N]) -> Graph[N]:
        graph = Graph(nodes)
        for node in nodes:
            for successor in self._successors(node):
                graph.add_edge(node, successor)
        return graph

    def _sets_to_keep_close(self, choices: Sequence[Group[N]], nodes: list[N]) -> list[tuple[N, ...]]:
        """Return the sets of nodes that should be close in a diagram: each choice, and each group with its owner."""
        inner = ((node, *group.alternatives) for node in nodes for group in self._reduced.groups[node])
        return [*inner, *(choice.alternatives for choice in choices)]

    def _node_functions(self, diagram: Diagram, graph: Graph[N], level: Mapping[N, int]) -> dict[N, int]:
        """Return the function of each node in the diagram."""
        variables = {node: diagram.variable(level[node]) if node in level else TRUE for node in graph}
        functions = dict.fromkeys(graph, TRUE)
        # Dependencies come first. A cycle starts from "all work" and is lowered until nothing changes.
        for cycle in strongly_connected_components(graph):
            changed = True
            while changed:
                changed = False
                for node in cycle:
                    before = functions[node]
                    groups = self._reduced.groups[node]
                    functions[node] = diagram.all_of((variables[node], _groups_function(diagram, groups, functions)))
                    changed = changed or (functions[node] != before and len(cycle) > 1)
        return functions

    def _nodes_below(self, choices: Sequence[Group[N]]) -> list[N]:
        """Return all nodes that the choices depend on, depth first, so that nodes used together are close."""
        roots = [node for choice in choices for node in choice.alternatives]
        return list(reversed(postorder(roots, self._successors)))

    def _successors(self, node: N) -> list[N]:
        return [alternative for group in self._reduced.groups[node] for alternative in group.alternatives]

    def _variable_positions(self, node: N) -> tuple[int, ...]:
        """Return the positions of the variables that the node represents."""
        return tuple(self._positions[member] for member in self._reduced.members[node] if member in self._positions)

    def _support(self, choice: Group[N]) -> int:
        """Return the bit mask of all variables that the choice depends on."""
        mask = 0
        for node in self._nodes_below([choice]):
            for position in self._variable_positions(node):
                mask |= 1 << position
        return mask

    def _bounding_alternatives(self, choice: Group[N]) -> Alternatives:
        """Return the necessary and the sufficient variables of each alternative, which bound the choice."""
        necessary = [self._needed_variables([node], sufficient=False) for node in choice.alternatives]
        if choice.needed > 1:
            # No alternative is enough alone, so take one combination that is.
            first_quorum = list(choice.alternatives[: choice.needed])
            sufficient = [self._needed_variables(first_quorum, sufficient=True)]
        else:
            sufficient = [self._needed_variables([node], sufficient=True) for node in choice.alternatives]
        return Alternatives(least=necessary, enough=sufficient)

    def _needed_variables(self, starts: list[N], *, sufficient: bool) -> tuple[int, ...]:
        """Return the variables that the starts always need or, with `sufficient`, a set that makes them work.

        The sufficient set takes the first alternatives of each group.
        """
        reached = dict.fromkeys(starts)
        queue = list(starts)
        while queue:
            for group in self._reduced.groups[queue.pop()]:
                if not sufficient and group.spare:
                    continue  # with a spare, no single alternative is always needed
                new_nodes = [node for node in group.alternatives[: group.needed] if node not in reached]
                reached.update(dict.fromkeys(new_nodes))
                queue.extend(new_nodes)
        return tuple(position for node in reached for position in self._variable_positions(node))


def _groups_function[N: Hashable](diagram: Diagram, groups: Sequence[Group[N]], functions: Mapping[N, int]) -> int:
    """Return the diagram's function that holds if every group has enough working alternatives."""
    return diagram.all_of(
        diagram.at_least(group.needed, [functions[node] for node in group.alternatives])
        if group.needed > 1
        else diagram.any_of(functions[node] for node in group.alternatives)
        for group in groups
    )
