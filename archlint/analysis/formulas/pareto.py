"""Finds the Pareto front: the choices that no other choice beats in every measure."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence


def dominates(one: Sequence[float], other: Sequence[float]) -> bool:
    """Return whether `one` is greater than `other` in no measure, and smaller in some. Smaller is better."""
    return all(a <= b for a, b in zip(one, other, strict=True)) and any(a < b for a, b in zip(one, other, strict=True))


def front[T](choices: Iterable[T], measures: Callable[[T], Sequence[float]]) -> list[T]:
    """Return the choices that no other dominates, in their original order. Of equal choices, keep the first."""
    measured = [(tuple(measures(choice)), place, choice) for place, choice in enumerate(choices)]
    undominated: list[tuple[tuple[float, ...], int, T]] = []
    # In this order only an earlier choice can dominate a choice, so comparing with the front so far is enough.
    for values, place, choice in sorted(measured, key=lambda entry: entry[:2]):
        if not any(values == earlier or dominates(earlier, values) for earlier, _, _ in undominated):
            undominated.append((values, place, choice))
    return [choice for _, _, choice in sorted(undominated, key=lambda entry: entry[1])]
