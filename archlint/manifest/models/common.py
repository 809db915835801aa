"""Models that several sections share: the base of a component, objectives, loads, latencies, domains."""

from __future__ import annotations

from typing import Literal

from archlint.manifest.fields import (
    Amount,
    AmountFloor,
    Bytes,
    Count,
    Date,
    Duration,
    DurationFloor,
    Either,
    EitherOrNone,
    Figure,
    FigureFloor,
    Flag,
    Fraction,
    FractionFloor,
    Label,
    Lifetime,
    MoneyFloor,
    Name,
    OriginText,
    OrNone,
    PositiveCount,
    Rate,
    RateFloor,
    Reference,
    Setting,
    Slug,
)
from archlint.manifest.models.base import Control, ShortForm, Spec, assumed, needed, stated

Tier = Literal["critical", "important", "best-effort"]
Phase = Literal["startup", "runtime", "recovery", "deploy", "control"]
Plane = Literal["control", "data"]
OnBadInput = Literal["crash", "reject", "last-known-good"]
Rollback = Literal["automatic", "manual", "none"]
IdempotencyWord = Literal["natural", "compare-and-set", "none"]
Duplicates = Literal["harmless", "harmful"]

Domains = dict[Name, Either[Label, list[Label]]]
"""Failure domain by kind; a list spreads the instances evenly over several."""
Settings = dict[Label, Setting]
Origins = dict[Label, OriginText]


class SloSpec(Spec):
    """An objective: what users are promised."""

    SHORT = ShortForm("availability")

    availability: Fraction | None = stated("Share of requests that must succeed in the SLO window.")
    full_answers: Fraction | None = stated("Share of requests that must get a full answer, not a reduced one.")
    latency_p50: DurationFloor | None = stated("Objective for the median latency that the caller sees.")
    latency_p90: DurationFloor | None = stated("Objective for the 90th percentile of latency.")
    latency_p95: DurationFloor | None = stated("Objective for the 95th percentile of latency.")
    latency_p99: DurationFloor | None = stated("Target p99 latency.")
    latency_p999: DurationFloor | None = stated("Objective for the 99.9th percentile of latency.")
    completion: DurationFloor | None = stated("Time within which the asynchronous rest of the work is done.")
    window: Duration | None = stated("Period over which the objective is measured.")


class SlaSpec(Spec):
    """What a provider promises by contract; a contract is no measurement."""

    SHORT = ShortForm("availability")

    availability: FractionFloor | None = stated("Availability guaranteed by the SLA.")
    latency_p99: Duration | None = stated("The p99 latency guaranteed by the SLA.")
    source: Label | None = stated("Document or URL of the SLA. A note for people.")


class MeasuredSpec(Spec):
    """What was measured in production."""

    SHORT = ShortForm("availability")

    availability: FractionFloor | None = stated("Share of requests that succeeded.")
    latency_p99: Duration | None = stated("99th percentile of latency as callers saw it.")
    over: Duration | None = stated("Period that the measurement covers. A note for people.")


class OwnSpec(Spec):
    """Reliability of all replicas together, excluding dependencies. Any two figures give the third."""

    SHORT = ShortForm("availability")

    availability: FractionFloor | None = stated("Share of the time that it works, excluding failures of dependencies.")
    repair: DurationFloor | None = stated("Mean time until it works again.")
    failures: RateFloor | None = stated("How often it fails, such as `4/year`.")


class LatencySpec(Spec):
    """What the caller sees of successful requests at peak, queueing and dependencies included."""

    SHORT = ShortForm("mean")

    mean: Duration | None = stated("Mean latency at peak.")
    p50: Duration | None = stated("Median latency at peak.")
    p90: Duration | None = stated("90th percentile of latency at peak.")
    p95: Duration | None = stated("95th percentile of latency at peak.")
    p99: Duration | None = stated("99th percentile of latency at peak.")
    p999: Duration | None = stated("99.9th percentile of latency at peak.")


class LoadSpec(Spec):
    """Demand on the whole component, first requests only."""

    SHORT = ShortForm("peak")

    peak: Rate | None = stated("Total request rate in the busiest minute of 30 days, excluding retries.")
    mean: Rate | None = stated("Mean of first requests over 30 days, whole component: for cost and growth.")
    burst: Rate | None = stated("Highest one-second rate, whole component.")


