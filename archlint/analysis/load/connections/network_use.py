"""Computes the requests in flight and the new connections that calls cause in a network."""

from __future__ import annotations

from archlint.analysis.load.connections.callers import calls_at, connects_each_time
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.timing.usual_times import usual_time
from archlint.analysis.values import Known
from archlint.system.elements import Call, Component


def new_connections(network: Component, load: Load) -> float:
    """Return a lower bound on the connections per second that calls open through the network at peak."""
    return sum(_known_rate(call, load) for call in calls_at(network) if connects_each_time(call))


def in_flight(network: Component, load: Load) -> float:
    """Return a lower bound on the network's concurrent requests at peak, by Little's law."""
    of_calls = sum(
        _known_rate(call, load) * min((usual_time(target) or 0.0 for target in call.targets), default=0.0)
        for call in calls_at(network)
    )
    of_flows = sum(
        float(flow.spec.peak or flow.spec.mean or 0.0) * (usual_time(flow.entry) or 0.0)
        for flow in network.system.flows.values()
        if flow.entry is not None and network in flow.through
    )
    # Flows may be the same requests as calls, so they are not added.
    return max(of_calls, of_flows)


def _known_rate(call: Call, load: Load) -> float:
    """Return the known part of the call's requests per second, or 0."""
    rate = load.of_call_at_least(call)
    return rate.value if isinstance(rate, Known) else 0.0
