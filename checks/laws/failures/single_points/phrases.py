"""The phrases and figures that all findings on a lost instance or domain share."""

from __future__ import annotations

from collections.abc import Sequence

from archlint import phrases
from archlint.analysis.availability.cuts import Hit, SinglePoint
from archlint.analysis.availability.domains import Domain
from archlint.analysis.memo import once
from archlint.analysis.requests.slo_scope import SloScope
from archlint.checks.summaries import fitting
from archlint.plugin import Component, Datastore, Evidence, Flow, Related, System, Trait, show
from archlint.records import replace

NAMED = 4
"""How many flows and components a message names. The rest are counted."""

FORMULA = (
    "expected downtime = failures a year x recovery; exposure = expected downtime / error budget a year, "
    "or recovery / error budget a window if that is larger"
)

SMALL_BUDGET_SHARE = 0.1
"""The share of an error budget below which a comparison with the budget reads like a reason to do nothing."""


def listed(names: Sequence[str], most: int = NAMED) -> str:
    """Return "a, b and c", or the first few names and how many more there are."""
    return phrases.listed(names, most=most)


def names_of_lost(point: SinglePoint, *further: Component) -> str:
    """Return the labels of the lost components and of `further` components, joined for a message."""
    lost = [*point.components, *further]
    if len(lost) > NAMED:
        # Datastores take the longest to recover, so they are named and the others counted.
        lost.sort(key=lambda component: (component is not point.place, not isinstance(component, Datastore)))
    return listed([component.label for component in lost])


def names_of_hits(point: SinglePoint) -> str:
    """Return the names of the stopped flows, or of their entries where a flow says no more than its entry."""
    return listed([_name_of_hit(hit, point) for hit in point.hits])


def _name_of_hit(hit: Hit, point: SinglePoint) -> str:
    """Return the name of the stopped flow, or the label of its entry if the flow is the whole entry."""
    if hit.flow is None or _is_whole_entry(hit):
        return hit.entry.label
    return hit.flow.name if hit.flow.system is point.place.system else hit.flow.label


def _is_whole_entry(hit: Hit) -> bool:
    """Return whether the hit has no flow, or a flow of all requests to its entry, such as `use-checkout`."""
    return hit.flow is None or hit.flow.name in (hit.entry.name, f"use-{hit.entry.name}")


def summary_of(start: str, point: SinglePoint) -> str:
    """Return a summary that ends with what is stopped: by name, or counted where the names do not fit."""
    names = names_of_hits(point)
    counted = show(len(point.hits), "flows")
    if point.draft or any(map(_is_whole_entry, point.hits)):  # the manifest does not state these as flows
        counted = show(len({hit.entry for hit in point.hits}), "entries")
    endings = [_as_flows(names, point), names, counted]
    if _stops_only_itself(point):
        endings.insert(0, "all its requests")
    return fitting(*(f"{start} {ending}" for ending in endings))


def what_it_stops(point: SinglePoint) -> str:
    """Return the names of the stopped flows, or without flows a phrase such as "all requests to api"."""
    names = names_of_hits(point)
    if not all(map(_is_whole_entry, point.hits)):
        return _as_flows(names, point)
    lost = set(point.components)
    hits_at_other_entries = tuple(hit for hit in point.hits if hit.entry not in lost)
    if len(point.components) > 1 or point.bystanders:
        return f"requests to {names}" if hits_at_other_entries else f"all requests to {names}"
    if not hits_at_other_entries:
        return "all requests to it"
    if len(hits_at_other_entries) < len(point.hits):
        return (
            f"all requests to it, and those to {names_of_hits(replace(point, hits=hits_at_other_entries))} that need it"
        )
    return f"requests to {names} that need it"


def _stops_only_itself(point: SinglePoint) -> bool:
    """Return whether one component is lost, and all that stops are its own requests or a flow of its name."""
    if len(point.components) != 1 or len(point.hits) != 1:
        return False
    lost = point.components[0]
    hit = point.hits[0]
    if hit.flow is None or _is_whole_entry(hit):
        return hit.entry is lost
    return hit.flow.system is lost.system and hit.flow.name == lost.name


def _as_flows(names: str, point: SinglePoint) -> str:
    """Return the names with the word "flow", because a name such as `use` reads like a part of the sentence."""
    if any(map(_is_whole_entry, point.hits)):
        return names
    return f"the flows {names}" if point.hits[1:] else f"the flow {names}"


def traits_of_reach(point: SinglePoint) -> tuple[Trait, ...]:
    """Return `STOPS_ALL` if the loss stops each flow with an objective. Without any, a whole domain is assumed to."""
    promised = _flows_with_objective(point.place.system)
    stops_all = promised <= {hit.flow for hit in point.hits} if promised else isinstance(point.element, Domain)
    return (Trait.STOPS_ALL,) if stops_all else ()


@once
def _flows_with_objective(system: System) -> frozenset[Flow]:
    return frozenset(flow for flow in system.flows.values() if SloScope.objective(flow) is not None)


def words_of_spending(point: SinglePoint) -> str:
    """Return the clause that says what one failure, or a year of failures, costs of the error budget, or ""."""
    failure = point.failure
    share = point.worst.share
    budget = point.worst.budget
    if failure is None or budget is None or point.draft:
        return ""
    objective = show(budget.availability, "fraction")
    spent = budget.spent_in_year(failure, share)
    if budget.in_window is not None and budget.spent_at_once(failure, share) > spent:
        cost = show(failure.recovery * share, "s")
        return f"; one failure costs {cost} of the {show(budget.in_window, 's')} error budget per window ({objective})"
    if spent < SMALL_BUDGET_SHARE:
        return f", for about {show(failure.recovery, 's')} each time"
    downtime = show(failure.downtime * share, "s")
    if spent < 1:
        return f"; expected downtime is {downtime} a year, {spent:.0%} of the error budget ({objective})"
    return f"; expected downtime is {downtime} a year, the error budget is {show(budget.in_year, 's')} ({objective})"


def evidence_of(point: SinglePoint) -> tuple[Evidence, ...]:
    """Return the evidence rows of a single point: its flows, failure rate, downtime and error budget."""
    rows = [Evidence("entries" if point.draft else "flows", names_of_hits(point))]
    failure = point.failure
    if failure is None:
        return tuple(rows)
    worst = point.worst
    if not failure.summed:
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
    """Return the first few flows that the loss stops, as related places of a finding."""
    return tuple(Related(hit.flow, "is stopped") for hit in point.hits[:NAMED] if hit.flow is not None)
