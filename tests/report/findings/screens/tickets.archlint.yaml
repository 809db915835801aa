# Sells concert tickets. Mistakes: pools above the connections, a retried payment, one database node, no timeout.
archlint: 1
system: {name: tickets}
flows:
  buy: {entry: box-office, peak: 300/s, slo: 99.9%}
services:
  box-office:
    replicas: {min: 4, max: 20}
    zones: [a, b, c]
    capacity: {per_replica: 150/s}
    calls:
      - {to: seats, access: write, timeout: 1s, pool: {size: 20}}
      - {to: adyen, access: write, timeout: 8s, retries: {attempts: 3, backoff: exponential, base: 200ms, jitter: full}}
      - {to: maps, access: read, timeout: none}
datastores:
  seats:
    technology: postgresql@16
    nodes: 1
    connections: {max: 200}
    backup: {every: 1d, retention: 14d}
externals:
  adyen: {sla: 99.99%}
  maps: {sla: 99.99%}
