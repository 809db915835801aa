"""Finds the highest value to which a fix may raise a setting."""

from __future__ import annotations

import math
from collections.abc import Iterator
from typing import NamedTuple

from archlint.analysis.limits.stated_limits import Bound, limit_from_instance_memory
lazy from archlint.analysis.limits.figures import Subject
lazy from archlint.knowledge.technology import Limit
lazy from archlint.system.elements import Element


class Maximum(NamedTuple):
    """The highest value to advise for a limit, in its canonical unit.

    `is_hard`: a higher value is rejected, not just risky. `is_by_memory`: a larger instance allows more.
    """

    amount: float = math.inf
    is_hard: bool = False
    is_by_memory: bool = False


def maximum_of(subject: Subject, limit: Limit) -> Maximum:
    """Return the lowest of the hard limits, recommendations and safe maxima that bound a limit's setting."""
    return min(_maxima(subject, limit), key=lambda maximum: (maximum.amount, not maximum.is_hard), default=Maximum())


def bounds_on_same_measure(subject: Subject, limit: Limit, *owners: Element) -> list[Bound]:
    """Return the upper bounds that the subject's technology puts on the limit's measure, including its own."""
    bounds = subject.others.limits_on(subject.component, limit.measure or "", *owners)
    return [bound for bound in bounds if bound.limit.direction == "max" and bound.limit in subject.technology.limits]


def _maxima(subject: Subject, limit: Limit) -> Iterator[Maximum]:
    """Yield each cap on how far a fix may raise the limit's setting.

    Caps come from documented limits on the same measure, from fixed hard limits on the same key, and from the
    instance's memory or else the catalogue's safe maximum.
    """
    for bound in bounds_on_same_measure(subject, limit):
        if bound.limit.kind in ("hard", "recommended") and bound.limit.provenance == "source":
            yield Maximum(bound.amount, is_hard=bound.limit.kind == "hard")
    for other in subject.technology.limits:
        caps_key = other.kind == "hard" and other.key is not None and other.key == limit.key
        is_unconditional = not any(other.condition)
        if caps_key and is_unconditional and not other.movable:
            yield Maximum(other.amount, is_hard=True)
    by_memory = limit_from_instance_memory(subject, limit)
    if math.isfinite(by_memory):  # the provider's default is what the instance's memory supports
        yield Maximum(min(by_memory, limit.amount), is_by_memory=by_memory < limit.amount)
    elif limit.raising is not None:
        default_of_plan = limit.amount if limit.condition.tier else 0.0
        yield Maximum(max(limit.raising.up_to, default_of_plan))
