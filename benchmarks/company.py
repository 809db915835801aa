"""A company: N manifests of 8 to 25 richly described services, linked as one workspace.

    python -m benchmarks.company N FOLDER        writes FOLDER/teams/sys-NNN/archlint.yaml

The first twentieth of the systems are platforms that many call. Each other system calls one or two platforms and up to
three older systems near it, and reads the events of one. The same N gives the same bytes.
"""

# ruff: noqa: E501 - the lines of a manifest, in their order

import sys
from pathlib import Path
from random import Random

RETRIES = "retries: {attempts: 2, on: [connect, timeout], backoff: exponential, base: 20ms, max: 100ms, jitter: full, budget: 10%}"
BREAKER = "circuit_breaker: {error_rate: 50%, window: 30s, min_calls: 50, proven: 2026-10-02}"
TOPIC = "replication_factor: 3, min_insync_replicas: 2"
HEAD = """archlint: 1
as_of: 2026-11-10
system:
  name: {name}
  owner: {team}
  users: 2M
  growth: 2%/month
  pattern: [microservices]
  slo: {{availability: 99.5%, window: 30d}}
teams:
  {team}: {{size: 8, on_call: true}}
topology:
  regions:
    eu-west-1: {{zones: &zones [eu-west-1a, eu-west-1b, eu-west-1c]}}
defaults:
  call: {{timeout: 400ms}}
"""
TAIL = """changes:
  code: {per: 4/day, failure_rate: 2%, restore: 8m, scope: zone, steps: [2%, 20%, 50%], bake: 10m, rollback: automatic, flags: true}
  configuration: {scope: region, steps: [10%, 50%], bake: 10m, validated: true, made_by: person, rollback: automatic}
  schema: {strategy: expand-contract}
operations:
  monitoring: {signals: [latency, traffic, errors, saturation], runs_on: [], out_of_band: true, detection: 2m}
  response: {acknowledge: 5m, mitigate: 20m}
  alerts: {slo_burn: true, runbooks: true}
verification:
  load_test: {proven: 2026-10-18, flow: browse, profile: recorded-traffic, peak: 2000/s, duration: 2h}
  chaos: {proven: 2026-10-14, environment: production, scenarios: [instance-loss, zone-loss, failover]}
"""


def name_of(number):
    return f"sys-{number:03d}"


