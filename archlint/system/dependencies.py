"""The edges of a system: which component needs which, why, and whether it can work without it."""

from __future__ import annotations

from archlint.system.elements import (
    Cache,
    Call,
    Component,
    Dependency,
    DependsOn,
    Element,
    Lock,
    Publish,
    System,
    Transaction,
)

# Edges that a component cannot do without at run time, whatever its item says.
_ALWAYS_HARD = frozenset({"runs_on", "topic"})
_RECOVERY = frozenset({"failover_to", "failover_controller"})


def join(source: Component, targets: tuple[Component, ...], kind: str, item: Element) -> None:
    """Add the dependency edge from `source` to `targets` that `item` causes; add nothing if `targets` is empty.

    The kind of item decides whether the edge is `hard`, which means that the source can't work without a target. This
    also adds edges to a call's networks, and records a cache's backing store or a store's replica.
    """
    if not targets:
        return
    phase = "runtime"
    fallback = None
    fallbacks: tuple[Component | None, ...] = ()
    if isinstance(item, Call | DependsOn):
        phase = item.spec.phase
        needed = item.is_required and phase == "runtime"
        hard = needed and not item.has_fallback
        if needed and item.has_fallback and item.fallback is not None:
            fallback = item.fallback
            fallbacks = item.fallbacks
    elif kind == "publish" and isinstance(item, Publish):
        hard = item.is_hard
    elif isinstance(item, Transaction):
        hard = _transaction_needs(item, source, targets[0])
    elif isinstance(item, Lock):
        hard = not _is_taken_by_calls(item, source, targets[0])
    elif kind == "backed_by":
        hard = getattr(source.spec, "on_error", None) != "serve-stale"
    else:
        hard = kind in _ALWAYS_HARD
        if kind in _RECOVERY:
            phase = "recovery"
    edge = Dependency(source, targets, kind, item, hard=hard, phase=phase, fallback=fallback, fallbacks=fallbacks)
    _register_edge(edge)
    if isinstance(item, Call):
        _add_network_edges(item, hard=hard, phase=phase)
    if isinstance(source, Cache) and kind == "backed_by":
        source.backed_by = targets[0]
    if kind == "replica_of":
        targets[0].replicas += (source,)


def join_replicas(system: System) -> None:
    """Add the edges that read a store to `incoming` of the replicas that answer them.

    Call this after all systems are linked.
    """
    for store in system.components.values():
        store.read_replicas = _read_replicas(store)
    for store in system.components.values():
        if not store.read_replicas:
            continue
        for edge in store.incoming:
            if store not in edge.targets:
                continue
            for replica in edge.served_by:
                if replica in store.replicas and replica not in (*edge.targets, *edge.fallbacks):
                    replica.incoming.append(edge)


def _read_replicas(store: Component) -> tuple[Component, ...]:
    """Return the separate stores that get the reads which ask for the replicas of this store."""
    if not store.replicas or (getattr(store.spec, "nodes", None) or 1) == 1:
        return store.replicas
    # A multi-node store can serve replica reads itself. So leave out separate replicas with incoming edges, which
    # exist to be called directly or as failover targets.
    return tuple(replica for replica in store.replicas if not replica.incoming)


def _register_edge(edge: Dependency) -> None:
    """Add the edge to the lists of its source, its system, its targets and its fallbacks."""
    edge.source.outgoing.append(edge)
    edge.source.system.dependencies.append(edge)
    for target in edge.targets:
        target.incoming.append(edge)
    for fallback_target in edge.fallbacks:
        if fallback_target is not None:
            fallback_target.incoming.append(edge)


def _add_network_edges(call: Call, *, hard: bool, phase: str) -> None:
    """Add an edge to each network that the call passes. These edges are as hard as the edge to its target."""
    for network in call.through:
        _register_edge(Dependency(call.caller, (network,), "through", call, hard=hard, phase=phase))


def _transaction_needs(transaction: Transaction, orchestrator: Component, target: Component) -> bool:
    """Return whether the transaction makes every request to its orchestrator depend on the target."""
    holds_state = transaction.spec.state in (target.name, f"{target.system.name}/{target.name}")
    if not holds_state and not _is_synchronous(transaction):
        return False
    # A declared call says more precisely which requests need the target.
    return not _has_awaited_write(orchestrator, target)


def _is_taken_by_calls(lock: Lock, holder: Component, store: Component) -> bool:
    """Return whether the lock is inside a database, so that only the holder's declared calls take it."""
    return lock.spec.scope in ("row", "table") and _has_awaited_write(holder, store)


def _has_awaited_write(source: Component, target: Component) -> bool:
    calls = (edge.call for edge in source.outgoing if edge.call is not None and target in edge.targets)
    return any(call.may_write and call.is_required and call.follows_request for call in calls)


def _is_synchronous(transaction: Transaction) -> bool:
    """Return whether requests wait for the transaction, and so fail when a step fails."""
    # A saga that nobody waits for continues once the step works again.
    return transaction.spec.protocol == "2pc" or transaction.spec.synchronous is True
