"""The load of a cycle has no closed form. It is solved at so many multiples that it is straight between them."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Mapping

from archlint.analysis.load.propagation import Amount
from archlint.records import dataclass
from archlint.system.elements import Component

FIRST = 1e-6
"""The least multiple. At 0 even a cycle that amplifies has a solution."""

WIDTH = 1e-6
"""Relative distance of the two samples around a bend."""


@dataclass(frozen=True, slots=True)
class Sample:
    """What is `arriving` at the members. `excess` is load less limit, for each limit in the cycle."""

    multiple: float
    arriving: Mapping[Component, Amount]
    excess: tuple[float, ...]

    @property
    def state(self) -> list[bool]:
        """Which limits hold load back, and which loads are known. Between two equal states, load is straight."""
        parts = (part for one in self.arriving.values() for part in (one.total, one.reads, one.writes))
        return [*(one > 0 for one in self.excess), *(part.complete for part in parts)]


def sampled(solve: Callable[[float], Sample], bends: Iterable[float], top: float) -> list[Sample]:
    """From the least multiple to `top`. `bends` are those of the load that enters the cycle."""
    found = [solve(FIRST)]
    waiting = [solve(at) for at in (top, *sorted((at for at in bends if FIRST < at < top), reverse=True))]
    while waiting:
        left, right = found[-1], waiting[-1]
        if right.multiple < left.multiple * (1 + 2 * WIDTH) or left.state == right.state:
            found.append(waiting.pop())
        else:
            waiting += reversed(_between(solve, left, right))
    return found


def _between(solve: Callable[[float], Sample], left: Sample, right: Sample) -> list[Sample]:
    """Around the next limit that the load reaches, as its slope tells; else in the middle."""
    low, high = left.multiple, right.multiple
    if all((before > 0) == (after > 0) for before, after in zip(left.excess, right.excess, strict=True)):
        return [solve(math.sqrt(low * high))]
    near = solve(low + max((high - low) / 1000, low * WIDTH))
    pairs = zip(left.excess, near.excess, strict=True)
    distances = (before / (before - after) for before, after in pairs if before < after <= 0)
    bend = low + (near.multiple - low) * min(distances, default=math.inf)
    sides = [bend * (1 - WIDTH / 2), bend * (1 + WIDTH / 2)]
    if not near.multiple < sides[0] < sides[1] < high:
        sides = [math.sqrt(near.multiple * high)]
    return [near, *map(solve, sides)] if near.state == left.state else [near]
