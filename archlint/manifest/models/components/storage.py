"""Fields that datastores, caches and brokers share: nodes, replication, failover, durability, backup."""

from __future__ import annotations

from typing import Literal

from archlint.manifest.fields import (
    Bytes,
    BytesFloor,
    Count,
    Duration,
    DurationFloor,
    Either,
    EitherOrNone,
    Flag,
    Fraction,
    Name,
    OrNone,
    Rate,
    RateFloor,
    Reference,
    ZoneName,
)
from archlint.manifest.models.base import Control, ShortForm, Spec, stated
from archlint.manifest.models.common import (
    ComponentSpec,
    ConnectionsSpec,
    Domains,
    HealthCheckSpec,
    LatencySpec,
    SloSpec,
)
from archlint.manifest.models.deploys import SPOT, DeploySpec, Spot
from archlint.manifest.models.scheduling import SCHEDULING, SchedulingSpec

Scope = Literal["instance", "host", "zone", "region", "provider"]
Consistency = Literal[
    "linearizable", "serializable", "snapshot", "read-committed", "causal", "session", "bounded", "eventual"
]


class MemberSpec(Spec):
    """One copy, or several that are equal."""

    SHORT = ShortForm("zone")

    zone: ZoneName | None = stated("Zone of the copy.")
    region: Name | None = stated("Region of the copy, where the zone is not stated.")
    count: Count | None = stated("Number of copies described.")
    mode: Literal["sync", "semi-sync", "async"] | None = stated("Whether writes wait for this copy.")
    votes: Flag | None = stated("Whether the copy votes for the leader.")
    lag_p99: Duration | None = stated("99th percentile of its lag.")


class ReplicationSpec(Spec):
    """How writes are replicated."""

    SHORT = ShortForm("mode")

    mode: Literal["sync", "semi-sync", "async", "quorum", "multi-leader", "none"] | None = stated(
        "Which copies a write waits for."
    )
    factor: Count | None = stated("Copies of each record, the first included.")
    lag_p99: Duration | None = stated("99th percentile of the lag of copies.")
    voters: Count | None = stated("Nodes that vote for the leader.")
    write_quorum: Count | None = stated("Copies that acknowledge a write before it counts.")
    read_quorum: Count | None = stated("Copies asked by a read.")
    members: list[MemberSpec] | None = stated("The copies one by one, where they differ.")


class FailoverSpec(Control):
    """How another node takes over."""

    automatic: Flag | None = stated("Whether it happens without manual steps.")
    scope: Scope | None = stated(
        "Largest loss that it covers. `instance` includes its host or rack, if enough copies run elsewhere."
    )
    fencing: Flag | None = stated("Whether the old leader is kept from writing.")
    time: Duration | None = stated("Time from the loss to the first accepted write, detection included.")
    to: Reference | None = stated("Component that takes over, where it is not a node of this one.")
    controller: Reference | None = stated("Component that decides on it and executes it.")
    max_lag: OrNone[Duration] | None = stated("Lag beyond which a copy is not promoted.")
    within_region: Duration | None = stated(
        "Time of an automatic failover between its nodes in one region. The other fields then describe the switch to "
        "another region."
    )


class RecoverySpec(Spec):
    """A time for each class of failure."""

    instance: DurationFloor | None = stated("After the loss of one instance.")
    host: DurationFloor | None = stated("After the loss of a host.")
    rack: DurationFloor | None = stated("After the loss of a rack.")
    zone: DurationFloor | None = stated("After the loss of a zone.")
    region: DurationFloor | None = stated("After the loss of a region.")
    provider: DurationFloor | None = stated("After the loss of a provider.")
    account: DurationFloor | None = stated("After the loss of an account.")
    corruption: DurationFloor | None = stated("After data was damaged or deleted.")


Recovery = Either[DurationFloor, RecoverySpec]
"""By class of failure; a bare value means the loss of an instance or a zone."""


class DurabilitySpec(Spec):
    """When an acknowledged write survives."""

    SHORT = ShortForm("acknowledged_after")

    acknowledged_after: Literal["memory", "os", "fsync", "quorum"] | None = stated(
        "What has happened to a write when it is acknowledged."
    )
    fsync_every: Duration | None = stated("Time between two writes to disk.")


