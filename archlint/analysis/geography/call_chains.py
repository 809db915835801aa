"""Adds up the round trips between regions along a chain of services. `per_request` multiplies them."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator
from functools import cached_property

from archlint.analysis.formulas.graph import postorder
from archlint.analysis.geography.gravity import RARE, Geography, sequential_time
from archlint.analysis.geography.round_trips import Trip, requests_of, total_time, trips_of
from archlint.analysis.requests.units import is_always_made
from archlint.analysis.timing.retry_policy import try_limit
from archlint.analysis.values import Known
from archlint.system.elements import Call, Component, Element, Service

LONGEST = 86400.0
"""The cap on a time in seconds, because repeats multiply along a chain."""


class CallChains:
    """Lower bounds of the time that chains of calls spend between regions.

    Behind a call, only the calls that every request makes count. A cycle counts once.
    """

    def __init__(self, geography: Geography) -> None:
        """Compute the cross-region time of each service in each region, callees before their callers."""
        self._geography = geography
        services = (service for system in geography.systems.values() for service in system.services.values())
        order = postorder(
            sorted(services, key=lambda service: (service.system.name, service.name)), _services_called_per_request
        )
        self._callees_first_rank: dict[Component, int] = {service: rank for rank, service in enumerate(order)}
        self._certain_trips: dict[tuple[Component, str], list[Trip]] = {}
        self._seconds: dict[tuple[Component, str], float] = {}
        for service in order:
            calls = [call for call in service.calls if is_always_made(call)]
            for region in geography.regions(service):
                trips = self._trips(calls, region)
                self._certain_trips[service, region] = trips
                self._seconds[service, region] = total_time(trips)

    def trips_of(self, service: Service) -> Iterator[list[Trip]]:
        """Yield the service's trips for each of its regions. A trip's time includes the trips behind it."""
        for region, share in self._geography.regions(service).items():
            if share > RARE and (trips := self._trips(service.calls, region)):
                yield trips

    def least_time(self, promiser: Element, quantile: str) -> float:
        """Return the minimum seconds that a flow or service spends between regions, at a quantile of its SLO."""
        return self._least_times.get((promiser.system, promiser.path, quantile), 0.0)

    @cached_property
    def _least_times(self) -> dict[object, float]:
        """Return the minimum cross-region seconds, by the system, path and quantile of each latency SLO."""
        times: dict[object, float] = {}
        for service in self._callees_first_rank:
            if not self._geography.spans_regions(service.system):
                continue
            assert isinstance(service, Service)
            direct_trips, _ = trips_of(service, self._geography)
            chained_trips_by_region = self.trips_of(service)
            for trips in (direct_trips, *chained_trips_by_region):
                if not trips:
                    continue
                for request in requests_of(service, trips, self._geography):
                    slo_owner = request.by
                    key = slo_owner.system, slo_owner.path, request.name
                    # Each time is a lower bound, so the highest is the most informative.
                    times[key] = max(request.seconds, times.get(key, 0.0))
        return times

    def longest_chain(self, trip: Trip) -> Iterator[Trip]:
        """Yield the trip, then the longest trip behind it, and so on."""
        last: Trip | None = trip
        while last is not None:
            yield last
            fastest_place = min(self._answering_places(last.call, last.origin), key=lambda place: place[0])
            _total_time, _rtt, target, region = fastest_place
            if not self._closes_no_cycle(last.call, target):
                return
            next_trips = self._certain_trips.get((target, region), ())
            last = max(next_trips, key=lambda next_trip: next_trip.time, default=None)

    def _trips(self, calls: Iterable[Call], origin: str) -> list[Trip]:
        """Return the trips between regions that the calls cause from `origin`, each by its fastest target."""
        trips = []
        for call in calls:
            if not call.follows_request:
                continue
            options = [(total, rtt) for total, rtt, _, _ in self._answering_places(call, origin)]
            time_per_call, rtt = min(options, default=(0.0, 0.0))
            if time_per_call and call.spec.per_request:
                timeout = try_limit(call)
                limit = timeout.value if isinstance(timeout, Known) else math.inf
                time = sequential_time(call.spec.per_request, call.spec.parallel, min(time_per_call, limit))
                trips.append(Trip(call, origin, rtt, min(time, LONGEST)))
        return trips

    def _answering_places(self, call: Call, origin: str) -> Iterator[tuple[float, float, Component, str]]:
        """Yield each place that can answer the call: total time, round trip, target and region.

        The total includes the target's own cross-region calls. A target in no known region counts as local.
        """
        for target in call.targets:
            for region in sorted(self._geography.answering(call, target)) or (origin,):
                rtt = self._geography.rtt(origin, region) or 0.0
                time_behind = self._seconds.get((target, region), 0.0) if self._closes_no_cycle(call, target) else 0.0
                yield rtt + time_behind, rtt, target, region

    def _closes_no_cycle(self, call: Call, target: Component) -> bool:
        """Return whether the target is a service that is ranked before its caller. A call back into a cycle isn't."""
        return self._callees_first_rank.get(target, math.inf) < self._callees_first_rank[call.caller]


def _services_called_per_request(service: Service) -> Iterator[Service]:
    calls = (call for call in service.calls if call.follows_request)
    return (target for call in calls for target in call.targets if isinstance(target, Service))
