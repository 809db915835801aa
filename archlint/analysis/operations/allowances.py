"""Computes how long one incident may stop a flow."""

from __future__ import annotations

from msgspec import Struct

from archlint.analysis.availability.downtime import Budget
from archlint.common.time_units import THIRTY_DAYS
from archlint.system.elements import Flow


class Allowance(Struct, frozen=True):
    """The `allowed` seconds of downtime of a flow. `period` says in words over which time they count."""

    flow: Flow
    allowed: float
    period: str


def allowance_of(flow: Flow) -> Allowance | None:
    """Return the downtime that the flow's objective allows in its window, or None without an objective."""
    budget = Budget.of_flow(flow)
    if budget is None:
        return None
    # An SLO like `slo: 99.9%` has no window, so use 30 days.
    if budget.in_window is None:
        return Allowance(flow, (1 - budget.availability) * THIRTY_DAYS, "per 30 days")
    return Allowance(flow, budget.in_window, "per SLO window")