class BackupSpec(Control):
    """Copies that survive the store."""

    SHORT = ShortForm("every")

    every: Duration | None = stated("Backup interval.")
    point_in_time: OrNone[Duration] | None = stated("Most data that a point-in-time restore loses, as a time.")
    retention: DurationFloor | None = stated("How long backups are kept.")
    location: Literal["same-zone", "same-region", "other-region", "other-account", "other-provider"] | None = stated(
        "Where backups are kept."
    )
    domains: Domains | None = stated("Failure domains of the backups, by kind.")
    restore_time: Duration | None = stated("Time that a full restore takes.")


class StoreLoadSpec(Spec):
    """Demand on the whole store at peak."""

    reads: Rate | None = stated("Highest rate of reads, whole store.")
    writes: Rate | None = stated("Highest rate of writes, whole store.")
    reads_mean: Rate | None = stated("Mean rate of reads over 30 days, whole store.")
    writes_mean: Rate | None = stated("Mean rate of writes over 30 days, whole store.")


class StoreCapacitySpec(Spec):
    """Total capacity of the datastore."""

    reads: RateFloor | None = stated("Highest rate of reads, whole store.")
    writes: RateFloor | None = stated("Highest rate of writes, whole store.")


class DiskSpec(Spec):
    """Each node's disk."""

    SHORT = ShortForm("size")

    size: BytesFloor | None = stated("Disk space per node.")
    alert_at: OrNone[Fraction] | None = stated("Use at which an alert is sent.")
    shared_with: list[Reference] | None = stated("Components that write to the same disk.")
    persistent: Flag | None = stated("Whether the data is still there after the instance was replaced.")


class NodeMemorySpec(Spec):
    """Memory per node."""

    SHORT = ShortForm("limit")

    limit: BytesFloor | None = stated("Memory at which a node is killed.")


class ConsensusSpec(Spec):
    """How nodes agree."""

    faults: Count | None = stated("Byzantine faults that must be survived.")
    election_timeout: DurationFloor | None = stated("Time without a heartbeat after which a leader is replaced.")
    heartbeat: Duration | None = stated("Time between two heartbeats of the leader.")


class NodesSpec(ComponentSpec):
    """A component made of nodes that hold data."""

    mode: Name | None = stated("Mode of the technology: cluster, kraft, sentinel, or any other name.")
    nodes: Count | None = stated("Total nodes across all shards, including replicas.")
    zones: Either[list[ZoneName], dict[Name, Count]] | None = stated(
        "Zones the nodes run in: a list for an even spread, or a count per zone."
    )
    on_partition: Literal["reject", "serve"] | None = stated(
        "What an isolated part does with requests: reject (CP) or serve (AP)."
    )
    failover: OrNone[FailoverSpec] | None = stated("How another node takes over.")
    replication: OrNone[ReplicationSpec] | None = stated("How writes are replicated.")
    durability: DurabilitySpec | None = stated("When an acknowledged write survives.")
    consensus: ConsensusSpec | None = stated("How nodes agree.")
    rto: Recovery | None = stated("Recovery time objective: maximum downtime, by failure type.")
    rpo: Recovery | None = stated("Recovery point objective: acceptable data loss as a duration, by failure type.")
    backup: OrNone[BackupSpec] | None = stated("Backups that survive the loss of the component.")
    slo: OrNone[SloSpec] | None = stated("The component's SLO.")
    latency: LatencySpec | None = stated("Latency seen by callers at peak load.")
    connections: ConnectionsSpec | None = stated("Inbound connection limits and usage.")
    disk: DiskSpec | None = stated("Each node's disk.")
    size: Bytes | None = stated("Logical data size, excluding replicas.")
    shards: Count | None = stated(
        "Parts into which the data is split. Without `replication.factor`, each has nodes / shards copies."
    )
    health_check: EitherOrNone[HealthCheckSpec, list[HealthCheckSpec]] | None = stated(
        "One or more health checks on each node."
    )
    deploy: DeploySpec | None = stated("How new nodes replace old ones.")
    spot: Spot | None = stated(SPOT)
    scheduling: OrNone[SchedulingSpec] | None = stated(SCHEDULING)
