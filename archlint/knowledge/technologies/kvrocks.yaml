slug: kvrocks
name: Apache Kvrocks
kinds: [datastore, cache]
machines: own
aliases: [apache-kvrocks]
images: [kvrocks]

behaviours:
  - {does: pins-queues, note: it uses the hash slots of Redis Cluster, source: {title: "Redis documentation: Cluster specification", url: "https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/", year: 2026}}
  - {does: commits-with-multi, source: {title: "Apache Kvrocks source: cmd_txn.cc", url: "https://github.com/apache/kvrocks/blob/1081ffacffe47a79de83a5c35d79f6cd3512acbd/src/commands/cmd_txn.cc", year: 2026}}
  - {does: replicates-asynchronously, source: {title: "Apache Kvrocks README", url: "https://github.com/apache/kvrocks/blob/unstable/README.md", year: 2026}}
  - {does: restores-from-snapshots, source: {title: "Kvrocks documentation: Backup", url: "https://github.com/apache/kvrocks-website/blob/81f4da04bcfc/docs/backup.md", year: 2026}}
  - {does: connects-to-every-shard, note: it uses Redis Cluster clients, source: {title: "Kvrocks documentation: Cluster", url: "https://github.com/apache/kvrocks-website/blob/81f4da04bcfc/docs/cluster.md", year: 2026}}

x-sources:
  conf: &conf {title: "Apache Kvrocks: kvrocks.conf", url: "https://github.com/apache/kvrocks/blob/008df368d0b3f4bcd47037b7b6f227e3ec776019/kvrocks.conf", year: 2026}

limits:
  - id: connections
    value: 10000
    unit: connections
    scope: server
    kind: default
    key: maxclients
    measure: connections
    breaks: new connections are closed
    error: max number of clients reached
    confidence: high
    source: *conf

defaults:
  - {key: maxclients, of: store, field: connections.max, value: 10000, source: *conf}

settings:
  - {key: maxclients, means: connections}
