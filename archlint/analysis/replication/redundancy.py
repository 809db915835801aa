"""Computes how many of its copies a component needs to keep serving."""

from __future__ import annotations

from functools import lru_cache

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.formulas.quorums import majority
from archlint.analysis.load.instances import zones
from archlint.analysis.memo import once
from archlint.analysis.protections.model import Shortfall
from archlint.analysis.protections.single_points import EMBEDDED, ERASURE_PAIR, TWO_CONTROLLERS, WAITS_FOR_ALL
from archlint.analysis.replication.awaited_copies import copies_that_writes_need
from archlint.analysis.replication.counts import (
    LEAST_THAT_ELECT,
    is_sharded,
    keeps_data,
    least_instances,
    replication_of,
)
from archlint.analysis.replication.elections import assumed_voters, voters_on_nodes
from archlint.analysis.replication.failover import coordinates, fails_over_itself, has_two_failovers, is_automatic
from archlint.analysis.replication.members import (
    is_classic_queue,
    is_quorum_queue,
    keeps_writes_apart,
    pauses_a_minority,
    replicas_vote,
    replication_mode,
    voters_of,
    writes_ask_a_majority,
)
from archlint.analysis.replication.topology import Topology, topology_of, votes_only_on_failover
from archlint.analysis.settings.switches import switched_off
from archlint.analysis.technology import behaves
from archlint.analysis.timing.proxies import has_standby
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import NONE, Broker, Component, Network, Service, Topic, stated
lazy from archlint.analysis.replication.proxy_nodes import is_reached_at_one_node

COPIES_OF_A_QUORUM_QUEUE = 3
"""RabbitMQ's default of `x-quorum-initial-group-size`."""


class Redundancy(Struct, frozen=True):
    """`needed` of `copies` must be left. With `leader`, one copy accepts the writes, and another must take over.

    If `voters` run on the same nodes, that takeover needs a majority of them. With `elects`, it succeeds whenever
    `needed` copies are left, so losing the leader only interrupts writes.
    """

    copies: int
    needed: int
    leader: bool = False
    voters: int = 0
    elects: bool = False

    @property
    def needs_promotion(self) -> bool:
        """Return whether the component survives the loss of its leader only if its `failover` works."""
        return self.leader and not self.elects


@once
def redundancy(component: Component) -> Known[Redundancy] | Unknown:
    """Return how many replicas the component has, and how many of them it needs."""
    if isinstance(component, Topic):
        return _topic_redundancy(component)
    count = least_instances(component)
    if isinstance(count, Unknown):
        return count
    instances = count.value
    if not instances and stated(component.spec, "replicas.max") == 1:
        return _known_redundancy(copies=1, needed=1)  # scales to zero, and runs one instance when it has requests
    if instances <= 1:
        return _known_redundancy(instances, needed=min(1, instances))

    # `leader` means that one instance is active, and another has to take over from it.
    if has_standby(component) and stated(component.spec, "failover.scope") in ("instance", "host"):
        return _known_redundancy(instances, needed=1, leader=True)  # this standby doesn't cover the loss of a zone
    if keeps_traffic_at_lost_node(component):
        return _known_redundancy(instances, needed=1, leader=True)
    if isinstance(component, Service | Network):
        return _known_redundancy(instances, needed=1)
    if isinstance(component, Broker) and switched_off(component, "failover"):
        return _known_redundancy(instances, needed=1, leader=True)

    if isinstance(component, Broker) and (component.spec.voters or not votes_only_on_failover(component)):
        voters = _voters_of_broker(component, instances)
        if voters:
            return _known_redundancy(voters, needed=majority(voters))
        if not _has_one_leader(component):
            return _known_redundancy(instances, needed=1)
    return _store_redundancy(component, instances)


def _voters_of_broker(broker: Broker, nodes: int) -> int:
    """Return the broker's voters: as declared, all nodes with RabbitMQ's `pause_minority`, or else as assumed."""
    return broker.spec.voters or (nodes if pauses_a_minority(broker) else voters_on_nodes(broker, nodes))


def keeps_traffic_at_lost_node(component: Component) -> bool:
    """Return whether the component is a proxy with `failover: none`, and nothing else moves traffic to another node."""
    if not isinstance(component, Network) or component.spec.failover != NONE:
        return False
    return is_reached_at_one_node(component)


def fewest_to_lose_one(store: Component) -> int:
    """Return the fewest replicas of a record that survive the loss of one: 3 if a majority has to agree, else 2."""
    has_quorum = stated(store.spec, "replication.mode") == "quorum" or coordinates(store)
    if votes_only_on_failover(store) and is_sharded(store):
        return 2  # the other shards vote
    return 3 if has_quorum or topology_of(store) is Topology.MAJORITY else 2


