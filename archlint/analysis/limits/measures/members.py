"""Computes the measures of the nodes and clients of stores and brokers. archlint/knowledge/measures.py defines them."""

from __future__ import annotations

import math
from collections.abc import Mapping
from itertools import combinations
from typing import Any

from archlint.analysis.limits.connections import (
    Pool,
    connection_limit,
    parts_of,
    peak_beyond_pools,
    pools_at,
    reserve_of,
    shards_sharing,
)
from archlint.analysis.limits.figures import (
    Figure,
    Found,
    MeasureTable,
    Relation,
    Subject,
    Term,
    missing_if,
    of_field,
    ratio,
)
from archlint.analysis.limits.measures.stores import shards_of
from archlint.analysis.load.connections.callers import calls_to, clients_of, most_instances, of_processes
from archlint.analysis.load.instances import greatest, is_function
from archlint.analysis.settings.configuration import flag, named_setting
from archlint.analysis.technology import does, mode_of, runs_on_one_of, server_of
from archlint.analysis.timing.usual_times import usual_time
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import (
    NONE,
    Broker,
    Cache,
    Call,
    Client,
    Component,
    Datastore,
    External,
    Network,
    Publish,
    Service,
    Topic,
    stated,
)


def voters(subject: Subject) -> Found:
    """Yield the number of voting members in one consensus group of a datastore or broker."""
    component = subject.component
    declared = stated(component.spec, "replication.voters")
    field = "replication.voters"
    if not isinstance(declared, int):
        declared = getattr(component.spec, "voters", None)
        field = "voters"
    if declared is not None:
        yield Figure(declared, component, field, "voters", relation=Relation())
    elif isinstance(component, Datastore):
        yield _inferred_voters(subject, component)
    else:
        yield Unknown(field)