class StandInSpec(Control):
    """One fallback for a failed dependency."""

    SHORT = ShortForm("use")

    use: Literal["cached", "default", "degrade", "queue", "alternate", "none"] = needed(
        "A cached answer, a default, a degraded answer, a queue, another component, or `none`."
    )
    to: Reference | None = stated("Fallback component or topic, for `alternate` and `queue`.")
    automatic: Flag | None = stated("`false` if someone must switch to it. Requests fail until then.")
    max_age: Duration | None = stated("Maximum age of a cached answer; also the longest outage that it covers.")
    timeout: OrNone[Duration] | None = stated("Timeout of the fallback.")
    answer: Literal["full", "reduced"] | None = stated(
        "Full or reduced answer. By default only `alternate` and `queue` give a full one."
    )


class FallbackSpec(StandInSpec):
    """What is done instead when a dependency fails."""

    then: list[StandInSpec] | None = stated("What is tried next, in this order, if that fails too.")


class DependencySpec(Spec):
    """Something that a component needs without calling it for each request."""

    SHORT = ShortForm("on")

    on: Reference = needed("Component that is needed.")
    phase: Phase = assumed("runtime", "When it is needed; at run time unless stated.")
    required: Flag = assumed(True, "Whether the component fails without this dependency. Defaults to true.")
    fallback: OrNone[FallbackSpec] | None = stated("Fallback to use when the dependency is unavailable.")
    refused_by: Literal["policy", "key"] | None = stated(
        "Of a queue that a topic fills: what keeps the topic from delivering, the queue's policy or its encryption key."
    )


class CeilingSpec(Spec):
    """A limit of the component's own, such as its number of threads."""

    name: Label = needed("What is limited.")
    max: FigureFloor = needed("Value at which the ceiling is reached, in any unit.")
    use: Figure | None = stated("Value in use, in the unit of `max`.")
    at: Figure | None = stated("Value of `grows_with` when `use` was measured.")
    grows_with: Label | None = stated("What the use grows with: `instances`, `load`, `data`, or any other name.")
    scale: Literal["linear", "quadratic"] | None = stated("How the use grows with it.")
    on_reach: Literal["reject", "crash", "isolate"] | None = stated("What happens at the ceiling.")


class BillingSpec(Spec):
    """What the provider bills that no other field states. Items have the names and units of the price list."""

    provider: Label | None = stated("Who bills it: aws, gcp or azure.")
    region: Label | None = stated("Where it is billed, as the provider names the region.")
    product: Label | None = stated("What the price list has it as, where that is not its `technology`.")
    each: dict[Label, Amount] | None = stated("Items for each instance, such as GB of disk: `{gp3: 100}`.")
    total: dict[Label, Amount] | None = stated("Items in total, such as machines of several pools: `{m5.large: 3}`.")
    up_to: dict[Label, Amount] | None = stated("Items of `total` at full scale.")


class NoEffectSpec(Spec):
    """A safeguard that is written down and does not work."""

    because: Literal[
        "selects-nothing", "no-target", "no-request", "unknown-key", "repeated", "not-in-chart", "not-read", "removed",
        "no-base-backup", "one-base-backup", "other-database", "no-destination", "polled", "not-asynchronous",
        "not-replicated",
    ] = needed("Why it does not work.")  # fmt: skip
    instead: Label | None = stated("What would work in its place.")
    meant_for: Label | None = stated("Field that it should have set; findings there are shown with this one.")


class ComponentSpec(Spec):
    """What every component may state."""

    description: Label | None = stated("What the component is for, in a sentence. A note for people.")
    owner: Label | None = stated("Owning team, which must be in `teams` if that section exists.")
    tier: Tier | None = stated("How critical the component is to the system.")
    technology: Slug | None = stated("Name from the technology catalogue, with an optional `@version`.")
    tags: list[Label] | None = stated("Free-form labels. A note for people.")
    as_of: Date | None = stated("Date on which its figures were true, if it differs from the manifest's date.")
    sla: OrNone[SlaSpec] | None = stated("The provider's contractual SLA.")
    measured: OrNone[MeasuredSpec] | None = stated("What was measured of it in production.")
    own: OwnSpec | None = stated("Reliability of all its replicas together, excluding dependencies.")
    depends_on: list[DependencySpec] | None = stated("What it needs without calling it for each request.")
    runs_on: list[Reference] | None = stated(
        "Components that it runs on, such as a cluster, and fails with. A logical store names its server."
    )
    domains: Domains | None = stated("Failure domains by kind: provider, account, image, power, update window...")
    restart: Literal["always", "on-failure", "none"] | None = stated(
        "When a stopped instance is restarted: always, only after a failure, or never."
    )
    common_cause: Fraction | None = stated("Share of failures that hit all its instances at once.")
    ceilings: list[CeilingSpec] | None = stated("Limits of its own, in addition to those of its technology.")
    limits: dict[Label, FigureFloor] | None = stated("Limits of the catalogue that were raised, by their id.")
    settings: Settings | None = stated(
        "Configuration settings, under the keys that the technology uses. Also its plan or size: `{plan: free}`."
    )
    no_effect: dict[Label, NoEffectSpec] | None = stated("Safeguards of its deployment that do not work, by their key.")
    cost: OrNone[MoneyFloor] | None = stated("What it costs per month, as billed, in place of list prices.")
    billing: BillingSpec | None = stated("What else it rents, for `archlint cost`.")
    plane: Plane | None = stated("Whether it serves requests (data) or only changes the system (control).")
    patterns: list[Name] | None = stated("Micro-patterns that it follows.")
    duplicates: Duplicates | None = stated("How bad it is when it gets the same write twice.")
    on_bad_input: OnBadInput | None = stated("What it does with input or configuration that it cannot use.")
    origins: Origins | None = stated("Where its figures are from, by route: read, default, measured or estimated.")
    deployed: Name | None = stated(
        "With `from`: its name in the files; `elsewhere` if no file deploys it; `none` to leave it out."
    )
    misread: list[Label] | None = stated("With `from`: routes below it at which the files do not count.")


