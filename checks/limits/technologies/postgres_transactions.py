"""PostgreSQL: transactions that stay open while their client does something else or nothing."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import quotient
from archlint.analysis.load.connections.callers import calls_to, pooler_of
from archlint.analysis.load.connections.held_connections import HeldConnection, held_across_calls
from archlint.analysis.settings.configuration import time
from archlint.analysis.technology import is_postgresql, runs_itself
from archlint.checks.fixes.settings import set_settings
from archlint.plugin import WARNING, Call, Datastore, Evidence, Finding, NotApplicable, Related, Unknown, check, show
from archlint.system.naming import name_targets

IDLE = "idle_in_transaction_session_timeout"
ANY_TRANSACTION = "transaction_timeout"

MILLISECOND = 1e-3
"""Unit of a bare number in the server's configuration."""


@check("LIM122", "idle-in-transaction", severity=WARNING, applies=is_postgresql, harm=2, when=3)
def idle_in_transaction(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """PostgreSQL has no timeout for transactions that a client leaves open.

    What it finds: a PostgreSQL database with neither `idle_in_transaction_session_timeout` nor `transaction_timeout`.
    Both are disabled by default. This is reported in two cases:

    - The idle timeout is set to 0.
    - No timeout is set, and a caller holds its connection (`pool.hold`) long enough to include a call to another
      service. The transaction stays open during that call.

    Nothing is reported if the caller or a connection pooler sets a timeout, such as PgBouncer's
    `idle_transaction_timeout`.

    Why it matters: an open transaction holds its row locks, which blocks other transactions. Its snapshot also prevents
    vacuum from removing newer dead rows, so tables bloat and transaction IDs age. If the transaction waits for a slow
    service, every connection in the pool ends up stuck this way.

    At 3 AM: `pg_stat_activity` shows sessions that are `idle in transaction` with an old state_change, and all the
    others are waiting for locks. Kill the oldest with pg_terminate_backend.

    How to fix: make remote calls before or after a transaction, never inside one. Set the timeout to a few seconds for
    application roles, and longer for interactive users.

    When it is wrong: the caller holds the connection to run many statements, with no remote calls in between.

    Sources: PostgreSQL Global Development Group, PostgreSQL Documentation, section 19.11.1, "Statement Behavior"
    (idle_in_transaction_session_timeout, transaction_timeout), 2025,
    https://www.postgresql.org/docs/current/runtime-config-client.html; PgBouncer, "Configuration"
    (idle_transaction_timeout), https://www.pgbouncer.org/config.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {calls: [{to: orders, access: write, pool: {size: 10, hold: 400ms}}, {to: cards, access: write}]}
        datastores:
          orders: {technology: postgresql@16, latency: {mean: 4ms, p99: 20ms}}
        externals:
          cards: {provider: example, measured: {latency_p99: 300ms}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {calls: [{to: orders, access: write, pool: {size: 10, hold: 12ms}}, {to: cards, access: write}]}
        datastores:
          orders: {technology: postgresql@16, latency: {mean: 4ms, p99: 20ms}}
        externals:
          cards: {provider: example, measured: {latency_p99: 300ms}}
    """
    disabled_setting = None
    for key in (IDLE, ANY_TRANSACTION):
        configured = analyses.measures.setting(store, key)
        limit = None if configured is None else time(configured.value, MILLISECOND)
        if limit is not None and limit > 0:
            return
        if configured is not None and key == IDLE:
            disabled_setting = configured
    calls = [call for call in calls_to(store) if not _ends_idle_transactions(store, call, analyses)]
    # Every caller has a timeout of its own. With no callers at all, only an explicitly disabled one is reported.
    if not calls and (disabled_setting is None or any(calls_to(store))):
        raise NotApplicable
    held_connection, missing = held_across_calls(store, calls)
    if disabled_setting is not None or held_connection is not None:
        yield _idle_finding(store, held_connection, is_stated=disabled_setting is not None)
    elif missing:
        raise Unknown(*missing)


def _ends_idle_transactions(store: Datastore, call: Call, analyses: Analyses) -> bool:
    """Return whether the caller, or a pooler on the way, ends transactions that are left open."""
    pooler = pooler_of(call)
    read_setting = analyses.measures.setting
    for key in (IDLE, ANY_TRANSACTION):
        configured = read_setting(call.caller, key, of=store)
        if configured is not None and (time(configured.value, MILLISECOND) or 0) > 0:
            return True
    configured = None if pooler is None else read_setting(pooler, "idle_transaction_timeout", "transaction_timeout")
    return configured is not None and (time(configured.value) or 0) > 0


def _idle_finding(store: Datastore, connection: HeldConnection | None, *, is_stated: bool) -> Finding:
    default = " and is off by default in PostgreSQL" if runs_itself(store) else ""
    reason = f"`{IDLE}` is 0" if is_stated else f"`{IDLE}` is not set{default}"
    example = (
        f". '{connection.call.caller.label}' holds a connection for {show(connection.hold, 's')}, long enough to span "
        f"{show(connection.own, 's')} in '{store.label}' plus {show(connection.elsewhere, 's')} "
        f"waiting for {name_targets(connection.other)}"
        if connection is not None
        else ""
    )
    return Finding(
        at=store,
        field=f"settings.{IDLE}",
        message=f"'{store.label}' never times out idle transactions, because {reason}{example}",
        summary=f"'{store.label}' never times out idle transactions",
        exposure=quotient(connection.hold, connection.own + connection.elsewhere) if connection is not None else None,
        evidence=(
            (
                Evidence("connection held", connection.hold, "s"),
                Evidence("in the store", connection.own, "s"),
                Evidence("in the other call", connection.elsewhere, "s"),
            )
            if connection is not None
            else ()
        ),
        formula="connection hold time >= database time + remote call time" if connection is not None else "",
        remedy="Make remote calls outside transactions. Then " + set_settings(store, {IDLE: "30s"}) + ".",
        related=(Related(connection.call, "holds the connection", "pool.hold"),) if connection is not None else (),
        unstated="" if is_stated else f"settings.{IDLE}",
    )
