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
    """Bounds between which the number of instances moves."""

    min: Count | None = stated("Minimum replica count.")
    max: Count | None = stated("Maximum replica count.")


class AutoscalingSpec(Control):
    """Autoscaling policy for the replica count."""

    SHORT = ShortForm("metric")

    metric: ScalingMetric | None = stated("What it scales on.")
    target: Percentage | None = stated("Target utilisation. Of what a pod requests, it may be above 100%.")
    reaction: Duration | None = stated("Time from a rise in load to the decision to add instances.")
    startup: Duration | None = stated("Time from the decision until a new instance serves.")
    needs: list[Reference] | None = stated("Components without which it cannot add an instance.")


class MeasuredRateSpec(Spec):
    """One measurement of throughput against size."""

    replicas: PositiveCount = needed("Instances during the measurement.")
    rate: RateFloor = needed("Total rate that they served.")


class UslSpec(Spec):
    """Coefficients of the universal scalability law."""

    alpha: Amount = needed("Contention: the part of the work that waits for the others.")
    beta: Amount = needed("Coherency: what each pair of instances costs.")


class ServiceCapacitySpec(Spec):
    """How much load the replicas can handle."""

    per_replica: RateFloor | None = stated("Highest measured request rate at which one replica still met its SLO.")
    concurrency: AmountFloor | None = stated("Concurrent requests per instance.")
    service_time: Duration | None = stated("Mean time a request occupies a worker, excluding queueing.")
    serial_fraction: Fraction | None = stated("Part of the work that only one instance at a time can do.")
    usl: UslSpec | None = stated("Coefficients of the universal scalability law.")
    measured: list[MeasuredRateSpec] | None = stated("Rates that different numbers of instances handled.")


class QueueSpec(Control):
    """Where requests wait for a free slot."""

    SHORT = ShortForm("depth")

    depth: Bound | None = stated("Requests that may wait, per instance; `unbounded` where nothing bounds them.")
    timeout: Duration | None = stated("Longest time that a request waits.")
    on_full: Literal["reject", "block", "drop-oldest"] | None = stated("What happens to one more request.")
    order: Literal["fifo", "lifo"] | None = stated("Which waiting request is served next.")


class LoadSheddingSpec(Control):
    """Which requests are rejected under overload."""

    policy: Label | None = stated("How it is chosen: priority, random, by client, or any other name.")
    threshold: Fraction | None = stated("Utilisation above which requests are refused. A note for people.")


class MemorySpec(Spec):
    """Memory per instance."""

    SHORT = ShortForm("limit")

    working_set: Bytes | None = stated("Memory in use without any request, per instance.")
    per_request: Bytes | None = stated("Memory that one request in flight takes.")
    limit: BytesFloor | None = stated("Memory at which an instance is killed.")


class ApiSpec(Spec):
    """The interface that others depend on."""

    version: Label | None = stated("Version of the interface; `none` where it has none.")
    consumers: Count | None = stated("Number of other systems or teams that use it.")
    deprecation_window: OrNone[DurationFloor] | None = stated("Notice given before something is removed.")
    contract_tests: Flag | None = stated("Whether tests of the consumers run before a release.")


class CellsSpec(Control):
    """Independent copies of the service, each with its own part of the users."""

    SHORT = ShortForm("count")

    count: Count | None = stated("Number of cells.")
    largest_share: Fraction | None = stated("Share of the load in the largest cell.")
    tested_size: RateFloor | None = stated("Load up to which one cell was tested.")


class GossipSpec(Spec):
    """How instances spread state, such as membership."""

    SHORT = ShortForm("every")

    every: DurationFloor | None = stated("Time between two rounds.")
    fan_out: PositiveCount | None = stated("Peers that an instance contacts in a round.")


class PeersSpec(Spec):
    """Instances that know each other."""

    SHORT = ShortForm("mesh")

    mesh: Literal["full", "partial", "none"] | None = stated("Who holds connections to whom.")
    threads_each: Count | None = stated("Threads or connections that an instance holds for each peer.")
    gossip: GossipSpec | None = stated("Gossip protocol by which instances discover each other.")


class TenancySpec(Spec):
    """Tenants that share the component."""

    tenants: Amount | None = stated("Number of tenants.")
    isolation: Literal["none", "quota", "pool", "cell"] | None = stated("How tenants are isolated from each other.")


class PodsSpec(Spec):
    """The addresses that a cluster has for its pods. The `replicas` of the cluster are its nodes."""

    SHORT = ShortForm("range")

    range: AddressRange | None = stated("Addresses of all pods; each node takes a block of them.")
    per_node: PositiveCount | None = stated("Most pods on one node.")


class DedupeSpec(Control):
    """How a consumer recognises a message that it has seen."""

    by: Label = needed("Field that identifies a message.")
    ttl: Lifetime | None = stated("How long it is remembered; `unlimited` if it never expires.")


class BatchSpec(Spec):
    """Messages that are handled together."""

    size: Count | None = stated("Most messages in a batch.")
    delay: Duration | None = stated("Longest wait for a batch to fill.")


