"""Computes the downtime of a failure (failures a year x recovery), and compares it with a flow's error budget.

Declared values count first. The defaults for each kind of element come with their sources from the knowledge base.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterable
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.availability.domains import Domain, Topologies
from archlint.analysis.availability.measurements import availability_bound, measured_availability, own_availability
from archlint.analysis.load.overload.breakers import largest_single_cause
from archlint.analysis.replication.recovery import recovery_time, repair_of, restart_time
from archlint.analysis.replication.redundancy import Redundancy, redundancy
from archlint.analysis.requests.slo_scope import SloScope
from archlint.analysis.technology import logical_stores
from archlint.analysis.values import Known
from archlint.common.time_units import YEAR
from archlint.system.elements import NONE, Component, Flow, stated
lazy from archlint.knowledge.catalogue import Catalogue


class Failure(Struct, frozen=True):
    """How often an element fails in a year, and the seconds that one failure lasts.

    `basis` describes where the values come from. `shown` means that the manifest declares a recovery no slower than
    the default. `summed` means that only an availability is known, so it is split into failures of the default length.
    """

    per_year: float
    recovery: float
    basis: str
    shown: bool = False
    summed: bool = False
    has_stated_recovery: bool = False
    has_stated_rate: bool = False

    @property
    def downtime(self) -> float:
        """Return the expected seconds of downtime a year."""
        return self.per_year * self.recovery


class Budget(Struct, frozen=True):
    """The error budget of an SLO, in seconds of downtime. `in_window` is None if no window is set."""

    availability: float
    in_year: float
    in_window: float | None

    @classmethod
    def of(cls, objective: Any) -> Budget | None:
        """Return the error budget of an `slo`, or None if it declares no availability."""
        availability = None if objective is None else objective.availability
        if availability is None:
            return None
        unavailability = 1.0 - float(availability)
        window = objective.window
        return cls(
            float(availability), unavailability * YEAR, None if window is None else unavailability * float(window)
        )

    @classmethod
    def of_flow(cls, flow: Flow) -> Budget | None:
        """Return the error budget of a flow, or None if the flow has no availability SLO.

        An SLO without a window gets the window of the system's SLO.
        """
        budget = cls.of(SloScope.objective(flow))
        window = stated(flow.system.spec, "slo.window")
        if budget is None or budget.in_window is not None or window is None or window == NONE:
            return budget
        return replace(budget, in_window=(1.0 - budget.availability) * float(window))

    @classmethod
    def of_full_answers(cls, flow: Flow) -> Budget | None:
        """Return the flow's budget for degraded responses, or None if its SLO doesn't set `full_answers`."""
        share = stated(SloScope.objective(flow), "full_answers")
        return cls(share, (1.0 - share) * YEAR, None) if isinstance(share, float) else None

    def spent(self, failure: Failure, share: float = 1.0) -> float:
        """Return the share of the budget that an element's failures use: 1 is all of it.

        This is the larger of `spent_in_year` and `spent_at_once`. `share` is the share of requests that need the
        element.
        """
        return max(self.spent_in_year(failure, share), self.spent_at_once(failure, share))

    def spent_in_year(self, failure: Failure, share: float = 1.0) -> float:
        """Return the share of a year's budget that a year's downtime uses."""
        return _share_of_budget(failure.downtime * share, self.in_year)

    def spent_at_once(self, failure: Failure, share: float = 1.0) -> float:
        """Return the share of a window's budget that one failure uses; 0 if it happens less than once a year."""
        if self.in_window is None or failure.per_year < 1:
            return 0.0
        if failure.summed:
            return 0.0  # only the total downtime is known, not how long one failure lasts
        return _share_of_budget(failure.recovery * share, self.in_window)


def _share_of_budget(spent: float, allowed: float) -> float:
    """Return spent / allowed; infinity if something is spent of a budget of 0."""
    if allowed > 0:
        return spent / allowed
    return float("inf") if spent > 0 else 0.0


