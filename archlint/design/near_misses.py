"""Finds cheaper designs that miss a requirement only narrowly, and only by a value that nobody has measured."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.availability.domains import Domain
from archlint.common.time_units import YEAR
from archlint.design.quantities import exact, rounded_duration, written
from archlint.design.scoring import Miss, misses_from_analysis, misses_without_analysis
from archlint.design.search import ScoredPlan, Search
from archlint.design.workload import objective_of

MAX_MISS_RATIO = 1.5
"""A multiple of the allowed downtime or latency. Published failure rates and latencies differ by more than this."""
MAX_COST_SHARE = 0.95
"""The most that such a design may cost, as a share of the design that meets all requirements."""


def near_misses(search: Search, cost: float) -> Iterator[tuple[ScoredPlan, list[Miss]]]:
    """Yield the clearly cheaper plans that miss requirements only narrowly, cheapest first, with their misses.

    `cost` is the USD a month of the chosen design, or infinite if there is none.
    """
    for plan in search.plans:
        if plan.usd > MAX_COST_SHARE * cost:
            return
        misses = list(misses_without_analysis(plan))
        if plan.choice in search.failed_checks or not _are_narrow(misses):
            continue
        score = search.scorer.score(plan)
        misses += misses_from_analysis(plan, score)
        is_near = misses and _are_narrow(misses) and score.usd <= MAX_COST_SHARE * cost
        if is_near and search.scorer.key_finding(plan) is None:
            yield ScoredPlan(plan, score), list({miss.constraint: miss for miss in misses}.values())


def _are_narrow(misses: list[Miss]) -> bool:
    """Return whether all misses depend on assumed values that are only slightly over their limits."""
    return all(miss.assumed_ratio <= MAX_MISS_RATIO for miss in misses)


def what_to_measure(search: Search, candidate: ScoredPlan, miss: Miss) -> str:
    """Describe the assumption behind a miss, and the value that would meet the requirement."""
    plan = candidate.plan
    if miss.constraint == "objective":
        return _downtime_to_measure(search, candidate)
    limit = exact(getattr(plan.asked, miss.constraint), "duration")
    if miss.constraint == "rto":
        return (
            f"{plan.layout.outage_scope} recovery time (assumed {rounded_duration(plan.rto)}, but {limit} would pass)"
        )
    return (
        f"p99 request latency with {plan.choice.store.name} "
        f"(assumed {rounded_duration(plan.p99)}, but {limit} would pass)"
    )


def _downtime_to_measure(search: Search, candidate: ScoredPlan) -> str:
    """Return a text with the assumed yearly downtime, and the downtime that would meet the objective.

    It is about the part that causes most downtime, if that alone can close the gap, else about the whole system.
    """
    analyses = search.scorer.analyses(candidate.plan)
    flows = (analyses.availability.of(flow) for system in analyses.systems.values() for flow in system.flows.values())
    worst = min(flows, key=lambda flow: flow.at("usual").low)
    excess = ((objective_of(search.asked) or 0) - candidate.score.availability) * YEAR
    name = "the whole system"
    assumed = (1 - candidate.score.availability) * YEAR
    for part in worst.contributions(1):
        if part.downtime > excess:
            name = part.part.quoted_label if isinstance(part.part, Domain) else f"'{part.label}'"
            assumed = part.downtime
    enough = written(assumed - excess, "duration")
    return f"the yearly downtime of {name} (assumed {written(assumed, 'duration')}, but {enough} would pass)"
