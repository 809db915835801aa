"""Finds the outages that delay background work. `check` and `slo` compare the same ones with a deadline."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.downtime import Failure
from archlint.analysis.availability.losses import Instance
from archlint.analysis.formulas.requirements import Group
from archlint.analysis.load.consumers import CatchUp
from archlint.analysis.replication.recovery import RESPONSE, repair_of, response_time
from archlint.analysis.requests.slo_scope import SloScope, window_of
from archlint.analysis.usage.model import Usage
from archlint.analysis.values import Derived, Known
from archlint.system.elements import Component, Consume, Flow, Topic, given, stated
lazy from archlint.analysis.throttling import drain_of


def stopping_failure(component: Component, lost: Instance | Domain, analyses: Analyses) -> Failure | None:
    """Return the rate and recovery time of a loss that alone takes the component down; None if it doesn't."""
    failures = analyses.single_failures
    fatal_combinations = failures.losses.groups.get(component, ())
    lost_alone = Group((lost,))
    if lost_alone not in fatal_combinations:
        return None
    return failures.failures.of_domain(lost) if isinstance(lost, Domain) else failures.failure_of(component)


def consumer_outage(consume: Consume) -> tuple[float, tuple[str, ...]]:
    """Return the length of one outage, which is the longer of response and repair time, and the missing fields."""
    response = response_time(consume.system) or 0.0
    repair = repair_of(consume.consumer)
    if repair is not None and repair > response:
        return repair, ()
    operations = consume.system.manifest.operations
    return response, tuple(f"operations.{field}" for field in RESPONSE if stated(operations, field) is None)


def arrival_rate(topic: Topic, analyses: Analyses) -> Derived[float]:
    """Return the topic's mean rate of messages, or its peak rate if the mean is not known."""
    mean = analyses.load.mean_of_topic(topic)
    return mean if isinstance(mean, Known) else analyses.load.of_topic(topic)


def catch_up_after_outage(consume: Consume, group: Usage, analyses: Analyses) -> tuple[CatchUp, Component | None]:
    """Return how a group that keeps up clears the backlog of one outage, and the dependency that slows it."""
    has_mean_rate = isinstance(analyses.load.mean_of_topic(given(consume.topic)), Known)
    drain = drain_of(consume, analyses, at_peak=not has_mean_rate)
    seconds, _ = consumer_outage(consume)
    if not drain.keeps_up:  # the load checks report a dependency that is overloaded without any outage
        return CatchUp(drain.arriving, group.limit, seconds), None
    return CatchUp(drain.arriving, drain.rate, seconds), drain.limited_by


def tolerated_downtime(flow: Flow) -> float:
    """Return the seconds per window that the flow's availability target allows to fail, or 0 without a target."""
    availability: float | None = stated(SloScope.objective(flow), "availability")
    return 0.0 if availability is None else (1 - availability) * window_of(flow)
