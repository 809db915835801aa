"""Checks for coordination that too much depends on.

It can be one lock for independent parts, a consensus store under user requests, or a transaction over partitions.
"""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.replication.failover import coordinates
from archlint.analysis.technology import does, runs, technology_of
from archlint.checks.findings.citations import cite_limit
from archlint.plugin import (
    ERROR,
    WARNING,
    Cache,
    Call,
    Component,
    Datastore,
    Element,
    Evidence,
    Finding,
    Iterator,
    Lock,
    NotApplicable,
    Related,
    Service,
    Transaction,
    check,
    either,
    given,
    present,
    quoted_edit,
    show,
    stated,
)
lazy from archlint.analysis.primitives.forwarding import only_call


def _is_global(lock: Lock) -> bool:
    return lock.spec.scope == "global" and bool(lock.spec.holders)


@check("PRM130", "global-lock", severity=WARNING, states=("scope",), applies=_is_global, harm=3, when=2)
def global_lock(lock: Lock, analyses: Analyses) -> Iterator[Finding]:
    """A global lock can block components that should fail independently.

    What it finds: a lock with `scope: global` that is held by a cell-based service (several `cells`, or `tenancy`
    isolated by cell), or by one of its required dependencies. LAW042 reports a lock that is requested faster than it is
    released.

    Why it matters: cells exist to limit the blast radius. If the lock holder hangs in one cell, it blocks all of them.

    At 3 AM: every cell is waiting for a lock that one of them holds. Find the holder and kill it, and the other cells
    resume immediately.

    How to fix: use a separate lock per cell. Or remove the lock and reconcile the cells afterwards.

    When it is wrong: only a background job takes the lock, and no request waits for it. Declare that job as the holder.

    Sources: Amazon Web Services, "Reducing the Scope of Impact with Cell-Based Architecture", 2023: cells share no
    state; M. Burrows, "The Chubby lock service for loosely-coupled distributed systems", OSDI 2006, section 4.

    Risky:
        archlint: 1
        system: {name: crm}
        services: {api: {cells: {count: 8}}}
        locks: {numbering: {scope: global, holders: [api], ttl: 30s, fencing: true}}

    Safe:
        archlint: 1
        system: {name: crm}
        services: {api: {cells: {count: 8}}}
        locks: {numbering: {scope: tenant, holders: [api], ttl: 30s, fencing: true}}
    """
    components = lock.system.components
    holders = [components[name] for name in given(lock.spec.holders) if name in components]
    for dependant in sorted(analyses.requests.dependants(holders), key=lambda component: component.label):
        name = dependant.name
        cells = present(stated(dependant.spec, "cells.count")) if isinstance(dependant, Service) else None
        if not _has_cells(dependant):
            continue
        if name not in given(lock.spec.holders) and any(map(_has_cells, holders)):
            continue  # report a dependant only if no holder has cells itself
        ttl = lock.spec.ttl
        duration_text = f" for up to {show(ttl, 's')}" if isinstance(ttl, int | float) else ""
        all_cells = f"All {show(cells, 'cells')}" if cells else "All cells"
        yield Finding(
            at=lock,
            field="scope",
            message=(
                f"{all_cells} of '{dependant.label}' share the '{lock.name}' lock (`scope: global`), "
                f"so a holder that hangs in one cell blocks the others{duration_text}"
            ),
            summary=f"one lock can block all '{dependant.label}' cells",
            remedy=(
                "Use separate locks in each cell, for example one per tenant (" + quoted_edit("scope: tenant") + ")."
            ),
            related=(Related(dependant, "has cells", "cells" if cells else "tenancy.isolation"),),
            key=name,
        )


def _has_cells(component: Component) -> bool:
    cells = stated(component.spec, "cells.count")
    return stated(component.spec, "tenancy.isolation") == "cell" or (isinstance(cells, int) and cells > 1)


def _is_consensus_store(store: Datastore) -> bool:
    return coordinates(store)


