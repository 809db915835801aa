"""Asks for the plan or size of a component, where a declared value fits only some of them."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from msgspec.structs import replace

from archlint.analysis.technology import may_have_limits, tier_in
from archlint.engine.questions.wording import question_at
from archlint.knowledge.questions import FieldQuestion
from archlint.plugin import Check, Trait, show
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.analysis.limits.comparison import Breach
lazy from archlint.engine.findings.results import Question
lazy from archlint.system.elements import Component, System

_KIND_OF_LEVEL = {"hard": "hard", "quota": "quota", "beyond": "recommended"}
_SYMBOLS = {"bytes": "B", "seconds": "s", "per_second": "/s", "bytes_per_second": "B/s", "fraction": "fraction"}


def questions_on_plans(system: System, analyses: Analyses, checks: Sequence[Check]) -> list[Question]:
    """Return a question for each component whose plan decides whether a value fits, the largest excess first.

    Leave out a question if none of the `checks` would use its answer.
    """
    return questions_on_breaches(breaches_of_some_plans(system.components.values(), analyses), checks)


def breaches_of_some_plans(components: Iterable[Component], analyses: Analyses) -> list[Breach]:
    limited = filter(may_have_limits, components)
    return [breach for component in limited for breach in _beyond_some_plan(component, analyses)]


def questions_on_breaches(breaches: Iterable[Breach], checks: Sequence[Check]) -> list[Question]:
    """Return a question for each component that has one of these breaches and no plan."""
    worst: dict[Component, Breach] = {}
    for breach in sorted(breaches, key=lambda breach: (-breach.exposure, -breach.measured.value)):
        holder = breach.subject.plan_holder
        if tier_in(holder, breach.subject.technology) is None:  # otherwise its plan is set, but not in the catalogue
            worst.setdefault(holder, breach)
    questions = (_question(component, breach, checks) for component, breach in worst.items())
    return [question for question in questions if question.codes]


def _beyond_some_plan(component: Component, analyses: Analyses) -> list[Breach]:
    """Return the values that only some plans allow at peak, or else in a surge."""
    comparison = analyses.measures.compare(component)
    if comparison is None:
        return []
    at_peak = comparison.beyond_some_plan
    if at_peak or not comparison.in_some_tier:
        return at_peak
    surge_factor = analyses.surges.highest(component).factor
    return list(comparison.beyond_some_plan_in_surge(surge_factor))


def _question(component: Component, breach: Breach, checks: Sequence[Check]) -> Question:
    """Return the question which pricing plan a component uses, given a limit that it exceeds on some plans."""
    technology = breach.subject.technology
    plans = technology.plans
    stake = _stake(breach)
    example = _usual_plan(breach)
    text = f"which {technology.name} {plans.key.replace('_', ' ')} does {{name}} use?"
    kind = f"plan {technology.slug}"
    where_to_find = "provider console or invoice"
    words = FieldQuestion(kind, text, where_to_find, example, stake, harm=3, when=4, who="provider")
    path = (*component.path, "settings", plans.key)
    codes = [check.code for check in checks if check.limit_kind == _KIND_OF_LEVEL[breach.level]]
    # Only the checks of partitions compare these limits in a surge.
    codes = codes or [check.code for check in checks if Trait.PARTITION_LOAD in check.traits]
    return replace(question_at(component.system, path, words, reach=2, codes=codes), at_stake=stake, in_short=stake)


def _usual_plan(breach: Breach) -> str:
    """Return the example answer: a plan that fits the value, or else the next one up from the exceeded plan."""
    if breach.larger_plan is not None:
        return str(breach.larger_plan.condition.tier)
    technology = breach.subject.technology
    names = technology.plans.names
    too_small = str(breach.bound.limit.condition.tier)
    if too_small in names[:-1]:
        return names[names.index(too_small) + 1]
    # Without a list of plans, take a tier that doesn't have this limit.
    limited = {limit.condition.tier for limit in technology.limits_named(breach.bound.limit.id)}
    tiers = (limit.condition.tier for limit in technology.limits if not names)
    return next((tier for tier in tiers if tier and tier not in limited), too_small)


def _stake(breach: Breach) -> str:
    """Return a sentence with the value, and the limit of the largest plan that is too small for it."""
    limit = breach.bound.limit
    unit = _SYMBOLS.get(limit.bounds.dimension, "") if limit.bounds else ""
    allowed = "lower (and unpublished)" if limit.is_set_by_account else show(breach.bound.usable, unit)
    needed = show(breach.measured.value, unit)
    limit_name = limit.id.replace("_", " ")
    name = breach.subject.component.label
    return f"'{name}' needs {needed}, but the {limit_name} limit on the {limit.condition.tier} plan is {allowed}."
