"""Tries all designs that the requirements allow, from the cheapest on. Nothing is left to chance."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import cached_property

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
from archlint.records import dataclass


@dataclass(frozen=True, slots=True)
class ScoredPlan:
    """A plan with its analysed figures."""

    plan: Plan
    figures: DesignScore


class Search:
    """The designs for one set of requirements."""

    def __init__(self, requirements: Requirements, scorer: Scorer) -> None:
        self.asked = requirements
        self.scorer = scorer
        self.offers = scorer.offers.of(requirements.provider)
        self.load = workload_of(requirements, self.offers)
        self._choices = {choice: why_unfit(choice, self.load) for choice in choices(requirements, self.load)}
        self.unfit = {choice: reason for choice, reason in self._choices.items() if reason}
        self._planner = Planner(requirements, self.load, self.offers)
        self.refused: dict[Choice, str] = {}
        """By what a full check found wrong."""

    @cached_property
    def plans(self) -> list[Plan]:
        """Return the plans of all choices that can be built, cheapest first."""
        return sorted(self._make_plans(), key=lambda plan: plan.usd)

    def _make_plans(self) -> Iterator[Plan]:
        """Yield a plan for each choice that can be built.

        The same choice in other regions is yielded only if its first regions are too far apart.
        """
        first: dict[object, Plan] = {}
        for choice in (choice for choice, reason in self._choices.items() if not reason):
            plan = self._planner.plan(choice)
            twin = first.setdefault(
                (_structure(plan), choice.store.name, choice.reads, choice.broker, choice.keys), plan
            )
            if twin is plan or twin.service != plan.service or plan.p99 <= (self.asked.latency_p99 or 0) < twin.p99:
                yield plan

    def again(self, requirements: Requirements) -> Search:
        """Return a search for other requirements of the same system. Choices that the check refused stay refused."""
        search = Search(requirements, self.scorer)
        search.refused = self.refused
        return search

    def miss(self, plan: Plan) -> Miss | None:
        """Return the first constraint that the plan misses, or None. The analyses run only if nothing else decides."""
        if plan.choice in self.refused:
            return Miss("check", self.refused[plan.choice])
        if miss := next(misses_without_analysis(plan), None):
            return miss
        if finding := self.scorer.key_finding(plan):
            return Miss("busiest_key", f"the busiest key overloads '{finding.part}' ({finding.code})")
        return next(misses_from_analysis(plan, self.scorer.figures(plan)), None)

    def cheapest(self) -> ScoredPlan | None:
        """Return the cheapest plan that meets all requirements, with its figures, or None."""
        best: ScoredPlan | None = None
        for plan in self.plans:
            # The cost of a plan before its analysis is a lower bound, so no later plan can be cheaper.
            if best is not None and plan.usd >= best.figures.usd:
                break
            if not self.miss(plan) and (best is None or self.scorer.figures(plan).usd < best.figures.usd - 1e-6):
                best = ScoredPlan(plan, self.scorer.figures(plan))
        return best

    def first(self, figure: Callable[[Plan], float]) -> Plan | None:
        """Return the plan with the lowest `figure` among those that meet all requirements, or None."""
        return next((plan for plan in sorted(self.plans, key=figure) if not self.miss(plan)), None)

    def alternatives(self, count: int) -> list[ScoredPlan]:
        """Return up to `count` valid designs that no other beats in cost, availability, latency and work at once.

        The cheapest of each store and number of regions comes before its variants.
        """
        valid: list[ScoredPlan] = []
        best: list[ScoredPlan] = []
        for plan in self.plans:
            if (
                len({_store_and_region_count(candidate.plan) for candidate in best if candidate.figures.usd < plan.usd})
                >= count
            ):
                break
            if not any(_beats(candidate, plan) for candidate in valid) and not self.miss(plan):
                valid.append(ScoredPlan(plan, self.scorer.figures(plan)))
                best = list(front([*best, valid[-1]], lambda candidate: candidate.figures.measures))
        best.sort(key=lambda candidate: candidate.figures.measures)
        kinds = [_store_and_region_count(candidate.plan) for candidate in best]
        return [best[index] for index in sorted(range(len(best)), key=lambda index: kinds[index] in kinds[:index])][
            :count
        ]

    def is_possible(self) -> bool:
        """Return whether any plan meets all requirements."""
        return any(not self.miss(plan) for plan in self._make_plans())

    def nearest(self, constraints: Sequence[str]) -> list[tuple[str, str]]:
        """Return, for each constraint, the design that comes closest and misses that one first, and how it misses.

        The closest design is the cheapest of those with the fewest misses. Both parts of a pair are texts.
        """
        by_constraint: dict[str, tuple[str, str]] = {}
        for plan in sorted(self.plans, key=lambda plan: len(list(misses_without_analysis(plan)))):
            if (miss := self.miss(plan)) and miss.constraint in (*(constraints or ["peak"]), "check"):
                by_constraint.setdefault(
                    miss.constraint, (", ".join(option for _, option in plan.choice.named()), miss.said)
                )
        return list(by_constraint.values())

    def rejected(self, best: ScoredPlan) -> Iterator[tuple[str, str, str]]:
        """Yield the kind, the name and the reason for each option that the best design does not use.

        An option is judged in a design that could work, if there is one, and of these in the one most like `best`.
        """
        chosen_parts = set(best.plan.choice.named())
        plans = {plan.choice: plan for plan in self.plans}
        choice_by_part: dict[tuple[str, str], Choice] = {}
        workable = {
            plan.choice
            for plan in self.plans
            if all(miss.constraint == "budget" for miss in misses_without_analysis(plan))
        }
        for choice in sorted(
            (*plans, *self.unfit),
            key=lambda choice: (
                choice not in workable,
                _distance(choice, chosen_parts, choice in self.unfit),
                -choice.split,  # only the widest split shows that none is enough
                choice.extra_standby != best.plan.choice.extra_standby,
            ),
        ):
            for part in choice.named():
                choice_by_part.setdefault(part, choice)
        for part in sorted(choice_by_part.keys() - chosen_parts, key=lambda part: (_KINDS.index(part[0]), part[1])):
            choice = choice_by_part[part]
            reason = self.unfit.get(choice) or self._why_not_chosen(plans[choice], best)
            if part[0] == "edge":
                reason += f"; it would have {describe_edge_hits(self.load)}" * bool(self.load.cacheable)
            has_other_store = part[0] != "store" and choice.store is not best.plan.choice.store
            yield *part, f"with {choice.store.name}, {reason}" if has_other_store else reason

    def _why_not_chosen(self, plan: Plan, best: ScoredPlan) -> str:
        """Return why a plan lost to the best one: the constraint that it misses, or its higher cost."""
        if miss := next(misses_without_analysis(plan), None):
            return miss.said
        if plan.usd > 1.5 * best.figures.usd:
            return f"at least {money(plan.usd)}/month{staff_cost_remark(plan)}"
        if miss := self.miss(plan):
            return miss.said
        extra_cost = self.scorer.figures(plan).usd - best.figures.usd
        return f"{money(extra_cost)}/month more" if extra_cost >= 1 else "costs about the same"


def _store_and_region_count(plan: Plan) -> tuple[str, int]:
    return plan.choice.store.technology, len(plan.layout.regions)


def _structure(plan: Plan) -> tuple[object, ...]:
    """Return the features that plans must share to be equally available: store, regions, zones and design flags."""
    choice = plan.choice
    flags = choice.streamed, choice.homed, choice.edge, choice.serverless, choice.extra_standby
    return *_store_and_region_count(plan), choice.store.failover, plan.layout.zones, *flags


def _beats(known: ScoredPlan, plan: Plan) -> bool:
    """Return whether a known design is as good in every figure as the best that the analyses could say of a plan."""
    if known.figures.usd > plan.usd or known.figures.weight > weight_of(plan):
        return False
    other = known.plan
    has_same_nodes = plan.choice.store.managed or plan.store.nodes == other.store.nodes
    # If writes go to the store, they decide the availability: a cache or another queue does not raise it.
    is_equally_available = (
        _structure(plan) == _structure(other) and has_same_nodes and plan.load.writes > 0 and not plan.load.streamed
    )
    best = DesignScore(
        plan.usd,
        known.figures.availability if is_equally_available else max_availability(plan),
        plan.p99,
        weight_of(plan),
    )
    return all(
        known_figure <= best_figure
        for known_figure, best_figure in zip(known.figures.measures, best.measures, strict=True)
    )


_KINDS = ("store", "regions", "zones", "homes", "code", "edge", "cache", "queue", "keys")


def _distance(choice: Choice, parts: set[tuple[str, str]], is_unfit: bool) -> float:
    """Return how much a choice differs from these parts, weighted by kind, with a penalty if it is unfit."""
    weights = {"store": 2.0, "regions": 3.0}
    return sum(weights.get(part[0], 1.0) for part in choice.named() if part not in parts) + 2.5 * is_unfit
