"""Processes, threads and pools inside one instance that do not fit each other, or the instance."""

from __future__ import annotations

import math

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.connections.callers import of_processes, pooler_of
from archlint.analysis.load.overload.mitigations import limit_in_flight
from archlint.plugin import (
    WARNING,
    Call,
    Clear,
    Datastore,
    Evidence,
    Finding,
    Iterator,
    Related,
    Service,
    Trait,
    check,
    edit,
    given,
    need,
    present,
    quoted_edit,
    show,
    stated,
)
from archlint.system.naming import name_targets


@check(
    "LIM013",
    "more-threads-than-connections",
    severity=WARNING,
    applies=lambda call: stated(call.spec, "pool.per_thread") is True,
    mentions=("pool.per_thread",),
    harm=3,
    when=4,
    purpose="To give every thread a connection",
)
def more_threads_than_connections(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """A connection pool is smaller than the number of threads that use it.

    What it finds: a pool with `per_thread: true` whose `size` is below the thread count per process
    (`capacity.concurrency` / `processes`). This check doesn't need load data.

    Other pools hand out a connection for one query or transaction at a time, so they can be much smaller than the
    thread count. LAW021 checks those against the load.

    Why it matters: when all threads are busy, some can't get a connection and fail after `acquire_timeout`. A worker
    with a backlog uses all its threads, so the errors start when the system is already behind.

    At 3 AM: jobs fail with "could not obtain a connection from the pool" while the database is idle. Lower the
    concurrency to match the pool size.

    How to fix: set the pool size and thread count from the same variable. Check that the datastore can accept the extra
    connections (LAW022).

    When it is wrong: most jobs don't use this datastore, or they release their connection between queries. Active
    Record 7.2 and later does this outside transactions. In either case, set `per_thread: false`.

    Sources: Ruby on Rails, activerecord, connection_adapters/abstract/connection_pool.rb, 2024.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          jobs:
            capacity: {concurrency: 20}
            calls: [{to: db, pool: {size: 5, per_thread: true}}]
        datastores:
          db: {}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          jobs:
            capacity: {concurrency: 20}
            calls: [{to: db, pool: {size: 20, per_thread: true}}]
        datastores:
          db: {}
    """
    size = need(call, "pool.size")
    concurrency = need(call.caller, "capacity.concurrency")
    threads = math.ceil(min(concurrency, limit_in_flight(call)) / of_processes(call.caller))
    if threads <= size:
        return
    name = call.caller.label
    wait = stated(call.spec, "pool.acquire_timeout")
    outcome = (
        f"wait up to {show(wait, 's')} for a connection and then fail"
        if isinstance(wait, float | int)
        else "wait for a connection"
    )
    yield Finding(
        at=call,
        field="pool.size",
        summary=f"'{name}' has {threads} threads but only {show(size, 'connections')}",
        message=(
            f"Each '{name}' process has {threads} threads but a pool of only {show(size, 'connections')} to "
            f"{name_targets(call)}. When all threads are busy, the extra ones {outcome}"
        ),
        exposure=threads / max(1, size),
        evidence=(Evidence("threads of a process", threads), Evidence("connections of a process", size)),
        formula="pool size >= concurrency / processes",
        clears=(Clear("pool.size", threads, str(threads), WARNING),),
        remedy="Set `pool.size` to " + edit("pool.size", threads) + ", so every thread has a connection.",
        related=(Related(call.caller, f"{threads} threads", "capacity.concurrency"),),
        mistake=True,
    )


def _has_unbounded_pool(call: Call) -> bool:
    return stated(call.spec, "pool.bounded") is False and isinstance(call.target, Datastore) and not pooler_of(call)


@check(
    "LIM011",
    "unbounded-connections",
    severity=WARNING,
    applies=_has_unbounded_pool,
    mentions=("pool.bounded",),
    harm=3,
    when=2,
    causes=("target.connections",),
    traits=(Trait.PRACTICE,),
)
def unbounded_connections(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """A service can open unlimited connections to a datastore.

    What it finds: a datastore call with `pool: {bounded: false}`, from a service that handles requests and declares no
    `capacity.concurrency`, bulkhead or adaptive limit. A connection pooler between the two counts as a limit. This
    check doesn't need load data.

    Why it matters: when the datastore slows down, requests pile up and each one opens another connection. The datastore
    then hits its connection limit and rejects all its other callers too.

    At 3 AM: the datastore logs "too many connections", and nearly all of them come from one service. Cap that service's
    pool and restart it.

    How to fix: set a maximum pool size (`SetMaxOpenConns` in Go). Excess requests then queue inside the service.

    When it is wrong: something upstream of the service allows only a few concurrent requests. Set
    `capacity.concurrency` to that number.

    Sources: The Go Authors, database/sql, `DB.SetMaxOpenConns` ("The default is 0 (unlimited)"), Go 1.19.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          login: {calls: [{to: db, pool: {bounded: false}}]}
        datastores:
          db: {}
        flows:
          sign-in: {entry: login}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          login: {calls: [{to: db, pool: {size: 20}}]}
        datastores:
          db: {}
        flows:
          sign-in: {entry: login}
    """
    caller = call.caller
    takes_requests = isinstance(caller, Service) and (caller.incoming or caller.entered_by)
    if (
        not takes_requests
        or stated(caller.spec, "capacity.concurrency") is not None
        or limit_in_flight(call) < math.inf
    ):
        return
    yield Finding(
        at=call,
        field="pool.bounded",
        summary=f"'{caller.label}' can open unlimited connections",
        message=(
            f"'{caller.label}' can open unlimited connections to {name_targets(call)}. When {name_targets(call)} is "
            "slow, each request opens another connection, until all clients are refused"
        ),
        remedy=(
            "Cap the connections per instance by replacing the current pool settings with "
            + quoted_edit("pool: {size: 10}", replaces=True)
            + "."
        ),
    )


@check(
    "LIM012",
    "processes-follow-the-node",
    severity=WARNING,
    applies=lambda service: service.spec.processes_per_core is not None and service.spec.processes is None,
    mentions=("processes_per_core",),
    harm=3,
    when=2,
    traits=(Trait.PRACTICE,),
)
def processes_follow_the_node(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """The process count grows with the node size, but container limits don't.

    What it finds: a service with `processes_per_core` and a memory or CPU limit. `cpu_count()`, `nproc` and Celery
    without `--concurrency` all count the node's CPUs and ignore the container's limit.

    Why it matters: the same pod runs 4 processes on one node and 64 on another. Each process uses memory and has its
    own connection pools. Moving to larger nodes can get the pod OOM-killed or exhaust the database's connections,
    without any change to the service.

    At 3 AM: pods are killed for running out of memory, but only on some nodes. Count the processes in an affected pod.

    How to fix: set a fixed process count that fits the container's limits, and configure both in the same place.

    When it is wrong: all nodes are the same size, and the limits were chosen for that size. Set `processes`.

    Sources: Celery 5.7, worker/worker.py and app/defaults.py (`worker_concurrency`).

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          scanner: {processes_per_core: 1, memory: {limit: 2GiB}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          scanner: {processes: 4, memory: {limit: 2GiB}}
    """
    memory = stated(service.spec, "memory.limit") or present(stated(service.spec, "scheduling.limits.memory"))
    processors = present(stated(service.spec, "scheduling.limits.cpu"))
    if not memory and not processors:
        return
    limit = f"{show(memory, 'B')} of memory" if memory else show(given(processors), "CPUs")
    count = show(need(service, "processes_per_core"), "processes")
    yield Finding(
        at=service,
        field="processes_per_core",
        summary=f"'{service.name}' starts more processes on larger nodes",
        message=(
            f"'{service.name}' starts {count} per CPU on the node, even though it is limited to {limit}. "
            "On a larger node, more processes have to share that limit"
        ),
        remedy=(
            "Start a fixed number of processes, for example with Celery's `--concurrency`. "
            "Then set `processes` instead of `processes_per_core`."
        ),
        mistake=True,
    )
