"""Counts the nodes, shards and copies of a store. All analyses and checks use these counts."""

from __future__ import annotations

from functools import lru_cache

from msgspec import Struct

from archlint.analysis.load.instances import fewest, scale, zones
from archlint.analysis.memo import once
from archlint.analysis.replication.members import (
    Voters,
    count_of,
    keeps_writes_apart,
    pauses_a_minority,
    unlisted_members,
    voters_of,
    write_quorum,
)
from archlint.analysis.technology import behaves, mode_of, runs, served_at
from archlint.analysis.timing.proxies import standbys
from archlint.analysis.values import Basis, Known, Unknown
from archlint.system.elements import NONE, Broker, Cache, Component, Datastore, Network, given, present, stated

LEAST_THAT_ELECT = 3
"""The fewest copies with which a majority survives a loss. With at most so many nodes, each has a copy."""

MOST_VOTERS_OF_MONGODB = 7
"""The most voters in one replica set (MongoDB manual, "Limits and Thresholds")."""

UNSHARDED_MODES = frozenset({"replication", "sentinel", "replica-set", "primary-replica"})


class Replication(Struct, frozen=True):
    """A datastore's size. `nodes` is the total across all `shards`, and `copies` is the replica count per record.

    `copies_field` is the field that determines `copies`.
    """

    store: Component
    nodes: Known[int] | Unknown
    shards: int | None
    copies: Known[int] | Unknown
    copies_field: str

    @property
    def most_copies(self) -> int | None:
        """Return the number of copies or, if that is unknown, of nodes, because each may have one; else None."""
        return next((count.value for count in (self.copies, self.nodes) if isinstance(count, Known)), None)

    @property
    def nodes_per_copy(self) -> float | None:
        """Return over how many nodes one copy of the data is spread, or None if that is unknown.

        This is nodes / copies, but at most the number of shards. With known shards, unknown copies count as 1.
        """
        upper_bounds = [float(self.shards)] if self.shards else []
        if isinstance(self.nodes, Known) and (upper_bounds or isinstance(self.copies, Known)):
            copies = self.copies.value if isinstance(self.copies, Known) else 1
            upper_bounds.append(max(1, self.nodes.value / max(1, copies)))
        return min(upper_bounds, default=None)

    @property
    def most_nodes_per_copy(self) -> float | None:
        """Return `nodes_per_copy` or, if that is unknown, all nodes, because each may hold different records."""
        return self.nodes_per_copy or (self.nodes.value if isinstance(self.nodes, Known) else None)

    @property
    def voters(self) -> Voters | None:
        """Return the voters, as declared or implied by the technology, or None if no member is known to vote."""
        return voters_of(self.store) or _implied_voters(self)

    @property
    def write_quorum(self) -> Known[int] | Unknown:
        """Return how many replicas a write waits for, including the leader."""
        return write_quorum(self.store, self.copies.value) if isinstance(self.copies, Known) else self.copies


@once
def replication_of(store: Component) -> Replication:
    """Return the nodes, shards and copies of a datastore, cache or broker. A logical store has its server's."""
    store = served_at(store)
    nodes = least_instances(store)
    shards = present(stated(store.spec, "shards")) or None
    return Replication(store, nodes, shards, *_copies_and_field(store, nodes, shards or 1))


def _copies_and_field(store: Component, nodes: Known[int] | Unknown, shards: int) -> tuple[Known[int] | Unknown, str]:
    """Return the number of copies of one record, and the field that gives or would give that number."""
    mode = stated(store.spec, "replication.mode")
    factor = stated(store.spec, "replication.factor")
    if mode == NONE:
        return Known(1), "replication.mode"
    if isinstance(factor, int):
        return Known(factor), "replication.factor"
    members = stated(store.spec, "replication.members")
    if isinstance(members, list):
        return Known(count_of(members) + unlisted_members(store), "derived"), "replication.members"
    if isinstance(nodes, Unknown):
        is_replicated = mode is not None or behaves(store, "lets-each-node-vote")
        missing = nodes if is_replicated else _NO_FACTOR
        return missing, "nodes"
    if nodes.value <= 1:
        return Known(1), "nodes"
    return _copies_implied_by_nodes(store, nodes, shards, mode)


