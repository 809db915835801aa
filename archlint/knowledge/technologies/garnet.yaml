slug: garnet
name: Garnet
kinds: [cache, datastore]
machines: own
images: [garnet, garnet-alpine]

behaviours:
  - {does: pins-queues, note: it uses the hash slots of Redis Cluster, source: {title: "Redis documentation: Cluster specification", url: "https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/", year: 2026}}
  - {does: commits-with-multi, source: {title: "Garnet documentation: Transactions", url: "https://microsoft.github.io/garnet/docs/dev/transactions", year: 2026}}
  - {does: replicates-asynchronously, source: {title: "Garnet documentation: Cluster replication", url: "https://microsoft.github.io/garnet/docs/cluster/replication", year: 2026}}
  - {does: restores-from-snapshots, source: {title: "Garnet README", url: "https://github.com/microsoft/garnet/blob/e508a41620f1/README.md", year: 2026}}
  - {does: connects-to-every-shard, note: it uses Redis Cluster clients, source: {title: "Garnet documentation: Cluster overview", url: "https://github.com/microsoft/garnet/blob/e508a41620f1/website/docs/cluster/overview.md", year: 2026}}