@check(
    "PRM050",
    "consensus-on-the-data-path",
    severity=ERROR,
    applies=_is_consensus_store,
    subsumes=("LIM004",),
    mentions=("model", "coordinates"),
    harm=3,
    when=4,
)
def consensus_on_the_data_path(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """User requests write to a consensus store at a rate above any published benchmark.

    What it finds: a consensus store (etcd, ZooKeeper, Consul) whose peak write rate or lock `rate` exceeds the highest
    published benchmark. These systems are meant for leader election, locks and service discovery. The finding lists the
    locks that queue behind the writes. LAW128 reports requests that only read from a consensus store.

    Why it matters: every write goes through one leader and waits for a majority of nodes to sync it to disk, so adding
    nodes makes writes slower. An overloaded cluster misses heartbeats, which triggers leader elections and expires
    locks across the system.

    At 3 AM: even services that don't write to the consensus store lose their locks and restart. Stop the writes from
    user requests first.

    How to fix: move user data to a database, and keep only coordination data in the consensus store.

    When it is wrong: writes are batched, so the real rate is lower. Set `load` on the datastore.

    Sources: etcd documentation, "Performance", https://etcd.io/docs/v3.6/op-guide/performance/; P. Hunt et al.,
    "ZooKeeper: Wait-free coordination for Internet-scale systems", USENIX ATC 2010, table 1.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {load: {peak: 60k/s}, calls: [{to: carts, access: write}]}}
        datastores: {carts: {technology: etcd@3.6, nodes: 3}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {load: {peak: 6k/s}, calls: [{to: carts, access: write}]}}
        datastores: {carts: {technology: etcd@3.6, nodes: 3}}
    """
    name = technology_of(store)
    technology = analyses.knowledge.technology(name) if name else None
    benchmarks = [
        limit
        for limit in (technology.limits if technology else ())
        if limit.measure == "write_rate" and limit.kind == "tested"
    ]

    locks = [lock for lock in store.system.locks.values() if lock.spec.store == store.name]
    # Taking a lock is a write, and a declared write load already includes those.
    lock_rate = 0.0 if stated(store.spec, "load.writes") is not None else sum(lock.spec.rate or 0.0 for lock in locks)
    write_rate = max(analyses.load.access_at_least(store, "writes"), lock_rate)
    if not benchmarks or not write_rate or stated(store.spec, "capacity.writes") is not None:
        raise NotApplicable  # LAW130 checks a declared capacity
    highest_tested = max(benchmarks, key=lambda limit: limit.value)
    if not exceeds(write_rate, highest_tested.value):
        return

    calls = [edge.item for edge in store.incoming if isinstance(edge.item, Call) and edge.item.writes]
    wait_text = f". Operations on the '{locks[0].name}' lock queue behind these writes" if locks else ""
    assert technology is not None
    yield Finding(
        at=calls[0] if calls else store,
        message=(
            f"Writes to '{store.label}' reach {show(write_rate, '/s')} at peak and each needs a quorum, but "
            f"the highest known benchmark for {technology.name} is {show(highest_tested.value, '/s')}{wait_text}"
        ),
        summary=f"'{store.label}' exceeds its tested write rate",
        source=cite_limit(highest_tested, is_verified=highest_tested.is_verified),
        exposure=write_rate / highest_tested.value,
        evidence=(Evidence("writes at peak", write_rate, "/s"), Evidence("tested", highest_tested.value, "/s")),
        formula="writes at peak <= highest tested rate",
        remedy=f"Move this data to a database. Use '{store.label}' only for leader election, locks and configuration.",
        related=(
            Related(store, "needs consensus for each write"),
            *(Related(lock, "is stored here", "store") for lock in locks),
        ),
        concerns=(store,),
    )


def _is_multi_step_2pc(transaction: Transaction) -> bool:
    return transaction.spec.protocol == "2pc" and len(transaction.spec.steps or ()) > 1


@check("PRM011", "cross-partition-transaction", severity=ERROR, applies=_is_multi_step_2pc, harm=5, when=3)
def cross_partition_transaction(transaction: Transaction, analyses: Analyses) -> Iterator[Finding]:
    """A transaction spans several partitions, but its datastore is atomic only within one.

    What it finds: a two-phase commit (`protocol: 2pc`) with several steps on a datastore that supports only
    single-partition transactions, such as Cassandra, Bigtable, Cosmos DB or Redis Cluster.

    Why it matters: the process can crash after updating the first record but before updating the second. Money leaves
    one account and never reaches the other.

    At 3 AM: a total is off by the amount of one transaction. Find the half-applied transactions and write their missing
    records.

    How to fix: choose a partition key that keeps all of a transaction's records in one partition. Or use a saga, or a
    datastore with cross-partition transactions.

    When it is wrong: both records have the same key. A single write then updates both, so you don't need `2pc`.

    Sources: `archlint explain TECHNOLOGY` links to each technology's docs; P. Helland, "Life beyond Distributed
    Transactions", CIDR 2007.

    Risky:
        archlint: 1
        system: {name: bank}
        datastores: {accounts: {technology: cassandra@4.1}}
        transactions:
          transfer: {protocol: 2pc, steps: [{do: take the amount, on: accounts}, {do: add the amount, on: accounts}]}

    Safe:
        archlint: 1
        system: {name: bank}
        datastores: {accounts: {technology: cockroachdb}}
        transactions:
          transfer: {protocol: 2pc, steps: [{do: take the amount, on: accounts}, {do: add the amount, on: accounts}]}
    """
    steps_by_store: dict[str, list[str]] = {}
    for step in transaction.steps:
        # A step on a service that makes exactly one write counts for the target of that write.
        write = only_call(transaction.system.components.get(str(step.on)), "write")
        steps_by_store.setdefault(write.name if write else str(step.on), []).append(step.do)
    for name, steps in steps_by_store.items():
        store: Element | None = transaction.system.components.get(name)
        if len(steps) < 2 or not isinstance(store, Datastore | Cache) or not _commits_each_partition_alone(store):
            continue
        yield Finding(
            at=transaction,
            field="protocol",
            message=(
                f"The '{transaction.name}' transaction changes several records (`{steps[0]}`, `{steps[1]}`), but "
                f"'{store.label}' commits each partition separately. "
                "After a crash between the steps, only the first is applied"
            ),
            summary=f"'{transaction.name}' transaction isn't atomic",
            remedy=either(
                "Store records that change together under one key", "Use a saga (" + quoted_edit("protocol: saga") + ")"
            ),
            related=(Related(store, "commits each partition separately", "technology"),),
            key=name,
        )


def _commits_each_partition_alone(store: Component) -> bool:
    # Redis has shards only as a cluster, whatever its provider calls that.
    split = (stated(store.spec, "shards") or 1) > 1
    return does(store, "commits-by-partition") is True or (split and runs(store, "redis", "valkey"))
