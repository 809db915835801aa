"""Counts the connections that callers can open to a server, and those that the server accepts."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator

from msgspec import Struct

from archlint.analysis.load.connections.callers import (
    calls_at,
    calls_to,
    connects_each_time,
    is_pooler,
    of_processes,
    opened_by,
    pool_of,
    pools_of,
    sharing_pool,
)
from archlint.analysis.load.instances import greatest, serving_nodes, surge
from archlint.analysis.load.overload.mitigations import limit_in_flight
from archlint.analysis.memo import once
from archlint.analysis.requests.kinds import stages
from archlint.analysis.technology import behaves, known_technology, logical_stores, server_of
from archlint.analysis.timing.proxies import standbys
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import (
    NONE,
    Cache,
    Call,
    Client,
    Component,
    Datastore,
    Job,
    Network,
    Service,
    present,
    stated,
)

POOL_SIZE = "services.*.calls[*].pool.size"

_OTHER_CLIENTS_FACTOR = 1.1
"""Monitoring and people add a few connections to those of the pools."""


class Pool(Struct, frozen=True):
    """A pool of `size` connections in each of `processes`, and in `surge` more processes during a deploy.

    `missing` names the fields without which it cannot be counted.
    """

    call: Call
    holder: Component
    size: int = 0
    processes: int = 0
    surge: int = 0
    missing: tuple[str, ...] = ()

    @property
    def usual(self) -> int:
        """Return the connections of all processes outside a deploy."""
        return self.size * self.processes

    @property
    def deploying(self) -> int:
        """Return the connections of all processes during a deploy."""
        return self.size * (self.processes + self.surge)

    @property
    def is_unpooled(self) -> bool:
        """Return whether each request opens its own connection, so the maximum is only reached at full load."""
        return self.holder is self.call.caller and self.call.spec.pool == NONE


class Nodes(Struct, frozen=True):
    """The `calls` whose connections spread over `count` nodes of a store: its primaries, or its replicas."""

    calls: list[Call]
    count: int
    are_replicas: bool = False


class ConnectionLimit(Struct, frozen=True):
    """A limit of `most` connections less `reserve`, in each of `parts`: the shards of a store or nodes of a network.

    `is_default_reserve` means that the reserve is the technology's default.
    """

    most: int
    reserve: int = 0
    parts: int = 1
    field: str = "connections.max"
    is_default_reserve: bool = False

    @property
    def usable_in_part(self) -> int:
        """Return the connections that clients can open to one shard or node."""
        return max(0, self.most - self.reserve)

    @property
    def usable(self) -> int:
        """Return the connections that clients can open to all shards or nodes together."""
        return self.usable_in_part * self.parts


class ConnectionRoom(Struct, frozen=True):
    """How many `instances` of a caller fit in a datastore's `accepted` connections, if each opens `size`."""

    store: Component
    size: int
    accepted: int
    instances: int


def limit_field(server: Component) -> str:
    """Return the name of the field that declares how many connections the server accepts."""
    return "connections.clients" if isinstance(server, Network) and is_pooler(server) else "connections.max"


def connection_limit(server: Component, default: float | None = None) -> ConnectionLimit | None:
    """Return a datastore's, cache's or network's connection limit, falling back to `default`, or None."""
    field = limit_field(server)
    most = stated(server.spec, field)
    most = default if most is None else most
    if most is None or not isinstance(server, Datastore | Cache | Network):
        return None
    reserve = reserve_of(server)
    is_default = bool(reserve) and stated(server.spec, "connections.reserve") is None
    return ConnectionLimit(int(most), reserve, parts_of(server), field, is_default)


def parts_of(server: Component) -> int:
    """Return how many nodes of a network, or shards or replicas of a store, each accept their own connections."""
    return serving_nodes(server) if isinstance(server, Network) else shards_sharing(server)


