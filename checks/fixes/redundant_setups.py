"""Chooses the setup in which a component survives the loss of one instance: by technology, else by topology."""

from __future__ import annotations

from archlint.analysis.availability.lost_writes import rpo_of
from archlint.analysis.machines import has_nodes, is_managed
from archlint.analysis.replication.counts import keeps_data
from archlint.analysis.replication.documented_setups import Setup, documented_setup
from archlint.analysis.replication.failover import coordinates
from archlint.analysis.replication.topology import Topology, is_unverified, topology_of
from archlint.analysis.settings.switches import may_be_switched_off
from archlint.analysis.technology import behaves, runs_itself, states_technology
from archlint.checks.fixes.persistence import with_persistence
from archlint.checks.fixes.replication import fields_to_keep_waiting, needs_two_standbys, wait_for_either_standby
from archlint.plugin import Broker, Component, Network, Service, stated
lazy from archlint.analysis.capabilities.requirements import Requirement, stated_labels
lazy from archlint.production.schedulers import has_scheduler_name

AUTOMATIC_FAILOVER = "failover: {automatic: true}"
_RUN = "Run at least {count} {instances} of {name} {apart}"


ASYNCHRONOUS_PAIR = Setup(
    "Run {count} nodes with asynchronous replication, and accept that a failover can lose the latest commits",
    ("replication: {mode: async}", AUTOMATIC_FAILOVER),
)
_UNVERIFIED = Setup(
    "Make {name} redundant {apart}, if its edition supports high availability. "
    "Follow the vendor's guide, because extra nodes alone may not share data",
    count=0,
)
_BY_PROVIDER = Setup("Move {name} to a zone-redundant plan or service", count=0)
_ERASURE_CODED = Setup(
    "Copy the data in {name} to a new erasure-coded deployment with {count} nodes {apart}, "
    "because writes need over half of the nodes and an erasure set can't grow",
    count=4,
)
_CLUSTER = _RUN + " as one cluster, and keep 3 replicas of the data"
_QUORUM = Setup(_CLUSTER, ("replication: {mode: quorum, factor: 3}",), count=3)
_PEERS = Setup(_CLUSTER, ("replication: {factor: 3}",), count=3)
_ANY_STORE = Setup(_RUN + ", with replicated data and automatic failover", (AUTOMATIC_FAILOVER,))


def setup_of(component: Component) -> Setup:
    if not keeps_data(component):
        return Setup(_instruction_without_data(component))
    if not has_nodes(component):
        return _BY_PROVIDER
    if fields_to_keep_waiting(component) and _must_keep_every_write(component):
        return _two_standbys(component)
    return with_persistence(component, documented_setup(component) or _setup_of_topology(component))


def _must_keep_every_write(store: Component) -> bool:
    required = {label.capability for label in stated_labels(store.system) if isinstance(label, Requirement)}
    return rpo_of(store, "instance") == 0 or not required.isdisjoint(("DurableWrite", "LinearizableWrite"))


def _two_standbys(store: Component) -> Setup:
    instruction = _RUN + " with automatic failover, and " + wait_for_either_standby(store)
    fields = ("replication: {mode: semi-sync}", *fields_to_keep_waiting(store), AUTOMATIC_FAILOVER)
    return Setup(instruction, fields, count=3)


def _setup_of_topology(store: Component) -> Setup:
    topology = topology_of(store)
    if is_unverified(store) or topology in (Topology.INDEPENDENT, Topology.EMBEDDED):
        return _UNVERIFIED
    if topology is Topology.HIDDEN:
        return _BY_PROVIDER
    if topology is Topology.ERASURE_CODED:
        return _ERASURE_CODED
    if topology is Topology.PRIMARY_STANDBY:
        return _managed_standby(store) if is_managed(store) else _own_standby(store)
    if isinstance(store, Broker):
        return _broker_cluster(store)
    if topology is Topology.MAJORITY or coordinates(store) or behaves(store, "has-consistency-levels"):
        return _QUORUM
    return _PEERS if topology is Topology.LEADERLESS else _ANY_STORE


def _managed_standby(store: Component) -> Setup:
    run = "Run at least {count} nodes of {name}, so the provider can fail over to "
    if behaves(store, "promotes-a-replica"):
        fields = (AUTOMATIC_FAILOVER,) if may_be_switched_off(store, "failover") else ()
        return Setup(run + "a replica in another zone", fields)
    if behaves(store, "replaces-its-leader"):
        return Setup(run + "a standby in another zone", ("replication: {mode: sync}",))
    return Setup(_RUN + ", using a provider option or tier that includes a standby", (AUTOMATIC_FAILOVER,))


def _own_standby(store: Component) -> Setup:
    if needs_two_standbys(store):
        return _two_standbys(store)
    instruction = _RUN + ", as a primary and a standby replica with automatic failover"
    if states_technology(store):
        instruction += ". Run its witness or failover manager apart from both"
    return Setup(instruction, (AUTOMATIC_FAILOVER,))


def _broker_cluster(broker: Broker) -> Setup:
    unit = "topic" if behaves(broker, "keeps-partitions") else "queue or stream"
    in_sync = ("min_insync_replicas: 2",) if has_in_sync_minimum(broker) else ()
    instruction = f"{_RUN} as one cluster, and keep 3 replicas of each {unit}"
    return Setup(instruction, count=3, topic_fields=("replication_factor: 3", *in_sync))


def has_in_sync_minimum(component: Component) -> bool:
    """Return whether `min_insync_replicas` decides how many replicas a write to the broker or topic waits for."""
    return behaves(component, "keeps-partitions") and not behaves(component, "commits-by-majority")


def _instruction_without_data(component: Component) -> str:
    """Return the instruction template for making a service or network component redundant."""
    then_run = "Then run at least {count} {instances} {apart}"
    if _may_be_scheduler(component):
        return "If {name} schedules periodic tasks, add a lock first, or every replica will run them. " + then_run
    if stated(component.spec, "stateful"):
        return "Move the state in {name} to a replicated datastore. " + then_run
    return _RUN + " behind a floating IP" if _is_own_entrance(component) else _RUN


def _may_be_scheduler(component: Component) -> bool:
    """Return whether a service is named like a scheduler, and does not declare whether it is a `singleton`."""
    if not isinstance(component, Service) or component.spec.singleton is not None or component.spec.stateful:
        return False
    return has_scheduler_name(component.name)


def _is_own_entrance(component: Component) -> bool:
    """Return whether the component is a self-hosted proxy that requests of a flow reach first."""
    if not isinstance(component, Network) or component.is_imported or not runs_itself(component):
        return False
    entrances = (flow.through[0] if flow.through else flow.entry for flow in component.system.flows.values())
    return component in entrances
