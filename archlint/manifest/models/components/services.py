"""Services: programs that serve requests or consume messages."""

from __future__ import annotations

from typing import Literal

from archlint.manifest.fields import (
    AddressRange,
    Amount,
    AmountFloor,
    Bound,
    Bytes,
    BytesFloor,
    Count,
    Duration,
    DurationFloor,
    Either,
    EitherOrNone,
    Flag,
    Fraction,
    Label,
    Lifetime,
    Name,
    OrNone,
    Percentage,
    PositiveCount,
    RateFloor,
    Reference,
    ZoneName,
)
from archlint.manifest.models.base import Control, ShortForm, Spec, needed, stated
from archlint.manifest.models.calls import CallSpec, PublishSpec
from archlint.manifest.models.common import (
    ComponentSpec,
    Duplicates,
    HealthCheckSpec,
    IdempotencyWord,
    LatencySpec,
    LoadSpec,
    RateLimit,
    SloSpec,
)
from archlint.manifest.models.deploys import SPOT, DeploySpec, Spot
from archlint.manifest.models.scheduling import SCHEDULING, SchedulingSpec

ScalingMetric = Literal["concurrency", "cpu", "memory", "queue", "rate", "latency", "schedule"]


class ReplicasSpec(Spec):
    """Minimum and maximum replica count."""

    min: Count | None = stated("Minimum replica count.")
    max: Count | None = stated("Maximum replica count.")


class AutoscalingSpec(Control):
    """Autoscaling policy for the replica count."""

    SHORT = ShortForm("metric")

    metric: ScalingMetric | None = stated("Metric to scale on.")
    target: Percentage | None = stated(
        "Target utilisation. It can exceed 100% when relative to a pod's resource requests."
    )
    reaction: Duration | None = stated("Time from a load increase to the decision to scale out.")
    startup: Duration | None = stated("Time from the decision to scale out until a new instance is ready.")
    needs: list[Reference] | None = stated("Components that scaling out depends on.")


class MeasuredRateSpec(Spec):
    """Throughput measured at one replica count."""

    replicas: PositiveCount = needed("Replica count during the measurement.")
    rate: RateFloor = needed("Total request rate served.")


class UslSpec(Spec):
    """Coefficients of the universal scalability law."""

    alpha: Amount = needed("Contention coefficient: the share of work that waits for other instances.")
    beta: Amount = needed("Coherency coefficient: the coordination cost per pair of instances.")


class ServiceCapacitySpec(Spec):
    """How much load the replicas can handle."""

    per_replica: RateFloor | None = stated("Highest measured request rate at which one replica still met its SLO.")
    concurrency: AmountFloor | None = stated("Concurrent requests per instance.")
    service_time: Duration | None = stated("Mean time a request occupies a worker, excluding queueing.")
    serial_fraction: Fraction | None = stated("Share of work that only one instance can do at a time (Amdahl's law).")
    usl: UslSpec | None = stated("Coefficients of the universal scalability law.")
    measured: list[MeasuredRateSpec] | None = stated("Throughput measured at different replica counts.")


class QueueSpec(Control):
    """Queue for requests waiting for a free worker."""

    SHORT = ShortForm("depth")

    depth: Bound | None = stated("Maximum queued requests per instance, or `unbounded`.")
    timeout: Duration | None = stated("Maximum time a request stays queued.")
    on_full: Literal["reject", "block", "drop-oldest"] | None = stated(
        "What happens when a request arrives at a full queue."
    )
    order: Literal["fifo", "lifo"] | None = stated("Order in which queued requests are served.")


class LoadSheddingSpec(Control):
    """Which requests are rejected under overload."""

    policy: Label | None = stated("How requests are chosen for shedding, such as priority, random or by client.")
    threshold: Fraction | None = stated("Utilisation above which requests are rejected. Informational only.")


class MemorySpec(Spec):
    """Memory per instance."""

    SHORT = ShortForm("limit")

    working_set: Bytes | None = stated("Memory used by an idle instance.")
    per_request: Bytes | None = stated("Memory used per in-flight request.")
    limit: BytesFloor | None = stated("Memory limit at which an instance is OOM-killed.")