def reserve_of(server: Component) -> int:
    """Return the reserved connections per shard or node, falling back to the technology's default."""
    if (reserve := stated(server.spec, "connections.reserve")) is not None:
        return int(reserve)
    technology = None if isinstance(server, Network) else known_technology(server)
    defaults = () if technology is None else technology.defaults
    return sum(int(default.value) for default in defaults if default.field == "connections.reserve")


def shards_sharing(store: Component) -> int:
    """Return over how many shards or replicas a pool's connections spread; 1 if each can get all of them."""
    if not isinstance(store, Datastore) or behaves(store, "connects-to-every-shard"):
        return 1
    return fullest_nodes(store).count


def calls_connecting_to(store: Component) -> list[Call]:
    """Return the calls that reach the store's fullest nodes, including those to its logical stores."""
    return fullest_nodes(store).calls


@once
def fullest_nodes(store: Component) -> Nodes:
    """Return the datastore's primaries or its replicas, whichever get more connections per node."""
    primaries = _primaries(store)
    replicas = _replicas(store, primaries)
    if replicas is None:
        return primaries
    return max(primaries, replicas, key=_connections_of_each)


def _primaries(store: Component) -> Nodes:
    stores = (store, *logical_stores(store))
    calls = dict.fromkeys(call for target in stores for call in calls_to(target, at_the_primary=True))
    return Nodes(list(calls), int(stated(store.spec, "shards") or 1))


def _replicas(store: Component, primaries: Nodes) -> Nodes | None:
    """Return the replica nodes with the reads that are routed to them, or None if there are no such reads."""
    nodes = stated(store.spec, "nodes")
    replicated_stores = [edge.targets[0] for edge in store.outgoing if edge.kind == "replica_of"]
    if replicated_stores and store in replicated_stores[0].read_replicas:
        # The connections spread over the nodes of all read replicas.
        source = replicated_stores[0]
        count = sum(stated(replica.spec, "nodes") or 1 for replica in source.read_replicas)
        reads = [call for call in calls_to(source) if call.skips_primary(source)]
        return Nodes(reads, count, are_replicas=True) if reads else None
    # Without separate read replicas, the store's other nodes serve these reads: at least one per primary.
    stores = (target for target in (store, *logical_stores(store)) if not target.read_replicas)
    reads = [call for target in stores for call in calls_to(target) if call.skips_primary(target)]
    if not reads:
        return None
    return Nodes(reads, max(primaries.count, (nodes or 0) - primaries.count), are_replicas=True)


def _connections_of_each(nodes: Nodes) -> float:
    return sum(pool.deploying for pool in pools_in(nodes.calls)) / nodes.count


@once
def pools_at(server: Component) -> list[Pool]:
    """Return each connection pool to the server once.

    Behind a pooler, only the pooler's own connections count. At the pooler, those of its clients count.
    """
    if not isinstance(server, Network):
        return list(pools_in(calls_connecting_to(server)))
    if not is_pooler(server):
        return list(pools_in(calls_at(server)))
    # Iterate in reverse, so that each pool's first call overwrites its later ones.
    first_call_by_pool = {pool_of(call): call for call in reversed(calls_at(server))}
    return [pool_of_caller(call) for call in reversed(first_call_by_pool.values())]


