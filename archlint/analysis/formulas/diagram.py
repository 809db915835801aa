"""Binary decision diagrams of monotone functions, for the probability that several things work together.

R. E. Bryant, "Graph-based algorithms for Boolean function manipulation", IEEE Transactions on Computers C-35(8), 1986;
the probability of a diagram in one pass: A. Rauzy, "New algorithms for fault trees analysis", Reliability Engineering
and System Safety 40, 1993.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from functools import reduce

FALSE, TRUE = 0, 1

STEPS = 3
"""Steps that one operation may take for each allowed node. Millions of steps may create no new node."""


class OverBudget(Exception):  # noqa: N818 - an outcome: the caller falls back to a bound
    """A diagram would need more nodes than it may have."""


class Diagram:
    """An ordered and reduced decision diagram. A function is a node's number; equal functions have the same.

    Variables are numbered, and the lowest is tested first. `most` limits nodes and steps, and so time and memory. The
    depth of recursion is the number of variables.
    """

    def __init__(self, most: int) -> None:
        self._most = most
        self._most_steps = STEPS * most
        # A node is (level, child if the variable fails, child if it works). The constants come after all variables.
        self._nodes: list[tuple[int, int, int]] = [(1 << 60, FALSE, FALSE), (1 << 60, TRUE, TRUE)]
        self._known: dict[tuple[int, int, int], int] = {}
        self._conjunctions: dict[int, int] = {}
        self._disjunctions: dict[int, int] = {}

    def __len__(self) -> int:
        return len(self._nodes)

    def variable(self, level: int) -> int:
        """Return the function that holds exactly if the variable at this level works."""
        return self._node(level, FALSE, TRUE)

    def all_of(self, functions: Iterable[int]) -> int:
        """Return the AND of the functions."""
        return reduce(self._conjunction, functions, TRUE)

    def any_of(self, functions: Iterable[int]) -> int:
        """Return the OR of the functions."""
        return reduce(self._disjunction, functions, FALSE)

    def at_least(self, needed: int, functions: Sequence[int]) -> int:
        """Return the function that holds if `needed` or more of the functions hold."""
        # Entry k holds if at least k of the functions so far do.
        reached = [TRUE] + [FALSE] * needed
        for function in functions:
            for count in range(needed, 0, -1):
                reached[count] = self.any_of((reached[count], self.all_of((function, reached[count - 1]))))
        return reached[needed]

    def _node(self, level: int, low: int, high: int) -> int:
        """Return the number of the node with this level and children, and create the node if it is new."""
        if low == high:
            return low
        key = level, low, high
        number = self._known.get(key)
        if number is None:
            if len(self._nodes) >= self._most:
                raise OverBudget
            number = len(self._nodes)
            self._known[key] = number
            self._nodes.append(key)
        return number

    def _conjunction(self, left: int, right: int) -> int:
        """Return the AND of two functions, by splitting on their lowest variable (Bryant's apply algorithm)."""
        # The constants have the smallest numbers, so sorting puts a constant on the left.
        if left > right:
            left, right = right, left
        if left == FALSE:
            return FALSE
        if left == TRUE:
            return right
        if left == right:
            return left
        # Pack both node numbers into one cache key.
        key = left << 32 | right
        node = self._conjunctions.get(key)
        if node is None:
            level, low, high = self._nodes[left]
            other_level, other_low, other_high = self._nodes[right]
            if level == other_level:
                low = self._conjunction(low, other_low)
                high = self._conjunction(high, other_high)
            elif level < other_level:
                low = self._conjunction(low, right)
                high = self._conjunction(high, right)
            else:
                level = other_level
                low = self._conjunction(left, other_low)
                high = self._conjunction(left, other_high)
            node = self._node(level, low, high)
            self._conjunctions[key] = node
            if len(self._conjunctions) > self._most_steps:
                raise OverBudget
        return node

    def _disjunction(self, left: int, right: int) -> int:
        """Return the OR of two functions, by splitting on their lowest variable (Bryant's apply algorithm)."""
        # The constants have the smallest numbers, so sorting puts a constant on the left.
        if left > right:
            left, right = right, left
        if left == FALSE:
            return right
        if left == TRUE:
            return TRUE
        if left == right:
            return left
        # Pack both node numbers into one cache key.
        key = left << 32 | right
        node = self._disjunctions.get(key)
        if node is None:
            level, low, high = self._nodes[left]
            other_level, other_low, other_high = self._nodes[right]
            if level == other_level:
                low = self._disjunction(low, other_low)
                high = self._disjunction(high, other_high)
            elif level < other_level:
                low = self._disjunction(low, right)
                high = self._disjunction(high, right)
            else:
                level = other_level
                low = self._disjunction(left, other_low)
                high = self._disjunction(left, other_high)
            node = self._node(level, low, high)
            self._disjunctions[key] = node
            if len(self._disjunctions) > self._most_steps:
                raise OverBudget
        return node

    def compiled(self, function: int) -> Compiled:
        """Return only the nodes of this function, in a form that is quick to evaluate many times."""
        used = {FALSE, TRUE}
        stack = [function]
        while stack:
            node = stack.pop()
            if node not in used:
                used.add(node)
                _, low, high = self._nodes[node]
                stack += (low, high)
        order = sorted(used)  # what a node leads to has a smaller number
        positions = {node: position for position, node in enumerate(order)}
        rows = []
        for node in order[2:]:  # the constants FALSE and TRUE come first, and have no row
            level, low, high = self._nodes[node]
            rows.append((level, positions[low], positions[high]))
        return Compiled(rows, top=positions[function])


class Compiled:
    """A diagram as rows, leaves first. A row has a variable, and the next row if it fails and if it works."""

    __slots__ = ("rows", "top")

    def __init__(self, rows: list[tuple[int, int, int]], top: int) -> None:
        self.rows = rows
        self.top = top

    def probability(self, works: Sequence[float]) -> float:
        """Return the probability that the function holds, if its variables work independently as in `works`."""
        return self._row_probabilities(works)[self.top]

    def derivatives(self, works: Sequence[float]) -> dict[int, float]:
        """Return the derivative of the probability by each variable's probability (Birnbaum importance)."""
        values = self._row_probabilities(works)
        # A node's weight is the probability of reaching it from the top.
        weights = [0.0] * len(values)
        weights[self.top] = 1.0
        slopes: dict[int, float] = {}
        for position in range(len(self.rows) - 1, -1, -1):
            level, low, high = self.rows[position]
            weight = weights[position + 2]  # the constants FALSE and TRUE have no row
            slopes[level] = slopes.get(level, 0.0) + weight * (values[high] - values[low])
            weights[low] += weight * (1.0 - works[level])
            weights[high] += weight * works[level]
        return slopes

    def _row_probabilities(self, works: Sequence[float]) -> list[float]:
        """Return the probability that each node holds: FALSE and TRUE first, then one for each row."""
        values = [0.0, 1.0]
        for level, low, high in self.rows:
            if_low = values[low]
            values.append(if_low + works[level] * (values[high] - if_low))
        return values
