"""Decides whether a circuit breaker sees enough failures to open."""

from __future__ import annotations

import math

from archlint.analysis.load.capacity import Capacity
from archlint.analysis.load.connections.callers import connections_of_one
from archlint.analysis.load.instances import fewest
from archlint.analysis.load.overload.mitigations import limits_calls
from archlint.analysis.load.partition_keys import key_of
from archlint.analysis.load.partitions.busiest_units import BusiestUnit
from archlint.analysis.technology import does
from archlint.analysis.timing.retry_policy import attempts
from archlint.analysis.values import Derived, Known, Unknown, combine
from archlint.system.elements import Call, Component, is_stated, present, stated, works

FEW = 0.5
"""The share of a caller's workers that one slow dependency may hold without harm to the other requests."""


def holds_few_slots(call: Call) -> bool:
    """Return whether the call's pool or bulkhead leaves most of the caller's workers free when the target is slow."""
    workers = stated(call.caller.spec, "capacity.concurrency")
    pool = present(call.spec.pool)
    # This bound is exclusive, hence the + 1.
    harmless_limit = math.inf if workers is None else math.floor(FEW * workers) + 1
    if (
        pool is not None
        and pool.size
        and is_stated(pool.acquire_timeout)
        and connections_of_one(call, pool.size) < harmless_limit
    ):
        return True
    return limits_calls(call, below=harmless_limit)


def calls_a_breaker(call: Call, capacity: Capacity) -> Derived[float]:
    """Return the calls per second at peak that one circuit breaker counts, retries included.

    Each instance of the caller has its own breaker. With `per: instance`, only the calls to one instance of the target
    count. The result is an upper bound if the breaker counts less.
    """
    rate = capacity.load.of_call(call)
    count = capacity.instances_at_peak(call.caller)
    per_breaker = combine(
        lambda calls, instances: calls / max(1, instances) / breakers_of_one(call) * tries_counted(call), rate, count
    )
    if stated(call.spec, "circuit_breaker.per") != "instance" or call.target is None:
        return per_breaker
    return combine(lambda calls, instances: calls / max(1, instances), per_breaker, fewest(call.target))


def breakers_of_one(call: Call) -> int:
    """Return the number of breakers in one instance: one for each process, or one in a sidecar."""
    has_sidecar = any(stated(network.spec, "kind") == "sidecar" for network in call.through)
    return 1 if has_sidecar else int(stated(call.caller.spec, "processes") or 1)


def tries_counted(call: Call) -> float:
    """Return how many attempts per request a breaker sees while all of them fail, within the retry budget."""
    count = attempts(call)
    budget = stated(call.spec, "retries.budget")
    most = count.value if isinstance(count, Known) else 1.0
    return min(most, 1 + budget) if isinstance(budget, float | int) else most


def can_trip(call: Call, capacity: Capacity) -> bool | None:
    """Return whether the call has a breaker that sees enough calls to open; None if that is unknown."""
    breaker = call.spec.circuit_breaker
    if not is_stated(breaker) or not works(breaker):
        return False
    if not breaker.min_calls:
        return True
    rate = calls_a_breaker(call, capacity)
    window = breaker.window
    if window is None:
        return None
    if isinstance(rate, Unknown):
        return False if most_calls(call, capacity) * window < breaker.min_calls else None
    return bool(rate.value * window >= breaker.min_calls)


def most_calls(call: Call, capacity: Capacity) -> float:
    """Return an upper bound on the calls per second that one breaker counts, for any number of targets."""
    rate = capacity.load.of_call(call)
    count = fewest(call.caller)
    if isinstance(rate, Unknown):
        return math.inf
    instances = max(1, count.value if isinstance(count, Known) else 1)
    return rate.value * tries_counted(call) / instances / breakers_of_one(call)


def largest_single_cause(target: Component) -> float:
    """Return the share of calls that fail if one part of the target is lost: its busiest shard, or else 1."""
    shards = stated(target.spec, "shards")
    # A target without shards can fail as a whole: a bad release, a shared dependency, a lost primary.
    if not isinstance(shards, int) or shards < 2 or _asks_all_shards(target):
        return 1.0
    key = key_of(target).of_accesses()
    return BusiestUnit("shard", key, shards).least


def _asks_all_shards(store: Component) -> bool:
    """Return whether each request needs every shard, as a search does."""
    return stated(store.spec, "model") == "search" or does(store, "asks-all-shards") is True