class ApiSpec(Spec):
    """The API that others depend on."""

    version: Label | None = stated("API version, or `none` if it is unversioned.")
    consumers: Count | None = stated("Number of other systems or teams that use the API.")
    deprecation_window: OrNone[DurationFloor] | None = stated("Notice period before part of the API is removed.")
    contract_tests: Flag | None = stated("Whether consumer contract tests run before a release.")


class CellsSpec(Control):
    """Independent deployments that each serve a subset of users."""

    SHORT = ShortForm("count")

    count: Count | None = stated("Number of cells.")
    largest_share: Fraction | None = stated("Share of the load in the largest cell.")
    tested_size: RateFloor | None = stated("Highest load a single cell was tested at.")


class GossipSpec(Spec):
    """How instances spread state, such as membership."""

    SHORT = ShortForm("every")

    every: DurationFloor | None = stated("Interval between gossip rounds.")
    fan_out: PositiveCount | None = stated("Number of peers an instance contacts per round.")


class PeersSpec(Spec):
    """Connections between the instances."""

    SHORT = ShortForm("mesh")

    mesh: Literal["full", "partial", "none"] | None = stated("Connection topology between instances.")
    threads_each: Count | None = stated("Threads or connections that an instance holds for each peer.")
    gossip: GossipSpec | None = stated("Gossip protocol that instances use to discover each other.")


class TenancySpec(Spec):
    """Tenants that share the component."""

    tenants: Amount | None = stated("Number of tenants.")
    isolation: Literal["none", "quota", "pool", "cell"] | None = stated("How tenants are isolated from each other.")


class PodsSpec(Spec):
    """A cluster's pod IP addresses. The cluster's `replicas` is its node count."""

    SHORT = ShortForm("range")

    range: AddressRange | None = stated("Pod CIDR range. Each node is allocated a block from it.")
    per_node: PositiveCount | None = stated("Maximum pods per node.")


class DedupeSpec(Control):
    """How a consumer detects duplicate messages."""

    by: Label = needed("Field that identifies a message.")
    ttl: Lifetime | None = stated("How long message IDs are kept, or `unlimited` if they never expire.")


class BatchSpec(Spec):
    """Message batching."""

    size: Count | None = stated("Maximum messages per batch.")
    delay: Duration | None = stated("Maximum wait for a batch to fill.")


class ConsumeSpec(Control):
    """A topic that a service consumes from."""

    SHORT = ShortForm("from")

    source: Reference = needed("Topic, as `broker/topic`.", alias="from")
    group: Label | None = stated("Consumer group.")
    broadcast: Flag | None = stated(
        "Whether every instance gets every message, as with one consumer group per instance."
    )
    instances: Count | None = stated("Number of consumers in the group.")
    per_instance: RateFloor | None = stated("Message rate that one consumer can handle.")
    processing: LatencySpec | None = stated("Processing time per message.")
    batch: Either[Count, BatchSpec] | None = stated("Messages fetched per batch.")
    repeats: Literal["message", "batch"] | None = stated("What is redelivered when one message in a batch fails.")
    lease: DurationFloor | None = stated("Visibility timeout, after which an unacknowledged message is redelivered.")
    retry_delay: Duration | None = stated(
        "Longest delay before a message is retried or a delayed task starts (countdown, ETA)."
    )
    commit: Literal["before-work", "after-work"] | None = stated(
        "When a message is acknowledged. Use `before-work` if a timer may auto-commit it during processing."
    )
    dedupe: Either[DedupeSpec, IdempotencyWord] | None = stated("How the consumer handles duplicate messages.")
    duplicates: Duplicates | None = stated("Whether processing a message twice is harmful.")
    dead_letter: OrNone[Reference] | None = stated("Dead-letter topic for messages that can't be processed.")
    max_deliveries: Either[PositiveCount, Literal["unlimited"]] | None = stated(
        "Maximum delivery attempts per message."
    )
    redrive: Flag | None = stated("Whether dead-lettered messages are replayed into the topic.")
    replay: Flag | None = stated("Whether the consumer rereads the whole topic on startup or to rebuild state.")
    max_lag: DurationFloor | None = stated("Maximum acceptable consumer lag.")
    peak_lag: Duration | None = stated("Highest consumer lag observed over 30 days.")


