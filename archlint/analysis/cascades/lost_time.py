"""Computes the share of time in which components and failure domains are down, alone and together.

What two losses have in common is seldom declared, so their time is a range: from independent failures to the largest
share of common causes in IEC 61508-6.
"""

from __future__ import annotations

import math
from collections.abc import Sequence, Set

from msgspec import Struct

from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.element_availability import USUAL_COMMON_CAUSE
from archlint.analysis.availability.losses import Instance
from archlint.analysis.availability.parts import Brief, Copies, Failing, Leader, Own
from archlint.analysis.cascades.stopping import Element, SharedFate
from archlint.analysis.formulas.reliability import redundant
from archlint.analysis.replication.recovery import failover_time
from archlint.system.elements import Broker, Component, given, stated
lazy from archlint.analysis.cascades.cascade import OutageModel


class Ends(Struct, frozen=True):
    """A low and a high share: of time, without and with common causes, or of requests."""

    low: float
    high: float


class LostTimes:
    """The downtime of the elements of a run. Each is computed once, because it may be in thousands of pairs.

    A store whose replicas serve reads is down without a leader only if it is in `leaders`.
    """

    def __init__(self, figures: OutageModel, fates: SharedFate, leaders: Set[Component] = frozenset()) -> None:
        self._leaders = leaders
        self._model = figures
        self._fates = fates
        self._downtimes: dict[Element, Ends | None] = {}
        self._late_shares: dict[tuple[Element, float], float | None] = {}

    def together(self, elements: tuple[Element, ...]) -> Ends | None:
        """Return the share of time in which all the elements are down, or None if that is unknown."""
        for element in elements:
            if element not in self._downtimes:
                self._downtimes[element] = self._downtime_with_domains(element)
        downtimes = [ends for element in elements if (ends := self._downtimes[element]) is not None]
        if len(downtimes) < len(elements):
            return None
        if len(downtimes) == 1:
            return downtimes[0]
        cause = stated_common_cause(self._model, elements)
        low = [ends.low for ends in downtimes]
        high = [ends.high for ends in downtimes]
        # Without a declared common cause, the range runs from independent failures to the default share.
        return Ends(all_lost(low, cause or 0.0), all_lost(high, USUAL_COMMON_CAUSE if cause is None else cause))

    def longer_than(self, elements: Sequence[Element], seconds: float) -> float | None:
        """Return the part of the elements' joint downtime in which all have been down longer than `seconds`.

        None means that the length of an outage is not known.
        """
        for element in elements:
            if (element, seconds) not in self._late_shares:
                self._late_shares[element, seconds] = self._share_longer_than(element, seconds)
        shares = [self._late_shares[element, seconds] for element in elements]
        if 0 in shares:
            return 0.0
        return None if None in shares else math.prod(filter(None, shares))

    def until_failover(self, element: Element, component: Component) -> float | None:
        """Return the part of the element's downtime that passes before the component has failed over, or None."""
        time = failover_time(component)
        if time is None and stated(component.spec, "failover.automatic") is False:
            return None
        seconds = given(self._model.parts.repair(Leader(component))) if time is None else time.seconds
        # As in the availability of a flow, an outage of unknown length lasts as long as that of a zone.
        later = self._share_longer_than(element, seconds, assume_length=True)
        return None if later is None else 1.0 - later

    def _share_longer_than(self, element: Element, seconds: float, *, assume_length: bool = False) -> float | None:
        """Return the part of the element's downtime that comes after the first `seconds` of an outage, or None.

        It is the mean over the element and the domains that contain nothing else, weighted by their downtime. With
        `assume_length`, a missing recovery time gets a default instead of giving None.
        """
        parts = self._model.parts
        if isinstance(element, Domain) and parts.figure_of_domain(element) is None:
            return None
        domains = () if isinstance(element, Domain) else self._exclusive_domains(element)
        downtimes_and_late_shares = []
        for cause in (element, *domains):
            failing_part = cause if isinstance(cause, Domain) else Own(cause)
            late = downtime_after(self._model, failing_part, seconds, assume_length=assume_length)
            if late is None:
                return None
            down = time_lost(self._model, cause)
            downtimes_and_late_shares.append((0.0 if down is None else down.low, late))
        total = math.fsum(down for down, _ in downtimes_and_late_shares)
        if not total:
            _, share_of_element = downtimes_and_late_shares[0]
            return share_of_element
        return math.fsum(down * late_share for down, late_share in downtimes_and_late_shares) / total

    def _downtime_with_domains(self, element: Element) -> Ends | None:
        """Return the element's share of downtime, including that of the domains which contain nothing else."""
        downtime = time_lost(self._model, element)
        if downtime is None or isinstance(element, Domain):
            return downtime
        domain_estimates = map(self._model.parts.figure_of_domain, self._exclusive_domains(element))
        up = math.prod(estimate.usual for estimate in domain_estimates if estimate is not None)
        up *= self._leader_availability(element) * self._topic_availability(element)
        return Ends(1 - (1 - downtime.low) * up, 1 - (1 - downtime.high) * up)

    def _topic_availability(self, broker: Component) -> float:
        """Return the joint availability of a broker's topics that requests need, or 1 for any other component.

        Failure sets report a topic under its broker.
        """
        topics = broker.topics.values() if isinstance(broker, Broker) else ()
        needed = (topic for topic in topics if any(edge.fails_requests for edge in topic.incoming))
        downtimes = (time_lost(self._model, topic) for topic in needed)
        return math.prod(1.0 - down.low for down in downtimes if down is not None)

    def share_for_reads(self, store: Component) -> float:
        """Return the share of the store's downtime in which its replicas can't serve reads either."""
        down = self.together((store,))
        if down is None or not down.high:
            return 1.0
        only_leader_down = 1.0 - self._leader_availability(store)
        return max(0.0, 1.0 - only_leader_down / down.high)

    def _leader_availability(self, store: Component) -> float:
        """Return the factor by which losing its leader lowers a store's availability, beyond its replica model."""
        losses = self._model.losses
        parts = self._model.parts
        serves_reads = store in losses.read_groups
        if parts.figure_of_whole(Own(store)) is not None:
            return 1.0  # an overall availability includes the leader
        if serves_reads and store not in self._leaders:
            return 1.0  # all flows only read from its replicas
        # The replica model includes the failover time, unless replicas serve reads in the meantime.
        up = given(parts.figure_of_whole(Leader(store))).usual if serves_reads else 1.0
        if losses.lacks_successor(store):
            # No replica takes over, so the store is down until the leader's instance is back.
            up *= given(parts.figure_of_whole(Instance(store))).usual
        return up

    def included_domains(self, elements: tuple[Element, ...]) -> tuple[Domain, ...]:
        """Return the domains that hold only this one component, and whose downtime is added to its own.

        The result is empty unless `elements` is a single component.
        """
        component = elements[0]
        if len(elements) > 1 or isinstance(component, Domain):
            return ()
        already_included = self._model.parts.whole_domains(component)
        return tuple(domain for domain in self._exclusive_domains(component) if domain not in already_included)

    def _exclusive_domains(self, component: Component) -> list[Domain]:
        """Return the domains that contain only this component and have a known availability."""
        parts = self._model.parts
        exclusive = (domain for domain in parts.domains_beside(component) if self._fates.of(domain) is component)
        return [domain for domain in exclusive if parts.figure_of_domain(domain) is not None]


