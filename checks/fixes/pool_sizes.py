"""Computes the changes with which all callers fit into the connections of a server."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence

from archlint.analysis.formulas.thresholds import NEAR, at_least, fewest, round_down
from archlint.analysis.formulas.utilisation import HEADROOM
from archlint.analysis.limits.connections import Pool, lasting_pools
from archlint.analysis.load.connections.callers import (
    connections_in_use,
    is_pooler,
    of_processes,
    opened_by,
    sharing_pool,
)
from archlint.analysis.load.instances import rate_of_one, serving_nodes, surge
from archlint.analysis.load.overload.mitigations import limit_in_flight
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.settings.meanings import settings_for
from archlint.analysis.technology import behaves, does, known_technology, runs
from archlint.analysis.values import Known
from archlint.checks.fixes.alternatives import with_edits_of
from archlint.fix import joined, manual_step, named_edit, only_precautions, quoted_item
from archlint.plugin import (
    WARNING,
    Call,
    Clear,
    Component,
    Datastore,
    Network,
    Remedy,
    Service,
    edit,
    implied_edit,
    quoted_edit,
    stated,
)
from archlint.system.elements import NONE, present
from archlint.system.naming import name_element
lazy from archlint.analysis.load.connections.poolers import keeps_sessions
lazy from archlint.analysis.usage.shared_replicas import work_of

MAX_NAMED = 4
"""The most pools that a message lists."""
_MAX_RESIZED = 8
"""The most pools that one fix changes."""
USUAL_SIZE = 5
"""The smallest pool to advise if neither threads nor load are declared."""
POOLER_NODES = 2
"""A single pooler would be a single point of failure."""


def smaller_pools(pools: Sequence[Pool], room: int, load: Load) -> list[Clear]:
    """Return the sizes that together fit `room` connections, also during a deploy. Empty if there are none.

    As few pools as possible change, the largest first. None gets less than it needs.
    """
    adjustable = [pool for pool in pools if _is_adjustable(pool) and pool.size > least_size(pool, load)]
    adjustable.sort(key=lambda pool: -pool.deploying)
    excess = sum(pool.deploying for pool in pools) - room
    for count in range(1, min(len(adjustable), _MAX_RESIZED) + 1):
        chosen = adjustable[:count]
        connections = sum(pool.deploying for pool in chosen)
        if 2 * excess > connections and count < min(len(adjustable), _MAX_RESIZED):
            continue  # no pool loses more than half while another keeps its size
        if sizes := _share_connections(chosen, connections - excess, load):
            return sizes
    return []


def _share_connections(pools: Sequence[Pool], room: int, load: Load) -> list[Clear]:
    """Return sizes that shrink the pools by one factor to fit `room` connections, or [] if they can't fit.

    No pool goes below its minimum size. Connections are counted during a deploy, when `surge` extra processes run.
    """
    connections_to_shrink = sum(pool.deploying for pool in pools)
    sizes = {}
    # A pool that stops at its minimum leaves less for the others, so it comes first.
    for pool in sorted(pools, key=lambda pool: pool.size / least_size(pool, load)):
        minimum = least_size(pool, load)
        sizes[pool] = max(minimum, pool.size * room // connections_to_shrink)
        stops_at_minimum = pool.size * room < minimum * connections_to_shrink
        if stops_at_minimum:
            room -= minimum * (pool.processes + pool.surge)
            connections_to_shrink -= pool.deploying
    if room < 0:
        return []
    return [Clear("pool.size", sizes[pool], str(sizes[pool]), WARNING, at=pool.call) for pool in pools]


def _is_adjustable(pool: Pool) -> bool:
    """Return whether the pool opens connections, belongs to the caller itself, and has a declared size."""
    has_size = present(stated(pool.call.spec, "pool.size")) is not None
    return pool.deploying > 0 and pool.holder is pool.call.caller and has_size


def least_size(pool: Pool, load: Load) -> int:
    """Return the smallest size that works: a connection for each thread of a process, and enough for the peak."""
    call = pool.call
    concurrency = present(stated(call.caller.spec, "capacity.concurrency")) or 0
    threads = math.ceil(min(concurrency, limit_in_flight(call)) / of_processes(call.caller))
    if pool.size < threads:  # the threads already share connections
        threads = min(pool.size, USUAL_SIZE)
    in_use = [connections_in_use(sharer, load) for sharer in sharing_pool(call) if sharer.spec.pool != NONE]
    busy = sum(connections.value for connections in in_use if isinstance(connections, Known))
    per_process_at_peak = int(at_least(busy / HEADROOM / max(1, pool.processes)).value)
    # Both are 0 if neither the concurrency nor the load is declared.
    return max(threads, per_process_at_peak) or USUAL_SIZE


def lower_pools(sizes: Sequence[Clear]) -> Remedy:
    """Return the instruction to lower the pools to these sizes, without a period; "" if there are no sizes."""
    parts = [
        "to " + edit(size.field, size.text, size.at) + f" on {name_element(size.at)}"
        for size in sizes
        if isinstance(size.at, Call)
    ]
    return "Lower `pool.size` " + joined(" and ", parts) if parts else ""


def fewer_connections(
    server: Component, pools: Sequence[Pool], room: int, load: Load, *, spare: int = 0
) -> Iterator[Remedy]:
    """Yield each instruction that makes the pools fit into `room` connections, the simplest first, without a period.

    At least `spare` of these connections stay free. A pool counts with its connections during a deploy (`deploying`).
    """
    largest = max(pools, key=lambda pool: pool.deploying, default=None)
    if largest is None:
        return
    used_by_others = sum(pool.deploying for pool in pools) - largest.deploying
    room_for_largest = room - spare - used_by_others
    if sizes := smaller_pools(pools, room - spare, load):
        yield lower_pools(sizes)
    # The largest pool belongs to a pooler, not to the caller.
    if largest.holder is not largest.call.caller:
        if room_for_largest >= largest.processes > 0:
            yield _limit_pooler(largest.holder, room_for_largest // largest.processes)
        return
    options: list[Remedy] = []
    if takes_a_pooler(server) and not does(largest.holder, "pools-connections"):
        options.append(add_pooler(server, room))
    if replicas := _fewer_replicas(largest, room_for_largest, load):
        options.append(
            "Lower "
            + named_edit("replicas.max", replicas, largest.holder, of=largest.holder.label)
            + ", if that is enough for peak load"
        )
    if not sizes and runs(server, "postgresql"):  # transaction pooling can break clients, so it doesn't come first
        options.reverse()
    yield from options


def _limit_pooler(pooler: Component, connections: int) -> Remedy:
    """Return the instruction to let each node of a pooler open only this many connections, without a period."""
    advice = f"Limit each '{pooler.label}' node to " + edit_pooler_size(pooler, connections) + " connections"
    sessions = sum(pool.deploying for pool in lasting_pools(pooler)) if keeps_sessions(pooler) else 0
    if sessions > connections * serving_nodes(pooler):  # the other sessions would hang
        mode = quoted_edit("pool_mode: transaction", pooler, under="" if isinstance(pooler, Network) else "settings")
        advice += ". If its clients use no session state, enable transaction pooling (" + mode + ")"
    return advice


def divide_connections(pooler: Component, nodes: int) -> Remedy:
    """Return a clause that spreads a pooler's current connections over `nodes` nodes, or "" if it is no pooler."""
    size = opened_by(pooler) if is_pooler(pooler) else None
    if size is None:
        return ""
    each = edit_pooler_size(pooler, max(1, size * serving_nodes(pooler) // nodes))
    return ", and split the database connections between them (" + each + " each)"


def edit_pooler_size(pooler: Component, connections: int) -> Remedy:
    """Return `connections` as text, with an edit of the field or setting that sizes each pooler node."""
    size = str(opened_by(pooler))
    setting = next((found for found in settings_for("pooled-connections", pooler) if str(found.value) == size), None)
    if setting is None:
        return edit("connections.max", connections, pooler)
    if stated(pooler.spec, "settings")[setting.key] != setting.value:  # it is one of several options in a command line
        return manual_step(str(connections))
    return edit(setting.field, connections, pooler)


def takes_a_pooler(server: Component) -> bool:
    """Return whether the server is a datastore whose technology has poolers, or is unknown."""
    return isinstance(server, Datastore) and (
        known_technology(server) is None or behaves(server, "has-connection-poolers")
    )


def add_pooler(store: Component, room: int) -> Remedy:
    """Return the instruction to put a connection pooler in front of the store, without its last period."""
    instruction: Remedy = f"Put a connection pooler in front of '{store.label}'"
    if runs(store, "postgresql"):  # clients only share connections in transaction mode
        instruction += only_precautions(implied_edit("pool_mode", "transaction", store))
    if store.is_imported:  # the change belongs in deployment files, so name no manifest fields
        return instruction
    # Share 80% of the store's `room` for connections between the pooler's nodes.
    per_node = round_down(max(1, math.floor(room * NEAR / POOLER_NODES))).text
    pooler = f"pooler: {{kind: pooler, nodes: {POOLER_NODES}, connections: {{max: {per_node}}}}}"
    unpooled = (call for call in store.incoming_calls if not any(map(is_pooler, call.through)))
    through_pooler = with_edits_of("`through: [pooler]`", (quoted_item("through", "pooler", call) for call in unpooled))
    return (
        instruction
        + f", with {POOLER_NODES} nodes that open {per_node} connections each. Declare it as "
        + quoted_edit(pooler, under="networks", from_top=True)
        + " under `networks`, and add "
        + through_pooler
        + " to the calls"
    )


def _fewer_replicas(pool: Pool, room: int, load: Load) -> int | None:
    """Return the most replicas whose pools fit. None without autoscaling, or if they are too few for the peak."""
    service = pool.holder
    if not isinstance(service, Service) or stated(service.spec, "replicas.max") is None or not pool.size:
        return None
    per_replica = pool.size if pool.is_unpooled else pool.size * of_processes(service)

    def overflows_in_deploy(replicas: int) -> bool:
        return (replicas + surge(service, replicas)) * per_replica > room

    too_many = fewest(overflows_in_deploy, start=1) or 1
    max_replicas = too_many - 1
    rate = rate_of_one(service)
    busy = load.at_least(service) / rate.value if isinstance(rate, Known) and rate.value else 0.0
    if service.consumes:
        busy = max(busy, sum(work.sustained for work in work_of(service, load)))
    needed = max(stated(service.spec, "replicas.min") or 1, busy / HEADROOM)
    return max_replicas if max_replicas >= needed else None
