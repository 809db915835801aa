"""Decides whether a flow misses its availability SLO. `check` and `slo` both give this verdict."""

from __future__ import annotations

from typing import Literal

from archlint.analysis.availability.budget_owners import BudgetOwners, over, spent
from archlint.analysis.availability.downtime import Budget
from archlint.analysis.availability.flow_availability import FlowAvailability
from archlint.analysis.formulas.thresholds import exceeds

SURELY_MISSED = 1.5
"""A multiple of the error budget. Below it, published SLAs alone do not show that a flow misses its SLO.

An SLA says what a provider pays for, not what it delivers: on most days it delivers more.
"""
NARROWLY_MISSED = 1.25
"""A multiple of the error budget. Below it, default failure rates show no miss.

Their sources differ by a factor of 3.
"""
FAR_MISSED = 5.0
"""A multiple of the error budget. Below it, a miss that depends on published SLAs is only information.

Imported files have no measurements, so they get a question instead.
"""

type Estimate = Literal["published SLAs", "default failure rates"]


def availability_range(solved: FlowAvailability) -> tuple[float, float]:
    """Return the lowest and highest availability. Unknown parts range from their worst case to perfect."""
    unknowns_perfect = solved.at("usual")
    if not solved.missing:
        return unknowns_perfect.low, unknowns_perfect.high
    unknowns_at_worst = solved.at("doubtful")
    return unknowns_at_worst.low, unknowns_perfect.high


def bounded_range(solved: FlowAvailability) -> tuple[float, float]:
    """Return the range of availability. A flow that was cut short loses at most the sum of what its parts lose."""
    low, high = availability_range(solved)
    return (min(high, max(low, 1.0 - solved.lost_at_most)), high) if solved.is_cut else (low, high)


def is_met(expected: tuple[float, float], objective: float) -> bool | None:
    """Return whether a range of availability meets the SLO, or None if the SLO lies inside it."""
    lowest, highest = expected
    error_budget = 1 - objective
    if not exceeds(1 - lowest, error_budget):
        return True
    return False if exceeds(1 - highest, error_budget) else None


def is_certain_miss(flow: FlowAvailability, budget: Budget, owners: BudgetOwners) -> bool:
    """Return whether the flow misses its SLO even in the best case, where parts with default rates never fail."""
    return over(flow.at("high", owners.with_default_rates(flow)).high, budget)


def estimate_behind_miss(flow: FlowAvailability, budget: Budget, owners: BudgetOwners) -> Estimate | None:
    """Return the estimates that alone put the flow below its SLO, or None if the miss stands without them."""
    if owners.single_failures_explain(flow.flow):
        return None
    # The limits are multiples of the error budget: the larger the miss, the less an estimate can explain it.
    if depends_on_published_slas(flow, budget, owners, multiple=SURELY_MISSED):
        return "published SLAs"
    slas_may_explain = depends_on_published_slas(flow, budget, owners, multiple=FAR_MISSED)
    if slas_may_explain and not is_certain_miss(flow, budget, owners):
        return "published SLAs"
    budgets_spent = spent(1.0 - flow.at("usual").high, budget)
    if budgets_spent >= NARROWLY_MISSED:
        return None
    without_default_failures = flow.at("usual", perfect=owners.with_default_rates(flow))
    still_misses = over(without_default_failures.high, budget)
    return None if still_misses else "default failure rates"


def depends_on_published_slas(flow: FlowAvailability, budget: Budget, owners: BudgetOwners, multiple: float) -> bool:
    """Return whether the flow would meet its SLO if managed services did better than their SLAs.

    Return False if the flow loses `multiple` times its error budget or more.
    """
    if spent(1.0 - flow.at("usual").high, budget) >= multiple:
        return False
    parts_with_slas = owners.with_published_slas(flow)
    return bool(parts_with_slas) and not over(flow.at("usual", parts_with_slas).high, budget)
