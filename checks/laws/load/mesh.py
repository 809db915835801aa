"""Metcalfe's law: work that grows with the number of pairs or nodes, against limits that do not grow."""

from __future__ import annotations

import math
from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.limits import use_at_peak
from archlint.analysis.formulas.mesh import held_by_each, in_largest_cell, most_members, pairs
from archlint.analysis.formulas.thresholds import at_least, exceeds, round_down, round_up
from archlint.analysis.formulas.utilisation import BUSY
from archlint.analysis.limits.quotas import quota_of
from archlint.analysis.load.instances import (
    estimated_rate,
    greatest,
    instances_field,
    is_estimated,
    surge,
)
from archlint.analysis.load.rate_limits import rate_limit
from archlint.analysis.usage.capacities import usages_of_mix
from archlint.fix import named_edit
from archlint.plugin import (
    ERROR,
    NONE,
    WARNING,
    Cache,
    Call,
    Clear,
    Client,
    Component,
    Datastore,
    Evidence,
    External,
    Finding,
    Iterator,
    Job,
    Known,
    Network,
    Related,
    Remedy,
    Service,
    Unknown,
    check,
    edit,
    either,
    given,
    need,
    show,
    stated,
)

NEAR = 0.8
"""Share of a limit above which the typical growth of one quarter reaches it."""

HELD = ("thread", "connection", "socket", "descriptor", "peer", "file", "nproc", "pids", "fds", "ulimit")
"""If a ceiling's name has one of these words, connections to peers count towards it."""

SOCKET_WORDS = ("connection", "socket", "descriptor", "peer", "file", "fds")
"""If a ceiling's name has one of these words, each peer uses at least one unit of it."""

NAMED = 5
"""How many callers a finding lists as related places."""


def is_meshed(service: Service) -> bool:
    return bool(stated(service.spec, "peers.mesh") == "full")


def _lowest_peer_ceiling(service: Service) -> Any:
    """Return the lowest of the service's `ceilings` that connections to peers count towards, or None.

    Ceilings that declare this with `grows_with` come first. Otherwise, a word such as "thread" in the name decides.
    """
    ceilings = stated(service.spec, "ceilings") or ()
    by_growth = []
    by_name = []
    sockets = []
    for ceiling in ceilings:
        if ceiling.grows_with in ("instances", "peers", "replicas"):
            by_growth.append(ceiling)
        name = ceiling.name.lower()
        if any(word in name for word in HELD):
            by_name.append(ceiling)
            if any(word in name for word in SOCKET_WORDS):
                sockets.append(ceiling)
    # Without `threads_each`, only socket usage is known: at least one per peer.
    if stated(service.spec, "peers.threads_each") is None and sockets:
        by_name = sockets
    return min(by_growth or by_name, key=lambda ceiling: float(ceiling.max), default=None)