class Failures:
    """Failure rates of the elements of a run."""

    def __init__(self, knowledge: Catalogue, topologies: Topologies) -> None:
        self._topologies = topologies
        self._rates_by_kind = {rate.element: rate for rate in knowledge.failure_rates()}

    def of_instance(self, component: Component) -> Failure:
        """Return the failure rate and recovery time of all instances whose single loss stops the component.

        A measured availability takes precedence, then a declared `own` availability, then the default rate.
        """
        declared = _by_own_availability(component, self._usual_recovery)
        per_instance = self.of_instance_with_successor(component)
        is_measured = per_instance.summed
        if is_measured or declared is None:
            return per_instance
        return declared

    @property
    def _usual_recovery(self) -> float:
        recovery = self._rates_by_kind["instance"].recovery
        assert recovery is not None
        return recovery.typical

    def of_instance_with_successor(self, component: Component) -> Failure:
        """Return how often an instance of the component fails, and for how long: as measured, or else by default.

        This is what triggers a failover. A declared `own` availability is ignored, as it is for all replicas together.
        """
        default_rate = self._rates_by_kind["instance"]
        recovery = self._usual_recovery
        per_year = default_rate.failures_per_year.typical * _indispensable_instances(component)
        estimate = Failure(per_year, recovery, f"default of {default_rate.name}")
        restart = restart_time(component)
        if restart is not None:
            basis = f"stated restart, default rate of {default_rate.name}"
            estimate = Failure(per_year, restart, basis, shown=restart <= recovery, has_stated_recovery=True)
        return self._measured_failures(component, estimate, recovery) or estimate

    def _measured_failures(self, component: Component, estimate: Failure, recovery: float) -> Failure | None:
        """Return the measured downtime as failures of `recovery` seconds each, or None to keep the `estimate`."""
        availability = measured_availability(component)
        bound = availability_bound(component)
        # A measurement with no failed request is only a lower bound, so use it only if it beats the estimate.
        if bound is not None and (1 - bound) * YEAR <= estimate.downtime:
            availability = bound
        if availability is None:
            return None
        per_year = (1 - availability) * YEAR / recovery
        is_no_worse_than_default = per_year <= estimate.per_year and unmeasured_recovery(component, recovery) is None
        return Failure(per_year, recovery, "measured availability", shown=is_no_worse_than_default, summed=True)

    def of_domain(self, domain: Domain) -> Failure | None:
        """Return the failure rate and recovery time of a domain, or None if nothing is known about its kind."""
        default_rate = next(
            (rate for kind, rate in self._rates_by_kind.items() if kind == domain.kind.replace("_", "-")), None
        )
        if default_rate is None or default_rate.recovery is None:
            return None
        recovery = default_rate.recovery.typical
        availability = self._topologies.availability(domain)
        if availability is not None:
            basis = f"stated availability of {domain.label}"
            return Failure((1 - availability) * YEAR / recovery, recovery, basis, summed=True)
        return Failure(default_rate.failures_per_year.typical, recovery, f"default of {default_rate.name}")


def _by_own_availability(component: Component, usual_recovery: float) -> Failure | None:
    """Return the failures that add up to the component's `own` availability, or None if it declares none."""
    availability = own_availability(component)
    if availability is None:
        return None
    repair = repair_of(component)
    recovery = repair or usual_recovery
    per_year = (1 - availability) * YEAR / recovery
    return Failure(
        per_year,
        recovery,
        "its `own` availability",
        summed=not repair,
        has_stated_recovery=bool(repair),
        has_stated_rate=True,
    )


def unmeasured_recovery(component: Component, usual: float) -> float | None:
    """Return a declared recovery time that exceeds the `usual` seconds and the measured downtime of a year, or None."""
    availability = stated(component.spec, "measured.availability")
    if not isinstance(availability, float):
        return None
    time = recovery_time(component)
    yearly_downtime = (1 - availability) * YEAR
    if time is not None and time.seconds > max(usual, yearly_downtime):
        return time.seconds
    return None


def with_stated_recovery(failure: Failure, lost: Iterable[Component], kind: str) -> Failure:
    """Return the failure, extended to the longest recovery time that any lost component declares."""
    # A declared or measured availability already includes the recovery time.
    if failure.summed or failure.has_stated_rate:
        return failure
    for component in lost:
        time = recovery_time(component, kind)
        # A time below the default is only a target, so it isn't trusted.
        if time is not None and time.seconds > failure.recovery:
            basis = f"stated `{time.field}`, default failure rate"
            failure = Failure(failure.per_year, time.seconds, basis, has_stated_recovery=True)
    return failure


def share_of_one_node(store: Component) -> float:
    """Return the share of requests that need one node of an unreplicated, sharded datastore; otherwise 1."""
    largest_share = largest_single_cause(store)
    if largest_share == 1:
        return 1.0
    nodes = _indispensable_instances(store)
    if nodes == 1:
        return 1.0
    # Each of a request's calls may go to a different shard.
    calls_per_request: Counter[Component] = Counter()
    for served in (store, *logical_stores(store)):
        for call in served.incoming_calls:
            calls_per_request[call.caller] += math.ceil(call.spec.per_request_max or call.spec.per_request)
    share_per_call = max(largest_share, 1 / nodes)
    return min(1.0, share_per_call * max([1, *calls_per_request.values()]))


def _indispensable_instances(component: Component) -> int:
    """Return the number of instances if all of them are needed, and 1 if some may fail."""
    size = redundancy(component)
    if not isinstance(size, Known):
        return 1
    rule: Redundancy = size.value
    return rule.copies if rule.needed == rule.copies else 1
