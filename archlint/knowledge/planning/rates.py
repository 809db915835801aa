"""The rates that machines serve with a technology: the capacity model of `design`, `check` and `headroom`.

All rates are from capacities.yaml, for a saturated system. `end` chooses the worst, typical or best case.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import Literal

from msgspec import Struct

lazy from archlint.knowledge.planning.capacity import Capacity
lazy from archlint.knowledge.planning.price import Price

End = Literal["low", "usual", "high"]

BASELINE = 0.2
"""Share of its processors that a small burstable machine may use all the time."""
STATEMENTS = 20
"""Simple operations in a transaction of TPC-C."""
WRITES = 4
"""Rows that a transaction of pgbench writes: at best, a write of a manifest is only one of them."""
COPIES = 3
"""The replica count that the published per-vCPU rates of clusters assume."""
THREADED = 8
"""Processors from which a node of Redis or Valkey may have threads for I/O."""

_LEADER_STORES = ("aurora", "postgresql", "mysql", "mariadb")


def is_burstable(machine: Price) -> bool:
    return ".t4g." in machine.item or machine.item.startswith("B_")


def sustained_vcpu(machine: Price) -> float:
    """Return the processors that a machine can use all the time: only the baseline share if it is burstable."""
    return (machine.vcpu or 1) * (BASELINE if is_burstable(machine) else 1)


class LedRates(Struct, frozen=True):
    """Throughput of one node of a single-leader datastore.

    `points` are (vCPUs, writes per second) in ascending order. `reads` is per second and per vCPU.
    """

    points: tuple[tuple[float, float], ...]
    reads: float

    def writes(self, vcpu: float) -> float:
        """Return the writes per second of a node with this many processors.

        Between two points it is interpolated on a log scale. Below them it is proportional; above, it stays at the
        last.
        """
        (low, at_low) = self.points[0]
        (high, at_high) = self.points[-1]
        if vcpu <= low:
            return at_low * vcpu / low
        if vcpu >= high:
            return at_high
        slope = math.log(at_high / at_low) / math.log(high / low)
        return float(at_low * (vcpu / low) ** slope)

    def of(self, machine: Price) -> tuple[float, float]:
        """Return the writes and the reads per second that one such machine serves."""
        return self.writes(sustained_vcpu(machine)), self.reads * sustained_vcpu(machine)


def led_rates(capacities: Sequence[Capacity], technology: str = "postgresql", end: End = "usual") -> LedRates:
    """Return a single-leader database's rates. PostgreSQL's published rates fill in for those that it lacks."""
    # The technology's own rows come last, so they override PostgreSQL's.
    rows = [capacity for name in ("postgresql", technology) for capacity in capacities if capacity.technology == name]
    writes_by_vcpu = {}
    reads_per_vcpu = []
    for capacity in rows:
        if capacity.serves == "writes" and capacity.vcpu:
            writes_by_vcpu[capacity.vcpu] = getattr(capacity, end)
        elif capacity.serves == "reads" and capacity.each == "vcpu":
            reads_per_vcpu.append(getattr(capacity, end))
    return LedRates(tuple(sorted(writes_by_vcpu.items())), reads_per_vcpu[-1])


class Cluster(Struct, frozen=True):
    """`nodes` of `vcpu` processors each, in `shards` with a leader each, or with `copies` of every record."""

    vcpu: float
    nodes: int
    shards: int = 1
    copies: int = COPIES


class Rates(Struct, frozen=True):
    """A cluster's rates per second, each assuming no other load. None means that no rate is published."""

    reads: float | None = None
    writes: float | None = None
    messages: float | None = None
    bytes: float | None = None


def rates_of(capacities: Sequence[Capacity], lineage: Sequence[str], cluster: Cluster, end: End = "usual") -> Rates:
    """Return the rates that a cluster serves, by the first technology of the lineage with published rates."""
    candidates = (_rates_of_technology(capacities, technology, cluster, end) for technology in lineage)
    return next((rates for rates in candidates if rates != Rates()), Rates())


def _rates_of_technology(capacities: Sequence[Capacity], technology: str, cluster: Cluster, end: End) -> Rates:
    """Estimate a cluster's throughput by scaling the technology's published benchmarks to its size.

    `end` picks the "low", "usual" or "high" end of each benchmark's range.
    """

    def published(
        serves: str, each: str = "vcpu", source_technology: str = technology, times: float = 1.0
    ) -> float | None:
        """Return the first published rate that matches, multiplied by `times`; None if there is none."""
        rows = (
            capacity
            for capacity in capacities
            if (capacity.technology, capacity.serves, capacity.each) == (source_technology, serves, each)
        )
        return next((getattr(capacity, end) * times for capacity in rows), None)

    vcpu = cluster.vcpu
    nodes = cluster.nodes
    shards = cluster.shards
    total_vcpu = vcpu * nodes
    # Published write rates assume `COPIES` replicas, so adjust for the cluster's replica count.
    vcpu_per_copies = vcpu * nodes * COPIES / cluster.copies
    if technology in _LEADER_STORES:
        node_rates = led_rates(capacities, technology, end)
        # At best, writes scale beyond the largest benchmark, and each is only one row of a benchmark transaction.
        largest_benchmark_vcpu, _ = node_rates.points[-1]
        best_case_factor = WRITES * max(1.0, vcpu / largest_benchmark_vcpu) if end == "high" else 1.0
        return Rates(node_rates.reads * total_vcpu, node_rates.writes(vcpu) * best_case_factor * shards)
    match technology:
        case "redis" | "valkey":
            # Large nodes may have I/O threads, so they get Valkey's rates. All nodes read, but only leaders write.
            benchmarked = "valkey" if vcpu >= THREADED or end == "high" else "redis"
            return Rates(
                reads=published("operations", "shard", benchmarked, times=nodes),
                writes=published("operations", "shard", benchmarked, times=shards),
            )
        case "mongodb":
            return Rates(published("operations", times=total_vcpu), published("operations", times=vcpu * shards))
        case "cockroachdb":
            # The benchmark counts TPC-C transactions, each of `STATEMENTS` simple operations.
            operations = published("transactions", times=STATEMENTS * total_vcpu * (WRITES if end == "high" else 1))
            return Rates(writes=operations)
        case "elasticsearch" | "opensearch":
            return Rates(
                published("reads", "vcpu", "opensearch", total_vcpu),
                published("writes", "vcpu", "elasticsearch", total_vcpu),
            )
        case "clickhouse":  # a stream of inserts takes 4 vCPU on each copy; the vendor's node has 16
            return Rates(
                published("reads", "node", times=total_vcpu / 16),
                bytes=published("data", "stream", times=1e6 * vcpu_per_copies / 12),
            )
        case "spanner" | "bigtable":
            return Rates(published("reads", "node", times=nodes), published("writes", "node", times=nodes))
        case "kafka" | "redpanda":
            return Rates(bytes=published("data", "vcpu", "kafka", 1e6 * vcpu_per_copies))
        case "rabbitmq":  # a third of the processors give far more than a third of the rate
            return Rates(messages=published("messages", "cluster", times=math.sqrt(total_vcpu / (COPIES * 16))))
    reads = published("operations", times=total_vcpu) or published("reads", times=total_vcpu)
    return Rates(reads, published("operations", times=vcpu_per_copies))