def service(name, team, tier, chance, p99, peak, per_replica=400):
    replicas = 3 * max(2, -(-peak * 3 // per_replica // 3))
    lines = [f"  {name}:", f"    owner: {team}", f"    tier: {tier}", f"    technology: {chance.choice(['go', 'jvm'])}"]
    if chance.random() < 0.5:
        lines += [f"    replicas: {{min: {replicas}, max: {replicas * 2}}}"]
        lines += ["    autoscaling: {metric: cpu, target: 60%, reaction: 60s, startup: 15s}"]
    else:
        lines += [f"    replicas: {replicas}"]
    time = chance.randint(8, 20)
    lines += [
        "    zones: *zones",
        f"    capacity: {{per_replica: {per_replica}/s, concurrency: 128, service_time: {time}ms}}",
    ]
    optional = [
        f"    latency: {{p50: {p99 // 4}ms, p99: {p99}ms}}",
        "    queue: {depth: 100, timeout: 50ms, on_full: reject}",
        "    memory: {working_set: 1GB, per_request: 2MB, limit: 2GiB}",
        "    health_check: {kind: readiness, deep: false, interval: 5s, failures: 3, startup_grace: 45s, removal_limit: 30%}",
        "    deploy: {max_unavailable: 0, max_surge: 2, drain: 30s}",
    ]
    return lines + [line for line in optional if chance.random() < 0.75]


def manifest(number, systems):
    chance = Random(number)
    platforms = max(1, systems // 20)
    team = f"team-{number // 3}"
    size = chance.randint(8, 25)
    workers = size // 5
    middle = (size - 2) // 3
    leaves = size - 2 - workers - middle
    stores = 1 + size // 8
    peak = chance.randint(5, 40) * 10
    lines = ["clients:", "  app:", "    concurrent: 10k"]
    lines += [f"    calls: [{{to: gateway, access: read, rate: {peak}/s, timeout: 5s}}]", "services:"]

    lines += [*service("gateway", team, "critical", chance, 400, peak), f"    rate_limit: {peak * 4}/s", "    calls:"]
    for at in range(middle):
        how = (
            "in: [browse], access: read"
            if at % 2 == 0
            else "in: [order], access: write, idempotency: {key: request-id, ttl: 48h}"
        )
        lines += [f"      - {{to: logic-{at}, {how}, timeout: 1s, deadline: propagated}}"]
    if number >= platforms:
        for platform in chance.sample(range(platforms), min(platforms, chance.randint(1, 2))):
            lines += [f"      - {{to: {name_of(platform)}/api, access: read, timeout: 300ms, {BREAKER}}}"]

    older = range(max(platforms, number - 30), number)
    partners = chance.sample(older, min(len(older), chance.randint(1, 3)))
    lines += [*service("api", team, "critical", chance, 120, 20000 if number < platforms else 600, 2000), "    calls:"]
    lines += ["      - {to: data-0, access: read, timeout: 250ms, deadline: propagated}"]
    if partners and chance.random() < 0.4:
        lines += [
            f"      - {{to: {name_of(partners[0])}/api, access: read, share: 20%, timeout: 250ms, deadline: propagated}}"
        ]

    for at in range(middle):
        lines += [*service(f"logic-{at}", team, "critical", chance, 250, peak), "    calls:"]
        for leaf in sorted({*range(at, leaves, middle), chance.randrange(leaves)}):
            lines += [
                f"      - to: data-{leaf}",
                "        access: read",
                "        timeout: 250ms",
                "        deadline: propagated",
            ]
            lines += [f"        {RETRIES}", "        idempotency: natural"] if chance.random() < 0.4 else []
        if at < len(partners):
            soft = chance.choice(
                [
                    "",
                    ", required: false, fallback: {use: degrade, proven: 2026-10-02}",
                    f", fallback: {{use: cached, max_age: {chance.choice(['5m', '1h', '1d'])}, proven: 2026-10-02}}",
                ]
            )
            lines += [
                f"      - {{to: {name_of(partners[at])}/api, access: read, share: {chance.randint(1, 9) * 10}%, timeout: 300ms, {BREAKER}{soft}}}"
            ]
        if at % 2:
            lines += [
                "      - {to: db-0, access: write, timeout: 200ms, pool: {size: 5, hold: 10ms, acquire_timeout: 50ms}, idempotency: {key: request-id, ttl: 48h}}"
            ]
            lines += [
                "    publishes:",
                f"      - {{to: bus/events, rate: {peak // 10}/s, size: 1KiB, via: outbox, acks: all, on_failure: buffer}}",
            ]

    for at in range(leaves):
        lines += service(
            f"data-{at}", team, "critical", chance, 80, 20_000 if number < platforms and at == 0 else peak * 3, 1000
        )
        lines += ["    calls:"]
        if at % 3 == 0:
            lines += [
                "      - {to: cache, access: read, timeout: 30ms, fallback: {use: alternate, to: db-0, proven: 2026-10-14}}"
            ]
        else:
            lines += [
                f"      - {{to: db-{at % stores}, access: read, timeout: 100ms, pool: {{size: 8, hold: 4ms, acquire_timeout: 50ms}}}}"
            ]

    for at in range(workers):
        source = f"{name_of(partners[-1])}/bus/events" if at == 1 and partners else "bus/events"
        lines += [
            f"  worker-{at}:",
            f"    owner: {team}",
            "    tier: important",
            "    replicas: 3",
            "    zones: *zones",
            "    consumes:",
        ]
        lines += [
            f"      - {{from: {source}, group: {name_of(number)}-{at}, instances: 3, per_instance: 200/s, processing: {{mean: 4ms, p99: 40ms}},"
        ]
        lines += [
            "         dedupe: {by: event_id, ttl: 14d}, dead_letter: bus/dead, max_deliveries: 5, redrive: false, max_lag: 10m}",
            "    calls:",
        ]
        target = "mailer" if at == 0 else f"db-{at % stores}"
        lines += [
            f"      - {{to: {target}, access: write, timeout: 2s, {RETRIES}, idempotency: {{key: event-id, ttl: 14d}}}}"
        ]

    lines += [
        "jobs:",
        f'  cleanup: {{every: 1d, at: "0{number % 6}:10", jitter: 10m, duration_max: 1h, calls: [{{to: db-{stores - 1}, access: write, timeout: 10m}}]}}',
    ]
    lines += ["datastores:"]
    for at in range(stores):
        lines += [
            f"""  db-{at}:
    owner: {team}
    technology: {chance.choice(["postgresql@16", "postgresql@16", "mysql@8.4"])}
    model: relational
    nodes: 3
    zones: *zones
    primary: eu-west-1a
    replication: {{mode: sync, factor: 3, lag_p99: 25ms}}
    reads_from: primary
    on_partition: reject
    failover: {{automatic: true, scope: zone, fencing: true, time: 30s, proven: 2026-09-11}}
    rto: {{zone: 2m, region: 6h, corruption: 4h}}
    rpo: {{zone: 0s, region: 1d, corruption: 5m}}
    size: {chance.randint(20, 400)}GB
    growth: 4GB/month
    capacity: {{reads: 40k/s, writes: 4k/s}}
    connections: {{max: 1500}}
    latency: {{p50: 2ms, p99: 20ms}}
    disk: {{size: 1TB, alert_at: 80%}}
    backup: {{every: 1d, point_in_time: 5m, retention: 35d, location: other-region, restore_time: 70m, proven: 2026-09-25}}"""
        ]
    lines += [
        f"""caches:
  cache:
    owner: {team}
    technology: redis@7
    mode: cluster
    nodes: 6
    zones: *zones
    backed_by: db-0
    hit_ratio: {chance.randint(80, 97)}%
    ttl: 5m
    ttl_jitter: 1m
    strategy: aside
    invalidation: ttl
    stampede_protection: coalescing
    on_error: pass-through
brokers:
  bus:
    owner: {team}
    technology: kafka@3.9
    mode: kraft
    nodes: 6
    zones: *zones
    topics:
      events: {{partitions: 24, {TOPIC}, retention: 7d, key: id, ordering: per-key, delivery: at-least-once, schema: {{registry: true, compatibility: backward}}}}
      dead: {{partitions: 6, {TOPIC}, retention: 30d}}
externals:
  mailer: {{provider: example-mail, sla: {{availability: 99.9%}}, rate_limit: 1000/s, contract: true}}
flows:
  browse: {{entry: gateway, peak: {peak - peak // 10}/s, slo: {{availability: 99.5%, latency_p99: 800ms}}}}
  order: {{entry: gateway, peak: {peak // 10}/s, slo: {{availability: 99.5%, latency_p99: 1500ms, completion: 30m}}, transactional: true}}"""
    ]
    return HEAD.format(name=name_of(number), team=team) + "\n".join(lines) + "\n" + TAIL


def write_company(systems: int, folder: Path) -> list[Path]:
    files = [folder / "teams" / name_of(number) / "archlint.yaml" for number in range(systems)]
    for number, file in enumerate(files):
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(manifest(number, systems), encoding="utf-8")
    return files


if __name__ == "__main__":
    write_company(int(sys.argv[1]), Path(sys.argv[2]))
