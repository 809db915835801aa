"""Grades a single loss. Its cause decides whether there is a finding, and the numbers only decide the severity."""

from __future__ import annotations

from enum import Enum, auto

from archlint.analysis.availability.cuts import SinglePoint, is_wide
from archlint.analysis.availability.domains import SOFTWARE, Domain
from archlint.analysis.availability.survival import may_be_bypassed
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.other_instances import DespiteCopies
from archlint.analysis.protections.single_points import MESSAGES_EXPIRE, QUEUE_DROPS
from archlint.analysis.replication.redundancy import keeps_traffic_at_lost_node
from archlint.analysis.requests.objectives import BEYOND_ONE_PROVIDER
from archlint.checks.findings.severity_tables import Grade, always, grade
from archlint.checks.laws.failures.single_points.causes import (
    BlocksStarts,
    DelaysWork,
    LosesMessages,
    Loss,
    PausesWork,
    SoleProvider,
    StopsFlows,
    Unreached,
)
from archlint.plugin import ERROR, INFO, NONE, WARNING, External, Severity, stated

QUARTERS_PER_YEAR = 4
"""An SLO without a window is assumed to have a quarter, which is the longest common window."""


class Guess(Enum):
    """An assumption about an unset field. Without it, the downtime may fit into the error budget."""

    CACHE_IS_NEEDED = auto()
    RATE_AND_RECOVERY = auto()
    RATE = auto()


def exceeds_budget(point: SinglePoint) -> bool:
    stops_flow_with_slo = not point.draft
    return stops_flow_with_slo and point.is_over_budget


def guess_behind(point: SinglePoint) -> Guess | None:
    """Return the assumption that the finding about this point depends on, or None if it needs none."""
    if all(map(may_be_bypassed, point.components)):
        return Guess.CACHE_IS_NEEDED
    failure = point.failure
    if failure is None:
        return None
    follows_from_availability = failure.summed
    if follows_from_availability or failure.has_stated_rate:
        return None
    if not exceeds_budget(point):
        return None
    if not failure.has_stated_recovery:
        return Guess.RATE_AND_RECOVERY
    for hit in point.hits:
        if not hit.budget:
            continue
        window_budget = hit.budget.in_window or hit.budget.in_year / QUARTERS_PER_YEAR
        if failure.recovery * hit.share >= window_budget:
            return None  # one failure uses up the budget, so the assumed failure rate doesn't matter
    return Guess.RATE


def _point_of(loss: Loss) -> SinglePoint | None:
    """Return the single point of failure behind the loss, or None for the kinds of loss that record none."""
    return None if isinstance(loss, Unreached | DelaysWork | LosesMessages | PausesWork | DespiteCopies) else loss.point


def _is_provider_without_fallback(loss: Loss) -> bool:
    """Return whether a strict SLO depends on a provider with unknown availability and explicitly no fallback."""
    # LAW102 and LAW103 grade a provider whose availability is declared.
    if not isinstance(loss, SoleProvider) or loss.limit is not None or loss.point is None:
        return False
    has_strict_slo = any(
        hit.budget and not exceeds(BEYOND_ONE_PROVIDER, hit.budget.availability) for hit in loss.point.hits
    )
    if not has_strict_slo:
        return False  # most sound systems need a provider that nothing replaces
    if loss.user is None:
        return bool(stated(loss.provider.spec, "failover") == NONE)
    return bool(stated(loss.user.spec, "fallback") == NONE)


def _is_provider(loss: Loss) -> bool:
    return isinstance(loss, SoleProvider)


def _is_needed_by_no_request(loss: Loss) -> bool:
    return isinstance(loss, Unreached | BlocksStarts) and _point_of(loss) is None


def surely_exceeds_budget(loss: Loss) -> bool:
    point = _point_of(loss)
    return point is not None and exceeds_budget(point) and guess_behind(point) is None


def _surely_misses_lag(loss: Loss) -> bool:
    """Return whether a consumer's lag limit is missed because of a declared, unusually slow recovery."""
    if isinstance(loss, DelaysWork):
        failure = loss.failure
    elif isinstance(loss, StopsFlows) and loss.missed_lag is not None and loss.point.failure is not None:
        failure = loss.point.failure
        lost = loss.point.element
        if isinstance(lost, Domain) and lost.kind == "zone":
            return False  # zone outages are too rare to count
    else:
        return False
    is_as_fast_as_default = failure.shown
    return failure.has_stated_recovery and not is_as_fast_as_default


def _may_miss_slo(loss: Loss) -> bool:
    if isinstance(loss, DelaysWork):
        return True
    return isinstance(loss, StopsFlows) and (exceeds_budget(loss.point) or loss.missed_lag is not None)


def _has_no_objective(loss: Loss) -> bool:
    """Return whether nothing marks the lost component as important, such as an SLO or a critical tier."""
    if isinstance(loss, DespiteCopies):
        return not loss.matters
    if isinstance(loss, LosesMessages):
        return loss.cause is None  # nothing is known to need the messages
    point = _point_of(loss)
    if point is None:
        return False
    stops_no_flow_with_slo = point.draft
    return stops_no_flow_with_slo and not point.critical


