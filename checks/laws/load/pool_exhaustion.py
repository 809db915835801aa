"""Little's law for pools: the connections that requests need at once, against what the pools hold."""

from __future__ import annotations

import math
from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.background import may_be_late
from archlint.analysis.formulas.thresholds import at_least, at_most, exceeds
from archlint.analysis.load.connections.callers import (
    connections_in_use,
    connections_of_one,
    opened_by,
    pooler_of,
    sharing_pool,
)
from archlint.analysis.load.instances import serving_nodes
from archlint.analysis.usage.resources import up_to_peak
from archlint.analysis.values import lower_bound_sum
from archlint.checks.findings.harms import overload_harm
from archlint.checks.fixes.pool_sizes import edit_pooler_size
from archlint.plugin import (
    ERROR,
    WARNING,
    Call,
    Clear,
    Evidence,
    Finding,
    Job,
    Network,
    NotApplicable,
    Related,
    Service,
    Trait,
    check,
    edit,
    either,
    is_stated,
    need,
    show,
    stated,
)
from archlint.system.naming import name_targets
lazy from archlint.analysis.load.connections.poolers import server_pools

HEADROOM = 0.75
"""The share of a pool in use above which bursts find no free connection."""

MAX_NAMED = 5
"""How many calls a finding lists."""

_NO_LIMIT = "If 0 means unlimited in your client, remove the size and declare that in `pool.bounded`"


def _has_a_pool(call: Call) -> bool:
    pooled = is_stated(call.spec.pool) or pooler_of(call) is not None
    has_a_rate = isinstance(call.caller, Service) or (isinstance(call.caller, Job) and call.spec.rate is not None)
    return pooled and has_a_rate and call.spec.phase == "runtime"