def all_lost(times: Sequence[float], common_cause: float) -> float:
    """Return the share of time in which all parts are down, from each one's share, by the beta-factor model."""
    return common_cause * min(times) + math.prod((1 - common_cause) * time for time in times)


def stated_common_cause(figures: OutageModel, elements: Sequence[Element]) -> float | None:
    """Return the largest `common_cause` of the components, or None unless all of them declare one.

    For domains, the components that are spread over all these domains count.
    """
    losses = figures.losses
    components = [element for element in elements if isinstance(element, Component)] or (
        member.host for member in losses.components if all(domain in losses.shares(member) for domain in elements)
    )
    causes = []
    for component in components:
        cause = stated(component.spec, "common_cause")
        if cause is None:
            return None
        causes.append(float(cause))
    return max(causes, default=None)


def downtime_after(model: OutageModel, part: Failing, seconds: float, *, assume_length: bool = False) -> float | None:
    """Return the share of the part's downtime that comes after the first `seconds` of an outage, or None if unknown."""
    early = model.parts.figure_of_whole(Brief(part, since=0.0, until=seconds))
    return None if early is None or (early.missing and not assume_length) else 1.0 - early.usual


def time_lost(figures: OutageModel, element: Element) -> Ends | None:
    """Return the share of time in which the element itself is down, or None if that is unknown."""
    if isinstance(element, Domain):
        estimate = figures.parts.figure_of_domain(element)
        return None if estimate is None else Ends(1 - estimate.usual, 1 - estimate.usual)
    part = figures.parts.of(Own(element))
    estimate = figures.parts.figure_of_whole(Own(element))
    if estimate is not None:
        return None if estimate.basis == "unknown" else Ends(1 - estimate.usual, 1 - estimate.usual)
    if not isinstance(part, Copies):
        return None
    return _downtime_of_replicas(part)


def _downtime_of_replicas(replicas: Copies) -> Ends:
    """Return the share of time in which too few replicas work or a failover is under way.

    It is a range if the manifest doesn't declare the common cause: the share of failures that hit all replicas at once.
    """

    def downtime(common_cause: float) -> float:
        enough_work = redundant(replicas.placement.needed, replicas.placement.copies, replicas.copy.usual, common_cause)
        return 1.0 - enough_work * replicas.takeover.usual

    if replicas.common.basis == "default":
        if_independent = downtime(common_cause=0.0)
        return Ends(if_independent, max(if_independent, downtime(USUAL_COMMON_CAUSE)))
    independent_share = replicas.common.usual
    as_declared = downtime(common_cause=1.0 - independent_share)
    return Ends(as_declared, as_declared)