class RateLimitSpec(Control):
    """How much the component admits."""

    rate: RateFloor = needed("Rate that is admitted: of the whole component, or of each thing that `per` names.")
    burst: Amount | None = stated("Requests admitted at once above the rate.")
    per: Label | None = stated(
        "What the rate is counted by: `instance`, or client, tenant, key..., which bound no total."
    )


RateLimit = EitherOrNone[RateFloor, RateLimitSpec]


class IdempotencySpec(Control):
    """How a repeated request is recognised."""

    key: Label = needed("What identifies a request.")
    ttl: Lifetime | None = stated("How long a key is remembered; `unlimited` if it never expires.")


class ConnectionsSpec(Spec):
    """Connections that a server accepts."""

    SHORT = ShortForm("max")

    max: Count | None = stated("Connection limit on the writer node, including reserved connections.")
    reserve: Count | None = stated("Connections kept for administration, which clients do not get.")
    peak: Count | None = stated("Most connections that were open at once in 30 days, on one node.")


class HealthCheckSpec(Spec):
    """A probe of each instance."""

    SHORT = ShortForm("kind")

    kind: Literal["liveness", "readiness", "startup", "balancer"] | None = stated(
        "What a failing probe does: restart, take out of service, or hold back until started."
    )
    deep: Flag | None = stated("Whether the probe also asks the instance's own dependencies.")
    takes_slot: Flag | None = stated("Whether the probe waits for a free slot (`capacity.concurrency`) as requests do.")
    port_only: Flag | None = stated("Whether the probe only opens a connection, and waits for no answer.")
    boots: Flag | None = stated("Whether the probe is a command that first loads the application, or a JVM.")
    interval: Duration | None = stated("Time between probes of an instance.")
    timeout: DurationFloor | None = stated("Timeout for each probe.")
    failures: Count | None = stated("Failed probes in a row before action is taken.")
    startup_grace: DurationFloor | None = stated("Time after start during which failures do not count.")
    removal_limit: Fraction | None = stated("Largest share of instances that probes may take out at once.")
    when_all_fail: Literal["keep", "remove"] | None = stated(
        "Whether traffic still goes to the instances when all of them fail the probe."
    )


class PartitionKeySpec(Spec):
    """How data or messages spread over partitions."""

    SHORT = ShortForm("name")

    name: Label | None = stated("Field whose value chooses the partition, or its fields in order: `tenant + day`.")
    cardinality: AmountFloor | None = stated("Number of different values.")
    zipf: Amount | None = stated("Exponent of the Zipf distribution of accesses over the values.")
    hottest: Fraction | None = stated(
        "Share of accesses that go to the most frequent value. It wins over `grows` if another field spreads the key."
    )
    largest: Bytes | None = stated("Data under the value that has the most.")
    grows: Literal["each-write", "each-period", "none"] | None = stated(
        "When its value rises: with each write (a counter or timestamp, not hashed), or each period (a date, an hour)."
    )
    hashed: Flag | None = stated("Whether a hash of the key places the data, where a store can keep keys in order.")
    split: PositiveCount | None = stated("Keys into which a salt splits each hot value: suffixes, prefixes or slots.")


PartitionKey = Either[Label, PartitionKeySpec]


class ReconciliationSpec(Control):
    """A job that finds and repairs differences between two components."""

    SHORT = ShortForm("every")

    against: Reference | None = stated("Component that it is compared with. A note for people.")
    every: Duration | None = stated("Time between two comparisons. A note for people.")
    repairs: Flag | None = stated("Whether it also repairs what it finds.")
