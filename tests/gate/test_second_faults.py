"""A second fault blocks even if a worse one of the same check exists, and repairing either one passes."""

from __future__ import annotations

import json
from typing import NamedTuple

import pytest

from tests.support.gate.repository import commit, write

pytestmark = pytest.mark.usefixtures("repository")

FILE = "archlint.yaml"


class Faults(NamedTuple):
    """A manifest with the placeholders FIRST and SECOND, and a safe, a worse and a milder value for them."""

    code: str
    template: str
    safe: str
    worse: str
    milder: str

    def manifest(self, first: str, second: str) -> dict[str, str]:
        body = self.template.replace("FIRST", first).replace("SECOND", second)
        return {FILE: "archlint: 1\nsystem: {name: shop}" + body}


def two_calls(service: str, rest: str) -> str:
    return f"""
{rest}
externals: {{maps: {{}}, weather: {{}}}}
services:
  web:
    {service}
    calls:
      - {{to: maps, access: read, share: 20%, timeout: FIRST}}
      - {{to: weather, access: read, share: 20%, timeout: SECOND}}
"""


def two_callers(target: str) -> str:
    return f"""
flows:
  buy: {{entry: web, slo: 99.9%, tier: critical}}
services:
  web:
    replicas: 3
    calls:
      - {{to: cart, access: read, timeout: 5s}}
      - {{to: flags, access: read, timeout: 1s, SECOND}}
  cart:
    replicas: 3
    tier: critical
    calls: [{{to: flags, access: read, timeout: 1s, FIRST}}]
  flags: {{replicas: 3, {target}}}
"""


def two_indexes(store: str) -> str:
    return f"""
datastores:
  orders:
    {store}
    load: {{writes: 10k/s, reads: 10/s}}
    partition_key: {{name: id, hottest: 0.01%}}
    indexes:
      keys:
        - {{name: status, FIRST}}
        - {{name: tenant, SECOND}}
"""


def reads_and_writes(store: str) -> str:
    return f"""
datastores:
  orders:
    {store}
    load: {{writes: FIRST, reads: SECOND}}
    partition_key: {{name: tenant, hottest: 50%}}
"""


def two_operations(service: str, rest: str) -> str:
    return f"""
{rest}
services:
  web:
    {service}
    operations:
      export: {{latency: {{p99: FIRST}}}}
      report: {{latency: {{p99: SECOND}}}}
"""


