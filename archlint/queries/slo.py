"""What each flow promises, what can be expected of it, who spends its error budget, and what would be enough."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from typing import Literal

from archlint.analysis.analyses import Analyses
from archlint.analysis.failures.availability import TIGHT, Availability, Contribution, FlowAvailability
from archlint.analysis.failures.changes import Change
from archlint.analysis.failures.domains import Domain
from archlint.analysis.failures.downtime import YEAR
from archlint.analysis.failures.element_availability import repair_of
from archlint.analysis.failures.parts import Leader, Own, Part
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.formulas.windows import Failing, chance_kept
from archlint.analysis.load.objectives import limits_of
from archlint.analysis.outages.common_causes import lost_by_common_causes
from archlint.analysis.outages.limits import use_at_peak
from archlint.analysis.outages.minimal_sets import (
    SHARES,
    Element,
    Fates,
    overloading,
    single_losses,
    single_losses_later,
)
from archlint.queries.latency import Latency, latency
from archlint.records import dataclass, replace
from archlint.system.elements import Component, External, Flow, Outside, stated

SHARED_BY_MANY = 0.1
"""The least part of a joint outage that one redundant part is charged with, where rounding leaves it none."""

USUAL_WINDOW = 30 * 86400.0

SHORT, LONG = "instance", "zone"
"""Kinds of failures whose usual recovery bounds how long an outage lasts that states nothing."""


@dataclass(frozen=True, slots=True)
class Spender:
    """What uses the error budget: seconds a year, the share of all losses, and how long one failure lasts.

    `repair` is None where nothing states it. `needs`: the availability at which the flow meets its objective if only
    this changes; None if it is met already, or not even perfection is enough.
    """

    name: str
    kind: Literal["component", "leader", "domain", "changes", "other"]
    downtime: float
    share: float
    repair: float | None
    works: float | None
    needs: float | None


@dataclass(frozen=True, slots=True)
class Saturated:
    """A component that gets as much as it can serve at the stated peak, or more; per second."""

    component: str
    load: float
    capacity: float


@dataclass(frozen=True, slots=True)
class Overloading:
    """A loss that the flow would survive, but for the load that it moves to `component`."""

    lost: str
    component: str


@dataclass(frozen=True, slots=True)
class Promised:
    """One flow. `expected`: the two ends of its availability; they are one where all is known, `missing` would tell.

    `kept`: the chance to keep the objective in a window; two ends where nothing states how long outages last. `breaks`:
    outages a year. `spends`: the budgets of a window that a mean outage uses. `full`: the same as `expected` for full
    answers. `window` is in seconds, 30 days unless `window_stated`.

    `with_common_causes`: the upper end of `expected` if 10% of the failures of redundant parts hit them together.
    What `saturated` and `overloading` cost is in none of the figures.

    `overlapping`: what several calls with a `share` lead to. `expected` then reaches from "different requests make
    them" to "the same do", and `spenders` are those of the first. `cut`: among many large flows, only its nearest
    components were followed; `expected` then holds the truth between its ends.
    """

    flow: str
    availability: float | None
    window: float | None
    expected: tuple[float, float]
    met: bool | None
    kept: tuple[float, float] | None
    breaks: tuple[float, float]
    spends: tuple[float, float] | None
    full_answers: float | None
    full: tuple[float, float] | None
    latencies: tuple[Latency, ...]
    spenders: tuple[Spender, ...]
    missing: tuple[str, ...]
    window_stated: bool
    with_common_causes: float
    saturated: tuple[Saturated, ...]
    overloading: tuple[Overloading, ...]
    overlapping: tuple[str, ...] = ()
    cut: bool = False

    @property
    def full_met(self) -> bool | None:
        """The same as `met` for full answers."""
        return None if self.full is None or self.full_answers is None else _is_met(self.full, self.full_answers)


@dataclass(frozen=True, slots=True)
class Objectives:
    """Every flow with an entry, those that most probably break their promise first."""

    flows: tuple[Promised, ...]
    assumptions: tuple[str, ...] = ()


def objectives(analyses: Analyses, of: Flow | None = None) -> Objectives:
    """What is promised and what can be expected, of all flows or of one."""
    every = (flow for system in analyses.systems.values() for flow in system.flows.values() if flow.entry)
    flows = [of] if of is not None else list(dict.fromkeys((*analyses.promises.of_availability, *every)))
    fates, found = Fates(analyses.outages), []
    moved = list(overloading(analyses.outages, flows, fates))
    overloaded = _saturated(analyses) if flows else {}
    as_checked = set(analyses.promises.of_availability if of is None else ())
    others = analyses.availability.among(len(flows) - len(as_checked))
    for flow in flows:
        run = analyses.availability if flow in as_checked else others
        needed = single_losses(analyses.outages, flow, fates, SHARES // len(flows))
        overloads = tuple(
            Overloading(lost.label, stop.by.label)
            for lost, stop in moved
            if stop.entry is flow and stop.by is not None and exceeds(stop.share, needed.get(lost, 0.0))
        )
        later = single_losses_later(analyses.outages, flow, fates, SHARES // len(flows))
        found.append(replace(_promised(analyses, run, flow, needed, later, fates, overloaded), overloading=overloads))
    return Objectives(tuple(sorted(found, key=_order)))


def _order(one: Promised) -> tuple[float, float, str]:
    return (2.0 if one.kept is None else one.kept[0], one.expected[0], one.flow)


def _promised(
    analyses: Analyses,
    run: Availability,
    flow: Flow,
    needed: Mapping[Element, float],
    later: Mapping[Element, float],
    fates: Fates,
    overloaded: Mapping[Element, Saturated],
) -> Promised:
    """`needed`: what stops requests at once, with the share of them; `later`: once cached answers have expired."""
    found = run.of(flow)
    objective, budget = analyses.promises.objective(flow), found.budget
    expected, window = _bounded(found), None if budget is None else _window(found) or USUAL_WINDOW
    losses = _losses(analyses, found, {**later, **needed}, fates)
    total = math.fsum(one.downtime for one, _ in losses)
    kinds = [[_failing(one, repair[end]) for one, repair in losses] for end in (1, 0)]
    kept = spends = None
    if budget is not None and window is not None:
        allowed = (1 - budget.availability) * window
        kept = _kept(analyses, kinds, 1 - expected[0] - total / YEAR, window, allowed)
        if found.overlapping and total:
            fewer = min(1.0, (1 - expected[1]) * YEAR / total)
            lighter = [[Failing(kind.rate, kind.cost * fewer) for kind in one] for one in kinds]
            kept = kept[0], max(kept[1], _kept(analyses, lighter, 0.0, window, allowed)[1])
        if allowed > 0:
            spends = _pair(*(_mean_cost(one) / allowed for one in kinds))
    saturated = tuple(overloaded[element] for element in needed if element in overloaded)
    latencies = (
        Latency(limit.name, limit.seconds, 0.0, None, None) if saturated else latency(analyses, flow, limit)
        for limit in limits_of(flow, objective)
    )
    full = getattr(objective, "full_answers", None)
    overlapping = {_spending(analyses, part, fates) for part in found.overlapping}
    return Promised(
        flow=flow.label,
        availability=None if budget is None else budget.availability,
        window=window,
        expected=expected,
        met=None if budget is None else _is_met(expected, budget.availability),
        kept=kept,
        breaks=_pair(*(YEAR * math.fsum(kind.rate for kind in one) for one in kinds)),
        spends=spends,
        full_answers=None if full is None else float(full),
        full=None if full is None else _ends(run.of_full_answers(flow)),
        latencies=tuple(latencies),
        spenders=tuple(_spenders(analyses, found, losses, total)),
        missing=found.missing,
        window_stated=_window(found) is not None,
        with_common_causes=expected[1] * (1 - lost_by_common_causes(analyses.outages, found, needed)),
        saturated=saturated,
        overloading=(),
        cut=found.is_cut,
        overlapping=tuple(one.label for one, _ in losses if one.part in overlapping),
    )


def _kept(
    analyses: Analyses, kinds: Sequence[list[Failing]], unknown: float, window: float, allowed: float
) -> tuple[float, float]:
    """With long and with short outages; also with the share of time that unknown parts may lose."""
    cases = [tuple(one) for one in kinds]
    if unknown > TIGHT:
        repairs = (_usual(analyses, LONG), _usual(analyses, SHORT))
        cases += [(*one, Failing(unknown / time, time)) for one, time in zip(kinds, repairs, strict=True)]
    chances = [chance_kept(one, window, allowed) for one in dict.fromkeys(cases)]
    return min(chances), max(chances)


def _saturated(analyses: Analyses) -> dict[Element, Saturated]:
    uses = ((one, use_at_peak(one, analyses.load)) for one in analyses.outages.losses.components)
    return {one: Saturated(one.label, use.load, use.capacity) for one, use in uses if use and use.share >= 1}


def _pair(one: float, other: float) -> tuple[float, float]:
    return (one, other) if one <= other else (other, one)


def _is_met(expected: tuple[float, float], objective: float) -> bool | None:
    if not exceeds(1 - expected[0], 1 - objective):
        return True
    return False if exceeds(1 - expected[1], 1 - objective) else None


def _ends(found: FlowAvailability) -> tuple[float, float]:
    """Exact, but where parts are unknown: then from "as bad as may be" to perfect."""
    usual = found.at("usual")
    return (found.at("doubtful").low if found.missing else usual.low), usual.high


def _bounded(found: FlowAvailability) -> tuple[float, float]:
    """A flow that is not followed to its end loses at most the sum of what its parts lose."""
    low, high = _ends(found)
    return (min(high, max(low, 1.0 - found.lost_at_most)), high) if found.is_cut else (low, high)


def _window(found: FlowAvailability) -> float | None:
    budget = found.budget
    if budget is None or budget.in_window is None:
        return None
    own = stated(found.flow.spec, "slo.window") or stated(found.flow.system.spec, "slo.window")
    return None if own is None else float(own)


_Repair = tuple[float, float]


def _losses(
    analyses: Analyses, found: FlowAvailability, needed: Mapping[Element, float], fates: Fates
) -> list[tuple[Contribution, _Repair]]:
    """What the flow loses by each part, so that the parts add up to all of it, and the seconds of budget of a failure.

    Parts in series divide it by the logarithms of their availabilities. Redundant parts share what is left, and their
    outages are shorter by as much: the first repair ends them.
    """
    now = max(TIGHT, found.at("usual").low or found.at("usual").high)
    weights: dict[Part, float] = {}
    for one in found.contributions(10**9):
        part = _spending(analyses, one.part, fates)
        weights[part] = weights.get(part, 0.0) + math.log1p(one.downtime / YEAR / now)
    shares = {part: _stopped_by(part, needed, fates) for part in weights}
    alone = math.fsum(weight for part, weight in weights.items() if shares[part])
    rest = math.fsum(weight for part, weight in weights.items() if not shares[part])
    shared = min(1.0, max(SHARED_BY_MANY, (-math.log(now) - alone) / rest)) if rest else 0.0
    losses = []
    for part, weight in weights.items():
        short, long = (seconds * (shares[part] or shared) for seconds in _repair(analyses, part))
        downtime = (1 - now) * YEAR * weight * (1.0 if shares[part] else shared) / (alone + rest * shared)
        losses.append((Contribution(part, downtime), (short, long)))
    return sorted(losses, key=lambda one: -one[0].downtime)


def _spending(analyses: Analyses, part: Part, fates: Fates) -> Part:
    """A domain that holds one component, whose stated figure includes it, is that component: a provider, mostly."""
    only = fates.of(part) if isinstance(part, Domain) else None
    included = isinstance(only, Component) and part in analyses.availability.parts.whole_domains(only)
    return Own(only) if included and isinstance(only, Component) else part


def _stopped_by(part: Part, needed: Mapping[Element, float], fates: Fates) -> float:
    """The share of requests that fail with this part alone."""
    element = getattr(part, "of", part)
    return needed.get(fates.of(element), 0.0) if isinstance(element, Component | Domain) else 1.0


def _repair(analyses: Analyses, part: Part) -> _Repair:
    """Mean seconds of one failure: the shortest and the longest that is usual, where nothing states it."""
    if isinstance(part, Change):
        return (part.restore,) * 2
    if isinstance(part, Domain):
        failure = analyses.single_failures.failures.of_domain(part)
        return (failure.recovery if failure is not None else _usual(analyses, LONG),) * 2
    component = getattr(part, "of", None)
    if not isinstance(component, Component):
        return (_usual(analyses, SHORT),) * 2
    if isinstance(part, Leader):
        time = stated(component.spec, "failover.time")
        return (float(time) if isinstance(time, float) else _usual(analyses, SHORT),) * 2
    known = repair_of(component)
    if known is not None:
        return (known,) * 2
    if isinstance(component, External | Outside) or analyses.availability.figures.whole(component) is not None:
        return _usual(analyses, SHORT), _usual(analyses, LONG)
    return (analyses.single_failures.failures.of_instance(component).recovery,) * 2


def _usual(analyses: Analyses, element: str) -> float:
    rate = analyses.knowledge.failure_rate(element)
    assert rate is not None
    assert rate.recovery is not None
    return rate.recovery.typical


def _failing(one: Contribution, cost: float) -> Failing:
    return Failing(one.downtime / YEAR / cost if cost > 0 else 0.0, cost)


def _mean_cost(kinds: list[Failing]) -> float:
    rate = math.fsum(kind.rate for kind in kinds)
    return math.fsum(kind.rate * kind.cost for kind in kinds) / rate if rate else 0.0


def _spenders(
    analyses: Analyses, found: FlowAvailability, losses: list[tuple[Contribution, _Repair]], total: float
) -> Iterator[Spender]:
    """The largest first. A component that states its own availability beside a measured one is told apart."""
    for one, (short, long) in losses:
        works, needs = _enough(analyses, found, one.part)
        whole = Spender(
            name=one.label,
            kind=_kind(one.part),
            downtime=one.downtime,
            share=one.downtime / total if total else 0.0,
            repair=short if short == long else None,
            works=works,
            needs=needs,
        )
        yield from _divided(analyses, one.part, whole)


def _kind(part: Part) -> Literal["component", "leader", "domain", "changes", "other"]:
    if isinstance(part, Change):
        return "changes"
    if isinstance(part, Domain):
        return "domain"
    return "leader" if isinstance(part, Leader) else "component" if isinstance(part, Own) else "other"


def _divided(analyses: Analyses, part: Part, whole: Spender) -> Iterator[Spender]:
    """`measured` decides what is lost, `own` how much of that is the component's."""
    component = part.of if isinstance(part, Own) else None
    own = None if component is None else getattr(component.spec, "own", None)
    measured = None if component is None else stated(component.spec, "measured.availability")
    if own is None or own.availability is None or not isinstance(measured, float) or measured >= 1:
        yield whole
        return
    share = min(1.0, (1 - float(own.availability)) / (1 - measured))
    yield replace(whole, name=f"{whole.name} itself", downtime=whole.downtime * share, share=whole.share * share)
    if share < 1:
        rest = 1 - share
        name = f"what {whole.name} needs"
        yield replace(
            whole, name=name, downtime=whole.downtime * rest, share=whole.share * rest, works=None, needs=None
        )


def _enough(analyses: Analyses, found: FlowAvailability, part: Part) -> tuple[float | None, float | None]:
    """The availability of a part, and that at which the flow meets its objective: the flow's is linear in it.

    As the manifest states it: with the domains that a stated figure includes.
    """
    model = analyses.availability.parts.of(part) if isinstance(part, Own) else None
    if model is None:
        return None, None
    assert isinstance(part, Own)
    works, budget, now = model.works("usual", frozenset()), found.budget, found.at("usual").low
    parts = analyses.availability.parts
    figures = (parts.figure_of_domain(domain) for domain in parts.whole_domains(part.of))
    around = math.prod(figure.usual for figure in figures if figure is not None)
    if budget is None or works >= 1 or not exceeds(1 - now, 1 - budget.availability):
        return works * around, None
    best = found.at("usual", frozenset((part,))).low
    if best <= now or not exceeds(1 - budget.availability, 1 - best):
        return works * around, None
    return works * around, around * (works + (budget.availability - now) * (1 - works) / (best - now))
