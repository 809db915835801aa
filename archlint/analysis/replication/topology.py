"""Finds how the nodes of a datastore, cache or broker replace each other. Findings, fixes and questions ask here."""

from __future__ import annotations

from enum import Enum

from archlint.analysis.machines import has_nodes, is_managed
from archlint.analysis.memo import once
from archlint.analysis.technology import behaves, states_technology
from archlint.system.elements import Component, stated
lazy from archlint.knowledge.behaviours import BehaviourName


class Topology(Enum):
    """A replication topology. The manifest's `topology` section is something else: it lists regions and zones."""

    HIDDEN = "hidden by its provider"
    EMBEDDED = "embedded"
    INDEPENDENT = "independent nodes"
    ERASURE_CODED = "erasure-coded"
    MAJORITY = "majority quorum"
    PRIMARY_STANDBY = "primary and standby"
    LEADERLESS = "leaderless"
    UNKNOWN = "unknown"


_BEHAVIOURS: dict[Topology, tuple[BehaviourName, ...]] = {
    Topology.HIDDEN: ("spreads-over-zones", "hides-its-replicas"),
    Topology.EMBEDDED: ("is-embedded",),
    Topology.INDEPENDENT: ("does-not-replicate",),
    Topology.ERASURE_CODED: ("uses-erasure-coding",),
    Topology.MAJORITY: (
        "elects-by-majority",
        "commits-by-majority",
        "lets-each-node-vote",
        "votes-by-node",
        "needs-three-nodes",
    ),
    Topology.PRIMARY_STANDBY: ("has-one-leader", "promotes-a-replica", "replaces-its-leader", "fails-over"),
    Topology.LEADERLESS: ("writes-on-every-node", "forms-a-cluster", "holds-many-shards"),
}
"""The behaviours that show each topology. The first match decides, because a quorum may have one leader too."""

_BY_REPLICATION_MODE = {
    "sync": Topology.PRIMARY_STANDBY,
    "semi-sync": Topology.PRIMARY_STANDBY,
    "async": Topology.PRIMARY_STANDBY,
    "quorum": Topology.MAJORITY,
    "multi-leader": Topology.LEADERLESS,
}

_WITHOUT_A_PRIMARY: tuple[BehaviourName, ...] = (
    "writes-on-every-node",
    "keeps-partitions",
    "uses-erasure-coding",
    "does-not-replicate",
)

_ABSENT_FIELDS = {
    Topology.EMBEDDED: ("nodes", "zones", "failover", "replication", "on_partition"),
    Topology.INDEPENDENT: ("failover", "replication", "replication_factor", "voters"),
    Topology.ERASURE_CODED: ("failover", "replication"),
    Topology.PRIMARY_STANDBY: ("replication_factor", "voters"),
    Topology.LEADERLESS: ("failover",),
}


@once
def topology_of(component: Component) -> Topology:
    """Return the topology of the component's technology in its mode. A topic has its broker's.

    The declared replication decides only if no technology is named.
    """
    if not states_technology(component):
        return _BY_REPLICATION_MODE.get(stated(component.host.spec, "replication.mode"), Topology.UNKNOWN)
    if not has_nodes(component):
        return Topology.HIDDEN
    if is_managed(component) and votes_only_on_failover(component):
        return Topology.PRIMARY_STANDBY  # the provider promotes a replica without that vote
    for topology, behaviours in _BEHAVIOURS.items():
        if any(behaves(component, behaviour) for behaviour in behaviours):
            return topology
    return Topology.UNKNOWN


def has_no_single_primary(component: Component) -> bool:
    """Return whether no single node takes all of the component's writes."""
    return any(behaves(component, behaviour) for behaviour in _WITHOUT_A_PRIMARY)


def votes_only_on_failover(component: Component) -> bool:
    """Return whether a majority replaces the primary but takes no part in writes, as with Sentinel."""
    holds_elections = behaves(component, "needs-three-nodes")
    return holds_elections and behaves(component, "has-one-leader")


def is_unverified(component: Component) -> bool:
    """Return whether the component names a technology that isn't known to support any kind of replication."""
    return states_technology(component) and topology_of(component) is Topology.UNKNOWN


def fits_topology(component: Component, field: str) -> bool:
    """Return whether the topology has what the field describes. An embedded database has no `failover`."""
    section = field.partition(".")[0]
    if section not in _ABSENT_FIELDS.get(topology_of(component), ()):
        return True
    # The team may have added it with another tool.
    return not states_technology(component) or stated(component.spec, section) is not None