@check(
    "LAW021",
    "pool-below-littles-law",
    severity=ERROR,
    applies=_has_a_pool,
    mentions=("pool", "through", "settings"),
    harm=3,
    when=4,
    traits=(Trait.GROWS_WITH_LOAD, Trait.OVERLOAD),
)
def pool_below_littles_law(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """Connection pools are too small for peak load.

    What it finds: Calls that need more connections than their pools hold, which is an error. Using over 75% is a
    warning, because calls arrive in bursts.

    - Connections in use = calls per second x hold time (`pool.hold`), summed over calls that share a named pool.
    - Pool capacity = instances x `processes` x `pool.size` x `connections.streams`.

    If no hold time is set, the target's mean latency, service time or median is used, and the finding is at most a
    warning.

    Why it matters: When the pool is exhausted, requests tie up threads and memory while they wait for a connection. The
    datastore stays idle, because they can't reach it.

    At 3 AM: Logs show "timeout waiting for connection from pool", but the datastore's CPU is almost idle. First find
    what is holding connections too long, such as a slow query or a call to another service inside a transaction. Then
    increase the pool size.

    How to fix: Release connections sooner. Or set the pool size to call rate x hold time / 0.75, if the datastore can
    accept the total from all pools (see LAW022).

    When it is wrong: The hold time was measured under load and includes the wait for a connection.

    Sources: J. D. C. Little, "A Proof for the Queuing Formula L = lambda W", Operations Research 9(3), 1961; B.
    Wooldridge, "About Pool Sizing", HikariCP wiki, https://github.com/brettwooldridge/HikariCP/wiki/About-Pool-Sizing

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            replicas: 4
            load: {peak: 2000/s}
            calls: [{to: ledger, pool: {size: 5, hold: 15ms}}]
        datastores:
          ledger: {}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            replicas: 4
            load: {peak: 2000/s}
            calls: [{to: ledger, pool: {size: 12, hold: 15ms}}]
        datastores:
          ledger: {}
    """
    pooler = pooler_of(call)
    if pooler is not None:
        yield from _pooler_findings(call, pooler, analyses)
        if not is_stated(call.spec.pool):
            return
    calls_in_pool = sharing_pool(call)
    if calls_in_pool[0] is not call:
        raise NotApplicable  # a shared pool is checked once, at its first call
    size, count = need(call, "pool.size", analyses.capacity.most_at_peak(call.caller))
    exact_count = analyses.capacity.instances_at_peak(call.caller)
    in_use, missing = lower_bound_sum(connections_in_use(other, analyses.load) for other in calls_in_pool)
    per_instance = connections_of_one(call, size)
    usage = up_to_peak(call, in_use.value, per_instance, count, analyses.load)
    offered = usage.demand
    count = usage.running
    available = per_instance * count
    is_unlimited = size == 0 and stated(call.spec, "pool.bounded") is False
    if is_unlimited or not count or not exceeds(offered, HEADROOM * available):
        # The values above may be only bounds, so passing requires the exact ones.
        unknown_usage = () if missing is None else (missing,)
        need(call, *unknown_usage, exact_count, *map(analyses.load.of_call, calls_in_pool))
        return

    is_certain = exceeds(offered, available) and all(
        stated(other.spec, "pool.hold") is not None for other in calls_in_pool
    )
    targets = " and ".join(dict.fromkeys(map(name_targets, calls_in_pool)))
    risk = "" if exceeds(offered, available) else ". Above 75% utilisation, bursts exhaust the pool"
    exposure = offered / available if available else math.inf
    needed = at_least(offered / (HEADROOM * connections_of_one(call, 1) * count))
    larger = Clear("pool.size", needed.value, needed.text, WARNING)
    yield Finding(
        at=call,
        field="pool.size",
        severity=ERROR if is_certain and not may_be_late(call.caller, analyses) else WARNING,
        summary=f"'{call.caller.label}' connection pool for {name_targets(call)} is too small",
        message=(
            f"'{call.caller.label}' needs {'' if missing is None else 'at least '}{show(offered, 'connections')} to "
            f"{targets} {usage.when}, against a total pool size of {show(available)} on "
            f"{show(count, 'instances')}{risk}"
        ),
        exposure=exposure,
        evidence=(
            Evidence("connections in use", offered),
            Evidence("instances", count),
            Evidence("connections of one instance", per_instance),
            Evidence("connections", available),
        ),
        formula="in use = sum of calls per second x hold; connections = instances x processes x pool size x streams",
        clears=(larger, *_shorter_hold(call, calls_in_pool, offered, available)) if missing is None else (),
        remedy=either(
            "Raise `pool.size` to " + edit("pool.size", needed.text),
            "Release connections sooner (`pool.hold`)" if size else _NO_LIMIT,
        ),
        related=tuple(Related(other, "uses the same pool", "pool.name") for other in calls_in_pool[1:]),
        harm=overload_harm(exposure) if is_certain else 2,  # 2 ranks as a slowdown
    )


def _pooler_findings(call: Call, pooler: Network, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if all callers together need nearly or more than the connections that the pooler opens."""
    size = opened_by(pooler)
    pooled_calls = next(
        (calls for calls, pool_size in server_pools(pooler) if pool_size == size and call in calls), None
    )
    if pooled_calls is None or size is None:
        return
    if pooled_calls[0] is not call:
        return  # report each pool once, for its first call

    in_use, missing = lower_bound_sum(connections_in_use(other, analyses.load) for other in pooled_calls)
    available = size * serving_nodes(pooler)
    if not available or not exceeds(in_use.value, HEADROOM * available):
        return

    is_over = exceeds(in_use.value, available)
    needed_size = at_least(size * in_use.value / (HEADROOM * available))
    is_stated_as_field = size == stated(pooler.spec, "connections.max")
    size_text = edit_pooler_size(pooler, int(needed_size.value))
    setting = "`connections.max`" if is_stated_as_field else "the pool size in `settings`"
    is_certain = is_over and all(stated(other.spec, "pool.hold") is not None for other in pooled_calls)
    clears: tuple[Clear, ...] = ()
    if missing is None and is_stated_as_field:
        clears = (Clear("connections.max", needed_size.value, needed_size.text, WARNING),)
    yield Finding(
        at=pooler,
        field="connections.max" if is_stated_as_field else "settings",
        severity=ERROR if is_certain else WARNING,
        summary=f"'{pooler.label}' needs {show(in_use.value / available, 'fraction')} of its connections",
        message=(
            f"Callers need {'' if missing is None else 'at least '}{show(in_use.value, 'connections')} through "
            f"'{pooler.label}' at peak, against a pool size of "
            f"{show(available)}{'' if is_over else '. Above 75% utilisation, bursts exhaust the pool'}"
        ),
        exposure=in_use.value / available,
        evidence=(Evidence("connections in use", in_use.value), Evidence("connections", available)),
        formula="in use = sum of calls per second x hold",
        clears=clears,
        remedy=either(
            "Release connections sooner",
            f"Set {setting} on '{pooler.label}' to " + size_text + f", if {name_targets(call)} accepts that many",
        ),
        related=tuple(Related(other, "goes through the pooler", "through") for other in pooled_calls[:MAX_NAMED]),
    )


def _shorter_hold(call: Call, sharing: list[Call], offered: float, available: float) -> Iterator[Clear]:
    """Yield the `pool.hold` time at which the pool has headroom, if only this call uses the pool."""
    if available and len(sharing) == 1 and stated(call.spec, "pool.hold") is not None:
        hold = at_most(float(stated(call.spec, "pool.hold")) * HEADROOM * available / offered, "s")
        yield Clear("pool.hold", hold.value, hold.text, WARNING)