FLOW = "flows: {buy: {entry: web, slo: 99.9%}}"
GATEWAY = """
clients: {app: {calls: [{to: web, through: [edge], access: read, timeout: 5m}]}}
networks: {edge: {kind: gateway, technology: api-gateway, settings: {tier: rest}}}"""
IMPATIENT_CLIENT = "clients: {app: {calls: [{to: web, access: read, timeout: 5s}]}}"
NGINX = """
flows: {buy: {entry: web, through: [edge], slo: 99.9%, peak: 100/s}}
networks: {edge: {kind: load-balancer, technology: nginx, timeout: 5s}}"""
RETRIED_WRITES = """
flows: {buy: {entry: web, through: [edge]}}
networks:
  edge: {kind: load-balancer, retries: {attempts: 2, on: [timeout], writes: true}}
externals: {bank: {}, courier: {}}
services:
  web:
    replicas: 3
    calls:
      - {to: bank, access: write, idempotency: FIRST}
      - {to: courier, access: write, idempotency: SECOND}
"""
PUBLISHERS = """
brokers: {news: {technology: sns, topics: {products: {}}}}
services:
  catalog: {publishes: [{to: news/products, size: FIRST}]}
  prices: {publishes: [{to: news/products, size: SECOND}]}
"""
CONSUMERS = """
brokers:
  bus: {technology: kafka, topics: {orders: {partitions: 20, partition_key: {hottest: 30%}}}}
services:
  web: {publishes: [{to: bus/orders, rate: 1k/s}]}
  billing: {consumes: [{from: bus/orders, group: billing, instances: 20, per_instance: FIRST}]}
  search: {consumes: [{from: bus/orders, group: search, instances: 20, per_instance: SECOND}]}
"""
UNMEASURED_PUBLISHER = """\
  app: {load: {peak: 1k/s}, operations: {buy: {}, browse: {}}, publishes: [{to: bus/orders}]}
"""
WRITERS = """
datastores: {ledger: {owner: pay}}
services:
  billing: {owner: pay, calls: [{to: ledger, access: write}]}
  cart: {owner: shop, calls: [{to: ledger, access: FIRST}]}
  reports: {owner: data, calls: [{to: ledger, access: SECOND}]}
"""
CYCLES = f"""
{FLOW}
services:
  web:
    owner: shop
    calls:
      - {{to: prices}}
      - {{to: stock}}
  prices: {{owner: pay, calls: [{{to: web, FIRST}}]}}
  stock: {{owner: data, calls: [{{to: web, SECOND}}]}}
"""
STARTUP_CYCLES = """
services:
  cluster:
    depends_on:
      - {on: names, phase: startup, fallback: FIRST}
      - {on: secrets, phase: startup, fallback: SECOND}
  names: {runs_on: [cluster]}
  secrets: {runs_on: [cluster]}
"""
HERDS = """
services:
  agent:
    replicas: 20000
    calls:
      - {to: config, phase: startup, jitter: FIRST}
      - {to: keys, phase: startup, jitter: SECOND}
  config: {replicas: 2, capacity: {per_replica: 100/s}}
  keys: {replicas: 2, capacity: {per_replica: 100/s}}
"""
BROKER = """
brokers:
  bus:
    capacity:
      rate: FIRST/s
      throughput: SECONDkB/s
    topics: {orders: {}}
services: {web: {publishes: [{to: bus/orders, rate: 1k/s, size: 1kB}]}}
"""
REGIONS = """
topology:
  regions: {eu: {zones: [eu-a]}, us: {zones: [us-a]}}
  links: [{between: [eu, us], rtt: 80ms}]
flows:
  buy: {entry: web, slo: {latency_p99: 200ms}}
  browse: {entry: web, slo: {latency_p99: 200ms}}
services:
  web:
    zones: [us-a]
    calls:
      - {to: prices, in: [buy], per_request: FIRST}
      - {to: stock, in: [browse], per_request: SECOND}
  prices: {zones: [eu-a]}
  stock: {zones: [eu-a]}
"""
FALLBACK = f"""
{FLOW}
externals: {{maps: {{}}, atlas: {{}}}}
services:
  web:
    calls:
      - to: maps
        timeout: FIRST
        fallback: {{use: alternate, to: atlas, timeout: SECOND}}
"""
SHARDS = "shards: 20\n    capacity: {writes: 30k/s, reads: 30k/s}"
TOPICS = """
brokers:
  bus: {technology: kafka, nodes: 3, topics: {paid: {replication_factor: FIRST}, sent: {replication_factor: SECOND}}}
"""
SLOW_STEPS = """
flows: {buy: {entry: web, slo: {latency_p99: 300ms}}}
services:
  web: {calls: [{to: cart}]}
  cart: {calls: [{to: prices}, {to: stock}]}
  prices: {latency: {p99: FIRST}}
  stock: {latency: {p99: SECOND}}
"""
TAKEOVERS = """
services:
  web: {load: {peak: FIRST}, calls: [{to: search, fallback: {use: alternate, to: catalog}}]}
  app: {load: {peak: SECOND}, calls: [{to: offers, fallback: {use: alternate, to: catalog}}]}
  search: {}
  offers: {}
  catalog: {replicas: 2, capacity: {per_replica: 100/s}}
"""
HOT = ("hottest: 0.1%", "hottest: 50%", "hottest: 20%")
RISING = ("hottest: 0%, grows: none", "hottest: 0%, grows: each-write", "hottest: 0%, grows: each-write")
LAMBDA = "technology: lambda\n    settings: {Timeout: 10}"
OPTIONAL = ("required: false", "required: true", "required: true")
CASES = {
    "no timeout": Faults("LIM180", two_calls("timeout: 25s", FLOW), "1s", "none", "none"),
    "late timeout": Faults("LIM180", two_calls("timeout: 25s", FLOW), "1s", "60s", "40s"),
    "killed function": Faults("LIM180", two_calls(LAMBDA, FLOW), "1s", "60s", "40s"),
    "behind a gateway": Faults("LIM180", two_calls("replicas: 3", GATEWAY), "1s", "60s", "40s"),
    "operation of a server": Faults("LIM180", two_operations("timeout: 25s", FLOW), "1s", "60s", "40s"),
    "operation of a function": Faults("LIM180", two_operations(LAMBDA, FLOW), "1s", "60s", "40s"),
    "operation behind a gateway": Faults("LIM180", two_operations("replicas: 3", GATEWAY), "1s", "60s", "40s"),
    "inversion": Faults("LAW064", two_calls("replicas: 3", IMPATIENT_CLIENT), "1s", "60s", "40s"),
    "ejection": Faults("LAW161", two_calls("replicas: 3", NGINX), "1s", "60s", "40s"),
    "retried write": Faults("LAW160", RETRIED_WRITES, "natural", "none", "none"),
    "control plane": Faults("LAW128", two_callers("plane: control"), *OPTIONAL),
    "lower tier": Faults("LAW129", two_callers("tier: best-effort"), *OPTIONAL),
    "message size": Faults("LIM195", PUBLISHERS, "1KiB", "900KiB", "400KiB"),
    "index over a limit": Faults("LIM170", two_indexes("technology: dynamodb"), *HOT),
    "index over capacity": Faults("LAW080", two_indexes(SHARDS), *HOT),
    "consumer of a hot key": Faults("LAW080", CONSUMERS, "1k/s", "100/s", "200/s"),
    "consumer under an assumed load": Faults("LAW080", CONSUMERS + UNMEASURED_PUBLISHER, "1k/s", "100/s", "400/s"),
    "reads over a limit": Faults("LIM170", reads_and_writes("technology: dynamodb"), "10/s", "50k/s", "20k/s"),
    "reads over capacity": Faults("LAW080", reads_and_writes(SHARDS), "10/s", "20k/s", "10k/s"),
    "fallback": Faults("PRM092", FALLBACK, "1s", "none", "none"),
    "rising index": Faults("LAW080", two_indexes("technology: spanner\n    nodes: 4"), *RISING),
    "rising index over advice": Faults("LIM004", two_indexes("technology: firestore"), *RISING),
    "replication factor": Faults("LIM101", TOPICS, "3", "5", "4"),
    "slow step": Faults("LAW063", SLOW_STEPS, "10ms", "900ms", "500ms"),
    "takeover": Faults("LAW137", TAKEOVERS, "10/s", "900/s", "500/s"),
    "writing team": Faults("LAW051", WRITERS, "read", "write", "write"),
    "cycle": Faults("LAW126", CYCLES, "async: true", "async: false", "async: false"),
    "cycle of teams": Faults("LAW052", CYCLES, "async: true", "async: false", "async: false"),
    "startup cycle": Faults("LAW127", STARTUP_CYCLES, "cached", "none", "none"),
    "herd": Faults("LAW136", HERDS, "10m", "1s", "2s"),
    "broker capacity": Faults("LAW130", BROKER, "5000", "500", "800"),
    "round trips": Faults("LAW071", REGIONS, "1", "8", "4"),
}
each_case = pytest.mark.parametrize("case", CASES.values(), ids=CASES)


