"""Compares the monthly cost of the system with its budget."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.plugin import (
    WARNING,
    Evidence,
    Finding,
    Iterator,
    Related,
    System,
    Trait,
    Unknown,
    check,
    either,
    need,
    show,
)

MAX_RELATED = 3
"""The number of further components that a finding lists as related places."""
MAX_ASSUMED = 2


@check(
    "DEC004",
    "cost-over-budget",
    severity=WARNING,
    needs=("budget",),
    harm=1,
    when=2,
    traits=(Trait.SHARED_BUDGET,),
    purpose="To stay within the budget",
)
def cost_over_budget(system: System, analyses: Analyses) -> Iterator[Finding]:
    """The system costs more than its budget.

    What it finds: a total monthly cost above `system.budget`, which is a warning. Each component's cost comes from your
    bill (`cost`) if set, and otherwise from list prices for instance hours, storage, requests, and cross-region and
    cross-zone transfer.

    Undeclared usage and components with no price are excluded, so the real cost can be higher. Autoscaled services are
    priced at their average instance count, or at the minimum if the average is unknown. A publish with no rate or share
    counts as one message per request.

    Why it matters: you don't see the bill for a month, and you keep overspending every month until the design changes.

    At 3 AM: Nobody is paged.

    How to fix: run `archlint cost`, and start with the most expensive component. Use smaller instances, fewer replicas
    or shorter retention. Get a committed-use discount, and declare the discounted price. Or raise the budget.

    When it is wrong: if you pay less than list price, set `cost` to the billed amount. Or put your own prices in a
    file, and point the `prices` configuration setting at it.

    Sources: the providers' price lists, recorded with their dates in `archlint/knowledge/planning/prices.yaml`.

    Risky:
        archlint: 1
        system: {name: shop, budget: 500 USD/month}
        services:
          web: {replicas: 6, settings: {instance_type: m8g.xlarge}}

    Safe:
        archlint: 1
        system: {name: shop, budget: 800 USD/month}
        services:
          web: {replicas: 6, settings: {instance_type: m8g.xlarge}}
    """
    budget = float(need(system, "budget"))
    cost = analyses.costs.of(system)
    if not exceeds(cost.least, budget):
        if cost.missing:
            raise Unknown(*cost.missing)
        if cost.assumed_loads:  # an assumed load never proves that the budget suffices
            raise Unknown("services.*.publishes.share")
        return
    charged_parts = [part for part in cost.components if part.charges]
    most_expensive, largest_item = "transfer", "data transfer"
    if charged_parts:
        label = charged_parts[0].component.label
        amount = show(charged_parts[0].least, "USD/month")
        most_expensive = f"{label}, {amount}"
        largest_item = f"'{label}' at {amount}"
    yield Finding(
        at=system,
        field="budget",
        summary=f"{show(cost.least, 'USD/month')} exceeds the {show(budget, 'USD/month')} budget",
        message=(
            f"'{system.name}' costs {'at least ' if cost.missing else ''}{show(cost.least, 'USD/month')}, but its "
            f"budget is {show(budget, 'USD/month')}. The largest item is {largest_item}"
        ),
        exposure=cost.least / budget if budget else None,
        evidence=(
            Evidence("cost", cost.least, "USD/month"),
            Evidence("budget", budget, "USD/month"),
            Evidence("most expensive", most_expensive),
        ),
        formula="compute + storage + requests + data transfer for all components, at list prices",
        also_assumes=cost.assumed[:MAX_ASSUMED],
        remedy=either("Reduce the largest item listed by `archlint cost`", "Raise `budget`"),
        related=tuple(
            Related(part.component, f"costs {show(part.least, 'USD/month')}")
            for part in charged_parts[1 : MAX_RELATED + 1]
        ),
    )
