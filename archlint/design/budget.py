"""Estimates the costs that a design's price leaves out, and whether its budget has room for them."""

from __future__ import annotations

from archlint.common.time_units import MONTH
from archlint.design.plan import Plan
from archlint.design.quantities import money

LOG_LINE = 500
"""Bytes that are assumed to be logged for each request."""
_LOGS = {"aws": "CloudWatch logs in", "gcp": "Cloud Logging in", "azure": "Log Analytics and Application Insights in"}
_NAT = "nat-gateway"


def budget_obligation(plan: Plan, cost: float, is_priced: bool) -> str | None:
    """Return what must still be shown before the budget counts as met, or None if it is met or there is none.

    `cost` is in USD a month. `is_priced` says that every part of the design has a price.
    """
    if plan.asked.budget is None:
        return None
    extras = {"internet egress": egress_cost(plan), "NAT gateways": _nat_cost(plan), "logs": _log_cost(plan)}
    total = cost + sum(extras.values())
    rest = plan.asked.budget - total
    if rest < 0:
        parts = ", ".join(f"{name} ({money(usd)})" for name, usd in extras.items() if usd >= 1)
        return f"the excluded costs fit, because {parts or 'they'} may raise the total to {money(total)}"
    unknown = [f"the fees for '{external.name}'" for external in plan.asked.externals]
    if not is_priced:
        unknown.append("the unpriced components")
    return f"{' and '.join(unknown)} fit in the remaining {money(rest)}" if unknown else None


def egress_cost(plan: Plan) -> float:
    """Return the most USD a month for sending the responses, if the users are on the internet."""
    load = plan.load
    direct_reads = 0.0 if plan.choice.edge else load.reads  # the CDN's traffic is priced separately
    sent = load.searches + direct_reads + load.writes * load.fan_out
    return plan.offers.bill(None, "to-internet", sent * load.mean_share * load.record_size * MONTH)


def _nat_cost(plan: Plan) -> float:
    """Return USD a month for a NAT gateway in each zone and its traffic to externals. Functions need none."""
    if plan.choice.serverless:
        return 0.0
    load = plan.load
    sent = len(plan.asked.externals) * load.external_call_rate * load.mean_share * load.record_size * MONTH
    gateway = plan.offers.price(_NAT, "component") + plan.offers.price(_NAT, "other")
    regions = len(plan.layout.regions)
    gateways = regions if plan.offers.provider == "gcp" else regions * plan.layout.zones  # Cloud NAT is regional
    return gateways * gateway + plan.offers.bill(_NAT, "data", sent)


def _log_cost(plan: Plan) -> float:
    """Return USD a month for ingesting logs, which is the part of monitoring that grows with the load."""
    logged = plan.load.peak * plan.load.mean_share * LOG_LINE * MONTH
    return plan.offers.item(_LOGS[plan.offers.provider]).of_volume(logged)
