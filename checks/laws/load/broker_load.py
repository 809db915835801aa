"""Brokers and networks that get more messages, bytes or connections than they can take."""

from __future__ import annotations

import math
from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import at_least, exceeds, round_up
from archlint.analysis.formulas.utilisation import BUSY
from archlint.analysis.limits.measures.topics import Inflow
from archlint.analysis.load.connections.callers import calls_at
from archlint.analysis.usage.capacities import peak_usages
from archlint.analysis.usage.resources import shortages, usages
from archlint.analysis.usage.survivors import LARGEST_ZONE, ONE_INSTANCE
from archlint.analysis.values import Known
from archlint.checks.findings.harms import OUTAGE
from archlint.plugin import (
    ERROR,
    WARNING,
    Broker,
    Clear,
    Component,
    Evidence,
    Finding,
    Network,
    Unknown,
    edit,
    either,
    show,
    stated,
)
lazy from archlint.analysis.load.connections.network_use import in_flight, new_connections

_UNITS = {"capacity.rate": "/s", "capacity.throughput": "B/s"}
_LESS_LOAD = {"capacity.rate": "batch several events into one message", "capacity.throughput": "compress the messages"}


def states_capacity(broker: Broker | Network) -> bool:
    return any(
        stated(broker.spec, field) is not None
        for field in (*_UNITS, "capacity.concurrency", "capacity.new_connections")
    )


