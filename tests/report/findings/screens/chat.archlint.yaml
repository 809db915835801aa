# Group chat. Mistakes: one room gets a third of the messages, one zone, a consumer without deduplication, no backup.
archlint: 1
system: {name: chat}
flows:
  send: {entry: gateway, peak: 6000/s, slo: 99.9%}
services:
  gateway:
    replicas: 8
    zones: [a]
    capacity: {per_replica: 2000/s}
    publishes: [{to: log/messages, size: 400B, share: 100%}]
  archiver:
    replicas: 12
    zones: [a, b, c]
    consumes: [{from: log/messages, per_instance: 3000/s, dedupe: none}]
    calls: [{to: history, access: write, timeout: 2s}]
brokers:
  log:
    technology: kinesis
    topics:
      messages: {partitions: 12, retention: 24h, partition_key: {name: room, hottest: 33%}}
datastores:
  history:
    technology: cassandra
    nodes: 6
    zones: [a, b, c]
    backup: none
