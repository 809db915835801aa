"""Finds stores whose replicas serve reads, so that requests which only read do not need the leader."""

from __future__ import annotations

from msgspec import Struct

from archlint.analysis.load.connections.callers import calls_to, reads_from
from archlint.analysis.replication.redundancy import Redundancy
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Cache, Component, Datastore, Dependency, stated

_READS_FROM_COPIES = ("replicas", "any")
_WRITE_STRATEGIES = frozenset({"write-through", "write-back"})


class StoreLeader(Struct, frozen=True):
    """A node for a store with its leader, which accepts the writes. The bare component is the store for reads."""

    of: Component


def replicas_serve_reads(component: Component, size: Known[Redundancy] | Unknown) -> bool:
    """Return whether the store still answers reads while it has no leader."""
    if not isinstance(component, Datastore) or not isinstance(size, Known):
        return False
    has_single_leader = size.value.leader
    if not has_single_leader:
        return False
    read_sources = (stated(component.spec, "reads_from"), *(call.spec.reads_from for call in calls_to(component)))
    return any(source in _READS_FROM_COPIES for source in read_sources)


def needs_leader(edge: Dependency) -> bool:
    """Return whether the edge may write, or reads from the leader."""
    # A cache only needs its datastore's leader if it passes writes on.
    if edge.kind == "backed_by":
        return stated(edge.source.spec, "strategy") in _WRITE_STRATEGIES
    call = edge.call
    if call is None or call.may_write:
        return True
    behind_caches = (target.backed_by for target in edge.targets if isinstance(target, Cache))
    stores = filter(None, (*edge.targets, *edge.fallbacks, *behind_caches))
    return not any(reads_from(call, store) in _READS_FROM_COPIES for store in stores)
