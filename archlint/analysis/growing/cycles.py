"""Samples the load of a cycle, which has no closed form, so densely that it is straight between samples."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Mapping

from msgspec import Struct

from archlint.analysis.load.rates.propagation import Amount
from archlint.system.elements import Component

FIRST = 1e-6
"""The smallest multiple that is sampled. At 0 even a cycle that amplifies has a solution."""

WIDTH = 1e-6
"""Relative distance of the two samples around a bend."""


class Sample(Struct, frozen=True):
    """The load `arriving` at a cycle's members at one multiple. `excess` is load minus limit, for each limit."""

    multiple: float
    arriving: Mapping[Component, Amount]
    excess: tuple[float, ...]

    @property
    def state(self) -> list[bool]:
        """Return which limits are exceeded, and which loads are known. Between equal states, load is linear."""
        parts = (part for amount in self.arriving.values() for part in (amount.total, amount.reads, amount.writes))
        return [*(excess > 0 for excess in self.excess), *(part.complete for part in parts)]


def sampled(solve: Callable[[float], Sample], bends: Iterable[float], top: float) -> list[Sample]:
    """Return samples from the smallest multiple to `top`, between which the cycle's load is linear.

    `bends` are the multiples at which the load that enters the cycle bends.
    """
    samples = [solve(FIRST)]
    inner_bends = sorted((multiple for multiple in bends if FIRST < multiple < top), reverse=True)
    pending = [solve(multiple) for multiple in (top, *inner_bends)]  # a stack, with the smallest multiple on top
    while pending:
        left = samples[-1]
        right = pending[-1]
        is_too_narrow_to_split = right.multiple < left.multiple * (1 + 2 * WIDTH)
        # In equal states the same limits are exceeded, so no bend lies between the samples.
        if is_too_narrow_to_split or left.state == right.state:
            samples.append(pending.pop())
        else:
            pending += reversed(_samples_between(solve, left, right))
    return samples


def _samples_between(solve: Callable[[float], Sample], left: Sample, right: Sample) -> list[Sample]:
    """Return new samples between two: around the next limit that the slope predicts, or else in the middle."""
    low = left.multiple
    high = right.multiple
    crosses_a_limit = any((before > 0) != (after > 0) for before, after in zip(left.excess, right.excess, strict=True))
    if not crosses_a_limit:
        return [solve(math.sqrt(low * high))]

    probe = solve(low + max((high - low) / 1000, low * WIDTH))  # close to `left`, to measure the slope there
    if probe.state != left.state:
        return [probe]  # the bend is already before the probe
    bend = _extrapolate_to_first_limit(left, probe)
    before_bend = bend * (1 - WIDTH / 2)
    after_bend = bend * (1 + WIDTH / 2)
    if probe.multiple < before_bend < after_bend < high:
        return [probe, solve(before_bend), solve(after_bend)]
    return [probe, solve(math.sqrt(probe.multiple * high))]


def _extrapolate_to_first_limit(first: Sample, second: Sample) -> float:
    """Return the multiple at which a load first reaches its limit, if all keep their slope; infinity if none does."""
    # An excess is load minus limit, so it rises towards 0. A step is the distance between the two samples.
    excesses = zip(first.excess, second.excess, strict=True)
    steps_to_limit = [before / (before - after) for before, after in excesses if before < after <= 0]
    return first.multiple + (second.multiple - first.multiple) * min(steps_to_limit, default=math.inf)
