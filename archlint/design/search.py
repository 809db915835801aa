"""Tries all designs that the requirements allow, from the cheapest on. Nothing is left to chance."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import cached_property

from msgspec import Struct

from archlint.analysis.formulas.pareto import front
from archlint.design.choices import Choice, choices, why_unfit
from archlint.design.plan import Plan, Planner
from archlint.design.quantities import money
from archlint.design.reasons import describe_edge_hits
from archlint.design.requirements import Requirements
from archlint.design.scoring import (
    DesignScore,
    Miss,
    Scorer,
    max_availability,
    misses_from_analysis,
    misses_without_analysis,
    staff_cost_remark,
    weight_of,
)
from archlint.design.workload import workload_of


class ScoredPlan(Struct, frozen=True):
    plan: Plan
    score: DesignScore


class Search:
    """The designs for one set of requirements."""

    def __init__(self, requirements: Requirements, scorer: Scorer) -> None:
        self.asked = requirements
        self.scorer = scorer
        self.offers = scorer.offers.of(requirements.provider)
        self.load = workload_of(requirements, self.offers)
        self._unfit_reasons = {choice: why_unfit(choice, self.load) for choice in choices(requirements, self.load)}
        self.unfit = {choice: reason for choice, reason in self._unfit_reasons.items() if reason}
        self._planner = Planner(requirements, self.load, self.offers)
        self.failed_checks: dict[Choice, str] = {}
        """The choices that failed a full check, each with the finding."""

    @cached_property
    def plans(self) -> list[Plan]:
        """Return the plans of all choices that can be built, cheapest first."""
        return sorted(self._make_plans(), key=lambda plan: plan.usd)

    def _make_plans(self) -> Iterator[Plan]:
        """Yield a plan for each choice that can be built.

        A plan that repeats an earlier one in other regions is skipped, unless its service has another size or only it
        meets the latency target.
        """
        first: dict[object, Plan] = {}
        for choice in (choice for choice, reason in self._unfit_reasons.items() if not reason):
            plan = self._planner.plan(choice)
            key = _structure(plan), choice.store.name, choice.reads, choice.broker, choice.keys
            twin = first.setdefault(key, plan)  # the first plan that differs only in its regions
            is_needed_for_latency = plan.p99 <= (self.asked.latency_p99 or 0) < twin.p99
            if twin is plan or twin.service != plan.service or is_needed_for_latency:
                yield plan

    def with_requirements(self, requirements: Requirements) -> Search:
        """Return a search for other requirements of the same system. Choices that failed a check stay rejected."""
        search = Search(requirements, self.scorer)
        search.failed_checks = self.failed_checks
        return search

    def miss(self, plan: Plan) -> Miss | None:
        """Return the first constraint that the plan misses, or None. The analyses run only if nothing else decides."""
        if plan.choice in self.failed_checks:
            return Miss("check", self.failed_checks[plan.choice])
        if miss := next(misses_without_analysis(plan), None):
            return miss
        if finding := self.scorer.key_finding(plan):
            return Miss("busiest_key", f"the busiest key overloads '{finding.part}' ({finding.code})")
        return next(misses_from_analysis(plan, self.scorer.score(plan)), None)

    def cheapest(self) -> ScoredPlan | None:
        """Return the cheapest plan that meets all requirements, with its score, or None."""
        best: ScoredPlan | None = None
        for plan in self.plans:
            # The cost of a plan before its analysis is a lower bound, so no later plan can be cheaper.
            if best is not None and plan.usd >= best.score.usd:
                break
            if not self.miss(plan) and (best is None or self.scorer.score(plan).usd < best.score.usd - 1e-6):
                best = ScoredPlan(plan, self.scorer.score(plan))
        return best

    def first(self, measure: Callable[[Plan], float]) -> Plan | None:
        """Return the plan with the lowest `measure` among those that meet all requirements, or None."""
        return next((plan for plan in sorted(self.plans, key=measure) if not self.miss(plan)), None)

    def alternatives(self, count: int) -> list[ScoredPlan]:
        """Return up to `count` valid designs that no other beats in cost, availability, latency and work at once.

        The cheapest of each store and number of regions comes before its variants.
        """
        valid: list[ScoredPlan] = []
        pareto_front: list[ScoredPlan] = []
        for plan in self.plans:
            # Plans come cheapest first, so stop once enough kinds of design are cheaper than all that remain.
            cheaper_kinds = {
                _store_and_region_count(scored.plan) for scored in pareto_front if scored.score.usd < plan.usd
            }
            if len(cheaper_kinds) >= count:
                break
            if not any(_beats(candidate, plan) for candidate in valid) and not self.miss(plan):
                valid.append(ScoredPlan(plan, self.scorer.score(plan)))
                pareto_front = list(front([*pareto_front, valid[-1]], lambda candidate: candidate.score.measures))
        pareto_front.sort(key=lambda candidate: candidate.score.measures)
        cheapest_by_kind: dict[tuple[str, int], ScoredPlan] = {}
        variants = []
        for candidate in pareto_front:
            kind = _store_and_region_count(candidate.plan)
            if kind in cheapest_by_kind:
                variants.append(candidate)
            else:
                cheapest_by_kind[kind] = candidate
        return [*cheapest_by_kind.values(), *variants][:count]

    def is_possible(self) -> bool:
        """Return whether any plan meets all requirements."""
        return any(not self.miss(plan) for plan in self._make_plans())

    def nearest(self, constraints: Sequence[str]) -> list[tuple[str, str]]:
        """Return, for each constraint, the design that comes closest and misses that one first, and how it misses.

        The closest design is the cheapest of those with the fewest misses. Both parts of a pair are texts.
        """
        by_constraint: dict[str, tuple[str, str]] = {}
        relevant = constraints or ["peak"]
        for plan in sorted(self.plans, key=lambda plan: len(list(misses_without_analysis(plan)))):
            miss = self.miss(plan)
            if miss and (miss.constraint in relevant or miss.constraint == "check"):
                description = ", ".join(option for _, option in plan.choice.named())
                by_constraint.setdefault(miss.constraint, (description, miss.reason))
        return list(by_constraint.values())

    def rejected(self, best: ScoredPlan) -> Iterator[tuple[str, str, str]]:
        """Yield the kind, the name and the reason for each option that the best design does not use.

        Each option is evaluated in the design most like `best`, preferring designs that could work.
        """
        chosen_parts = set(best.plan.choice.named())
        plans = {plan.choice: plan for plan in self.plans}
        choice_by_part: dict[tuple[str, str], Choice] = {}
        workable = {
            plan.choice
            for plan in self.plans
            if all(miss.constraint == "budget" for miss in misses_without_analysis(plan))
        }

        def preference(choice: Choice) -> tuple[bool, float, int, bool]:
            """Return a sort key that puts workable choices first, then those most like the best design."""
            return (
                choice not in workable,
                _distance(choice, chosen_parts, is_unfit=choice in self.unfit),
                -choice.split,  # only the widest split shows that none is enough
                choice.extra_standby != best.plan.choice.extra_standby,
            )

        for choice in sorted((*plans, *self.unfit), key=preference):
            for part in choice.named():
                choice_by_part.setdefault(part, choice)

        unused = choice_by_part.keys() - chosen_parts
        for kind, option in sorted(unused, key=lambda part: (_KINDS.index(part[0]), part[1])):
            choice = choice_by_part[kind, option]
            reason = self.unfit.get(choice) or self._why_not_chosen(plans[choice], best)
            if kind == "edge" and self.load.cacheable:
                reason += f"; it would have {describe_edge_hits(self.load)}"
            if kind != "store" and choice.store is not best.plan.choice.store:
                reason = f"with {choice.store.name}, {reason}"
            yield kind, option, reason

    def _why_not_chosen(self, plan: Plan, best: ScoredPlan) -> str:
        """Return why a plan lost to the best one: the constraint that it misses, or its higher cost."""
        if miss := next(misses_without_analysis(plan), None):
            return miss.reason
        if plan.usd > 1.5 * best.score.usd:
            return f"at least {money(plan.usd)}/month{staff_cost_remark(plan)}"
        if miss := self.miss(plan):
            return miss.reason
        extra_cost = self.scorer.score(plan).usd - best.score.usd
        return f"{money(extra_cost)}/month more" if extra_cost >= 1 else "costs about the same"


def _store_and_region_count(plan: Plan) -> tuple[str, int]:
    return plan.choice.store.technology, len(plan.layout.regions)


def _structure(plan: Plan) -> tuple[object, ...]:
    """Return the features that plans must share to be equally available: store, regions, zones and design flags."""
    choice = plan.choice
    flags = choice.streamed, choice.has_home_regions, choice.edge, choice.serverless, choice.extra_standby
    return *_store_and_region_count(plan), choice.store.failover, plan.layout.zones, *flags


def _beats(known: ScoredPlan, plan: Plan) -> bool:
    """Return whether a scored design is at least as good, in every measure, as an unscored plan could be."""
    if known.score.usd > plan.usd or known.score.weight > weight_of(plan):
        return False
    other = known.plan
    has_same_nodes = plan.choice.store.managed or plan.store.nodes == other.store.nodes
    # If writes go to the store, they decide the availability: a cache or another queue does not raise it.
    is_equally_available = (
        _structure(plan) == _structure(other) and has_same_nodes and plan.load.writes > 0 and not plan.load.streamed
    )
    best = DesignScore(
        plan.usd,
        known.score.availability if is_equally_available else max_availability(plan),
        plan.p99,
        weight_of(plan),
    )
    return all(
        known_value <= best_value for known_value, best_value in zip(known.score.measures, best.measures, strict=True)
    )


_KINDS = ("store", "regions", "zones", "homes", "code", "edge", "cache", "queue", "keys")


def _distance(choice: Choice, parts: set[tuple[str, str]], is_unfit: bool) -> float:
    """Return how much a choice differs from these parts, weighted by kind, with a penalty if it is unfit."""
    weights = {"store": 2.0, "regions": 3.0}
    distance = sum(weights.get(kind, 1.0) for kind, option in choice.named() if (kind, option) not in parts)
    return distance + 2.5 if is_unfit else distance
