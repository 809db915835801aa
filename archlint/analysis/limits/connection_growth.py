"""Finds the load at which the callers of a store need more replicas than its connections allow.

A service that gets more load gets more replicas, and each opens its pool.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence

from msgspec import Struct

from archlint.analysis.formulas.thresholds import nearest_start
from archlint.analysis.limits.connections import ConnectionLimit, connection_limit, pools_at
from archlint.analysis.load.connections.callers import of_processes
from archlint.analysis.load.instances import rate_of_one, scale
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.technology import server_of
from archlint.analysis.values import Known
from archlint.system.elements import Call, Component, Service
lazy from archlint.analysis.limits.comparison import Measures
lazy from archlint.analysis.usage.shared_replicas import scaled_for_messages


class Caller(Struct, frozen=True):
    """A caller's pool of `size` connections in each of `least` to `most` replicas.

    `requests` and `messages` are the replicas that this work keeps fully busy at peak. Autoscaling adds a replica when
    their utilisation reaches `target`. Without any known work, the number of replicas counts as `least`.
    """

    call: Call
    size: int
    least: int
    most: int = 0
    requests: float = 0.0
    messages: float = 0.0
    target: float = 1.0

    @property
    def held(self) -> int:
        """Return the connections of the replicas that run at today's peak."""
        return self.size * min(self.replicas(1.0), max(self.least, self.most))

    def replicas(self, multiple: float) -> int:
        """Return the number of replicas at this multiple of today's load."""
        autoscaled = math.ceil((self.requests + self.messages) * multiple / self.target - 1e-9)
        # Beyond the autoscaler's maximum, people add replicas once requests saturate the existing ones.
        needed = math.ceil(self.requests * multiple - 1e-9)
        return max(self.least, min(autoscaled, self.most), needed)


class Crowded(Struct, frozen=True):
    """The point at which a store's connections are all open: at `at` times today's load.

    `caller` has `replicas` then, and needs more. `others` are the connections of the other callers then, and `opened`
    those of all callers today. `by_load` is False if even the fewest replicas open too many; `at` is then the share of
    today's connections that fits.
    """

    at: float
    most: int
    caller: Caller
    replicas: int
    others: int
    opened: int = 0
    by_load: bool = True
    callers: tuple[Caller, ...] = ()

    @property
    def held(self) -> int:
        """Return the connections of the replicas that can run today. The load may need more replicas than that."""
        return sum(caller.held for caller in self.callers)

    @property
    def size_that_fits(self) -> int:
        """Return the caller's `pool.size` with which today's replicas fit; 0 if none does."""
        replicas = self.caller.replicas(multiple=1.0)
        used_by_others = self.opened - replicas * self.caller.size
        available = self.most - used_by_others
        pool_count = replicas * of_processes(self.caller.call.caller)
        return max(0, available // max(1, pool_count))


def crowded(store: Component, load: Load, to: float, measures: Measures | None = None) -> Crowded | None:
    """Return the load at which the store runs out of connections; None if they last up to `to` times the load.

    Only pools with a known size count. With `measures`, the limit of the technology counts if the store declares no
    `connections.max`.
    """
    callers = tuple(_callers_with_pools(store, load))
    limit = limit_or_default(store, measures if callers else None)
    if limit is None:
        return None
    usable = limit.usable
    if _open_connections(callers, to) <= usable:
        return None
    if _open_connections(callers, multiple=0.0) > usable:
        return _crowded_when_idle(callers, usable)
    return _crowded_by_scaling(callers, usable)


def _crowded_when_idle(callers: tuple[Caller, ...], usable: int) -> Crowded:
    """Return how many replicas of the largest caller fit, if even the minimum replicas open too many connections."""
    opened_today = _open_connections(callers, multiple=1.0)
    largest = max(callers, key=lambda caller: caller.size * caller.least)
    other_connections = opened_today - largest.size * largest.replicas(1.0)
    fitting = max(0, usable - other_connections) // largest.size
    return Crowded(
        at=usable / opened_today,
        most=usable,
        caller=largest,
        replicas=fitting,
        others=other_connections,
        opened=opened_today,
        by_load=False,
        callers=callers,
    )


def _crowded_by_scaling(callers: tuple[Caller, ...], usable: int) -> Crowded:
    """Return the load multiple at which one more replica exceeds the usable connections, and whose replica it is."""
    opened_today = _open_connections(callers, multiple=1.0)
    full_at = nearest_start(lambda multiple: _open_connections(callers, multiple) > usable, step=2.0)
    # Attribute the limit to the largest caller among those that add a replica at exactly this load.
    before = full_at * (1 - 1e-6)
    after = full_at * (1 + 1e-6)
    largest = max(
        callers,
        key=lambda caller: (caller.replicas(after) > caller.replicas(before), caller.size * caller.replicas(after)),
    )
    replicas = largest.replicas(before)
    other_connections = _open_connections(callers, before) - largest.size * replicas
    return Crowded(
        at=full_at,
        most=usable,
        caller=largest,
        replicas=replicas,
        others=other_connections,
        opened=opened_today,
        callers=callers,
    )


def limit_or_default(store: Component, measures: Measures | None) -> ConnectionLimit | None:
    """Return the declared connection limit, or the technology's if `measures` is given, or None."""
    limit = connection_limit(store)
    if limit is not None or measures is None or server_of(store) is not None:
        return limit
    bounds = measures.limits_on(store, "client_connections_per_node" if store.kind == "network" else "connections")
    binding = (bound.amount for bound in bounds if bound.limit.kind in ("default", "hard", "quota"))
    return connection_limit(store, min(filter(math.isfinite, binding), default=None))


def opened_at_peak(store: Component, load: Load) -> int:
    """Return the connections of all pools with a known size, with the replicas that the peak load needs."""
    return _open_connections(tuple(_callers_with_pools(store, load)), 1.0)


def held_at_peak(store: Component, load: Load) -> int:
    """Return the connections of all pools with a known size, with the replicas that run at peak."""
    return sum(caller.held for caller in _callers_with_pools(store, load))


def _open_connections(callers: Sequence[Caller], multiple: float) -> int:
    """Return the connections that the callers hold at this multiple of today's load."""
    return sum(caller.size * caller.replicas(multiple) for caller in callers)


def _callers_with_pools(store: Component, load: Load) -> Iterator[Caller]:
    """Yield a Caller for each pool to the store that has a known size."""
    for pool in pools_at(store):
        if not pool.size or pool.is_unpooled:
            continue
        processes = of_processes(pool.holder)
        if isinstance(pool.holder, Service):
            yield from _scaling_caller(pool.call, pool.holder, pool.size * processes, load)
        else:
            yield Caller(pool.call, pool.size * processes, least=pool.processes // processes)


def _scaling_caller(call: Call, service: Service, size: int, load: Load) -> Iterator[Caller]:
    """Yield the service's pool as a Caller whose replicas follow the load; nothing if their number is unknown."""
    count = scale(service)
    if not isinstance(count, Known):
        return
    rate = rate_of_one(service)
    requests = 0.0
    if isinstance(rate, Known) and rate.value and not load.only_consumes(service):
        requests = load.at_least(service) / rate.value
    messages = scaled_for_messages(service, load) if service.consumes and not count.value.is_fixed else 0.0
    target = count.value.target or 1.0
    yield Caller(call, size, count.value.least, count.value.most, requests, messages, target)