def _only_pauses_work(loss: Loss) -> bool:
    """Return whether background work is only delayed, and no message expires or runs out of attempts."""
    return isinstance(loss, PausesWork) and loss.end is None


def _is_best_effort(loss: Loss) -> bool:
    point = _point_of(loss)
    return point is not None and _has_no_objective(loss) and point.best_effort


def _loses_messages(loss: Loss) -> bool:
    shortfall = loss.shortfall if isinstance(loss, StopsFlows) else None
    return shortfall is not None and shortfall.gap in (QUEUE_DROPS, MESSAGES_EXPIRE)


def _is_minor(loss: Loss) -> bool:
    """Return whether the loss uses under 1% of the error budget and loses no messages."""
    # An error budget has room for requests that fail, not for accepted work that is lost.
    if _loses_messages(loss):
        return False
    point = _point_of(loss)
    return point is not None and point.is_minor


def _has_unused_nodes(loss: Loss) -> bool:
    """Return whether a proxy has spare nodes, but keeps sending traffic to a failed one."""
    point = _point_of(loss)
    if point is None or isinstance(point.element, Domain):
        return False
    return any(keeps_traffic_at_lost_node(lost) and stated(lost.spec, "nodes") != 1 for lost in point.components)


def _recovers_quickly(loss: Loss) -> bool:
    """Return whether declared or measured outages are shorter than the default, and no SLO is at risk."""
    point = _point_of(loss)
    if point is None or point.failure is None:
        return False
    is_as_fast_as_default = point.failure.shown
    if not is_as_fast_as_default:
        return False
    return _is_minor(loss) or _has_no_objective(loss)


NO_OBJECTIVE: Grade[Loss] = Grade(
    INFO, "nothing marks the component as important", "an outage may be acceptable", _has_no_objective
)

_USUAL_WIDE_LOSS: Grade[Loss] = Grade(
    INFO, "a region, provider or account, within the error budget", "most systems depend on one", always
)
"""The grade that only LAW122 and LAW124 use."""

SEVERITIES: tuple[Grade[Loss], ...] = (
    Grade(
        WARNING,
        "a provider has no SLA and `fallback: none`, and the SLO is at least 99.99%",
        "downtime is unbounded",
        _is_provider_without_fallback,
    ),
    Grade(INFO, "any other provider with no alternative", "teams know which vendors they rely on", _is_provider),
    Grade(
        INFO,
        "it is needed only at startup, or was imported with no callers",
        "no request is known to fail",
        _is_needed_by_no_request,
    ),
    Grade(
        ERROR,
        "declared recovery time or measured downtime exceeds the error budget",
        "the SLO can't be met",
        surely_exceeds_budget,
    ),
    Grade(
        ERROR,
        "declared recovery time exceeds a consumer's `completion` or `max_lag`",
        "the target can't be met",
        _surely_misses_lag,
    ),
    Grade(WARNING, "either of those limits is exceeded using default values", "your values may differ", _may_miss_slo),
    Grade(
        INFO, "only queued work depends on it, and that work can wait", "work is delayed, not lost", _only_pauses_work
    ),
    Grade(INFO, "only best-effort requests depend on it", "they are allowed to fail", _is_best_effort),
    Grade(
        INFO, "declared restart time or measured availability beats the default", "outages are short", _recovers_quickly
    ),
    NO_OBJECTIVE,
    Grade(WARNING, "a proxy has spare nodes but `failover: none`", "treated like a manual failover", _has_unused_nodes),
    Grade(
        INFO,
        "its failures use under 1% of the error budget",
        "the SLO can absorb them",
        _is_minor,
    ),
    Grade(WARNING, "any other case", "every failure is an outage", always),
)


def grade_of(loss: Loss) -> Grade[Loss]:
    if isinstance(loss, StopsFlows) and _is_usual_wide_loss(loss.point):
        return _USUAL_WIDE_LOSS
    return grade(SEVERITIES, loss)


def is_reported(point: SinglePoint) -> bool:
    """Return whether the loss of a domain is a finding at all."""
    if isinstance(point.element, Domain) and point.element.kind in SOFTWARE and point.cause == "replicas":
        return False  # all replicas of a component run one image, and get its updates
    if _is_usual_wide_loss(point):
        has_recovery_plan = point.planned
        stops_flow_with_slo = not point.draft
        return not has_recovery_plan and (point.critical or stops_flow_with_slo)
    return True


def severity_of(point: SinglePoint) -> Severity | None:
    """Return the severity of a lost instance or domain, or None if it is not reported."""
    return grade_of(StopsFlows(point)).severity if is_reported(point) else None


def _is_usual_wide_loss(point: SinglePoint) -> bool:
    """Return whether the loss is of a region, provider or account, and fits into the error budget.

    Most systems depend on one of each.
    """
    if not isinstance(point.element, Domain) or not is_wide(point.element) or exceeds_budget(point):
        return False
    # A second vendor or a failover exists to survive the primary's outage, so losing both at once isn't typical.
    if point.cause == "alternatives":
        return not all(isinstance(lost, External) for lost in point.components)
    # Nobody expects a failover between the sites of one provider to survive that provider.
    loses_failover_target = point.cause == "rescuer"
    return not loses_failover_target or point.element.kind == "provider"
