"""Finds the load at which a server has no connections left. More load brings more replicas, each with a pool.

Measured connections are assumed to grow with the load too.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.onset import is_over
from archlint.analysis.limits.connection_growth import Caller, Crowded, crowded, limit_or_default, opened_at_peak
from archlint.analysis.limits.connections import connection_limit, peak_beyond_pools, pools_at
from archlint.analysis.load.connections.callers import pooler_of
from archlint.engine.findings.places import route_of
from archlint.engine.running.outcomes import Raised
from archlint.queries.bottlenecks.capacity_limit import CapacityLimit, LimitBuilder
from archlint.queries.bottlenecks.probes import JUST_ABOVE, JUST_BELOW, Multiple, multiple_of
from archlint.queries.bottlenecks.sweep import Sweep
from archlint.system.elements import Component, stated

POOL_MEASURES = ("connections", "connections_per_node", "client_connections", "client_connections_per_node")
"""The measures that add up callers' pools at full scale, whatever the load."""


def limit_of_connections(store: Component, sweep: Sweep, builder: LimitBuilder) -> CapacityLimit | None:
    """Return the first limit on the connections of a store, cache or network, or None if the sweep finds none."""
    if store.kind not in ("datastore", "cache", "network"):
        return None
    limits = _pool_limit(store, sweep, builder), _measured_peak_limit(store, sweep, builder)
    # A limit that is exceeded at any load (`by_load` is false) comes first.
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
    # LAW022 only reports connections. Other checks name the exceeded limit in the finding's key.
    if server is None or raised.check.code == "LAW022":
        return server
    comparison = analyses.measures.compare(server)
    if comparison is None:
        return None
    for measurement in comparison.compared:
        limit = measurement.bound.limit
        if limit.name == raised.finding.key and limit.measure in POOL_MEASURES:
            return server
    return None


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
    """Return the limit at which a server's measured peak connections, growing with the load, reach its maximum.

    Return None if the declared pools explain that peak, or if the limit is unknown or beyond the sweep.
    """
    peak = peak_beyond_pools(server)
    if not peak:
        return None
    maximum = limit_or_default(server, sweep.today.measures)
    if maximum is None:
        return None
    available = maximum.usable_in_part
    if not 0 < available <= peak * sweep.end:
        return None
    # LIM002 checks the technology's default limit, and LAW022 checks a declared one.
    code = "LIM002" if connection_limit(server) is None else "LAW022"
    limit = builder.build(server, maximum.field, "connections", Multiple(available / peak, by_load=True), code)
    note = f"'{server.label}' had {peak} connections that declared pools don't explain. Assumes they grow with load"
    return replace(limit, used=peak / available, limit=str(available), note=limit.note or note)


def _pool_limit(store: Component, sweep: Sweep, builder: LimitBuilder) -> CapacityLimit | None:
    """Return the load at which the pools of all callers exceed a store's connections, or None."""
    today = crowded(store, sweep.today.load, sweep.end, sweep.today.measures)
    if today is None:
        return None
    crowding = _first_crowding(store, today, sweep)
    if crowding is None:
        return None
    multiple, at_limit = crowding
    max_connections = at_limit.most
    is_exceeded = multiple.at < 1
    declares_limit = stated(store.spec, "connections.max") is not None
    # LIM002 reports a technology's default limit that is exceeded at any load. LAW022 reports the other cases.
    code = "LAW022" if at_limit.by_load or declares_limit else "LIM002"
    limit = builder.build(store, "", "connections", multiple, code)

    call = at_limit.caller.call
    pooler = None if store.kind == "network" else pooler_of(call)
    note = limit.note
    sufficient_pool_size = 0
    if pooler is not None:
        field = route_of(pooler, "connections.max")
    else:
        field = route_of(call, "pool.size")
        if is_exceeded:
            sufficient_pool_size = replace(today, caller=_caller_today(at_limit, today)).size_that_fits
        # If other callers scale too, the count only holds at this load, and isn't a safe maximum.
        others = (other for other in at_limit.callers if other is not at_limit.caller)
        others_scale = any(other.requests or other.most > other.least for other in others)
        if at_limit.replicas > 1 and not others_scale:
            replicas = f"{at_limit.replicas} '{call.caller.label}' replicas"
            note = f"'{store.label}' allows {max_connections} connections, enough for {replicas}"

    breakdown = _connection_breakdown(pooler or call.caller, at_limit)
    # `opened` counts all replicas that today's load needs, and `held` only those that can run.
    connections = today.opened if is_exceeded else today.held
    return replace(
        limit,
        used=connections / max_connections if max_connections else None,
        field=field,
        limit=f"{max_connections} ({breakdown})",
        enough=str(sufficient_pool_size or ""),
        by_replicas=True,
        note=note,
        _amount=str(max_connections),
    )


def _connection_breakdown(client: Component, at_limit: Crowded) -> str:
    """Return a text such as "web 7 x 20 + 50": replicas times pool size, plus the connections of other callers."""
    breakdown = f"{client.label} {at_limit.replicas} x {at_limit.caller.size}"
    if at_limit.others:
        breakdown += f" + {at_limit.others}"
    return breakdown


def _caller_today(at_limit: Crowded, today: Crowded) -> Caller:
    """Return the caller that exhausts the connections, as it is at today's load."""
    return next((caller for caller in today.callers if caller.call is at_limit.caller.call), today.caller)


def _first_crowding(store: Component, today: Crowded, sweep: Sweep) -> tuple[Multiple, Crowded] | None:
    """Return the multiple at which a store's connections run out, and the callers then, or None.

    `today` assumes that all load grows in proportion. It may grow more slowly, but never faster.
    """
    max_connections = today.most

    @cache
    def use(multiple: float) -> float:
        """Return the share of the store's connections that are open at a multiple of the load."""
        # Add half a connection, because exactly as many as the store accepts still fit.
        return sweep.read(multiple, lambda analyses: opened_at_peak(store, analyses.load)) / (max_connections + 0.5)

    if not today.by_load:  # even the minimum replicas open too many
        return Multiple(today.at, by_load=False), today
    # Skip the search if the limit is crossed exactly where proportional growth predicts.
    if today.at and is_over(use(today.at * JUST_ABOVE)) and not is_over(use(today.at * JUST_BELOW)):
        return Multiple(today.at), today
    saturation = multiple_of(use, sweep.end)
    if saturation is None:
        return None
    if not saturation.by_load:
        share_that_fits = max_connections / today.opened
        return Multiple(share_that_fits, by_load=False), today
    at_limit = sweep.read(saturation.at, lambda analyses: crowded(store, analyses.load, JUST_ABOVE, analyses.measures))
    return saturation, at_limit or today