def blocking(gate, case: Faults) -> list[tuple[str, str]]:
    return [(finding["code"], finding["path"]) for finding in gate("--select", case.code, "--allow-new-ignores")]


@each_case
def test_a_second_fault_blocks_as_it_would_alone(case, gate):
    commit(case.manifest(case.safe, case.safe))
    write(case.manifest(case.safe, case.milder))
    alone = blocking(gate, case)
    assert [code for code, _ in alone] == [case.code]
    commit(case.manifest(case.worse, case.safe))
    write(case.manifest(case.worse, case.milder))
    assert blocking(gate, case) == alone


@each_case
def test_an_ignore_of_the_first_fault_does_not_let_the_second_pass(case, gate, archlint):
    write(case.manifest(case.worse, case.safe))
    (first,) = json.loads(archlint("check", "--select", case.code, "--format", "json").out)["findings"]

    def with_ignore(second: str) -> dict[str, str]:
        lines = case.manifest(case.worse, second)[FILE].split("\n")
        lines[first["line"] - 1] += f"  # archlint: ignore[{case.code}] planned for spring"
        return {FILE: "\n".join(lines)}

    commit(with_ignore(case.safe))
    write(with_ignore(case.milder))
    assert [code for code, _ in blocking(gate, case)] == [case.code]


@each_case
def test_repairing_either_fault_passes(case, gate):
    commit(case.manifest(case.worse, case.milder))
    write(case.manifest(case.safe, case.milder))
    assert blocking(gate, case) == []
    write(case.manifest(case.worse, case.safe))
    assert blocking(gate, case) == []
