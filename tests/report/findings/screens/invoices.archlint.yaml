# Renders and mails invoices. Mistakes: work outlives its lease, no dead letters, a write beside a publish, a full disk.
archlint: 1
system: {name: invoices}
flows:
  issue: {entry: billing, peak: 20/s, slo: 99.5%}
services:
  billing:
    replicas: 2
    zones: [a, b]
    calls: [{to: books, access: write, timeout: 2s}]
    publishes: [{to: queue/render, via: direct}]
  renderer:
    replicas: 4
    zones: [a, b]
    consumes:
      - {from: queue/render, processing: {mean: 2s, p99: 3m}, dead_letter: none, dedupe: natural}
brokers:
  queue:
    technology: sqs
    topics: {render: {}}
datastores:
  books:
    technology: mysql
    nodes: 2
    zones: [a, b]
    replication: {mode: sync}
    failover: {automatic: true, time: 1m}
    size: 460GB
    growth: 2GB/day
    disk: {size: 500GB}
    backup: {every: 1d, retention: 30d}
