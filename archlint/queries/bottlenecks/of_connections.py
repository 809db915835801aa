"""Finds the load at which a server has no connections left. More load brings more replicas, each with a pool.

Measured connections are assumed to grow with the load too.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.onset import is_over
from archlint.analysis.limits.connection_growth import Caller, Crowded, crowded, limit_or_default, opened_at_peak
from archlint.analysis.limits.connections import connection_limit, peak_beyond_pools, pools_at
from archlint.analysis.load.connections.callers import pooler_of
from archlint.engine.findings.places import route_of
from archlint.engine.running.outcomes import Raised
from archlint.queries.bottlenecks.capacity_limit import CapacityLimit, LimitBuilder
from archlint.queries.bottlenecks.probes import ABOVE, BELOW, Multiple, multiple_of
from archlint.queries.bottlenecks.sweep import Sweep
from archlint.records import replace
from archlint.system.elements import Component, stated

POOL_MEASURES = ("connections", "connections_per_node", "client_connections", "client_connections_per_node")
"""The measures that add up callers' pools at full scale, whatever the load."""


def limit_of_connections(store: Component, sweep: Sweep, builder: LimitBuilder) -> CapacityLimit | None:
    """Return the first limit on the connections of a store, cache or network, or None if the sweep finds none."""
    if store.kind not in ("datastore", "cache", "network"):
        return None
    limits = (
        None if store.kind == "network" else _pool_limit(store, sweep, builder),
        _measured_peak_limit(store, sweep, builder),
    )
    return min(filter(None, limits), key=lambda limit: (limit.by_load, limit.at), default=None)


def pools_over_limit(sweep: Sweep) -> Iterator[Raised]:
    """Yield findings on pools that exceed a server's declared connections."""
    for system in sweep.today.systems.values():
        for server in system.components.values():
            if connection_limit(server) is not None:
                yield from sweep.probe("LAW022", server).at(1.0).values()


def server_out_of_connections(raised: Raised, analyses: Analyses) -> Component | None:
    """Return the server whose connection limit a finding reports, or None if it reports another limit."""
    server = raised.subject.component
    if server is None or raised.check.code == "LAW022":
        return server
    comparison = analyses.measures.compare(server)
    limits = () if comparison is None else (figure.bound.limit for figure in comparison.compared)
    is_of_pools = any(limit.name == raised.finding.key and limit.measure in POOL_MEASURES for limit in limits)
    return server if is_of_pools else None


def when_pools_overflow(server: Component, analyses: Analyses) -> str:
    """Return in words when callers' pools exceed a server's connections, or "" if they aren't known to."""
    limit = limit_or_default(server, analyses.measures)
    if limit is None:
        return ""
    pools = pools_at(server)
    if sum(pool.usual for pool in pools) > limit.usable:
        return "at maximum replicas"
    return "during a deploy at full scale" if sum(pool.deploying for pool in pools) > limit.usable else ""


def _measured_peak_limit(server: Component, sweep: Sweep, builder: LimitBuilder) -> CapacityLimit | None:
    """Return the limit of the measured connections that no pool explains. They are assumed to grow with load."""
    peak = peak_beyond_pools(server)
    maximum = limit_or_default(server, sweep.today.measures) if peak else None
    if not peak or maximum is None or not 0 < (room := maximum.usable_in_part) <= peak * sweep.end:
        return None
    code = "LIM002" if connection_limit(server) is None else "LAW022"
    limit = builder.build(server, maximum.field, "connections", Multiple(room / peak, by_load=True), code)
    note = f"'{server.label}' had {peak} connections that declared pools don't explain. Assumes they grow with load"
    return replace(limit, used=peak / room, limit=str(room), note=limit.note or note)


def _pool_limit(store: Component, sweep: Sweep, builder: LimitBuilder) -> CapacityLimit | None:
    """Return the load at which the pools of all callers exceed a store's connections, or None."""
    today = crowded(store, sweep.today.load, sweep.end, sweep.today.measures)
    first = None if today is None else _first_crowding(store, today, sweep)
    if today is None or first is None:
        return None
    multiple, full = first
    caller = full.caller.call.caller
    others = f" + {full.others}" if full.others else ""
    pooler = pooler_of(full.caller.call)
    is_stated = stated(store.spec, "connections.max") is not None
    limit = builder.build(store, "", "connections", multiple, "LAW022" if full.by_load or is_stated else "LIM002")
    fits = replace(today, caller=_caller_today(full, today)).size_that_fits if multiple.at < 1 and pooler is None else 0
    note = f"'{store.label}' allows {full.most} connections, enough for {full.replicas} '{caller.label}' replicas"
    if any(other is not full.caller and other.each and other.replicas(full.at) > other.most for other in full.callers):
        note += " once other callers have been scaled beyond their declared replicas for that load"
    return replace(
        limit,
        used=(today.opened if multiple.at < 1 else today.held) / full.most if full.most else None,
        field=route_of(full.caller.call, "pool.size") if pooler is None else route_of(pooler, "connections.max"),
        limit=f"{full.most} ({(pooler or caller).label} {full.replicas} x {full.caller.size}{others})",
        enough=str(fits or ""),
        by_replicas=True,
        note=note if pooler is None and full.replicas > 1 else limit.note,
    )


def _caller_today(full: Crowded, today: Crowded) -> Caller:
    """Return the caller that fills the store, with its figures at today's load."""
    return next((caller for caller in today.callers if caller.call is full.caller.call), today.caller)


def _first_crowding(store: Component, today: Crowded, sweep: Sweep) -> tuple[Multiple, Crowded] | None:
    """Return the multiple at which a store's connections run out, and the callers then, or None.

    `today` assumes that all load grows in proportion. It may grow more slowly, but never faster.
    """

    @cache
    def use(multiple: float) -> float:
        """Return the share of the store's connections that are open at a multiple of the load."""
        # Add half a connection, because exactly as many as the store accepts still fit.
        return sweep.read(multiple, lambda analyses: opened_at_peak(store, analyses.load)) / (today.most + 0.5)

    if not today.by_load or (today.at and is_over(use(today.at * ABOVE)) and not is_over(use(today.at * BELOW))):
        return Multiple(today.at, today.by_load), today
    start = multiple_of(use, sweep.end)
    if start is None or not start.by_load:
        return None if start is None else (Multiple(today.most / today.opened, by_load=False), today)
    full = sweep.read(start.at, lambda analyses: crowded(store, analyses.load, ABOVE, analyses.measures))
    return start, full or today
