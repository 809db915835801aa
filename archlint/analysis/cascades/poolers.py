"""Computes the connections of a pooler or a store after a loss. The calls of all its clients share them.

A call holds a connection for its usual time, or until its timeout if the store hangs. No caller holds more than its own
pool, bulkhead and workers allow. If there are too few connections, all calls wait at a pooler, and keep their workers
meanwhile. A store rejects the calls that need a new connection.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping

from msgspec import Struct

from archlint.analysis.cascades.occupancy import FullPool
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.connections.callers import calls_at, calls_to, is_pooler, pooler_of
from archlint.analysis.load.connections.poolers import keeps_sessions, server_pools, wait_for_a_connection
from archlint.analysis.technology import served_at
from archlint.analysis.timing.retry_policy import request_limit_on
from archlint.analysis.usage.connections import connections_held, connects_on_demand
from archlint.system.elements import Call, Component, Datastore, present, stated


class ConnectionUse(Struct, frozen=True):
    """The `rate` a second of one call, and the connections that its queries hold `now` and as `usual`.

    `kept` are the connections that its threads keep while they wait for other calls.
    """

    rate: float
    now: float
    usual: float
    kept: float


class _ConnectionLimit(Struct, frozen=True):
    """The connections of one node for these calls. A call waits `wait` seconds for one; 0 rejects only new ones.

    With `counts_idle`, an open connection counts whether it is busy or not.
    """

    calls: list[Call]
    size: int
    wait: float
    counts_idle: bool


def poolers_used(components: Iterable[Component]) -> list[Component]:
    """Return the poolers that calls from or to these components pass."""
    calls = (
        call
        for component in components
        for call in (*getattr(component, "calls", ()), *component.incoming_calls)
        if call.through
    )
    return list(dict.fromkeys(filter(None, map(pooler_of, calls))))


def servers_used(components: Collection[Component]) -> list[Component]:
    """Return the poolers that these components use, and the stores that may deny them a new connection.

    The stores are among the components, or are called by them.
    """
    called = (target for component in components for call in getattr(component, "calls", ()) for target in call.targets)
    stores = dict.fromkeys(
        served_at(component) for component in (*components, *called) if isinstance(component, Datastore)
    )
    limited = (store for store in stores if stated(store.spec, "connections.max"))
    return [
        *poolers_used(components),
        *(store for store in limited if any(map(connects_on_demand, store.incoming_calls))),
    ]


def calls_sharing(server: Component) -> list[Call]:
    """Return the calls that take connections of a pooler, or of a store that declares how many it accepts."""
    return list(dict.fromkeys(call for limit in _connection_limits(server) for call in limit.calls))


def _connection_limits(server: Component) -> Iterator[_ConnectionLimit]:
    """Yield the limits of a pooler's server pools and client connections, or a datastore's connection limit."""
    if is_pooler(server):
        for calls, size in server_pools(server):
            yield _ConnectionLimit(calls, size, wait_for_a_connection(server), keeps_sessions(server))
        calls = calls_at(server)
        max_connections = stated(server.spec, "connections.clients")
    else:
        direct = (call for store in (server, *server.hosted) for call in calls_to(store, at_the_primary=True))
        calls = [call for call in direct if pooler_of(call) is None]
        max_connections = stated(server.spec, "connections.max")
    if present(max_connections):
        runtime_calls = [call for call in calls if call.spec.phase == "runtime"]
        yield _ConnectionLimit(runtime_calls, size=max_connections, wait=0.0, counts_idle=True)


def short_of_connections(
    server: Component,
    nodes: int,
    uses: Mapping[Call, ConnectionUse],
    instances: Callable[[Component], int | None],
    *,
    strained: bool,
) -> Iterator[FullPool]:
    """Yield a full pool for each call that waits for a connection of the server, or is denied one.

    A limit that is already too small counts only if the loss adds to its use. `strained` means that the server has
    lost nodes. `instances` gives a caller's number of instances, or None if unknown.
    """
    for limit in _connection_limits(server):
        # Idle connections that requests keep open only count against some limits.
        connections = {}
        for call in limit.calls:
            if call in uses:
                use = uses[call]
                connections[call] = use.now + use.kept * limit.counts_idle
        if not strained and not any(exceeds(count, uses[call].usual) for call, count in connections.items()):
            continue
        needed = connections_held(connections, instances, counts_idle=limit.counts_idle)
        size = limit.size * nodes
        if not exceeds(needed, size):
            continue
        for call in connections:
            # A server that doesn't queue only rejects new connections: those opened on demand, or after it lost a node.
            if limit.wait or strained or connects_on_demand(call):
                caller_timeout = min(call.timeout or math.inf, request_limit_on(call))
                # If the caller gives up before the server does, every queued call times out.
                rejected = 1.0 - size / needed if limit.wait < caller_timeout else 1.0
                routes = tuple((call, target) for target in call.targets)
                yield FullPool(
                    call, routes, uses[call].rate, needed, size, min(limit.wait, caller_timeout), rejected, server
                )
