archlint: 1
system: {name: shop}
services:
  checkout:
    tier: critical
    replicas: 2
    zones: [a]
    load: {peak: 1000/s}
    capacity: {concurrency: 10, service_time: 100ms}
    calls:
      - {to: payments, access: write, timeout: 1s, retries: {attempts: 3}, idempotency: none}
  payments: {replicas: 2, calls: [{to: ledger, timeout: 1s}]}  # archlint: ignore[ACM101] not ours
datastores:
  ledger: {technology: postgresql@16, nodes: 1, backup: none}
flows:
  buy: {entry: checkout, peak: 1000/s, slo: {availability: 99.9%}}
waivers:
  - {check: OPS010, path: datastores.ledger, reason: a test system, owner: shop, until: 2030-01-01}