@once
def _has_one_leader(broker: Broker) -> bool:
    """Return whether one node of the broker accepts all messages and the others follow it.

    This is not the case if each topic has copies of its own.
    """
    if behaves(broker, "has-one-leader"):
        return True
    replicates_per_topic = any(
        topic.spec.replication_factor or is_quorum_queue(topic) for topic in broker.topics.values()
    )
    is_followed = stated(broker.spec, "replication.mode") in ("sync", "semi-sync", "async")
    return is_followed and not replicates_per_topic and not behaves(broker, "keeps-partitions")


@lru_cache
def _known_redundancy(copies: int, needed: int, *, leader: bool = False) -> Known[Redundancy]:
    return Known(Redundancy(copies, needed, leader), "derived")


def _store_redundancy(store: Component, nodes: int) -> Known[Redundancy] | Unknown:
    """Return a multi-node datastore's replicas, how many it needs, and whether it depends on a leader."""
    spec = store.spec
    mode = stated(spec, "replication.mode")
    factor = replication_of(store).most_copies or nodes
    if not behaves(store, "shares-its-storage"):
        factor = min(factor, nodes)
    # Without replicas, every node holds the only copy of some data.
    if factor == 1:
        return _known_redundancy(nodes, needed=nodes)
    if awaited := _copies_without_a_spare(store):
        # Someone must still promote a standby if the primary stays down.
        is_manual = not is_automatic(store) and not behaves(store, "elects-by-majority")
        return _known_redundancy(awaited, needed=awaited, leader=is_manual)
    quorum = _quorum_redundancy(store, nodes, factor, mode)
    if quorum is None:
        return _redundancy_without_quorum(store, nodes, factor)
    if _needs_outside_promotion(store):
        return Known(replace(quorum, leader=True), "derived")
    has_spare_copy = quorum.needed < quorum.copies
    if has_spare_copy and mode != "multi-leader" and _fails_over_its_primary(store):
        # The remaining copies elect a new leader, so losing it only pauses writes.
        return Known(replace(quorum, leader=True, elects=True), "derived")
    return Known(quorum, "derived")


def _redundancy_without_quorum(store: Component, nodes: int, factor: int) -> Known[Redundancy] | Unknown:
    """Return the redundancy of a datastore that needs only one replica, or the field that would show that."""
    topology = topology_of(store)
    if behaves(store, "hides-its-replicas"):  # only a second zone shows a replica
        return _known_redundancy(factor, needed=1) if zones(store) else Unknown("zones")
    if topology is Topology.INDEPENDENT:
        return _known_redundancy(factor, needed=1)
    if topology is Topology.LEADERLESS:
        copies = replication_of(store).copies
        if isinstance(copies, Unknown):
            return copies
        if behaves(store, "has-consistency-levels") and replication_mode(store) is None:
            return Unknown("replication.write_quorum")
        return _known_redundancy(factor, needed=1)
    has_standby_mode = replication_mode(store) in ("sync", "semi-sync", "async")
    is_failover_known = stated(store.spec, "failover") is not None or switched_off(store, "failover")
    if has_standby_mode or is_failover_known or behaves(store, "promotes-a-replica"):
        voters = voters_on_nodes(store, nodes)
        if voters < LEAST_THAT_ELECT:
            voters = 0  # so few voters tolerate no failure, wherever they run
        return Known(Redundancy(factor, needed=1, leader=True, voters=voters), "derived")
    return Unknown("replication.mode")


def _fails_over_its_primary(store: Component) -> bool:
    """Return whether one member of a quorum takes all writes, which pause for a failover if it is lost."""
    failover = stated(store.spec, "failover")
    if failover == NONE or not behaves(store, "has-one-leader"):
        return False
    if has_two_failovers(store):
        return True
    if behaves(store, "elects-by-majority"):
        # An election is brief, unless the manifest gives its time.
        return bool(stated(failover, "time")) and not stated(failover, "to")
    # A manual failover to another component is about the loss of all members.
    return not stated(failover, "to") or stated(failover, "automatic") is not False


def _needs_outside_promotion(store: Component) -> bool:
    """Return whether a quorum datastore needs a controller or a person to replace its leader.

    PostgreSQL can wait for a quorum of standbys, but none of them becomes the primary without a controller or a person.
    """
    if not behaves(store, "has-one-leader") or behaves(store, "elects-by-majority") or fails_over_itself(store):
        return False
    failover = stated(store.spec, "failover")
    if failover == NONE or stated(failover, "controller"):
        return True
    # A failover `to` another component covers the loss of all members, not that of the leader.
    return stated(failover, "automatic") is False and not stated(failover, "to")


