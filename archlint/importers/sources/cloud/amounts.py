"""Combines the values of several resources into one throughput ceiling."""

from __future__ import annotations

import math
from collections.abc import Callable

from archlint.importers.drafting.draft import Statement
from archlint.production.values import Value


def amount_of(value: Value) -> float:
    """Return the number in a value, or 0 if it is missing or negative."""
    # Providers write 0 or -1 for what is not set.
    return max(0.0, value.number() or 0.0)


def is_set(value: Value) -> bool:
    """Return whether the value is a positive number, or is hidden and so may be one."""
    return value.is_hidden or amount_of(value) > 0


def state_ceiling(
    holder: Statement, key: str, values: list[Value], combine: Callable[[list[float]], float] = math.fsum
) -> None:
    """Combine the positive `values` into the setting `key`. By default, they are added up.

    Its origin is the value that is nearest to the result. One hidden value makes the setting unknown.
    """
    values = list(filter(is_set, values))
    if hidden := [value for value in values if value.is_hidden]:
        holder.entry("settings", key, "unknown", hidden[0].origin)
    elif values:
        amount = float(combine(list(map(amount_of, values))))
        nearest = min(values, key=lambda value: abs(amount_of(value) - amount))
        holder.entry("settings", key, int(amount) if amount.is_integer() else amount, nearest.origin)