def connection_rooms(caller: Component) -> Iterator[ConnectionRoom]:
    """Yield how many instances of a service fit in each of its datastores' connection limits, even in a deploy."""
    if not isinstance(caller, Service):
        return
    stores: list[Component | None] = []
    for call in caller.calls:
        if target := call.target:
            stores += (target, server_of(target))
    for store in dict.fromkeys(stores):
        if not isinstance(store, Datastore):
            continue
        limit = connection_limit(store)
        if limit is None:
            continue
        pools = [pool for pool in pools_at(store) if not pool.is_unpooled]
        per_instance = sum(pool.size for pool in pools if pool.holder is caller) * of_processes(caller)
        if not per_instance:
            continue
        used_by_others = sum(pool.deploying for pool in pools if pool.holder is not caller)
        max_instances = max(0, (limit.usable - used_by_others) // per_instance - standbys(caller))
        # Leave room for the extra instances that a deploy starts.
        fitting = max_instances
        while fitting + surge(caller, fitting) > max_instances:
            fitting -= 1
        yield ConnectionRoom(store, per_instance, limit.usable, fitting)


def peak_beyond_pools(server: Component) -> int | None:
    """Return the measured `connections.peak` if it exceeds what the declared pools account for, or None."""
    peak = stated(server.spec, "connections.peak")
    if not peak:
        return None
    pooled = sum(pool.deploying for pool in pools_at(server))
    # Prefer the pools if they explain the peak, because they also show who holds the connections.
    return None if peak * parts_of(server) <= pooled * _OTHER_CLIENTS_FACTOR else int(peak)


def lasting_pools(pooler: Component) -> list[Pool]:
    """Return each pool of a pooler's clients once, without clients that connect again for each request."""
    # Iterate in reverse, so that each pool's first call overwrites its later ones.
    first_call_by_pool = {pool_of(call): call for call in reversed(calls_at(pooler)) if not connects_each_time(call)}
    return [pool_of_caller(call) for call in reversed(first_call_by_pool.values())]


def pools_in(calls: Iterable[Call]) -> Iterator[Pool]:
    """Yield each pool that these calls use once: the caller's, or that of the pooler in between."""
    for call, pooler in pools_of(calls):
        if pooler is None:
            yield pool_of_caller(call)
        elif (size := opened_by(pooler)) is None:
            yield Pool(call, pooler, missing=("networks.*.connections.max",))
        else:
            yield Pool(call, pooler, size, serving_nodes(pooler))


def pool_of_caller(call: Call) -> Pool:
    """Return the pool of a call over all instances of its caller.

    A client holds one connection, unless it declares a pool.
    """
    caller = call.caller
    size = present(stated(call.spec, "pool.size"))
    processes = of_processes(call.caller)
    if isinstance(caller, Client):
        clients = caller.spec.concurrent
        no_count = ("clients.*.concurrent",) if clients is None else ()
        return Pool(call, caller, size or 1, int(clients or 0), missing=no_count)
    if call.spec.pool == NONE and (concurrency := _concurrency(caller)):
        # Without a pool, each concurrent request opens its own connection.
        size = int(min(concurrency, limit_in_flight(call)))
        processes = 1  # the concurrency already covers all processes
    elif size and stated(call.spec, "pool.opens") == "on-demand":
        # A lazy pool only grows to the number of calls in flight.
        size = min(size, _in_flight_in_process(call) or size)

    count = Known(caller.spec.replicas or 1) if isinstance(caller, Job) else greatest(caller)
    missing = []
    if size is None:
        missing.append("services.*.capacity.concurrency" if call.spec.pool == NONE else POOL_SIZE)
    if isinstance(count, Unknown):
        missing += [f"services.*.{field}" for field in count.fields]
    if size is None or isinstance(count, Unknown):
        return Pool(call, caller, missing=tuple(missing))
    instances = count.value + standbys(caller)
    return Pool(call, caller, size, processes=processes * instances, surge=processes * surge(caller, count.value))


def _concurrency(caller: Component) -> float | None:
    """Return how many requests an instance handles at once (1 for a job), or None if it isn't set."""
    concurrency: float | None = 1 if isinstance(caller, Job) else stated(caller.spec, "capacity.concurrency")
    return concurrency


def _in_flight_in_process(call: Call) -> int | None:
    """Return the maximum connections of the call's pool that one process can use at once, or None if unknown."""
    concurrency = _concurrency(call.caller)
    calls = sharing_pool(call)
    # Background work runs in its own threads, so the request concurrency doesn't limit it.
    if not concurrency or not all(pool_call.follows_request for pool_call in calls):
        return None
    at_once = max(sum(max(1, pool_call.spec.parallel) for pool_call in stage) for stage in stages(calls))
    return math.ceil(float(concurrency) / of_processes(call.caller)) * int(at_once)
