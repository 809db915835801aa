"""Networks that calls pass through: balancers, gateways, NAT, resolvers, poolers, sidecars, backbones."""

from __future__ import annotations

from typing import Literal

from archlint.manifest.fields import (
    AmountFloor,
    Count,
    Duration,
    Either,
    EitherOrNone,
    Flag,
    Name,
    OrNone,
    PositiveCount,
    RateFloor,
    ThroughputFloor,
    ZoneName,
)
from archlint.manifest.models.base import Control, ShortForm, Spec, stated
from archlint.manifest.models.calls import OutlierEjectionSpec, RetryOn
from archlint.manifest.models.common import ComponentSpec, HealthCheckSpec, LatencySpec, LoadSpec, RateLimit, SloSpec
from archlint.manifest.models.components.storage import FailoverSpec


class NetworkCapacitySpec(Spec):
    """What the whole network component can handle."""

    SHORT = ShortForm("rate")

    rate: RateFloor | None = stated("Requests or queries that it can handle.")
    throughput: ThroughputFloor | None = stated("Bytes that it can transfer.")
    concurrency: AmountFloor | None = stated("Requests or flows that it can handle at once.")
    new_connections: RateFloor | None = stated("Connections that it can open.")


class NetworkConnectionsSpec(Spec):
    """Connections of each node."""

    SHORT = ShortForm("max")

    max: Count | None = stated("Connections that each node accepts. Of a pooler: those that it opens to the store.")
    clients: Count | None = stated("Of a pooler: connections that each node accepts from its clients.")
    reserve: Count | None = stated("Accepted connections that are kept for administration.")
    peak: Count | None = stated("Most connections that clients had open at once in 30 days, on one node.")


class NextInstanceSpec(Control):
    """When a balancer sends a failed request to the next instance."""

    SHORT = ShortForm("attempts", added=1)

    attempts: Either[PositiveCount, Literal["unlimited"]] | None = stated(
        "Total attempts including the first; `unlimited` tries each instance once."
    )
    on: list[RetryOn] | None = stated("Failures after which the request is sent again.")
    to: Literal["next", "same"] | None = stated("The instance that gets the next try.")
    writes: Flag | None = stated("Whether it also repeats POST and PATCH requests that have reached an instance.")


class BalancerEjectionSpec(OutlierEjectionSpec):
    """Takes instances that fail requests out of the balancer's rotation."""

    on: list[RetryOn] | None = stated("Failures that count against an instance.")


class NetworkSpec(ComponentSpec):
    """A network component that calls pass through."""

    kind: Name | None = stated("backbone, nat, balancer, gateway, resolver, pooler, sidecar or any other name.")
    nodes: Count | None = stated("Number of nodes.")
    zones: Either[list[ZoneName], dict[Name, Count]] | None = stated(
        "Zones the nodes run in: a list for an even spread, or a count per zone."
    )
    capacity: NetworkCapacitySpec | None = stated("What it can handle as a whole.")
    load: LoadSpec | None = stated("Demand on it as a whole.")
    latency: LatencySpec | None = stated("Time that it adds to a call.")
    timeout: OrNone[Duration] | None = stated("Timeout for in-flight requests.")
    idle_timeout: OrNone[Duration] | None = stated("Time after which it drops an idle connection.")
    connections: NetworkConnectionsSpec | None = stated("Connections that it accepts or, for a pooler, opens.")
    pool_mode: Literal["session", "transaction", "statement"] | None = stated(
        "Of a pooler: for how long a client keeps a connection to the store."
    )
    balancing: Literal["round-robin", "least-connections", "random", "hash"] | None = stated(
        "How it chooses an instance for a request."
    )
    retries: OrNone[NextInstanceSpec] | None = stated("When it sends a failed request to the next instance.")
    outlier_ejection: OrNone[BalancerEjectionSpec] | None = stated("What takes failing instances out of rotation.")
    failover: OrNone[FailoverSpec] | None = stated("How a standby takes over.")
    rate_limit: RateLimit | None = stated("Rate limit on incoming requests.")
    health_check: EitherOrNone[HealthCheckSpec, list[HealthCheckSpec]] | None = stated(
        "One or more health checks on its backends."
    )
    slo: OrNone[SloSpec] | None = stated("The component's SLO.")