@check(
    "LAW090",
    "mesh-over-ceiling",
    severity=ERROR,
    states=("peers",),
    applies=is_meshed,
    subsumes=("LIM007",),
    harm=3,
    when=3,
    purpose="To keep each instance within its peer limit",
)
def mesh_over_ceiling(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """In a full mesh, each instance runs out of threads or connections for peers.

    What it finds: A service where (n - 1) x `peers.threads_each` approaches or exceeds a limit under `ceilings`.
    Exceeding the limit is an error, and using over 80% is a warning.

    - n is the maximum instance count, including extra instances during a deploy. If there are cells, the largest cell
      is used.
    - The limit is the lowest ceiling whose usage grows with the instance count, or whose name mentions threads,
      connections, sockets, descriptors or peers.
    - Without `threads_each`, each peer uses one connection or file descriptor.

    Why it matters: Each new instance adds a connection to every other instance, so they all reach the limit at the same
    moment. At that point, adding capacity takes down the whole fleet.

    At 3 AM: After a scale-out, the whole fleet fails at once with errors about threads or file descriptors. Remove the
    new instances, then restart the rest in small groups.

    How to fix: Use fewer, larger instances. Then split them into cells, or replace the full mesh with a hierarchy.
    Raise the limit if the operating system allows it.

    When it is wrong: `threads_each` counts threads that exist only for some peers.

    Sources: Amazon Web Services, "Summary of the Amazon Kinesis event in the Northern Virginia (US-EAST-1) Region",
    2020, https://aws.amazon.com/message/11201/; B. Metcalfe, "Metcalfe's law after 40 years of Ethernet", IEEE
    Computer 46(12), 2013.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          front:
            replicas: 1200
            peers: {mesh: full, threads_each: 1}
            ceilings: [{name: threads, max: 1000}]

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          front:
            replicas: 700
            peers: {mesh: full, threads_each: 1}
            ceilings: [{name: threads, max: 1000}]
    """
    ceiling = _lowest_peer_ceiling(service)
    limit = Unknown("ceilings") if ceiling is None else Known(float(ceiling.max))
    counts_sockets = ceiling is not None and any(word in ceiling.name.lower() for word in SOCKET_WORDS)
    # Unless declared otherwise, each peer takes one socket.
    per_peer_source = (
        Known(1) if counts_sockets and stated(service.spec, "peers.threads_each") is None else "peers.threads_each"
    )
    max_instances, per_peer, maximum = need(service, greatest(service), per_peer_source, limit)
    deploy_surge = surge(service, max_instances)
    members = _instances_in_largest_cell(service, max_instances + deploy_surge)
    needed = held_by_each(members, per_peer)
    if not exceeds(needed, NEAR * maximum):
        return

    name = ceiling.name
    max_members = most_members(NEAR * maximum, per_peer)
    field = instances_field(service)
    field = field if isinstance(stated(service.spec, field), int) else f"{field}.max"
    clears: tuple[Clear, ...] = ()
    fewer: Remedy = f"Switch to larger instances, then lower `{field}`"
    # With cells or extra instances during a deploy, the size of the mesh isn't the value of that field.
    if max_members is not None and members == max_instances and max_members >= 1:
        clears = (Clear(field, max_members, str(max_members), WARNING),)
        most = round_down(float(max_members))
        fewer = "Switch to larger instances, then lower " + named_edit(field, most.text)
        if (stated(service.spec, "replicas.min") or 0) > most.value:
            fewer += " and " + named_edit("replicas.min", most.text)
    yield Finding(
        at=service,
        field=field,
        severity=ERROR if exceeds(needed, maximum) else WARNING,
        summary=f"'{service.label}' mesh needs {show(needed)} {name} (limit {show(maximum)})",
        message=(
            f"In a full mesh of {show(members, 'instances')}, each '{service.label}' instance needs {show(needed)} "
            f"{name} for its peers, "
            f"{'but the limit is' if exceeds(needed, maximum) else 'more than 80% of the limit of'} {show(maximum)}"
        ),
        exposure=needed / maximum if maximum else None,
        evidence=(
            Evidence("instances in a mesh", members),
            Evidence("needed for each peer", per_peer),
            Evidence("needed by an instance", needed),
            Evidence("ceiling", maximum),
            Evidence("links of the mesh", pairs(members)),
        ),
        formula="needed = (n - 1) x needed per peer; links = n (n - 1) / 2",
        clears=clears,
        remedy=either(fewer, "Split the service into `cells`, so instances only talk to peers in their own cell"),
    )


def _instances_in_largest_cell(service: Service, instances: int) -> int:
    cells = stated(service.spec, "cells")
    if cells is None or cells == NONE or not cells.count:
        return instances
    return in_largest_cell(instances, cells.count, cells.largest_share)


def _polling_calls(component: Component) -> Iterator[Call]:
    """Yield the calls to the component that each instance of a caller makes on a timer. Jobs do not count."""
    return (call for call in component.incoming_calls if call.spec.every and not isinstance(call.caller, Job))


def _is_polled(component: Component) -> bool:
    return isinstance(component, Service | Datastore | Cache | Network | External) and any(_polling_calls(component))


@check(
    "LAW092",
    "per-node-cost-times-nodes",
    severity=ERROR,
    applies=_is_polled,
    subsumes=("LAW020", "LAW130", "LIM009"),
    mentions=("calls.every", "call.every"),
    harm=2,
    when=4,
)
def per_node_cost_times_nodes(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """Polling agents overload their target.

    What it finds: Polling load that exceeds its target's capacity (an error) or uses over 80% of it (a warning).

    - The load is the rate of each periodic call (`every`) x its caller's maximum instance count, summed over all
      callers. Extra instances during a deploy aren't counted.
    - The capacity is replicas x per-replica throughput, a datastore's or cache's `capacity.reads` or `capacity.writes`,
      or the rate of a network or external service. A `rate_limit` counts too.

    LAW130 adds the load from requests and jobs, and checks the components behind the target. If that total is too high,
    its error replaces this warning.

    Why it matters: Agents poll whether there is work or not, and the fleet grows while the control plane stays the same
    size. After each restart of the target, all agents call at once.

    At 3 AM: The control plane is slow even though nobody is using it, and recovers only after the agents stop. Increase
    the polling interval in the configuration before you restart anything.

    How to fix: Increase the polling interval. Send only changes instead of the full state. Add an aggregator in each
    rack or zone. Or configure the control plane to reject excess polls.

    When it is wrong: The agents share one connection that batches their calls.

    Sources: Amazon Web Services, "Avoiding overload in distributed systems by putting the smaller service in control",
    Amazon Builders' Library; B. Metcalfe, "Metcalfe's law after 40 years of Ethernet", IEEE Computer 46(12), 2013.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          agent: {replicas: 20000, calls: [{to: registry, every: 10s, phase: control}]}
          registry: {replicas: 3, plane: control, capacity: {per_replica: 500/s}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          agent: {replicas: 20000, calls: [{to: registry, every: 30s, phase: control}]}
          registry: {replicas: 3, plane: control, capacity: {per_replica: 500/s}}
    """
    calls = list(_polling_calls(component))
    rates = {call: _rate_per_target(call, analyses) for call in calls}
    rate = sum(call_rate.value for call_rate in rates.values() if isinstance(call_rate, Known))
    missing = [call_rate for call_rate in rates.values() if isinstance(call_rate, Unknown)]
    capacity = _total_capacity(component, rates)
    max_rate = need(component, capacity, *missing) if isinstance(capacity, Unknown) else capacity.value
    if not exceeds(rate, NEAR * max_rate):
        if missing:
            need(component, *missing)
        return
    total_use = use_at_peak(component, analyses.load)
    # Skip a mere warning if the total load saturates the component, because it would replace that error.
    if exceeds(rate, max_rate) or total_use is None or total_use.share < 1:
        yield _polling_finding(component, max_rate, rates, rate, bool(missing))


def _rate_per_target(call: Call, analyses: Analyses) -> Known[float] | Unknown:
    rate = analyses.load.of_call(call)
    targets = len(call.targets) or 1
    return Known(rate.value / targets) if isinstance(rate, Known) else rate


def _total_capacity(component: Component, calls: dict[Call, Known[float] | Unknown]) -> Known[float] | Unknown:
    """Return how many of these calls per second the whole component can serve."""
    limit = rate_limit(component)
    if isinstance(component, Service):
        max_instances = greatest(component)
        replica_rate = estimated_rate(component)
        missing = [
            name for value in (max_instances, replica_rate) if isinstance(value, Unknown) for name in value.fields
        ]
        if isinstance(max_instances, Unknown) or isinstance(replica_rate, Unknown):
            return Known(limit) if limit is not None else Unknown(*missing)
        return Known(min(max_instances.value * replica_rate.value, math.inf if limit is None else limit))
    if isinstance(component, Datastore | Cache):
        if mixed_capacity := _mixed_capacity(component, calls):
            return Known(mixed_capacity)
        field = "capacity.writes" if all(call.writes for call in calls) else "capacity.reads"
    else:
        field = "capacity.rate"
        if isinstance(component, External) and component.spec.rate_limit and (quota := quota_of(component)):
            limit = quota.rate
        if isinstance(limit, float | int):
            return Known(float(limit))
    capacity = stated(component.spec, field)
    return Unknown(field) if capacity is None else Known(float(capacity))


def _mixed_capacity(store: Component, rates: dict[Call, Known[float] | Unknown]) -> float | None:
    """Return the rate that a store can serve of this mix of reads and writes.

    Return None unless both kinds occur and have a declared capacity.
    """
    known_rates = {call: rate.value for call, rate in rates.items() if isinstance(rate, Known)}
    reads = sum(rate for call, rate in known_rates.items() if not call.writes)
    writes = sum(rate for call, rate in known_rates.items() if call.writes)
    utilisations = [usage.used for usage in usages_of_mix(store, reads, writes) if usage.peak]
    if len(utilisations) < 2:
        return None
    return (reads + writes) / max(utilisations)


def _polling_finding(
    component: Component,
    capacity: float,
    rates: dict[Call, Known[float] | Unknown],
    rate: float,
    is_partial: bool,
) -> Finding:
    """Return the finding that polls at `rate` are near or above the capacity. `is_partial`: some rates are unknown."""
    known = {call: call_rate.value for call, call_rate in rates.items() if isinstance(call_rate, Known)}
    busiest = min(known, key=lambda call: (-known[call], call.caller.label))
    poller_count = _poller_count(busiest)
    clears: tuple[Clear, ...] = ()
    if len(rates) == 1 and capacity:
        longer_interval = at_least(given(busiest.spec.every) * rate / (BUSY * capacity), "s")
        clears = (Clear("every", longer_interval.value, longer_interval.text, WARNING),)
    kind = "clients" if isinstance(busiest.caller, Client) else "instances"
    name = busiest.caller.label
    pollers = f"Instances of '{name}'" if poller_count is None else f"{show(poller_count)} '{name}' {kind}"
    others = " and other callers" if len(rates) > 1 else ""
    interval = " to " + edit("every", round_up(float(clears[0].value), "s").text) if clears and not is_partial else ""
    return Finding(
        at=busiest,
        field="every",
        key=component.name,
        concerns=(component, busiest),
        severity=ERROR if exceeds(rate, capacity) and not is_estimated(component) else WARNING,
        summary=f"'{component.label}' is polled at {show(rate, '/s')} (capacity {show(capacity, '/s')})",
        message=(
            f"{pollers}{others} poll '{component.label}' at a combined "
            f"{show(rate, '/s')}{' or more' if is_partial else ''}, "
            f"{'but it can serve only' if exceeds(rate, capacity) else 'over 80% of its capacity of'} "
            f"{show(capacity, '/s')}"
        ),
        exposure=rate / capacity if capacity else None,
        evidence=(
            Evidence("polls", rate, "/s"),
            Evidence("capacity", capacity, "/s"),
            *((Evidence("instances that poll most", poller_count),) if poller_count is not None else ()),
        ),
        formula="polls = sum of instances x calls / interval",
        clears=() if is_partial else clears,
        remedy=either(
            "Poll less often by raising `every`" + interval, f"Put aggregators in front of '{component.label}'"
        ),
        related=tuple(Related(call, f"adds {show(known[call], '/s')}", "every") for call in list(known)[:NAMED]),
    )


def _poller_count(call: Call) -> float | None:
    """Return how many clients or instances make the call, or None if that is not known."""
    if isinstance(call.caller, Client):
        return stated(call.caller.spec, "concurrent")  # type: ignore[no-any-return]
    most = greatest(call.caller)
    return float(most.value) if isinstance(most, Known) else None