def busy_broker(broker: Broker, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding for each of the broker's capacities, in messages or bytes, that its peak makes too busy."""
    utilisation = {usage.field: usage.used for usage in peak_usages(broker, analyses.load) if usage.field in _UNITS}
    missing: list[str] = []
    inflows = [Inflow(analyses, topic) for topic in broker.topics.values()]
    for field, unit in _UNITS.items():
        capacity = stated(broker.spec, field)
        if capacity is None:
            continue
        counts_messages = unit == "/s"
        total = sum(inflow.messages if counts_messages else inflow.bytes for inflow in inflows)
        if total and not capacity:
            yield serves_nothing(broker, field, Evidence("load", total, unit))
            return
        for inflow in inflows:
            missing += inflow.lacks_messages if counts_messages else inflow.lacks_bytes
    busy = {field: used for field, used in utilisation.items() if exceeds(used, BUSY)}
    if missing and not busy:
        raise Unknown(*dict.fromkeys(missing))
    for field, used in busy.items():
        yield _busy_finding(broker, field, used, missing, analyses)


def busy_link(network: Network, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if the calls through the network use too much of its throughput, in the busier direction."""
    byte_rate, missing = bytes_through(network, analyses)
    utilisation = byte_rate / stated(network.spec, "capacity.throughput")
    if exceeds(utilisation, BUSY):
        yield _busy_finding(network, "capacity.throughput", utilisation, missing, analyses)
    elif missing and stated(network.spec, "capacity.rate") is None:
        # The known traffic fits, but it is incomplete and no request rate is declared to check instead.
        raise Unknown(*missing)


def busy_connections(network: Network, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if the network is near its limit of requests in flight, or of new connections."""
    for field, usage_of, unit, resource, alternative in (
        ("capacity.concurrency", in_flight, "", "requests in flight", "reduce backend latency"),
        ("capacity.new_connections", new_connections, "/s", "new connections", "reuse connections"),
    ):
        capacity = stated(network.spec, field)
        if not capacity:
            continue
        used = usage_of(network, analyses.load)
        if not exceeds(used, BUSY * capacity):
            continue
        usage = (
            f"receives {resource} at {show(used, unit)} or more" if unit else f"has at least {show(used)} {resource}"
        )
        yield Finding(
            at=network,
            field=field,
            severity=ERROR if used >= capacity else WARNING,
            summary=f"'{network.label}' peaks at {show(used / capacity, 'fraction')} of capacity",
            message=(
                f"At peak, '{network.label}' {usage}, against a limit of "
                f"{show(capacity, unit)}{'' if used >= capacity else '. Above 70% utilisation, bursts cause queueing'}"
            ),
            exposure=used / capacity,
            evidence=(Evidence(resource, used, unit), Evidence(field, capacity, unit)),
            formula=f"utilisation = {resource} / capacity",
            remedy=either(
                f"Add nodes, then raise `{field}` to " + edit(field, round_up(used / BUSY, unit).text), f"{alternative}"
            ),
        )


def _busy_finding(
    component: Component, field: str, utilisation: float, missing: list[str], analyses: Analyses
) -> Finding:
    """Return the finding that the component is near or above its capacity."""
    parts = "topics" if isinstance(component, Broker) else "calls"
    unit = _UNITS[field]
    capacity = float(stated(component.spec, field))
    load = utilisation * capacity
    enough = at_least(utilisation * capacity / BUSY, unit)
    overload = _overload_after_loss(component, analyses)
    risk = overload or ". Above 70% utilisation, little room is left for bursts or a lost node"
    return Finding(
        at=component,
        field=field,
        severity=ERROR if utilisation >= 1 else WARNING,
        summary=f"'{component.label}' peaks at {show(utilisation, 'fraction')} of capacity",
        message=(
            f"Peak traffic to '{component.label}' is {'at least ' if missing else ''}{show(load, unit)}, against a "
            f"capacity of {show(capacity, unit)}{'' if utilisation >= 1 else risk}"
        ),
        exposure=utilisation,
        evidence=(
            Evidence(f"into all {parts}", load, unit),
            Evidence(field, capacity, unit),
            Evidence("utilisation", utilisation, "fraction"),
        ),
        formula=f"utilisation = sum over {parts} / capacity",
        clears=() if missing else (Clear(field, enough.value, enough.text, WARNING),),
        remedy=either(
            f"Add nodes, then raise `{field}` to " + edit(field, round_up(enough.value, unit).text),
            f"{_LESS_LOAD[field]}",
        ),
        delay=math.inf if overload else None,
    )


def _overload_after_loss(component: Component, analyses: Analyses) -> str | None:
    """Return the sentence that says which loss overloads a component that is below its capacity, or None."""
    healthy = usages(component, analyses.load, analyses.latencies)
    effects = ((ONE_INSTANCE, "one node overloads the others"), (LARGEST_ZONE, "a zone overloads the other nodes"))
    for loss, effect in effects:
        for _, usage_after_loss in shortages(healthy, analyses.load, loss):
            return f". At that load, losing {effect} ({show(usage_after_loss.used, 'fraction')})"
    return None


def serves_nothing(component: Component, field: str, load: Evidence) -> Finding:
    """Return the finding that the component gets load, but the field sets a capacity of 0."""
    return Finding(
        at=component,
        field=field,
        summary=f"'{component.label}' has load but zero capacity",
        message=f"'{component.label}' has a peak load of {load.text}, but its `{field}` is 0",
        evidence=(load, Evidence(field, 0.0, load.unit)),
        formula="utilisation = sum of load / capacity",
        remedy=either(f"Set `{field}` above 0", "Send this load elsewhere"),
        harm=OUTAGE,
    )


def bytes_through(network: Component, analyses: Analyses) -> tuple[float, list[str]]:
    """Return a lower bound of the peak bytes per second in the busier direction, and the fields that are missing."""
    bytes_by_direction = {"payload": 0.0, "response": 0.0}
    missing = list[str]()
    for call in calls_at(network):
        rate = analyses.load.of_call(call)
        missing += rate.fields if isinstance(rate, Unknown) else ()
        for field in bytes_by_direction:
            size = stated(call.spec, field)
            if size is None:
                missing.append(f"services.*.calls.{field}")
            elif isinstance(rate, Known):
                bytes_by_direction[field] += rate.value * size
    return max(bytes_by_direction.values()), missing
