"""Against all 19 scenarios that the capacity planner of Netflix pins (service-capacity-modeling, baseline_costs.json).

It counts three-year reservations, and for some also transfer and backups; here are list prices of machines and disks.
The application of `kv_with_cache` is left out, and ScyllaDB replaces its read-only store.
"""

from __future__ import annotations

import pytest
from msgspec.structs import replace

from archlint.design.choices import Choice, RegionLayout
from archlint.design.offers import Offers
from archlint.design.requirements import Requirements
from archlint.design.storage import size_cache, size_log, size_store
from archlint.design.workload import workload_of

OFFERS = Offers()
LAYOUT = RegionLayout(("us-east-1",), ("us-east-1a", "us-east-1b", "us-east-1c"))
SCENARIOS = {  # technology, reads/s, writes/s, GiB, seconds of a read where PostgreSQL needs them, vCPU, USD a year
    "rds_small_tier1": ("rds", 200, 100, 50, 0.01, 8, 2_673),
    "rds_tier3": ("rds", 200, 100, 200, 0.02, 16, 3_608),
    "aurora_small_tier1": ("aurora", 100, 100, 50, 0.01, 8, 3_448),
    "aurora_tier3": ("aurora", 200, 100, 200, 0.01, 4, 2_204),
    "cassandra_small_high_qps_local": ("cassandra", 100e3, 100e3, 10, None, 96, 131_574),
    "cassandra_high_writes_ebs": ("cassandra", 10e3, 500e3, 300, None, 240, 475_960),
    "cassandra_vertical_baseline": ("cassandra", 350e3, 30e3, 500, None, 384, 95_420),
    "cassandra_timeseries_ebs": ("cassandra", 240e3, 680e3, 200e3, None, 1536, 2_342_167),
    "cassandra_kv_dense_ebs": ("cassandra", 200e3, 20e3, 50e3, None, 672, 715_276),
    "cassandra_kv_compact_ebs": ("cassandra", 100e3, 5e3, 20e3, None, 264, 257_647),
    "kafka_100mib_throughput": ("msk", 0, 105e3, 1, None, 36, 13_494),
    "kafka_500mib_throughput": ("msk", 0, 524e3, 1, None, 198, 85_336),
    "evcache_tiny_with_spread": ("elasticache", 1e3, 100, 1, None, 12, 2_490),
    "evcache_small_no_replication": ("elasticache", 100e3, 10e3, 10, None, 156, 28_551),
    "evcache_large_with_replication": ("elasticache", 500e3, 50e3, 500, None, 456, 123_095),
    "kv_with_cache": ("cassandra elasticache", 500e3, 50e3, 500, None, 828, 233_606),
    "read_only_kv_large": ("scylladb", 20e3, 0, 48e3, None, 400, 149_967),
    "read_only_kv_medium": ("scylladb", 20e3, 0, 1397, None, 48, 14_524),
    "read_only_kv_small": ("scylladb", 17e3, 0, 60, None, 32, 6_878),
}


def sized(name: str) -> tuple[float, float]:
    """Processors, and USD a year."""
    technologies, reads, writes, gib, query, *_ = SCENARIOS[name]
    load = workload_of(Requirements(peak=writes, reads=reads, data=gib * 2**30, query_time=query), OFFERS)
    parts = []
    for technology in technologies.split():
        if technology == "elasticache":
            cache = size_cache(LAYOUT, load, OFFERS)
            parts.append((cache.count * cache.machine.vcpu, cache.usd))
        elif technology == "msk":
            log = size_log(LAYOUT, OFFERS.cloud.brokers[1], writes, replace(load, streamed=True), OFFERS)
            parts.append((log.nodes * log.machine.vcpu, log.usd(OFFERS.price("msk", "storage"))))
        else:
            store = next(one for one in OFFERS.cloud.stores if one.technology == technology)
            size, usd = size_store(Choice(LAYOUT, store, "cache" if " " in technologies else "store"), load, OFFERS)
            parts.append((size.nodes * size.machine.vcpu, usd))
    return sum(vcpu for vcpu, _ in parts), 12 * sum(usd for _, usd in parts)


@pytest.mark.parametrize("name", SCENARIOS)
def test_the_cost_is_of_the_same_order(name: str) -> None:
    assert 0.1 < sized(name)[1] / SCENARIOS[name][-1] < 10


def test_the_processors_are_within_a_factor_of_three_but_for_three_scenarios() -> None:
    """Its Cassandra takes more writes than the published benchmarks; its cache spends 1ms on a read, Redis 10us."""
    apart = [name for name, row in SCENARIOS.items() if not 1 / 3 < sized(name)[0] / row[-2] < 3]
    assert apart == ["cassandra_small_high_qps_local", "cassandra_high_writes_ebs", "evcache_small_no_replication"]
