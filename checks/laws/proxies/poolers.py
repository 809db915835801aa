"""Poolers that cannot share their connections."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.limits.connections import Pool, lasting_pools
from archlint.analysis.load.connections.callers import calls_at, is_pooler, opened_by
from archlint.analysis.load.connections.poolers import keeps_sessions, pool_mode, sessions_of_a_node, stated_pool_mode
from archlint.analysis.load.instances import greatest, serving_nodes
from archlint.checks.findings.assumed_defaults import default_trait_if
from archlint.checks.fixes.pool_sizes import lower_pools, smaller_pools
from archlint.checks.fixes.purposes import WITHIN_CONNECTION_LIMIT
from archlint.fix import Remedy, capitalised, manual_step
from archlint.plugin import (
    ERROR,
    WARNING,
    Clear,
    Component,
    Evidence,
    Finding,
    Iterator,
    Network,
    Related,
    Service,
    Trait,
    Unknown,
    check,
    edit,
    either,
    show,
)


def _is_used_pooler(component: Component) -> bool:
    return isinstance(component, Network | Service) and is_pooler(component) and bool(calls_at(component))


@check(
    "LAW029",
    "sessions-exceed-pooler",
    severity=ERROR,
    states=("kind", "technology"),
    applies=_is_used_pooler,
    mentions=("kind", "pools-connections"),
    harm=4,
    when=4,
    traits=(Trait.SHARED_BUDGET, Trait.FAILS_REQUESTS),
    purpose=WITHIN_CONNECTION_LIMIT,
)
def sessions_exceed_pooler(pooler: Component, analyses: Analyses) -> Iterator[Finding]:
    """A pooler in session mode has fewer connections than its clients keep open.

    What it finds: a connection pooler with `pool_mode: session` whose clients' pools (`pool.size` x `processes` x
    replicas) hold more connections than it opens to the database. Clients that connect per request don't count.

    It is only a warning if this happens just during a deploy, or if the finding relies on PgBouncer's defaults (session
    mode, and 20 connections per user and database). If the pooler declares no `settings` at all, archlint asks for its
    mode.

    Why it matters: in session mode, a client holds its database connection until it disconnects, and pooled clients
    never disconnect. The first clients take all the connections, so queries from the rest wait even at low load.

    At 3 AM: some replicas hang and others are healthy, while the database is idle. `SHOW POOLS` shows waiting clients
    and no idle servers. Raise the pooler's pool size if the database can accept more connections.

    How to fix: switch to transaction mode if the application doesn't rely on session state (`SET`, `LISTEN`, advisory
    locks). Otherwise, shrink the clients' pools or enlarge the pooler's. In transaction mode, prepared statements need
    PgBouncer's `max_prepared_statements`, which exists since 1.21 and is enabled by default since 1.24.

    When it is wrong: the clients use different users or databases, each with its own pool. Set `connections.max` to the
    total.

    Sources: PgBouncer documentation, "Configuration" (`pool_mode`, `default_pool_size`),
    https://www.pgbouncer.org/config.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web: {replicas: 4, calls: [{to: db, through: [bouncer], pool: {size: 10}}]}
        networks:
          bouncer: {kind: pooler, nodes: 1, pool_mode: session, connections: {max: 25}}
        datastores: {db: {}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web: {replicas: 4, calls: [{to: db, through: [bouncer], pool: {size: 10}}]}
        networks:
          bouncer: {kind: pooler, nodes: 1, pool_mode: transaction, connections: {max: 25}}
        datastores: {db: {}}
    """
    mode = pool_mode(pooler)
    size = sessions_of_a_node(pooler)
    pools = lasting_pools(pooler)
    if mode not in (None, "session") or not pools:
        return
    if size is None:
        raise Unknown("connections.max")
    available = size * serving_nodes(pooler)
    usual = sum(pool.usual for pool in pools)
    deploying = sum(pool.deploying for pool in pools)
    if deploying <= available:
        if missing := sorted({name for pool in pools for name in pool.missing}):
            raise Unknown(*missing)
        return

    is_stated = stated_pool_mode(pooler) is not None
    if not keeps_sessions(pooler):
        raise Unknown("pool_mode" if isinstance(pooler, Network) else "settings.pool_mode")
    sessions = usual if usual > available else deploying

    defaults = []
    if not is_stated:
        defaults.append("mode")
    if opened_by(pooler) is None:
        defaults.append("pool size")
    assumed = []
    if defaults:
        assumed.append(f"the pooler's default {' and '.join(defaults)}")
    if isinstance(greatest(pooler), Unknown):
        assumed.append(f"a single '{pooler.label}' node")

    yield Finding(
        at=pooler,
        field="pool_mode" if isinstance(pooler, Network) else "settings",
        severity=ERROR if usual > available else WARNING,
        summary=f"'{pooler.label}' has {show(available, 'connections')} for {show(sessions)} sessions",
        message=(
            f"'{pooler.label}' runs in session mode, so each client connection holds a database connection. "
            f"Clients keep {show(sessions)} connections open{'' if usual > available else ' during a deploy'}, "
            f"but the pooler has only {show(available)}, so queries on the other {show(sessions - available)} hang"
        ),
        exposure=sessions / max(1, available),
        evidence=(Evidence("connections of clients", sessions), Evidence("connections to the store", available)),
        formula="client connections = sum of pool size x processes x replicas",
        clears=(Clear("pool_mode", 0, "transaction", WARNING),) if isinstance(pooler, Network) else (),
        remedy=_session_remedy(pooler, pools, available, analyses),
        related=tuple(
            Related(pool.call, f"keeps {show(pool.usual, 'connections')} open", "pool.size")
            for pool in pools
            if pool.size
        ),
        assumes=", and ".join(assumed),
        traits=default_trait_if(bool(defaults)),
    )


def _session_remedy(pooler: Component, pools: list[Pool], available: int, analyses: Analyses) -> Remedy:
    """Return advice to shrink the client pools to the `available` connections, or to pool by transaction."""
    by_transaction = edit("pool_mode" if isinstance(pooler, Network) else "settings.pool_mode", "transaction")
    change_mode = (
        "Set `pool_mode` to " + by_transaction + " if clients don't rely on session state, such as advisory locks"
    )
    if shrink_pools := lower_pools(smaller_pools(pools, available, analyses.load)):
        return either(capitalised(shrink_pools), change_mode)
    return either(change_mode, manual_step(f"Limit the client pools to {show(available, 'connections')} in total"))
