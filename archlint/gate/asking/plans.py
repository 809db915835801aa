"""Asks for the plan or size of a component if a change raises a value beyond what some plans allow."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.engine.findings.fingerprint import route_steps
from archlint.engine.findings.places import route_of
from archlint.engine.questions.plans import breaches_of_some_plans, questions_on_breaches
from archlint.engine.running.worse import has_worsened
from archlint.gate.asking.touched import touched_elements
lazy from archlint.analysis.limits.comparison import Breach
lazy from archlint.engine.findings.results import Question
lazy from archlint.gate.diff.fields import ChangedField
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.gate.revision_pair import RevisionPair

_Demand = tuple[str, str, str, str]
"""A component's name, and the technology, ID and plan of its limit."""


def questions_on_outgrown_plans(
    pair: SystemPair, edits: Sequence[ChangedField], change: RevisionPair
) -> Iterator[tuple[Question, ChangedField]]:
    """Yield a question and the nearest edit for each plan that decides whether a new or grown value fits."""
    system = change.head.analyses.systems[pair.name]
    breaches = breaches_of_some_plans(system.components.values(), change.head.analyses)
    if not breaches:
        return
    before = _exposures_in_base(pair, change)
    raised = [breach for breach in breaches if _is_raised(breach, before)]
    touched = {route_steps(route_of(element)): edit for element, edit in touched_elements(edits, system).items()}
    for question in questions_on_breaches(raised, change.context.settings_of(system.document.name).checks):
        yield question, touched.get(route_steps(question.path)[:2], edits[0])


def _exposures_in_base(pair: SystemPair, change: RevisionPair) -> dict[_Demand, float]:
    analyses = change.documented_base.analyses
    system = analyses.systems.get(pair.base_name)
    exposures: dict[_Demand, float] = {}
    for breach in breaches_of_some_plans(system.components.values() if system else (), analyses):
        demand = _demand(breach, pair.renamed(breach.subject.component.name))
        exposures[demand] = max(_exposure(breach), exposures.get(demand, 0))
    return exposures


def _is_raised(breach: Breach, before: dict[_Demand, float]) -> bool:
    """Return whether the value outgrows another plan, or exceeds the same one by more than it did."""
    name, technology, limit, plan = _demand(breach, breach.subject.component.name)
    plans = breach.subject.technology.plans.names
    # A value that was too large even for a larger plan has shrunk.
    larger_plans = plans[plans.index(plan) + 1 :] if plan in plans else ()
    if any((name, technology, limit, larger) in before for larger in larger_plans):
        return False
    exposure = before.get((name, technology, limit, plan))
    return exposure is None or has_worsened(_exposure(breach), exposure)


def _exposure(breach: Breach) -> float:
    """Return how much of its limit a value uses, or the value itself if the limit is unpublished."""
    return breach.measured.value if breach.bound.limit.is_set_by_account else breach.exposure


def _demand(breach: Breach, name: str) -> _Demand:
    limit = breach.bound.limit
    return name, breach.subject.technology.slug, limit.id, str(limit.condition.tier)
