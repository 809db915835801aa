"""The severity of an answer, for pipelines: an error is certain, a warning is a risk, an info is an open question."""

from __future__ import annotations

from collections.abc import Callable

from archlint.analysis.formulas.utilisation import BUSY
from archlint.plugin import ERROR, INFO, WARNING, Severity
lazy from archlint.queries.cost import Cost
lazy from archlint.queries.headroom import Headroom
lazy from archlint.queries.impact import Impact
lazy from archlint.queries.ranking import Ranking
lazy from archlint.queries.slo import FlowSloResult, Objectives

SURE = 0.9
"""Below this chance to meet a target, about one month a year misses it."""


def _worst(*, error: bool = False, warning: bool, info: bool) -> Severity | None:
    """Return the highest severity whose flag is set, or None."""
    if error:
        return ERROR
    if warning:
        return WARNING
    return INFO if info else None


def _outage_severity(*, is_assumed: bool) -> Severity:
    """Return the severity of an outage or overload. An assumed load makes at most a warning, as in `check`."""
    return WARNING if is_assumed else ERROR


def impact_severity(impact: Impact) -> Severity | None:
    """Return an error if a flow fails, a warning if one is otherwise hit, an info if late or unknown, else None."""
    states = {flow.state for flow in impact.flows} - {"untouched"}
    if states & {"down", "partly down"}:
        return _outage_severity(is_assumed=impact.is_assumed)
    is_hit = bool(states - {"late", "not known"} or impact.lost_messages)
    has_any_effect = bool(states or impact.behind or impact.failed or impact.jobs or impact.clients)
    return _worst(warning=is_hit, info=has_any_effect)


def ranking_severity(ranking: Ranking) -> Severity | None:
    """Return an error if a loss exceeds an error budget, a warning for a single failure, an info for a double."""
    # Nearly every system has a single failure that stops it, such as its entry. So its cost decides.
    if ranking.over_budget:
        return _outage_severity(is_assumed=ranking.is_assumed)
    return _worst(warning=bool(ranking.singles), info=bool(ranking.sets))


def objectives_severity(objectives: Objectives) -> Severity | None:
    """Return an error if a target is missed, a warning if one is at risk, an info if one is not known."""
    with_targets = [
        flow for flow in objectives.flows if flow.availability or flow.latencies or flow.full_answers or flow.completion
    ]
    verdicts = []  # True if met, False if missed, and None if unknown
    for flow in with_targets:
        verdicts += [latency.met for latency in flow.latencies]
        if flow.availability:
            verdicts.append(flow.met)
        if flow.completion:
            verdicts.append(flow.completion.met)
        if flow.full and flow.full_answers:
            verdicts.append(flow.full_met)
    overloads = [overload for flow in with_targets for overload in flow.saturated]
    return _worst(
        error=False in verdicts or any(not overload.is_assumed for overload in overloads),
        warning=bool(overloads) or any(map(_is_at_risk, with_targets)),
        info=None in verdicts,
    )


def _is_at_risk(flow: FlowSloResult) -> bool:
    """Return whether a known risk leaves a target open, or the best-case chance of meeting the SLO is below `SURE`."""
    has_known_risk = flow.overloading or flow.throttled or flow.timing_out or flow.hanging or flow.promising_less
    if has_known_risk and not flow.met:
        return True
    if flow.completion and not flow.completion.has_no_known_risk:
        return True
    if any(finding.target != "error budget" for finding in flow.findings):  # the chance counts such events
        return True
    if flow.kept is None:
        return False
    _, best_chance = flow.kept
    return best_chance < SURE


def headroom_severity(
    headroom: Headroom, needed: float | None = None, fits_declared_load: Callable[[], bool] = lambda: True
) -> Severity | None:
    """Return an error if a load up to the peak does not fit, a warning if a limit is near, else at most an info.

    With `needed`, that multiple of the peak must fit too, but not full scale. `fits_declared_load` is only asked if
    each limit that is too low includes an assumed load.
    """
    max_load_multiple = min((limit.at for limit in headroom.limits), default=float("inf"))
    too_low = [limit for limit in headroom.limits if limit.fails_at(needed or 1.0)]
    severities = headroom.other_severities(at_full_scale=needed is None)
    assumed = [*(limit.estimated for limit in too_low), *(outage.estimated for outage in headroom.zone_outages)]
    if assumed:
        severities.append(_outage_severity(is_assumed=all(assumed) and (not too_low or fits_declared_load())))
    is_near_limit = max_load_multiple * BUSY < 1  # today's utilisation is above `BUSY`
    return _worst(
        error=ERROR in severities,
        warning=is_near_limit or WARNING in severities,
        info=bool(headroom.limits or severities),
    )


def cost_severity(cost: Cost) -> Severity | None:
    """Return an error if a budget is exceeded, a warning if it may be, an info if prices are missing."""
    limited = [(system, system.budget) for system in cost.systems if system.budget is not None]
    return _worst(
        error=any(system.least > budget for system, budget in limited),
        warning=any(system.most > budget for system, budget in limited),
        info=any(system.is_lower_bound for system in cost.systems),
    )
