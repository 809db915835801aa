"""Connection pools: how many connections all callers can open, and how many the store accepts."""

from __future__ import annotations

import math
from collections.abc import Iterator

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import NEAR
from archlint.analysis.limits.connection_growth import Crowded, crowded, limit_or_default
from archlint.analysis.limits.connections import (
    ConnectionLimit,
    Pool,
    calls_connecting_to,
    connection_limit,
    fullest_nodes,
    limit_field,
    peak_beyond_pools,
    pools_at,
)
from archlint.analysis.load.connections.callers import of_processes
from archlint.analysis.load.instances import greatest
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.technology import server_of
from archlint.checks.fixes.pool_sizes import MAX_NAMED, add_pooler, fewer_connections, least_size, takes_a_pooler
from archlint.checks.fixes.purposes import WITHIN_CONNECTION_LIMIT
from archlint.fix import manual_step
from archlint.plugin import (
    ERROR,
    WARNING,
    Cache,
    Clear,
    Client,
    Component,
    Datastore,
    Evidence,
    Finding,
    Job,
    Network,
    Related,
    Remedy,
    Trait,
    Unknown,
    check,
    edit,
    either,
    given,
    show,
    stated,
)
lazy from archlint.checks.fixes.connection_limits import raise_connection_limit

_SPARE = 1
"""The connections that a fix leaves free even when all pools are full, so that an administrator can connect."""


def _sets_limit_or_pool_size(server: Component) -> bool:
    """Return whether the server declares its connection limit, or a caller of the store declares its pool size."""
    if not isinstance(server, Datastore | Cache | Network):
        return False
    if stated(server.spec, limit_field(server)) is not None:
        return True
    is_own_server = not isinstance(server, Network) and server_of(server) is None
    return is_own_server and any(stated(call.spec, "pool.size") is not None for call in calls_connecting_to(server))


@check(
    "LAW022",
    "pools-exceed-connections",
    severity=ERROR,
    applies=_sets_limit_or_pool_size,
    mentions=("pool", "connections"),
    harm=3,
    when=3,
    traits=(Trait.SHARED_BUDGET, Trait.FAILS_REQUESTS),
    limit_kind="connections",
    purpose=WITHIN_CONNECTION_LIMIT,
)
def pools_exceed_connections(store: Component, analyses: Analyses) -> Iterator[Finding]:
    """Connection pools can open more connections than the datastore accepts.

    What it finds: A datastore or cache whose callers' pools (`pool.size` x `processes` x replicas) add up to more than
    `connections.max` minus `connections.reserve`. These limits can also come from `settings`.

    Exceeding the limit at the maximum replica count is an error. It is a warning if the limit is exceeded only because
    of:

    - extra replicas during a deploy (`deploy.max_surge`)
    - PostgreSQL's default reserved connections
    - several jobs running at once
    - calls with `pool: none`, where each worker (`capacity.concurrency`) can open a connection

    If the replicas needed for peak load already exceed the limit, the caller's pool gets a finding too. That is an
    error if autoscaling starts those replicas, and otherwise a warning. Exceeding the technology's default limit at
    peak is a warning, and LIM002 reports exceeding it at full scale.

    Connections are counted as follows:

    - Calls that name the same pool share it.
    - Calls to a logical datastore count towards the server that it `runs_on`.
    - Behind a connection pooler, only the pooler's connections count. Its clients' pools are compared with its
      `connections.clients`. Pools that go through any other network are compared with that network's `connections.max`.
    - Pools are spread across a datastore's `shards`, unless clients keep a pool per node, as Redis, MongoDB and
      Cassandra clients do.
    - Reads with `reads_from: replicas` connect to the replicas, each of which has the same limit. The finding covers
      the primary or the replicas, whichever has more connections.

    A measured `connections.peak` that reaches the limit is an error. Above 80% of the limit it is a warning, unless the
    declared pools account for it and so cap it. A lower measured peak reduces the full-scale error to a warning, unless
    pools open `at-once`.

    Why it matters: Each team sizes its own service's pool, and nobody adds them up. At the limit, the datastore rejects
    the next connection, which often comes from a new replica that was started to help.

    At 3 AM: The services that scaled out last are logging "too many connections", and administrators can't connect
    either. Scale in the least important caller, then reduce its pool size. Don't restart everything, because all pools
    would reconnect at once.

    How to fix: Reduce the pool sizes, but not below calls per second x hold time. A pool with a connection per thread
    should keep that many. Put a connection pooler in front of the datastore. Or raise the datastore's connection limit,
    if it has enough memory and its technology handles that many connections.

    When it is wrong: The callers never reach their maximum at the same time. Or the pools open connections only when
    needed. In that case, set `pool.opens: on-demand` to count at most one connection per worker in each process.

    Sources: J. D. C. Little, "A Proof for the Queuing Formula L = lambda W", Operations Research 9(3), 1961;
    PostgreSQL Global Development Group, PostgreSQL Documentation, 20.3 Connections and Authentication, 2024,
    https://www.postgresql.org/docs/current/runtime-config-connection.html

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            replicas: 24
            calls: [{to: ledger, pool: {size: 10}}]
        datastores:
          ledger: {connections: {max: 200}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            replicas: 24
            calls: [{to: ledger, pool: {size: 8}}]
        datastores:
          ledger: {connections: {max: 200}}
    """
    # Look for crowding up to 1x the declared peak. If even the fewest replicas cause it, it is reported below.
    documented_limits = analyses.measures if stated(store.spec, "technology") else None
    at_peak = crowded(store, analyses.load, to=1.0, measures=documented_limits)
    if at_peak is not None and at_peak.by_load:
        yield _peak_crowding_finding(store, at_peak, analyses)

    limit = connection_limit(store)
    pools = pools_at(store)
    if limit is None:
        raise Unknown("connections.max")
    missing = sorted({name for pool in pools for name in pool.missing})
    measured_findings = list(_measured_peak_findings(store, limit, analyses))
    yield from measured_findings

    connections_during_deploy = sum(pool.deploying for pool in pools)
    if connections_during_deploy <= limit.usable:
        if missing and not measured_findings:
            raise Unknown(*missing)
        return
    finding = _full_scale_finding(store, pools, limit, analyses, is_complete=not missing)
    if isinstance(store, Network) and isinstance(greatest(store), Unknown):
        finding = replace(finding, assumes=f"one node, because '{store.label}' doesn't set `nodes`")
    elif not isinstance(store, Network) and fullest_nodes(store).are_replicas and stated(store.spec, "nodes") is None:
        finding = replace(finding, assumes=f"one replica, because '{store.label}' doesn't set `nodes`")
    yield replace(finding, affects=() if at_peak is None else (store,))