def _copies_without_a_spare(store: Component) -> int | None:
    """Return how many copies can confirm a write, if a setting makes it wait for all of them; else None."""
    awaited = copies_that_writes_need(store)
    if awaited is None:
        return None
    is_only_read = store.incoming and all(edge.call and edge.call.reads for edge in store.incoming)
    if is_only_read:
        return None
    # If the setting names no replicas, any of them can acknowledge, so one more than it needs is a spare.
    eligible = awaited.among or awaited.count + 1
    copies = min(replication_of(store).most_copies or 1, eligible)
    waits_for_all = copies <= awaited.count
    return copies if copies > 1 and waits_for_all else None


def shortfall_of_nodes(store: Component) -> Shortfall | None:
    """Return why the other nodes of a store do not replace a lost one, if its technology or a setting says so."""
    nodes = least_instances(store)
    if not keeps_data(store) or not isinstance(nodes, Known) or nodes.value <= 1:
        return None
    if keeps_writes_apart(store):
        return EMBEDDED.shortfall(store=store.label)
    if nodes.value == 2 and topology_of(store) is Topology.ERASURE_CODED:
        return ERASURE_PAIR.shortfall()
    if assumed_voters(store) == 2 and not votes_only_on_failover(store):
        return TWO_CONTROLLERS.shortfall()
    awaited = copies_that_writes_need(store)
    if awaited and _copies_without_a_spare(store):
        return WAITS_FOR_ALL.shortfall(setting=awaited.setting)
    return None


def _quorum_redundancy(store: Component, nodes: int, factor: int, mode: str | None) -> Redundancy | None:
    """Return the store's copies and how many must be up: its declared quorum, or otherwise usually a majority.

    Return None if one node accepts all writes, or nothing is known.
    """
    spec = store.spec
    voting = voters_of(store)
    voters = None if voting is None else voting.count
    quorums = (stated(spec, "replication.write_quorum"), stated(spec, "replication.read_quorum"))
    stated_quorums = [quorum for quorum in quorums if quorum]
    if stated_quorums:
        return Redundancy(factor, min(factor, max(stated_quorums)))
    if behaves(store, "lets-each-node-vote"):
        return Redundancy(voters or factor, majority(voters or factor))
    if writes_ask_a_majority(store) and behaves(store, "writes-on-every-node") and stated(spec, "replication.factor"):
        return Redundancy(factor, majority(factor))
    if mode == "multi-leader":
        return Redundancy(voters, majority(voters)) if voters else Redundancy(factor, needed=1)
    group_size = _majority_group_size(store, nodes, factor, mode, voters)
    return None if group_size is None else Redundancy(group_size, needed=majority(group_size))


def _majority_group_size(
    store: Component, nodes: int, replication_factor: int, mode: str | None, declared_voters: int | None
) -> int | None:
    """Return the size of the group of which the store needs a majority, or None if it needs none."""
    if topology_of(store) is Topology.ERASURE_CODED:
        return nodes  # even the highest parity needs a majority of the nodes
    if not votes_only_on_failover(store):
        voting_nodes = voters_on_nodes(store, nodes)
        if voting_nodes:
            return voting_nodes
    if behaves(store, "votes-by-node"):
        return declared_voters or nodes
    # Sentinels only vote on a failover, so writes go on without them.
    may_elect = (bool(declared_voters) and not votes_only_on_failover(store)) or coordinates(store)
    if mode == "quorum" or behaves(store, "elects-by-majority") or (mode is None and may_elect):
        return declared_voters or replication_factor
    return None


def _topic_redundancy(topic: Topic) -> Known[Redundancy] | Unknown:
    """Return the topic's replicas, and how many of them must be up for it to accept messages."""
    factor = stated(topic.spec, "replication_factor")
    # The broker's factor is the default for its topics, unless it describes standbys of the whole broker.
    if not factor and not _has_one_leader(topic.broker):
        broker_factor = stated(topic.broker.spec, "replication.factor")
        is_unreplicated = NONE in (broker_factor, stated(topic.broker.spec, "replication.mode"))
        factor = 1 if is_unreplicated else broker_factor
    if is_quorum_queue(topic) and isinstance(nodes := least_instances(topic), Known):
        copies = min(nodes.value, factor or COPIES_OF_A_QUORUM_QUEUE)
        return _known_redundancy(copies, majority(copies))
    if is_classic_queue(topic):
        return _known_redundancy(copies=1, needed=1)
    if not factor:
        nodes = least_instances(topic)
        has_one_node = isinstance(nodes, Known) and nodes.value <= 1
        return Known(Redundancy(copies=1, needed=1)) if has_one_node else Unknown("replication_factor")
    if replicas_vote(topic):
        factor = min(factor, stated(topic.broker.spec, "nodes") or factor)
        return _known_redundancy(factor, majority(factor))
    # The minimum number of in-sync replicas only applies to publishers that wait for all acknowledgements.
    waits_for_all = any(publish.spec.acks in (None, "all") for publish in topic.publishers)
    min_in_sync = stated(topic.spec, "min_insync_replicas") or 1
    return _known_redundancy(factor, min(factor, min_in_sync) if waits_for_all else 1)
