"""Finds balancers that eject healthy instances, because some of their requests wait for something slow."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator
from functools import cache

from msgspec import Struct

from archlint.analysis.cascades.delays import Delays, Wait
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.requests.units import request_makes
from archlint.analysis.timing.balancers import Balancer, balancer_of
from archlint.analysis.timing.proxies import passes_on
from archlint.analysis.values import Known
from archlint.system.elements import Call, Component, Flow

NOTICEABLE = 0.01
"""Ejection counts if all instances are out for at least this share of the time."""


class EjectedComponent(Struct, frozen=True):
    """A component whose balancer ejects all its instances for the share `refused` of the time.

    `late` is the requests per second that take longer than the balancer waits.
    """

    component: Component
    balancer: Balancer
    late: float
    refused: float


def ejecting(component: Component) -> dict[Balancer, list[Flow | Call]]:
    """Return the component's balancers that eject after a timeout, each with the flows and calls that pass it."""
    balancers: dict[Balancer, list[Flow | Call]] = {}
    arrivals: list[Flow | Call] = [*component.entered_by, *component.incoming_calls]
    for arrival in arrivals:
        balancer = balancer_of(arrival)
        if balancer is not None and balancer.timeout < math.inf and balancer.ejects_on("timeout"):
            balancers.setdefault(balancer, []).append(arrival)
    return balancers


def ejected(component: Component, count: int, delays: Delays, load: Load) -> Iterator[EjectedComponent]:
    """Yield how each load balancer ejects the component's instances, unless all requests time out anyway."""
    total_rate = load.at_least(component)
    delays_of = cache(delays.for_flow)
    for balancer, arrivals in ejecting(component).items():
        timeout_rate = math.fsum(
            _late_request_rate(arrival, component, balancer.timeout, delays_of, load) for arrival in arrivals
        )
        share = balancer.ejected_share(count, timeout_rate, total_rate=total_rate)
        if share >= NOTICEABLE and exceeds(total_rate, timeout_rate):
            yield EjectedComponent(component, balancer, timeout_rate, share)


def _late_request_rate(
    arrival: Flow | Call, component: Component, limit: float, delays_of: Callable[[Flow | None], Delays], load: Load
) -> float:
    """Return the requests per second of a flow or call that wait at the component for longer than `limit`."""
    if (
        isinstance(arrival, Call)
        and passes_on(arrival)
        and arrival.caller.entered_by
        and not arrival.caller.incoming_calls
    ):
        # The caller only forwards its flows' requests, so add up those flows.
        flows = (flow for flow in arrival.caller.entered_by if request_makes(arrival, flow) is not False)
        return math.fsum(
            arrival.share(flow) * _late_request_rate(flow, component, limit, delays_of, load) for flow in flows
        )
    if isinstance(arrival, Flow):
        return (arrival.spec.peak or 0.0) * _share_waiting_longer(limit, delays_of(arrival).wait(component))
    call_rate = load.of_call(arrival)
    rate = call_rate.value if isinstance(call_rate, Known) else 0.0
    waits = _waits_with_peak_rates(arrival, component, delays_of)
    late_peak = math.fsum(peak * _share_waiting_longer(limit, wait) for peak, wait in waits)
    return rate * late_peak / sum(peak for peak, _ in waits)


def _waits_with_peak_rates(
    call: Call, component: Component, delays_of: Callable[[Flow | None], Delays]
) -> list[tuple[float, Wait]]:
    """Return (peak rate, wait at the component) for each flow that may make the call.

    If no flow has both, return just the wait that all flows share, with a weight of 1.
    """
    waits: list[tuple[float, Wait]] = []
    for flow in call.system.flows.values():
        if flow.spec.peak and request_makes(call, flow) is not False:
            wait = delays_of(flow).of_component.get(component)
            if wait is not None:
                waits.append((flow.spec.peak, wait))
    return waits or [(1.0, delays_of(None).wait(component))]


def _share_waiting_longer(limit: float, wait: Wait) -> float:
    return math.fsum(share for seconds, share in wait.items() if exceeds(seconds, limit))
