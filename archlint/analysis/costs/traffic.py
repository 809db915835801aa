"""Computes the mean bytes per second that pass a store, a broker or a network."""

from __future__ import annotations

from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.technology import does
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Broker, Cache, Client, Component, Datastore, given, stated


def moved_through(component: Component, load: Load) -> Known[float] | Unknown:
    """Return the mean bytes per second that are written to a store or broker, or that pass a network.

    For a network, both requests and answers count.
    """
    if isinstance(component, Datastore) or (isinstance(component, Cache) and does(component, "keeps-in-memory")):
        return _written_bytes_per_second(component, load)
    if isinstance(component, Broker):
        return _published_bytes_per_second(component, load)
    return _passing_bytes_per_second(component, load)


def delivered(component: Component, load: Load) -> Known[float] | Unknown:
    """Return the mean bytes per second that are read from a store or broker. Each consumer reads all messages."""
    if isinstance(component, Broker):
        return _published_bytes_per_second(component, load, to_consumers=True)
    mean = load.mean_part(component, "reads")
    size = least_size(component, "read")
    if isinstance(mean, Unknown) or not mean.value:
        return mean
    return Unknown("calls.response") if size is None else Known(mean.value * size, "derived")


def least_size(store: Component, access: str) -> float | None:
    """Return the smallest size in bytes that a call to the store declares for this access, or None."""
    calls = store.incoming_calls
    field = "payload" if access == "write" else "response"
    sizes = (stated(call.spec, field) for call in calls if call.access == access)
    return min((float(size) for size in sizes if isinstance(size, int | float)), default=None)


def _written_bytes_per_second(store: Component, load: Load) -> Known[float] | Unknown:
    mean = load.mean_part(store, "writes")
    size = least_size(store, "write")
    if isinstance(mean, Unknown) or not mean.value:
        return mean
    return Unknown("calls.payload") if size is None else Known(mean.value * size, "derived")


def _published_bytes_per_second(broker: Broker, load: Load, to_consumers: bool = False) -> Known[float] | Unknown:
    """Return the mean bytes per second that enter the broker or, with `to_consumers`, that leave the broker."""
    total = 0.0
    for topic in broker.topics.values():
        mean = load.mean_of_topic(topic)
        sizes = [publish.spec.size for publish in topic.publishers] or [topic.spec.message_size]
        if isinstance(mean, Unknown):
            return mean
        if None in sizes:
            return Unknown("publishes.size")
        total += mean.value * max(map(given, sizes)) * (len(topic.consumers) if to_consumers else 1)
    return Known(total, "derived")


def _passing_bytes_per_second(component: Component, load: Load) -> Known[float] | Unknown:
    """Return the component's mean request rate times the largest payload plus response of any call through it."""
    mean = load.mean_of(component)
    if isinstance(mean, Unknown):
        return mean
    entries = {flow.entry for flow in component.system.flows.values() if component in flow.through}
    calls = [
        call
        for call in component.system.calls
        if component in call.through or (isinstance(call.caller, Client) and call.target in entries)
    ]
    sizes = [(call.spec.payload, call.spec.response) for call in calls]
    if not sizes or any(None in pair for pair in sizes):
        return Unknown("calls.payload", "calls.response")
    return Known(mean.value * max(sum(map(given, pair)) for pair in sizes), "derived")