class StandbySpec(Control):
    """Idle instances that take over on failure, through leader election or as load balancer backup servers."""

    standbys: PositiveCount = needed("Number of standby instances, in addition to `replicas`.")
    automatic: Flag | None = stated("Whether a standby takes over automatically.")
    time: Duration | None = stated("Time from the failure until a standby is serving, including detection.")


class OperationSpec(Spec):
    """A request type that a service handles."""

    description: Label | None = stated("What the operation does. Informational only.")
    share: Fraction | None = stated("Share of the service's requests.")
    calls: list[CallSpec] | None = stated("Calls that only this operation makes.")
    publishes: list[PublishSpec] | None = stated("Messages that only this operation publishes.")
    latency: LatencySpec | None = stated("Latency of this operation at peak.")


class ServiceSpec(ComponentSpec):
    """A program that serves requests or consumes messages."""

    replicas: Either[Count, ReplicasSpec] | None = stated("Replica count, or its minimum and maximum.")
    zones: Either[list[ZoneName], dict[Name, Count]] | None = stated(
        "Zones the replicas run in: a list for an even spread, or a count per zone."
    )
    failover: OrNone[StandbySpec] | None = stated("Standby instances and how they take over.")
    processes: Count | None = stated("Processes per instance. Each has its own connection pools.")
    processes_per_core: PositiveCount | None = stated(
        "Processes per CPU core, if the count depends on the node's cores rather than the instance's limits."
    )
    autoscaling: OrNone[AutoscalingSpec] | None = stated("Autoscaling policy for the replica count.")
    load: LoadSpec | None = stated("Total load on the service.")
    capacity: ServiceCapacitySpec | None = stated("How much load the replicas can handle.")
    latency: LatencySpec | None = stated("Latency seen by callers at peak load.")
    slo: OrNone[SloSpec] | None = stated("The service's SLO.")
    queue: Either[QueueSpec, Literal["unbounded", "none"]] | None = stated(
        "Request queue. Use `unbounded` for no limit, or `none` if requests are rejected when all workers are busy."
    )
    rate_limit: RateLimit | None = stated("Rate limit across the whole service.")
    load_shedding: OrNone[LoadSheddingSpec] | None = stated("Which requests are rejected under overload.")
    memory: MemorySpec | None = stated("Memory per instance.")
    health_check: EitherOrNone[HealthCheckSpec, list[HealthCheckSpec]] | None = stated(
        "One or more health checks on each instance."
    )
    api: OrNone[ApiSpec] | None = stated("The API that others depend on.")
    deploy: DeploySpec | None = stated("How new instances replace old ones.")
    startup: Duration | None = stated("Time from start until an instance is ready.")
    slow_boot: Flag | None = stated(
        "Whether its framework often takes over 10s to start. Used if `startup` is not set."
    )
    staff_only: Flag | None = stated(
        "Whether only staff use it, such as an operations tool or one behind the gateway's login."
    )
    timeout: OrNone[Duration] | None = stated(
        "Server-side timeout that aborts a request and frees its worker. It doesn't end a server's background jobs."
    )
    idle_timeout: OrNone[Duration] | None = stated("How long the service keeps an idle connection open.")
    stateful: Flag | None = stated("Whether an instance keeps state that is lost with it.")
    singleton: Flag | None = stated("Whether a second instance would duplicate work, like a scheduler without a lock.")
    spot: Spot | None = stated(SPOT)
    cells: OrNone[CellsSpec] | None = stated("Independent deployments that each serve a subset of users.")
    peers: OrNone[PeersSpec] | None = stated("Connections between the instances.")
    tenancy: OrNone[TenancySpec] | None = stated("Tenants that share the service.")
    scheduling: OrNone[SchedulingSpec] | None = stated(SCHEDULING)
    pods: PodsSpec | None = stated("Pod IP addresses, if this service is a cluster.")
    operations: dict[Name, OperationSpec] | None = stated("Request types, if they behave differently.")
    calls: list[CallSpec] | None = stated("Calls that the service makes.")
    publishes: list[PublishSpec] | None = stated("Messages that the service publishes.")
    consumes: list[ConsumeSpec] | None = stated("Topics that the service consumes from.")
