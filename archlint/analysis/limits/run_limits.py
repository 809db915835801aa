"""Finds how long the platform of a function lets it run."""

from __future__ import annotations

import math
from typing import NamedTuple

from archlint.analysis.technology import may_have_limits
from archlint.system.elements import Component
lazy from archlint.analysis.limits.comparison import Measures


class RunLimit(NamedTuple):
    seconds: float
    is_stated: bool


def run_limit(component: Component, measures: Measures) -> RunLimit | None:
    """Return the longest run time that the platform allows: by a setting, `timeout` or default, or None."""
    if not may_have_limits(component):
        return None
    bounds = [bound for bound in measures.limits_on(component, "execution_time") if bound.limit.kind != "recommended"]
    limits = [RunLimit(bound.amount, bool(bound.said)) for bound in bounds]
    finite = (limit for limit in limits if limit.seconds < math.inf)
    # On a tie, prefer the declared limit, because users often set the platform's maximum.
    return min(finite, key=lambda limit: (limit.seconds, not limit.is_stated), default=None)
