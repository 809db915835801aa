"""Manifest fields that several components of a design share, and the marks on assumed values."""

from __future__ import annotations

from typing import Any

from archlint.common.phrases import counted
from archlint.design.assumed import Assumed
from archlint.design.clouds import Product
from archlint.design.plan import Plan
from archlint.design.quantities import exact, exact_share, rounded_up, written, written_share
from archlint.design.workload import GROWTH_MONTHS
from archlint.knowledge.planning.latency import Latency

Fields = dict[str, Any]

SERVICE_TEAM, DATA_TEAM, EDGE_TEAM = 0, 1, 2
"""Positions in `team_names`."""
MEASURE = "a guess; measure it"
RAISED = "a quota that the provider raises on request"
MAX_PARTITION_BYTES = 20e6
"""Bytes that all records of one key may take: a fifth of what Cassandra advises."""


def mark_if_assumed(plan: Plan, value: Any, *keys: str) -> Any:
    """Return the value, marked as assumed if it depends on one of these requirement keys that isn't set."""
    assumption = next((candidate for key in keys for candidate in plan.load.assumptions if candidate.of == key), None)
    return value if assumption is None else Assumed(value, assumption.source)


def flows_of(plan: Plan) -> dict[str, float]:
    """Return the peak rate of each flow that has load: `write`, `read` and `search`."""
    # They are separate flows because they need different components.
    rates = {"write": plan.load.writes, "read": plan.load.reads, "search": plan.load.searches}
    return {name: rate for name, rate in rates.items() if rate > 0}


def access_of(flow: str) -> str:
    """Return the `access` of a flow's calls: `write` for the flow of writes, else `read`."""
    return "write" if flow == "write" else "read"


def peak_value(plan: Plan, rate: float, flow: str = "") -> Any:
    """Return a peak rate as a manifest value, marked as assumed if it rests on an assumption."""
    if flow == "read" and plan.load.cdn_served_reads:
        return Assumed(exact(rate, "rate"), "CDN misses, based on `cacheable`, `pages` and `max_age`")
    return mark_if_assumed(plan, exact(rate, "rate"), "reads", "searches")


def mean_value(plan: Plan, peak: float) -> Any:
    """Return the mean rate that belongs to a peak rate as a manifest value, marked if it is assumed."""
    share = plan.load.mean_share
    # A mean near the peak must not be rounded above it.
    text = exact(peak * share, "rate") if share > 0.99 else written(peak * share, "rate")
    return mark_if_assumed(plan, text, "mean", "reads")


def size_fields(plan: Plan, access: str, size: float | None = None, key: str = "record") -> Fields:
    """Return the `payload` and `response` of a call: a record goes one way, a key or a receipt the other."""
    record = mark_if_assumed(plan, exact(size or plan.load.record_size, "bytes"), key)
    small = Assumed("100B", "a key or an acknowledgement")
    return {"payload": record, "response": small} if access == "write" else {"payload": small, "response": record}


def growth_field(plan: Plan, size: float, key: str = "data") -> Fields:
    """Return the `growth` field, in bytes a month, for data of this size."""
    added = written(size * (plan.load.yearly_growth_factor - 1) / GROWTH_MONTHS, "bytes")
    return {"growth": mark_if_assumed(plan, f"{added}/month", "growth", key)}


def timeout_of(latency: Latency) -> float:
    """Return a timeout in seconds: twice the latency that one call in a million exceeds, and at least 50ms."""
    return max(0.05, rounded_up(2 * latency.at(1e-6), 1))


def team_names(plan: Plan) -> list[str]:
    return ["team-service", "team-data", "team-edge"][: plan.asked.teams or 1]


def owner(plan: Plan, team: int) -> str:
    """Return the name of a team such as `DATA_TEAM`. If there are fewer teams, the last one takes its work."""
    names = team_names(plan)
    return names[min(team, len(names) - 1)]


def even_key_fields(plan: Plan, name: str, max_share: float = 1.0) -> Fields:
    """Return the fields of a `partition_key` of which no value is hot: its name, cardinality and hottest share.

    `max_share` limits the share of one key for another reason than the rate of the store.
    """
    load = plan.load
    # Keep the busiest key below 100 operations per second, counting a large record as one for each kB.
    operations = load.peak * load.queries * load.sizing_factor * max(1.0, load.record_size / 1000)
    hottest = min(max_share, 1e-4, 100 / operations)
    count = max(1e6, 10 / hottest, load.data * load.yearly_growth_factor / MAX_PARTITION_BYTES)
    return {
        "name": name,
        "cardinality": Assumed(written(count, "amount"), "a guess; count them"),
        "hottest": Assumed(written_share(rounded_up(hottest, 1)), "assumes no hot key; measure it"),
    }


def partition_key_fields(plan: Plan, max_share: float = 1.0, split: int = 1) -> Fields:
    """Return the fields of the `partition_key` that places requests, with the busiest key if that is set."""
    load = plan.load
    fields = even_key_fields(plan, load.key, min(max_share, load.hot_key_share or 1.0))
    if load.hot_key_share:
        fields["hottest"] = exact_share(load.hot_key_share)
    if split > 1:
        fields["split"] = split
    return fields


def product_fields(product: Product, **settings: object) -> Fields:
    """Return the fields that tell checks and prices which product a component is: technology, billing, settings."""
    fields = {
        "technology": product.technology,
        "billing": product.billed_as and {"product": product.billed_as},
        "settings": dict(product.settings) | settings,
    }
    return {name: value for name, value in fields.items() if value}


def raised_limits(plan: Plan, technology: str | None, **used: tuple[float, str]) -> Fields:
    """Return a `limits` field that raises each quota of which the design uses more than 70%, or nothing.

    `used` gives the amount and its unit for the name of each limit.
    """
    source = RAISED if plan.cells == 1 else f"total for {counted(plan.cells, 'cell')}, each with its own quotas"
    limits: Fields = {}
    for name, (amount, unit) in used.items():
        limit = plan.offers.limit(technology, name)
        if limit is not None and amount > 0.7 * limit:
            new_limit = round(rounded_up(2 * amount, 2))
            limits[name] = Assumed(f"{new_limit}{unit}" if unit else new_limit, source)
    return {"limits": limits} if limits else {}
