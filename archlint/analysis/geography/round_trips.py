"""Computes how long a request spends on calls to other regions, for each of its latency SLOs."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator

from msgspec import Struct

from archlint.analysis.geography.gravity import RARE, Geography, sequential_time
from archlint.analysis.requests import kinds
from archlint.analysis.requests.graph import RequestGraph
from archlint.analysis.requests.objectives import LatencyLimit, limits_of
from archlint.analysis.requests.slo_scope import SloScope
from archlint.analysis.requests.units import restriction_of
from archlint.analysis.values import Unknown
from archlint.system.elements import Call, Element, External, Service, stated

_NO_LINK = Unknown("topology.links")


class Trip(Struct, frozen=True):
    """The time that one call of a request spends between regions, from the `origin` that waits longest.

    `rtt` is one round trip, and `time` all repeats of the call, both in seconds.
    """

    call: Call
    origin: str
    rtt: float
    time: float


class Request(Struct, frozen=True):
    """The trips of one kind of request, their total `seconds`, and the latency `limit` in the SLO of `by`."""

    trips: tuple[Trip, ...]
    seconds: float
    limit: float
    by: Element
    name: str

    @property
    def exposure(self) -> float:
        """Return the share of the latency limit that the trips take."""
        return self.seconds / self.limit if self.limit else 0.0


def trips_of(service: Service, geography: Geography) -> tuple[list[Trip], list[str]]:
    """Return the trips of the service's calls that leave their region, and the fields missing to check others."""
    trips = list[Trip]()
    missing = list[str]()
    for call in (*service.calls, *service.implied_waits):
        if call.follows_request and call.spec.per_request and call.targets:
            trip = _slowest_trip(call, geography)
            if isinstance(trip, Unknown):
                missing.extend(trip.fields)
            elif trip is not None:
                trips.append(trip)
    return trips, missing


def _slowest_trip(call: Call, geography: Geography) -> Trip | Unknown | None:
    """Return the call's trip from the region that waits longest, or None if every region can answer locally."""
    origins = geography.regions(call.caller)
    target_regions = set[str]()
    for target in call.targets:
        answering = geography.answering(call, target)
        if not answering:
            return Unknown("zones")
        target_regions.update(answering)
    if not origins:
        return Unknown("zones")
    worst: Trip | None = None
    for origin, share in origins.items():
        # A region with at most 1% of the callers can't move the p99.
        rtt = 0.0 if share <= RARE else geography.nearest(origin, target_regions)
        if rtt is None:
            return _NO_LINK
        if rtt and (worst is None or rtt > worst.rtt):
            worst = Trip(call, origin, rtt, sequential_time(call.spec.per_request, call.spec.parallel, rtt))
    return worst


def longest_round_trip(geography: Geography, call: Call) -> float:
    """Return the seconds that one call spends between regions, on top of its target's latency.

    The result is infinite if a link declares no time.
    """
    # The latency of an external service is what its callers see, so it includes the network.
    is_included = isinstance(call.target, External) and call.target.spec.latency is not None
    if is_included or not geography.spans_regions(call.system):
        return 0.0
    trip = _slowest_trip(call, geography)
    if isinstance(trip, Trip):
        return trip.rtt
    return math.inf if trip == _NO_LINK else 0.0


def requests_of(service: Service, trips: Iterable[Trip], geography: Geography) -> Iterator[Request]:
    """Yield a Request for each pair of a kind of request and a latency SLO of the service."""
    by_call = {trip.call: trip for trip in trips}
    for limit, calls in _latency_limits(service, geography):
        for request_calls in kinds.made_together(calls):
            # A call only affects a quantile if enough requests make it: more than 1% for a p99.
            request_trips = tuple(
                by_call[call] for call in request_calls if call in by_call and call.spec.share > 1 - limit.q
            )
            yield Request(request_trips, total_time(request_trips), limit.seconds, limit.at, limit.name)


def promises_a_latency(service: Service) -> bool:
    """Return whether the service, or a flow that enters it, has a latency SLO."""
    objectives = (stated(service.spec, "slo"), *map(SloScope.objective, service.entered_by))
    return any(any(limits_of(service, objective)) for objective in objectives)


def _latency_limits(service: Service, geography: Geography) -> Iterator[tuple[LatencyLimit, list[Call]]]:
    """Yield each latency limit that binds the service, with the calls that count towards the limit.

    The limits are the service's own, those of the flows that enter it, and the strictest p99 of the flows that only
    need it.
    """
    graph = RequestGraph()
    calls = [*service.calls, *service.implied_waits]
    yield from ((limit, calls) for limit in limits_of(service, stated(service.spec, "slo")))
    for flow in service.entered_by:
        flow_calls = graph.calls_of(service, flow, entered=True)
        yield from ((limit, flow_calls) for limit in limits_of(flow, SloScope.objective(flow)))
    strictest = geography.objectives.get(service)
    if strictest is None:
        return
    is_already_yielded = strictest.by is service or strictest.by in service.entered_by
    if not is_already_yielded:
        calls_of_every_request = [call for call in calls if not restriction_of(call)]
        yield LatencyLimit(strictest.by, "slo.latency_p99", 0.99, strictest.seconds, 1.0), calls_of_every_request


def total_time(trips: Iterable[Trip]) -> float:
    """Return the seconds that a request waits for all these trips."""
    return kinds.in_sequence({trip.call: trip.time for trip in trips})
