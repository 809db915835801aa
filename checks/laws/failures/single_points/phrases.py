"""Phrases and evidence shared by all findings about a lost instance or failure domain."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.analysis.availability.cuts import Hit, SinglePoint
from archlint.analysis.availability.domains import Domain
from archlint.analysis.memo import once
from archlint.analysis.requests.paths import with_callers
from archlint.analysis.requests.slo_scope import SloScope
from archlint.common import phrases
from archlint.plugin import Component, Datastore, Evidence, Flow, Related, System, Trait, show
from archlint.system.naming import name_flows
lazy from archlint.system.elements import Dependency

NAMED = 4
"""How many flows and components a message names. The rest are counted."""

FORMULA = (
    "expected downtime = failures per year x recovery time; exposure = the larger of "
    "expected downtime / yearly error budget and recovery time / error budget per SLO window"
)

SMALL_BUDGET_SHARE = 0.1
"""The share of an error budget below which a comparison with the budget reads like a reason to do nothing."""


def names_of_lost(point: SinglePoint, *further: Component) -> str:
    """Return the labels of the lost components and of `further` components, joined for a message."""
    lost = [*point.components, *further]
    if len(lost) > NAMED:
        # Datastores take the longest to recover, so they are named and the others counted.
        lost.sort(key=lambda component: (component is not point.place, not isinstance(component, Datastore)))
    return phrases.listed_names([component.label for component in lost], most=NAMED)


def names_of_hits(point: SinglePoint) -> str:
    """Return the names of the affected flows. A flow of all requests to an entry is named after that entry."""
    return phrases.listed([_name_of_hit(hit, point) for hit in point.hits], most=NAMED)


def _name_of_hit(hit: Hit, point: SinglePoint) -> str:
    """Return the name of the stopped flow, or the label of its entry if the flow is the whole entry."""
    if hit.flow is None or _is_whole_entry(hit):
        return hit.entry.label
    return hit.flow.name if hit.flow.system is point.place.system else hit.flow.label


def _is_whole_entry(hit: Hit) -> bool:
    """Return whether the affected traffic is all requests to an entry, as in a drafted `use-checkout` flow."""
    return hit.flow is None or hit.flow.name in (hit.entry.name, f"use-{hit.entry.name}")


def _quoted_hits(hits: Sequence[Hit], point: SinglePoint) -> str:
    return phrases.listed_names([_name_of_hit(hit, point) for hit in hits], most=NAMED)


def name_hits(point: SinglePoint) -> str:
    """Return the affected flows, such as "the 'buy' flow".

    If one of them stands for all requests to a component, return only the quoted names, such as "'buy' and 'api'".
    """
    return _name_some_hits(point.hits, point)


def _name_some_hits(hits: Sequence[Hit], point: SinglePoint) -> str:
    if any(map(_is_whole_entry, hits)):
        return _quoted_hits(hits, point)
    return name_flows([_name_of_hit(hit, point) for hit in hits], NAMED)


def _effect_on_flows(point: SinglePoint) -> str:
    """Return which flows the loss takes down, and which it only may."""
    uncertain = _hits_through_inferred_calls(point)
    if not uncertain:
        return f"takes down {name_hits(point)}"
    certain = [hit for hit in point.hits if hit not in uncertain]
    if not certain:
        return f"may take down {name_hits(point)}"
    return f"takes down {_name_some_hits(certain, point)} (and possibly {_quoted_hits(uncertain, point)})"


def _hits_through_inferred_calls(point: SinglePoint) -> list[Hit]:
    """Return the hits whose entry needs the lost components only through a call that may not exist."""
    if not point.place.system.inferred_links:
        return []
    reached = with_callers(point.components, lambda edge: edge.fails_requests)
    confirmed = with_callers(point.components, _is_known_to_be_needed)
    return [
        hit
        for hit in point.hits
        if hit.entry in reached and confirmed.keys().isdisjoint((hit.entry, *(hit.flow.through if hit.flow else ())))
    ]


def _is_known_to_be_needed(edge: Dependency) -> bool:
    origin = edge.source.system.inferred_links.get(edge.item.path)
    return edge.fails_requests and not (origin and origin.may_not_exist)


def effect_of(point: SinglePoint) -> str:
    """Return what the loss does, such as "takes down the 'buy' flow" or "takes 'api' offline"."""
    names = name_hits(point)
    if not all(map(_is_whole_entry, point.hits)):
        return _effect_on_flows(point)

    # No named flow is affected, only entry components. Those are either lost themselves or depend on what is.
    lost = set(point.components)
    hits_at_other_entries = [hit for hit in point.hits if hit.entry not in lost]
    if not hits_at_other_entries:
        return f"takes {names} offline"
    if len(point.components) > 1 or point.bystanders:
        return f"breaks requests to {names}"
    if len(hits_at_other_entries) < len(point.hits):
        others = _quoted_hits(hits_at_other_entries, point)
        return f"takes {names_of_lost(point)} offline and breaks requests to {others} that depend on it"
    return f"breaks requests to {names} that depend on {names_of_lost(point)}"


def traits_of_reach(point: SinglePoint) -> tuple[Trait, ...]:
    """Return `STOPS_ALL` if the loss takes down every flow that has an SLO.

    If no flow has an SLO, losing a whole failure domain is assumed to take down everything.
    """
    slo_flows = _flows_with_objective(point.place.system)
    if slo_flows:
        stopped = {hit.flow for hit in point.hits}
        stops_all = slo_flows <= stopped
    else:
        stops_all = isinstance(point.element, Domain)
    return (Trait.STOPS_ALL,) if stops_all else ()


@once
def _flows_with_objective(system: System) -> frozenset[Flow]:
    return frozenset(flow for flow in system.flows.values() if SloScope.objective(flow) is not None)


def words_of_spending(point: SinglePoint) -> str:
    """Return a message ending that compares the downtime (per failure or per year) with the error budget, or ""."""
    failure = point.failure
    share = point.worst.share
    budget = point.worst.budget
    if failure is None or budget is None or point.draft:
        return ""
    objective = show(budget.availability, "fraction")
    spent = budget.spent_in_year(failure, share)
    if budget.in_window is not None and budget.spent_at_once(failure, share) > spent:
        cost = show(failure.recovery * share, "s")
        allowed = show(budget.in_window, "s")
        return f". That costs {cost} of downtime, and the {objective} target allows {allowed} per SLO window"
    if spent < SMALL_BUDGET_SHARE:
        recovery = show(failure.recovery, "s")
        if all(map(_is_whole_entry, point.hits)):
            return f". The outage lasts about {recovery}"
        return f" for about {recovery}"
    expected = f". Expected downtime is {show(failure.downtime * share, 's')} per year"
    if spent < 1:
        return f"{expected}, or {spent:.0%} of the error budget (SLO {objective})"
    return f"{expected}, but the {objective} SLO allows only {show(budget.in_year, 's')}"


def evidence_of(point: SinglePoint) -> tuple[Evidence, ...]:
    """Return the evidence rows of a single point: its flows, failure rate, downtime and error budget."""
    rows = [Evidence("entries" if point.draft else "flows", names_of_hits(point))]
    failure = point.failure
    if failure is None:
        return tuple(rows)
    worst = point.worst
    only_availability_is_known = failure.summed
    if not only_availability_is_known:
        rows.append(Evidence("failures a year", failure.per_year))
        rows.append(Evidence("recovery", failure.recovery, "s"))
    rows.append(Evidence("basis", failure.basis))
    if worst.share < 1:
        rows.append(Evidence("share of requests", worst.share, "fraction"))
    rows.append(Evidence("expected downtime a year", failure.downtime * worst.share, "s"))
    if worst.budget is not None:
        rows.append(Evidence("error budget a year", worst.budget.in_year, "s"))
        if worst.budget.in_window is not None:
            rows.append(Evidence("error budget a window", worst.budget.in_window, "s"))
    return tuple(rows)


def stopped_flows(point: SinglePoint) -> tuple[Related, ...]:
    """Return the first few flows that the loss takes down, as related locations of a finding."""
    return tuple(Related(hit.flow, "goes down") for hit in point.hits[:NAMED] if hit.flow is not None)