def _measured_peak_findings(server: Component, limit: ConnectionLimit, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if the server's measured peak of connections is near or at its limit."""
    peak = stated(server.spec, "connections.peak")
    accepted = limit.usable_in_part
    if not peak:
        return
    # Below the limit, report only a peak that the declared pools don't explain, as those have their own finding.
    if peak < accepted and (peak_beyond_pools(server) or 0) <= NEAR * accepted:
        return
    # If the number of reserved connections is only a default, it takes the whole limit to be sure.
    was_full = peak >= (limit.most if limit.is_default_reserve else accepted)
    needed_limit = math.ceil(peak / NEAR) + limit.reserve
    effect = (
        "At the limit, new connections are rejected"
        if peak >= accepted
        else "Above 80% of the limit, a deploy or slow queries can use up the rest"
    )
    yield Finding(
        at=server,
        field=limit.field,
        severity=ERROR if was_full else WARNING,
        summary=f"'{server.label}' uses {show(peak)} of {show(accepted)} connections",
        message=(
            f"'{server.label}' had {show(peak, 'connections')} open at peak, against a limit of {show(accepted)}. "
            f"{effect}"
        ),
        exposure=peak / max(1, accepted),
        evidence=(Evidence("connections in use", peak), Evidence("connections accepted", accepted)),
        formula="connections.peak <= 80% of the connection limit",
        clears=(Clear(limit.field, needed_limit, str(needed_limit), WARNING),),
        remedy=either(
            "Find out which clients hold the connections, and limit their `pool.size`",
            _raise_limit(server, limit, peak * limit.parts, analyses),
        ),
        related=(Related(server, "measured peak connections", "connections.peak"),),
        when=4 if was_full else None,  # most urgent: it happens at the declared load
        key="in use",
    )


def _full_scale_finding(
    server: Component, pools: list[Pool], limit: ConnectionLimit, analyses: Analyses, *, is_complete: bool
) -> Finding:
    """Return the finding that all pools together, at full scale or in a deploy, exceed the server's limit."""
    at_full_scale = sum(pool.usual for pool in pools)
    deploying = sum(pool.deploying for pool in pools)
    accepted = limit.usable
    unpooled = sum(pool.usual for pool in pools if pool.is_unpooled)
    # Only exceeding what the manifest declares is certain, so a default reserve isn't subtracted here.
    declared_limit = limit.most * limit.parts if limit.is_default_reserve else accepted
    total = at_full_scale if at_full_scale > declared_limit else deploying
    is_certain = _certain_connections(pools) > declared_limit

    measured_peak = stated(server.spec, "connections.peak")
    if (
        measured_peak
        and measured_peak <= NEAR * accepted
        and all(stated(pool.call.spec, "pool.opens") != "at-once" for pool in pools)
    ):
        is_certain = False  # the pools fill only while the store is slow

    scope_text = _where_limit_applies(server, limit)
    reserve = ""
    if limit.is_default_reserve:
        reserve = f" ({show(limit.most)} minus {show(limit.reserve)} reserved by default)"
    terms = _format_pool_sum(pools, is_deploying=total != at_full_scale)
    return Finding(
        at=server,
        field=limit.field,
        severity=ERROR if is_certain else WARNING,
        summary=f"callers can open {show(total)} connections, '{server.label}' allows {show(accepted)}",
        message=(
            f"{'At full scale' if total == at_full_scale else 'During a deploy'}, "
            f"{'callers' if unpooled else 'connection pools'} can open "
            f"{'' if is_complete else 'at least '}{show(total, 'connections')} to '{server.label}', but it "
            f"accepts only {show(accepted)}{scope_text}{reserve}. The total comes from {terms}"
        ),
        exposure=total / max(1, accepted),
        evidence=(
            Evidence("connections at full scale", at_full_scale),
            Evidence("connections during a deploy", deploying),
            Evidence("connections accepted", accepted),
        ),
        formula="connections = sum of pool size x processes x (max replicas + deploy surge)",
        clears=tuple(_connection_clears(pools, deploying, limit, analyses.load)) if is_complete else (),
        remedy=_connection_remedy(server, pools, limit, analyses),
        shares=(f"connections of {server.label}",),
        covers=True,
        related=tuple(Related(pool.call, _describe_pool(pool), "pool.size") for pool in pools if pool.deploying),
        harm=4 if not unpooled and at_full_scale >= 2 * accepted else None,  # even half-full pools reach the limit
        when=4 if is_certain else None,  # most urgent: it happens at the declared load
    )


def _certain_connections(pools: list[Pool]) -> int:
    """Return the connections that surely count at full scale: not unpooled ones, and only those of the largest job."""
    pooled = sum(pool.usual for pool in pools if not pool.is_unpooled)
    # Jobs may never run at the same time.
    job_connections = sorted(pool.usual for pool in pools if isinstance(pool.holder, Job))
    return pooled - sum(job_connections[:-1])


def _where_limit_applies(server: Component, limit: ConnectionLimit) -> str:
    """Return a phrase such as " on its 3 shards"; "" for a single primary."""
    if isinstance(server, Network):
        noun = "nodes"
    elif fullest_nodes(server).are_replicas:
        return " on each replica" if limit.parts == 1 else f" on its {limit.parts} replicas"
    else:
        noun = "shards"
    return f" on its {limit.parts} {noun}" if limit.parts > 1 else ""


def _format_pool_sum(pools: list[Pool], *, is_deploying: bool) -> str:
    """Return the largest pools as a sum of terms such as `12 'web' instances x 4 processes x 5 connections`."""
    largest_first = sorted((pool for pool in pools if pool.deploying), key=lambda pool: -pool.deploying)
    terms = []
    for pool in largest_first[:MAX_NAMED]:
        processes = pool.processes + pool.surge if is_deploying else pool.processes
        per_replica = 1 if pool.is_unpooled else of_processes(pool.holder)
        instances = f"'{pool.holder.label}' {'clients' if isinstance(pool.holder, Client) else 'instances'}"
        if per_replica > 1:
            holders = f"{show(processes // per_replica, instances)} x {show(per_replica, 'processes')}"
        else:
            holders = show(processes, instances)
        terms.append(f"{holders} x {show(pool.size, 'connections')}")
    if len(largest_first) > MAX_NAMED:
        terms.append(show(len(largest_first) - MAX_NAMED, "more pools"))
    return " + ".join(terms)


def _connection_remedy(server: Component, pools: list[Pool], limit: ConnectionLimit, analyses: Analyses) -> Remedy:
    room = max(1, limit.usable - _SPARE)
    limit_pools = manual_step(
        f"Set a `pool.size` on each caller, so the pools total at most {show(room, 'connections')}"
    )
    options = list(fewer_connections(server, pools, limit.usable, analyses.load, spare=_SPARE))
    if any(pool.is_unpooled and pool.usual for pool in pools):
        options.insert(0, limit_pools)
    if len(options) < 2:
        options.append(_raise_limit(server, limit, sum(pool.deploying for pool in pools), analyses))
    return either(*options[:2]) if any(options) else _spread_connections(server)


def _raise_limit(server: Component, limit: ConnectionLimit, connections: int, analyses: Analyses) -> Remedy:
    return raise_connection_limit(server, limit, connections / max(1, limit.parts), analyses)


def _spread_connections(server: Component) -> Remedy:
    """Return the fix if neither smaller pools, a pooler nor a higher limit can help."""
    return either(f"Move '{server.label}' to a larger plan or instance", "Split its callers across several servers")


def _limit_that_fits(connections: int, limit: ConnectionLimit) -> int:
    """Return the limit that each shard or node needs for its share of the connections, plus the reserved ones."""
    return math.ceil(connections / max(1, limit.parts)) + limit.reserve


def _remedy_at_peak(store: Component, crowding: Crowded, analyses: Analyses) -> Remedy:
    """Return up to two fixes for too many connections at peak: a smaller pool, a pooler or a higher limit."""
    with_spare_connections = replace(crowding, most=crowding.most - _SPARE)
    size = with_spare_connections.size_that_fits
    pool = next(pool for pool in pools_at(store) if pool.call is crowding.caller.call)
    replicas_at_peak = crowding.caller.replicas(1.0)
    at_peak = replace(pool, processes=replicas_at_peak * of_processes(pool.holder))

    options: list[Remedy] = []
    if size >= least_size(at_peak, analyses.load):
        options.append("Lower `pool.size` to " + edit("pool.size", size))
    if takes_a_pooler(store):
        options.append(add_pooler(store, crowding.most))
    if len(options) < 2:
        limit = given(limit_or_default(store, analyses.measures))
        at_full_scale = sum(pool.deploying for pool in pools_at(store))
        options.append(_raise_limit(store, limit, max(crowding.opened, at_full_scale), analyses))
    return either(*options) if any(options) else _spread_connections(store)


def _peak_crowding_finding(store: Component, crowding: Crowded, analyses: Analyses) -> Finding:
    """Return the finding that the replicas which the peak needs open more connections than the store accepts."""
    # This is a separate finding: a user who accepts the finding at full scale assumes that the load never gets there.
    caller = crowding.caller
    name = caller.call.caller.label
    replicas = show(caller.replicas(1.0), "replicas")  # at 1x the declared peak
    # The limit is only reached if the callers can really scale that far.
    reachable_connections = 0
    for other in crowding.callers:
        max_replicas = max(other.least, other.most)
        reachable_connections += other.size * min(other.replicas(1.0), max_replicas)
    is_reached = reachable_connections > crowding.most
    return Finding(
        at=caller.call,
        field="pool.size",
        severity=ERROR if is_reached and stated(store.spec, "connections.max") is not None else WARNING,
        when=4 if is_reached else None,  # most urgent: it happens at the declared load
        summary=f"peak needs {show(crowding.opened)} connections, '{store.label}' allows {show(crowding.most)}",
        message=(
            f"At peak, '{name}' needs {replicas}. The callers' pools then total {show(crowding.opened, 'connections')} "
            f"to '{store.label}', which accepts only {show(crowding.most)}"
        ),
        exposure=crowding.opened / max(1, crowding.most),
        evidence=(
            Evidence("replicas at peak", caller.replicas(1.0)),
            Evidence("connections at peak", crowding.opened),
            Evidence("connections accepted", crowding.most),
        ),
        formula="connections = sum of pool size x processes x replicas needed at peak",
        remedy=_remedy_at_peak(store, crowding, analyses),
        shares=(f"connections of {store.label}",),
        related=(Related(store, f"accepts {show(crowding.most, 'connections')}", "connections.max"),),
        key=store.name,
        affects=(store,),
    )


def _describe_pool(pool: Pool) -> str:
    surge_note = f", plus {show(pool.surge, 'more processes')} during a deploy" if pool.surge else ""
    return (
        f"'{pool.holder.label}' opens up to {show(pool.size, 'connections')} per process and runs "
        f"{show(pool.processes, 'processes')}{surge_note}"
    )


def _connection_clears(
    pools: list[Pool], total_during_deploy: int, limit: ConnectionLimit, load: Load
) -> Iterator[Clear]:
    """Yield the higher limit that would fix the finding, and each pool size that would fix it alone."""
    needed_limit = _limit_that_fits(total_during_deploy, limit)
    yield Clear(limit.field, needed_limit, str(needed_limit), WARNING)
    for pool in pools:
        processes = pool.processes + pool.surge
        used_by_other_pools = total_during_deploy - pool.deploying
        size = (limit.usable - used_by_other_pools) // processes if processes else 0
        is_callers_own_pool = pool.holder is pool.call.caller
        if size >= least_size(pool, load) and is_callers_own_pool and not pool.is_unpooled:
            yield Clear("pool.size", size, str(size), WARNING, at=pool.call)
