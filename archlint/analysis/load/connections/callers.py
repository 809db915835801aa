"""Finds who calls a component or a network, with how many instances and connections."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from archlint.analysis.load.instances import greatest, surge
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.memo import once
from archlint.analysis.settings.meanings import counts_for
from archlint.analysis.technology import does
from archlint.analysis.timing.usual_times import usual_time
from archlint.analysis.values import Derived, Known, Unknown
from archlint.system.elements import NONE, Call, Caller, Client, Component, Job, Network, Topic, present, stated


def calls_to(component: Component, *, at_the_primary: bool = False) -> Iterator[Call]:
    """Yield the calls to a component. With `at_the_primary`, leave out the reads that replicas answer."""
    for call in component.incoming_calls:
        if component in call.targets and not (at_the_primary and call.skips_primary(component)):
            yield call


def reads_from(call: Call, store: Component) -> str | None:
    """Return which nodes serve a read, as set on the call or the datastore. Return None if the call may write."""
    return call.reads_from(store)


def calls_at(component: Component) -> list[Call]:
    """Return the calls to a component or through a network, each once."""
    passing = (edge.item for edge in component.incoming if edge.kind == "through")
    return list(dict.fromkeys((*calls_to(component), *(call for call in passing if isinstance(call, Call)))))


def most_instances(caller: Component) -> Known[float] | Unknown:
    """Return the maximum instances of a caller, including those added during a deploy."""
    if isinstance(caller, Job):
        return Known(float(caller.spec.replicas or 1))
    if isinstance(caller, Client):
        population = stated(caller.spec, "concurrent")
        return Unknown("clients.*.concurrent") if population is None else Known(float(population))
    most = greatest(caller)
    if isinstance(most, Unknown):
        return Unknown(*(f"services.*.{name}" for name in most.fields))
    return Known(float(most.value + surge(caller, most.value)))


def clients_of(component: Component) -> list[Component]:
    """Return who connects to a component: its callers, and the publishers and consumers of a broker or topic."""
    clients: dict[Component, None] = dict.fromkeys(call.caller for call in calls_at(component))
    for topic in getattr(component, "topics", {}).values():
        clients.update(dict.fromkeys(_publishers_and_consumers(topic)))
    if isinstance(component, Topic):
        clients.update(dict.fromkeys(_publishers_and_consumers(component)))
    return list(clients)


def _publishers_and_consumers(topic: Topic) -> Iterator[Component]:
    yield from (publish.publisher for publish in topic.publishers)
    yield from (consume.consumer for consume in topic.consumers)


def pools_of(calls: Iterable[Call]) -> Iterator[tuple[Call, Network | None]]:
    """Yield each pool once, as its first call and the pooler on the path, or None without a pooler.

    All calls through a pooler share one pool.
    """
    seen: set[object] = set()
    for call in calls:
        pooler = pooler_of(call)
        pool = pooler or pool_of(call)
        if pool not in seen:
            seen.add(pool)
            yield call, pooler


def pool_of(call: Call) -> object:
    """Return a key that identifies the call's pool: the caller and the pool's name, or else its target and size."""
    # A process usually keeps one pool for a target, whatever it reads or writes there.
    return call.caller, present(stated(call.spec, "pool.name")) or (call.targets, stated(call.spec, "pool.size"))


def sharing_pool(call: Call) -> list[Call]:
    """Return the caller's calls that use the same pool as this call, in their order."""
    return _calls_by_pool(call.caller).get(pool_of(call), [])


@once
def _calls_by_pool(caller: Caller) -> dict[object, list[Call]]:
    by_pool: dict[object, list[Call]] = {}
    for call in caller.calls:
        by_pool.setdefault(pool_of(call), []).append(call)
    return by_pool


def connects_each_time(call: Call) -> bool:
    """Return whether the call opens a new connection for each request."""
    connections = call.spec.connections
    if connections is None:
        return bool(call.spec.pool == "none" and call.spec.protocol != "grpc")  # a channel needs no pool
    return connections.reuse is False


def reuses_ports(caller: Component) -> bool:
    """Return whether the caller's settings let Linux reuse ports in TIME_WAIT (`tcp_tw_reuse` is 1)."""
    settings = getattr(caller.spec, "settings", None) or {}
    # The value 2 does so only for loopback (Linux documentation, ip-sysctl).
    return any(key.endswith("tcp_tw_reuse") and value in (1, "1") for key, value in settings.items())


def pooler_of(call: Call) -> Network | None:
    return next((network for network in call.through if isinstance(network, Network) and is_pooler(network)), None)


def is_pooler(network: Component) -> bool:
    """Return whether the network is a connection pooler, by its `kind` or by its technology."""
    kind = stated(network.spec, "kind")
    return kind == "pooler" or (kind in (None, "proxy", "sidecar") and does(network, "pools-connections") is True)


def of_processes(caller: Component) -> int:
    """Return the number of processes in one instance of the caller. The default is 1."""
    return int(stated(caller.spec, "processes") or 1)


def opened_by(pooler: Component) -> int | None:
    """Return the maximum number of database connections that one pooler node opens, or None if it isn't set."""
    configured = next(filter(None, counts_for("pooled-connections", pooler)), None)
    # Prefer the settings, because users sometimes put the client-side limit in `connections.max`.
    most: int | None = configured or present(stated(pooler.spec, "connections.max"))
    return most


def mean_time(component: Component) -> float | None:
    """Return the component's declared mean latency at peak in seconds, or None."""
    mean = stated(component.spec, "latency.mean")
    return None if mean is None or mean == NONE else float(mean)


def connections_in_use(call: Call, load: Load) -> Derived[float]:
    """Return the connections that the call uses at once over all instances, by Little's law: rate x hold time."""
    hold = present(stated(call.spec, "pool.hold"))
    rate = load.of_call_at_least(call)
    if hold is None and call.target is not None:
        hold = usual_time(call.target)
    if hold is None or isinstance(rate, Unknown):
        fields = ("pool.hold",) if hold is None else ()
        return Unknown(*fields, *(rate.fields if isinstance(rate, Unknown) else ()))
    return Known(rate.value * float(hold), "derived")


def connections_of_one(call: Call, size: int) -> int:
    """Return how many calls one instance can make at once with pools of this size: size x processes x streams."""
    return size * of_processes(call.caller) * int(stated(call.spec, "connections.streams") or 1)


def time_in_bulkhead(call: Call) -> float | None:
    """Return how many seconds a call occupies its bulkhead while the target is healthy.

    Returns None if that is unknown, or if no request needs the call.
    """
    times = [usual_time(target) for target in call.targets]
    if not call.spec.required or not times or None in times or call.spec.every:
        return None
    return min(time for time in times if time is not None)
