"""What a component costs, declared in the custom `x-cost` block."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from archlint.plugin import (
    WARNING,
    Analyses,
    Evidence,
    Extension,
    Finding,
    Options,
    Service,
    Unknown,
    check,
    need,
    quantity,
    show,
)

api_version = "1.5"

COST = Extension(
    "x-cost",
    {
        "type": "object",
        "additionalProperties": False,
        "required": ["centre"],
        "properties": {
            "centre": {"type": "string", "pattern": "^CC[0-9]+$"},
            "monthly": {"type": "string", "pattern": "^[0-9.]+k? USD/month$"},
        },
    },
)


@dataclass(frozen=True, slots=True)
class CostOptions(Options):
    """`highest`: the maximum cost per million requests, in USD."""

    highest: float = 50.0


@check("EXM001", "requests-cost-too-much", severity=WARNING, needs=("load.mean",), options=CostOptions)
def requests_cost_too_much(service: Service, analyses: Analyses, options: CostOptions) -> Iterator[Finding]:
    """A service exceeds the cost limit per million requests.

    What it finds: services whose `x-cost.monthly`, divided by their requests per month (30.4375 days at `load.mean`),
    exceeds the `highest` option. The default is 50 USD per million requests.

    Why it matters: overprovisioned capacity costs money even while it is idle.

    At 3 AM: nothing to do. This check is for next quarter's planning.

    How to fix: enable autoscaling, or switch to per-request pricing.

    When it is wrong: the service keeps data warm for others, so its own request count doesn't reflect its value.

    Sources: arithmetic.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          reports: {load: {mean: 1/s}, x-cost: {centre: CC7, monthly: 300 USD/month}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          reports: {load: {mean: 10/s}, x-cost: {centre: CC7, monthly: 300 USD/month}}
    """
    block = COST.of(service)
    if block is None or "monthly" not in block:
        raise Unknown("x-cost.monthly")
    monthly = quantity(block["monthly"])
    mean = need(service, "load.mean")
    if not mean:
        return
    price = monthly / (mean * quantity("30.4375d") / 1e6)
    if price <= options.highest:
        return
    yield Finding(
        at=service,
        field="x-cost.monthly",
        summary=f"'{service.name}' costs too much per request",
        message=(
            f"'{service.name}' costs {price:,.0f} USD per million requests, but the limit is {options.highest:,.0f} USD"
        ),
        exposure=price / options.highest,
        evidence=(
            Evidence("cost", monthly, "USD/month"),
            Evidence("mean load", mean, "/s"),
            Evidence("price", price, "USD"),
        ),
        formula=f"monthly / (mean x 30.4375 d / 1M) <= {show(options.highest)}",
        remedy="Enable autoscaling, or switch to per-request pricing.",
    )