def _copies_implied_by_nodes(
    store: Component, nodes: Known[int], shards: int, mode: str | None
) -> tuple[Known[int] | Unknown, str]:
    """Return the copies of one record, and the deciding field, for several nodes without a replication factor."""
    # Neither Memcached nor an embedded database replicates by itself.
    if (mode is None and runs(store, "memcached")) or keeps_writes_apart(store):
        return Known(1, "derived"), "replication.factor"
    has_dedicated_nodes_per_shard = shards > 1 and not _holds_many_shards(store)
    if has_dedicated_nodes_per_shard:
        return Known(max(1, nodes.value // shards), "derived"), "nodes"
    is_small_quorum = nodes.value <= LEAST_THAT_ELECT and (mode == "quorum" or behaves(store, "elects-by-majority"))
    replicated = mode is not None or mode_of(store) in UNSHARDED_MODES
    on_each_node = is_small_quorum or behaves(store, "lets-each-node-vote") or (replicated and not is_sharded(store))
    return (nodes, "nodes") if on_each_node else (_NO_FACTOR, "replication.factor")


_NO_FACTOR = Unknown("replication.factor")


def _holds_many_shards(store: Component) -> bool:
    """Return whether each node of the store can hold copies of many shards."""
    if behaves(store, "has-one-leader"):
        return False
    # A store that elects by majority has a leader for each range, unless it is known to have one leader.
    by_majority = stated(store.spec, "replication.mode") == "quorum" or behaves(store, "elects-by-majority")
    return by_majority or behaves(store, "holds-many-shards")


def nodes_to_keep_replicas(store: Component, shards: int) -> int | None:
    """Return the nodes needed for `shards` at today's replicas per shard, or None without dedicated replica nodes."""
    nodes = stated(store.spec, "nodes")
    shards_today: int = stated(store.spec, "shards") or 1
    if not isinstance(nodes, int) or nodes < 2 * shards_today or _holds_many_shards(store):
        return None
    return shards * (nodes // shards_today)


def is_sharded(store: Component) -> bool:
    """Return whether the store's nodes hold different records, by its shards, its mode or its technology."""
    by_mode = mode_of(store) == "sharded" or behaves(store, "commits-by-partition")
    return by_mode or (stated(store.spec, "shards") or 1) > 1


def _implied_voters(replication: Replication) -> Voters | None:
    """Return the voters that the technology or a quorum mode implies: all nodes, or all copies of a record.

    The nodes of each shard vote among themselves. Return None if no voting is implied, or each node runs alone.
    """
    store = replication.store
    nodes = replication.nodes
    # The mode only decides the number of replicas when it is `none`.
    if replication.copies_field == "replication.mode" or not isinstance(nodes, Known):
        return None
    every_node_votes = behaves(store, "lets-each-node-vote") or pauses_a_minority(store)
    if not every_node_votes:
        factor = present(stated(store.spec, "replication.factor"))
        is_generic_quorum = _is_generic_quorum(store)
        is_mongodb = runs(store, "mongodb")
        # MongoDB's arbiters vote but hold no data, so its replication factor doesn't count the voters.
        if factor and (is_generic_quorum or (behaves(store, "elects-by-majority") and not is_mongodb)):
            return Voters(factor, "replication.factor")
        if not is_generic_quorum and not is_mongodb:
            return None
        # All nodes are only assumed to vote in a single, small replica set.
        if is_sharded(store) or nodes.value > MOST_VOTERS_OF_MONGODB:
            return None
    nodes_per_shard = max(1, nodes.value // (replication.shards or 1))
    declared_fields = (field for field in ("nodes", "replication.members", "zones") if stated(store.spec, field))
    return Voters(nodes_per_shard, field=next(declared_fields, "nodes"))


def _is_generic_quorum(store: Component) -> bool:
    """Return whether the store declares quorum replication, but neither a technology nor a write quorum."""
    if stated(store.spec, "technology") or stated(store.spec, "replication.mode") != "quorum":
        return False
    return stated(store.spec, "replication.write_quorum") is None


@once
def least_instances(component: Component) -> Known[int] | Unknown:
    """Return the component's smallest number of instances, including the standbys of a service.

    With autoscaling, the minimum counts for redundancy.
    """
    component = component.host
    if isinstance(component, Network):
        count = stated(component.spec, "nodes")
        return Known(count) if isinstance(count, int) else Unknown("nodes")
    size = scale(component)
    if isinstance(size, Known):
        return _known_count(size.value.least + standbys(component), size.basis)
    # The size is unknown, but each replica, voter or member needs a node.
    for field in ("replication.factor", "replication.voters"):
        copies = stated(component.spec, field)
        if isinstance(copies, int):
            return Known(copies, "derived")
    members = stated(component.spec, "replication.members")
    if isinstance(members, list) and len(members) > 1:
        return Known(count_of(members), "derived")
    declared_minimum = fewest(component)
    return declared_minimum if isinstance(declared_minimum, Known) else size


@lru_cache
def _known_count(count: int, basis: Basis) -> Known[int]:
    """Return the count as a Known. Equal counts share one cached object."""
    return Known(count, basis)


DATA_SECTIONS = ("datastores", "caches", "brokers")
"""For `mentions`: the sections whose components keep data."""


def keeps_data(component: Component) -> bool:
    """Return whether the component is a datastore, cache or broker, which may have copies and voters."""
    return isinstance(component, Datastore | Cache | Broker)


def copies_of(component: Component) -> Known[int] | Unknown:
    """Return the number of copies of one record. For a broker, the largest replication factor of its topics."""
    if not isinstance(component, Broker):
        return replication_of(component).copies
    factors = [topic.spec.replication_factor for topic in component.topics.values()]
    if None in factors:
        return Unknown("topics.*.replication_factor")
    return Known(max(map(given, factors), default=1))


def members_of(store: Component) -> int:
    """Return the store's node count or, if that isn't set, the minimum for its replicas, voters and zones."""
    nodes = least_instances(store)
    if isinstance(nodes, Known) and nodes.basis == "stated":
        return nodes.value
    return max(1, len(zones(store)), nodes.value if isinstance(nodes, Known) else 1)


def possible_node_count(cluster: Component, needed: int, *, min_zones: int = 1) -> int:
    """Return the fewest nodes that the cluster can run in its zones, and no fewer than `needed`."""
    if not behaves(cluster, "balances-nodes-over-zones"):
        return needed
    zone_count = max(len(zones(cluster)), min_zones)
    to_next_multiple = -needed % zone_count
    return needed + to_next_multiple


def has_one_copy(store: Component) -> bool:
    """Return whether some of the store's data has no replica, however many nodes there are."""
    topics = store.topics.values() if isinstance(store, Broker) else ()
    factors = [topic.spec.replication_factor for topic in topics if topic.spec.replication_factor]
    if factors and stated(store.spec, "nodes") != 1:
        return 1 in factors
    return replication_of(store).most_copies == 1 or members_of(store) <= 1