def _inferred_voters(subject: Subject, store: Datastore) -> Figure | Unknown:
    """Count the voters from the member list, the nodes, etcd's `initial-cluster` or the replication factor."""
    members = stated(store.spec, "replication.members")
    nodes = greatest(store)
    equals_field = Relation()
    if isinstance(members, list):
        count = sum((replica.count or 1) for replica in members if replica.votes is not False)
        return Figure(count, store, "replication.members", "voters")
    if isinstance(nodes, Known):
        shards = stated(store.spec, "shards") or 1  # the nodes of each shard vote among themselves
        count = max(1, nodes.value // shards)
        return Figure(count, store, "nodes", "voters", relation=equals_field if shards == 1 else None)
    listed = subject.others.setting(store, "initial-cluster")  # name=url,name=url
    if listed is not None:
        names = {member.partition("=")[0] for member in str(listed.value).split(",")}
        return Figure(len(names), store, "nodes", "voters", relation=equals_field)
    if does(store, "lets-each-node-vote"):
        factor = stated(store.spec, "replication.factor")
        if isinstance(factor, int):
            return Figure(factor, store, "replication.factor", "voters", relation=equals_field)
    return Unknown("nodes")


def members(subject: Subject) -> Found:
    """Yield the largest number of nodes of the component."""
    nodes = greatest(subject.component)
    if isinstance(nodes, Unknown):
        yield nodes
        return
    yield Figure(nodes.value, subject.component, "nodes", "count", relation=Relation())


def replicas_per_shard(subject: Subject) -> Found:
    """Yield the number of standbys of one shard, plus the stores that are replicas of this one."""
    store = subject.component
    nodes = greatest(subject.component)
    if isinstance(store, Cache) and mode_of(store) == "cluster" and stated(store.spec, "shards") is None:
        yield Unknown("shards")  # the nodes of a cluster are seldom one shard
        return
    read_replicas = sum(1 for edge in store.incoming if edge.kind == "replica_of")
    standbys = max(0, math.ceil(nodes.value / shards_of(subject)) - 1) if isinstance(nodes, Known) else 0
    if isinstance(nodes, Unknown) and not read_replicas:
        yield nodes
        return
    yield Figure(
        standbys + read_replicas, store, "nodes", "replicas_per_shard",
        terms=(Term("standbys", standbys), Term("copies", read_replicas)), formula="nodes / shards - 1 + read replicas",
        missing=nodes.fields if isinstance(nodes, Unknown) else (),
    )  # fmt: skip


def replication_factor(subject: Subject) -> Found:
    """Yield the declared replication factor. Copies that the technology makes automatically do not count."""
    field = "replication_factor" if isinstance(subject.component, Topic) else "replication.factor"
    return of_field(field, "replication_factor")(subject)


def _runs_of_functions(subject: Subject, pools: list[Pool]) -> list[Term]:
    """Return the concurrent invocations (rate x mean duration) of each function whose pool size is unknown."""
    functions = dict.fromkeys(pool.holder for pool in pools if pool.missing and is_function(pool.holder))
    runs = {function: subject.load.at_least(function) * (usual_time(function) or 0.0) for function in functions}
    return [Term(f"from {function.label}", math.ceil(count)) for function, count in runs.items() if count]


def connections(subject: Subject) -> Found:
    """Yield the maximum connections to a server with no declared limit: all pools, or a higher measured peak.

    With a pool of unknown size, the value is a lower bound.
    """
    store = subject.component
    if connection_limit(store) is not None or server_of(store) is not None:
        return  # LAW022 compares them with a declared limit; those of a logical store count for its server
    pools = pools_at(store)
    pooled = sum(pool.deploying for pool in pools)
    missing = sorted({name for pool in pools for name in pool.missing})
    nodes = parts_of(store) if isinstance(store, Network) else 1  # the measure of a network is that of all nodes
    reserved = reserve_of(store) * nodes
    if measured_peak := peak_beyond_pools(store):
        yield Figure(
            measured_peak * nodes, store, "connections.peak", "connections", missing=tuple(missing), reserved=reserved
        )
    elif invocations := _runs_of_functions(subject, pools):
        yield Figure(
            math.ceil((pooled + sum(term.value for term in invocations)) / shards_sharing(store)), store, None,
            "function_connections", terms=(*invocations, Term("from pools", pooled)),
            missing=tuple(missing), certain=False,
            formula="sum of requests x mean duration over functions + pooled connections", reserved=reserved,
            assumes="each function invocation holds one connection",
        )  # fmt: skip
    elif pooled:
        yield Figure(
            math.ceil(pooled / shards_sharing(store)), store, None, "connections",
            terms=tuple(Term(f"from {pool.holder.label}", pool.deploying) for pool in pools if pool.deploying),
            formula="sum of pool size x processes x (max instances + deploy surge)", missing=tuple(missing),
            certain=isinstance(store, Network) and all(isinstance(pool.holder, Client) for pool in pools),
            reserved=reserved,
        )  # fmt: skip
    elif missing:
        yield Unknown(*missing)


def connections_per_client(subject: Subject) -> Found:
    """Yield the maximum connections that one instance of any caller holds, over all its pools to the component."""
    store = subject.component
    by_caller = dict[Component, int]()
    has_unknown_pool = False
    for call in calls_to(store):
        size = stated(call.spec, "pool.size")
        has_unknown_pool = has_unknown_pool or (size is None and not isinstance(call.caller, Client))
        if isinstance(size, int):
            by_caller[call.caller] = by_caller.get(call.caller, 0) + size * of_processes(call.caller)
    if by_caller:
        largest = max(by_caller, key=lambda caller: by_caller[caller])
        first_call = next(call for call in calls_to(store) if call.caller is largest)
        yield Figure(
            by_caller[largest], first_call, "pool.size", "connections_per_client", of=(largest, store),
            formula="pool size x processes", missing=missing_if(has_unknown_pool, "services.*.calls.pool.size"),
            certain=False,
        )  # fmt: skip
    elif has_unknown_pool:
        yield Unknown("services.*.calls.pool.size")


def clients(subject: Subject) -> Found:
    """Yield the maximum instances of all callers together that can connect to the component."""
    store = subject.component
    counts = {caller: most_instances(caller) for caller in clients_of(store)}
    known = {caller: count.value for caller, count in counts.items() if isinstance(count, Known)}
    missing = sorted({name for count in counts.values() if isinstance(count, Unknown) for name in count.fields})
    if not known:
        if missing:
            yield Unknown(*missing)
        return
    largest = max(known, key=lambda caller: known[caller])
    yield Figure(
        sum(known.values()), largest, "concurrent" if isinstance(largest, Client) else "replicas",
        "count", of=(store,), terms=tuple(Term(f"of {caller.label}", instances) for caller, instances in known.items()),
        formula="sum of max instances + deploy surge over callers", missing=tuple(missing),
    )  # fmt: skip


def member_round_trip(subject: Subject) -> Found:
    """Yield the longest round trip, in seconds, between members in different regions."""
    # Zones of one region are too near to matter.
    store = subject.component
    topology = subject.component.system.manifest.topology
    zones = stated(store.spec, "zones")
    if topology is None or not topology.regions or zones is None or zones == NONE:
        return
    region_of_zone = {zone: region for region, spec in topology.regions.items() for zone in (spec.zones or (region,))}
    round_trips = {frozenset(link.between): link.rtt for link in topology.links or ()}
    pairs = [
        (first, second)
        for first, second in combinations(zones, 2)
        if first in region_of_zone and second in region_of_zone and region_of_zone[first] != region_of_zone[second]
    ]
    # A link between the two zones takes precedence over one between their regions.
    times = [
        round_trips.get(frozenset(pair)) or round_trips.get(frozenset(region_of_zone[zone] for zone in pair))
        for pair in pairs
    ]
    known = [time for time in times if time is not None]
    if known:
        yield Figure(
            max(known), store, "zones", "member_round_trip",
            missing=missing_if(len(known) < len(times), "topology.links.rtt"),
        )  # fmt: skip
    elif times:
        yield Unknown("topology.links.rtt")


def replication_clients(subject: Subject) -> Found:
    """Yield how many standbys, replicas and change-data readers follow the store's log."""
    store = subject.component
    nodes = greatest(subject.component)
    readers = change_readers(subject)
    read_replicas = sum(1 for edge in store.incoming if edge.kind == "replica_of")
    standbys = max(0, math.ceil(nodes.value / shards_of(subject)) - 1) if isinstance(nodes, Known) else 0
    total = standbys + read_replicas + len(readers)
    if isinstance(nodes, Unknown) and not total:
        yield nodes
        return
    yield Figure(
        total, store, None, "replication_clients",
        terms=(Term("standbys", standbys + read_replicas), Term("change-data readers", len(readers))),
        formula="nodes per shard - 1 + read replicas + CDC readers",
        missing=nodes.fields if isinstance(nodes, Unknown) else (),
    )  # fmt: skip


def replication_slots(subject: Subject) -> Found:
    """Yield how many replication slots the store's change-data readers and standbys need."""
    store = subject.component
    readers = change_readers(subject)
    nodes = greatest(subject.component)
    has_slot_per_standby = _uses_replication_slot(store, subject)
    standbys = (
        max(0, math.ceil(nodes.value / shards_of(subject)) - 1)
        if has_slot_per_standby and isinstance(nodes, Known)
        else 0
    )
    standbys += sum(
        _uses_replication_slot(edge.source, subject) for edge in store.incoming if edge.kind == "replica_of"
    )
    yield Figure(
        len(readers) + standbys, store, None, "replication_slots",
        terms=(Term("change-data readers", len(readers)), Term("standbys with a slot", standbys)),
        formula="CDC readers + standbys with a slot",
        missing=nodes.fields if has_slot_per_standby and isinstance(nodes, Unknown) else (),
    )  # fmt: skip


def _uses_replication_slot(store: Component, subject: Subject) -> bool:
    slot_setting = subject.others.setting(store, "primary_slot_name", "use_slots")
    return slot_setting is not None and slot_setting.value != "" and flag(slot_setting.value) is not False


def _captures_changes(reader: Component) -> bool:
    """Return whether the component does change data capture, by its technology or its connector's settings."""
    slot_setting = named_setting(reader, "slot.name", "plugin.name", "publication.name", "replication_slot")
    connector = named_setting(reader, "connector.class")
    is_postgres_connector = connector is not None and "PostgresConnector" in str(connector.value)
    return is_postgres_connector or slot_setting is not None or runs_on_one_of(reader, _CAPTURE)


_CAPTURE = frozenset({"debezium", "debezium-server"})
"""Technologies that read the log of whatever store they call."""


def change_readers(subject: Subject) -> list[str]:
    """Return the names of what reads the store's log: components that capture its changes, and projections."""
    store = subject.component
    names = names_of(subject.component)
    readers: dict[str, None] = {}
    for call in calls_to(store):
        publishes: list[Publish] = call.caller.publishes
        # A publisher's changes are known to come from this store only if it writes to no other.
        publishes_changes = any(publish.spec.via == "cdc" for publish in publishes)
        captures = publishes_changes and _stores_written_by(call.caller) == [store]
        if captures or _captures_changes(call.caller):
            readers[call.caller.name] = None
    dependants = (edge.source for edge in store.incoming if edge.kind == "depends_on")
    readers.update((dependant.name, None) for dependant in dependants if _captures_changes(dependant))
    projections: Mapping[str, Any] = store.system.manifest.projections
    readers.update((name, None) for name, spec in projections.items() if spec.source in names)
    return list(readers)


def names_of(component: Component) -> tuple[str, str]:
    """Return both ways to refer to a component: `name` and `system/name`."""
    return component.name, f"{component.system.name}/{component.name}"


def _stores_written_by(caller: Component) -> list[Component]:
    """Return the datastores that a component may write to."""
    stores = (
        target
        for edge in caller.outgoing
        if isinstance(edge.item, Call) and edge.kind == "call" and edge.item.may_write
        for target in edge.targets
        if isinstance(target, Datastore)
    )
    return list(dict.fromkeys(stores))


_STORES = (Datastore, Cache)
_NODES = (Datastore, Cache, Broker)
_SERVERS = (Datastore, Cache, Broker, Network, Service)

MEMBER_MEASURES: MeasureTable = {
    "backup_retention": (_NODES, of_field("backup.retention", "backup_retention", "s")),
    "clients": (_SERVERS, clients),
    "clients_per_node": (_SERVERS, ratio(clients, "", "nodes", "count_per_node", whole=True)),
    "connection_limit": ((*_NODES, Network), of_field("connections.max", "connection_limit")),
    "connections": ((*_NODES, External), connections),
    "connections_per_client": (_SERVERS, connections_per_client),
    "election_timeout": (_NODES, of_field("consensus.election_timeout", "election_timeout", "s")),
    "failover_time": (_NODES, of_field("failover.time", "failover_time", "s")),
    "member_round_trip": (_NODES, member_round_trip),
    "members": (_STORES, members),
    "replicas_per_shard": (_STORES, replicas_per_shard),
    "replication_clients": ((Datastore,), replication_clients),
    "replication_factor": ((Topic, *_STORES), replication_factor),
    "replication_lag": (_NODES, of_field("replication.lag_p99", "replication_lag", "s")),
    "replication_slots": ((Datastore,), replication_slots),
    "voters": ((Broker, Datastore), voters),
}
"""For each measure: the kinds of component that have it, and the function that computes it."""
