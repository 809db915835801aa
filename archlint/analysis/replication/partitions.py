"""Finds what the copies of a store do when the network isolates some of them."""

from __future__ import annotations

from archlint.analysis.replication.failover import provider_fails_over
from archlint.analysis.replication.members import commits_by_majority, voters_of
from archlint.analysis.technology import behaves
from archlint.system.elements import NONE, Broker, Component, stated

STRONG = frozenset({"linearizable", "serializable", "snapshot"})
"""Consistency that isolated copies cannot give while all serve (Gilbert and Lynch 2002; Bailis et al. 2013)."""


def isolated_copies_reject(component: Component) -> bool:
    """Return whether at most one side of a network partition accepts writes, as declared or by the technology.

    Only copies with a quorum continue, or the old leader is fenced, or nothing ever replaces the leader.
    """
    spec = component.spec
    if isinstance(component, Broker):
        replicated = [topic.spec for topic in component.topics.values() if (topic.spec.replication_factor or 1) > 1]
        return bool(component.spec.voters) or all((topic.min_insync_replicas or 1) > 1 for topic in replicated)
    if stated(spec, "replication.mode") == "quorum" or voters_of(component) or stated(spec, "replication.write_quorum"):
        return True
    if stated(spec, "failover.fencing") is True or provider_fails_over(component):
        return True
    has_leader = stated(spec, "replication.mode") in ("sync", "semi-sync", "async")
    if has_leader and stated(spec, "failover") == NONE:
        return True
    return commits_by_majority(component) or behaves(component, "votes-by-node")


def may_accept_conflicting_writes(component: Component) -> bool:
    """Return whether both sides of a partition are declared to accept writes: several leaders, or no fencing."""
    has_several_leaders = stated(component.spec, "replication.mode") == "multi-leader"
    return has_several_leaders or stated(component.spec, "failover.fencing") is False