class ConsumeSpec(Control):
    """Messages that a service takes from a topic."""

    SHORT = ShortForm("from")

    source: Reference = needed("Topic, as `broker/topic`.", alias="from")
    group: Label | None = stated("Consumer group.")
    broadcast: Flag | None = stated("Whether each instance gets every message, as with a group for each instance.")
    instances: Count | None = stated("Consumers in the group.")
    per_instance: RateFloor | None = stated("Messages that one consumer handles per second.")
    processing: LatencySpec | None = stated("Time that one message takes.")
    batch: Either[Count, BatchSpec] | None = stated("Messages taken at once.")
    repeats: Literal["message", "batch"] | None = stated("What is delivered again when one message of a batch fails.")
    lease: DurationFloor | None = stated("Visibility timeout, after which an unacknowledged message is redelivered.")
    retry_delay: Duration | None = stated(
        "Longest wait before a message is tried again, or before a delayed task starts (countdown, ETA)."
    )
    commit: Literal["before-work", "after-work"] | None = stated(
        "When a message counts as done. `before-work` also where a timer may commit it while the work runs."
    )
    dedupe: Either[DedupeSpec, IdempotencyWord] | None = stated("How the consumer handles duplicate messages.")
    duplicates: Duplicates | None = stated("How bad it is when a message is handled twice.")
    dead_letter: OrNone[Reference] | None = stated("Dead-letter topic for messages that can't be processed.")
    max_deliveries: Either[PositiveCount, Literal["unlimited"]] | None = stated(
        "Maximum delivery attempts per message."
    )
    redrive: Flag | None = stated("Whether dead letters are put back into the topic.")
    replay: Flag | None = stated("Whether the consumer reads the topic from its beginning, at start or to rebuild.")
    max_lag: DurationFloor | None = stated("How far the consumer may fall behind.")
    peak_lag: Duration | None = stated("Longest time that a message waited for the consumer in 30 days.")


class StandbySpec(Control):
    """Instances that get no work until the others fail: by leader election, or as backup servers of a balancer."""

    standbys: PositiveCount = needed("Instances that wait, in addition to `replicas`.")
    automatic: Flag | None = stated("Whether one takes over without manual steps.")
    time: Duration | None = stated("Time from the loss until a standby works, detection included.")


class OperationSpec(Spec):
    """One kind of request that a service serves."""

    description: Label | None = stated("What the operation does. A note for people.")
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
    processes: Count | None = stated("Processes in one instance; each has its own pools.")
    processes_per_core: PositiveCount | None = stated(
        "Processes for each processor of the node, where their number follows the node and not the instance's limits."
    )
    autoscaling: OrNone[AutoscalingSpec] | None = stated("Autoscaling policy for the replica count.")
    load: LoadSpec | None = stated("Total load on the service.")
    capacity: ServiceCapacitySpec | None = stated("How much load the replicas can handle.")
    latency: LatencySpec | None = stated("Latency seen by callers at peak load.")
    slo: OrNone[SloSpec] | None = stated("The service's SLO.")
    queue: Either[QueueSpec, Literal["unbounded", "none"]] | None = stated(
        "Where requests wait; `unbounded` if nothing bounds it, `none` if one without a slot is refused."
    )
    rate_limit: RateLimit | None = stated("Rate limit across the whole service.")
    load_shedding: OrNone[LoadSheddingSpec] | None = stated("Which requests are rejected under overload.")
    memory: MemorySpec | None = stated("Memory per instance.")
    health_check: EitherOrNone[HealthCheckSpec, list[HealthCheckSpec]] | None = stated(
        "One or more health checks on each instance."
    )
    api: OrNone[ApiSpec] | None = stated("The interface that others depend on.")
    deploy: DeploySpec | None = stated("How new instances replace old ones.")
    startup: Duration | None = stated("Time from start until an instance serves.")
    slow_boot: Flag | None = stated("Where `startup` is not known: whether its framework often needs more than 10s.")
    staff_only: Flag | None = stated(
        "Whether only staff use it: a tool of operations, or one behind the gateway's login."
    )
    timeout: OrNone[Duration] | None = stated("Server-side timeout that aborts a request and frees its worker.")
    idle_timeout: OrNone[Duration] | None = stated("Time after which the service closes an idle connection.")
    stateful: Flag | None = stated("Whether an instance keeps state that is lost with it.")
    singleton: Flag | None = stated("Whether two instances do the same work twice, as a scheduler without a lock does.")
    spot: Spot | None = stated(SPOT)
    cells: OrNone[CellsSpec] | None = stated("Independent copies, each with its own part of the users.")
    peers: OrNone[PeersSpec] | None = stated("Connections between the instances.")
    tenancy: OrNone[TenancySpec] | None = stated("Tenants that share the service.")
    scheduling: OrNone[SchedulingSpec] | None = stated(SCHEDULING)
    pods: PodsSpec | None = stated("Of a cluster: the addresses that it has for its pods.")
    operations: dict[Name, OperationSpec] | None = stated("Kinds of request, where they differ.")
    calls: list[CallSpec] | None = stated("Calls that the service makes.")
    publishes: list[PublishSpec] | None = stated("Messages that the service publishes.")
    consumes: list[ConsumeSpec] | None = stated("Topics that the service consumes from.")
