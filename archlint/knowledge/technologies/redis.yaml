slug: redis
name: Redis
kinds: [cache, datastore, broker]
machines: own
dead_letters: {to: topic}
aliases: [redis-server]
modes: {standalone: ">=1.0", sentinel: ">=2.8", cluster: ">=3.0"}
variants:
  - {names: [redis-cluster], mode: cluster}
  - {names: [redis-sentinel], mode: sentinel}
images: [redis, redis-stack, redis-stack-server, redismod, bitnami/redis, bitnami/redis-cluster]
resources: [google_redis_instance, google_redis_cluster, azurerm_redis_cache, azurerm_managed_redis]
schemes: [redis, rediss]
ports: [6379]

x-sources:
  clients: &clients {title: "Redis documentation: Client handling", url: "https://redis.io/docs/latest/develop/reference/clients/", year: 2026}
  keyspace: &keyspace {title: "Redis documentation: Keys and values", url: "https://redis.io/docs/latest/develop/using-commands/keyspace/", year: 2026}
  strings: &strings {title: "Redis documentation: Strings", url: "https://redis.io/docs/latest/develop/data-types/strings/", year: 2026}
  faq: &faq {title: "Redis documentation: Frequently asked questions", url: "https://redis.io/docs/latest/develop/get-started/faq/", year: 2026}
  spec: &spec {title: "Redis documentation: Cluster specification", url: "https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/", year: 2026}
  scaling: &scaling {title: "Redis documentation: Scale with Redis Cluster", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/scaling/", year: 2026}
  sentinel: &sentinel {title: "Redis documentation: High availability with Sentinel", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/", year: 2026}
  select: &select {title: "Redis documentation: SELECT", url: "https://redis.io/docs/latest/commands/select/", year: 2026}
  pipelining: &pipelining {title: "Redis documentation: Pipelining", url: "https://redis.io/docs/latest/develop/using-commands/pipelining/", year: 2026}
  benchmark: &benchmark {title: "Redis documentation: Redis benchmark", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/optimization/benchmarks/", year: 2026}
  conf: &conf {title: "Redis source: redis.conf", url: "https://github.com/redis/redis/blob/4f8cdc2a1ea53e42955af758aabffee67cb455dd/redis.conf", year: 2024}
  sentinel-conf: &sentinel_conf {title: "Redis source: sentinel.conf", url: "https://github.com/redis/redis/blob/4f8cdc2a1ea53e42955af758aabffee67cb455dd/sentinel.conf", year: 2024}

behaviours:
  - {does: pins-queues, note: a list or stream is one key, source: *spec}
  - {does: commits-with-multi, source: {title: "Redis documentation: MULTI", url: "https://redis.io/docs/latest/commands/multi/", year: 2026}}
  - {does: fails-over, condition: {mode: sentinel}, source: *sentinel}
  - {does: has-no-failover, condition: {mode: standalone}, source: *sentinel}
  - {does: needs-three-nodes, condition: {mode: sentinel}, source: *sentinel}
  - {does: commits-by-partition, condition: {mode: cluster}, source: {title: "Redis documentation: CROSSSLOT error", url: "https://redis.io/docs/latest/develop/reference/errors/common/crossslot/", year: 2026}}
  - {does: has-one-leader, source: {title: "Redis documentation: Replication", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/", year: 2026}}
  - {does: replicates-asynchronously, source: {title: "Redis documentation: Replication", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/", year: 2026}}
  - {does: needs-three-nodes, condition: {mode: cluster}, source: *scaling}
  - {does: must-fit-in-memory, source: {title: "Redis documentation: FAQ", url: "https://github.com/redis/redis-doc/blob/1044224477fc/docs/get-started/faq.md", year: 2025}}
  - {does: restores-from-snapshots, source: {title: "Redis documentation: Persistence", url: "https://github.com/redis/redis-doc/blob/1044224477fc/docs/management/persistence.md", year: 2025}}
  - {does: connects-to-every-shard, source: {title: "Redis documentation: Cluster specification", url: "https://github.com/redis/redis-doc/blob/1044224477fc/docs/reference/cluster-spec.md", year: 2025}}

limits:
  - id: connections
    value: 10000
    unit: connections
    scope: server
    kind: default
    key: maxclients
    measure: connections
    breaks: new client connections are refused
    error: ERR max number of clients reached
    note: lowered at startup if the open file limit is below this value plus 32
    raising:
      requires: "Make sure that the open file limit (`ulimit -n`) is at least 32 higher"
    confidence: high
    source: *clients
  - id: value_size
    value: 512
    unit: MiB
    scope: value
    kind: default
    key: proto-max-bulk-len
    measure: item_size
    breaks: the command is rejected and the connection is closed. Even much smaller values block all other clients
    error: "ERR Protocol error: invalid bulk length"
    confidence: high
    source: *strings
  - id: key_size
    value: 512
    unit: MiB
    scope: key
    kind: hard
    not_compared: a manifest has no field for key length
    breaks: the command is rejected
    note: typical keys are a few dozen bytes
    confidence: high
    source: *keyspace
  - id: keys_per_server
    value: 4294967296
    unit: keys
    scope: server
    kind: hard
    measure: keys_per_node
    breaks: no more keys can be stored, though memory runs out much earlier
    confidence: high
    source: *faq
  - id: keys_per_server_tested
    value: 250000000
    unit: keys
    scope: server
    kind: tested
    measure: keys_per_node
    breaks: snapshots, restarts and full resyncs take longer as the key count grows
    confidence: high
    source: *faq
  - id: elements_per_collection
    value: 4294967295
    unit: entries
    scope: key
    kind: hard
    not_compared: a manifest has no field for the number of elements in a key
    breaks: no more elements can be added, and commands that scan all elements block the server much earlier
    note: lists, sets, hashes and sorted sets
    confidence: high
    source: *faq
  - id: hash_slots
    value: 16384
    unit: shards
    scope: cluster
    kind: hard
    measure: shards
    condition: {mode: cluster}
    breaks: there is no hash slot left for another primary
    confidence: high
    source: *spec
  - id: cluster_nodes
    value: 1000
    unit: nodes
    scope: cluster
    kind: recommended
    measure: members
    condition: {mode: cluster}
    breaks: gossip traffic grows with the node count, and failures take longer to detect
    note: the source says on the order of 1,000
    confidence: high
    source: *spec
  - id: primaries_minimum
    value: 3
    unit: shards
    scope: cluster
    kind: recommended
    direction: min
    condition: {mode: cluster}
    breaks: with fewer primaries, there is no majority to agree on a failover
    note: six nodes if each primary has a replica
    confidence: high
    source: *scaling
  - id: sentinels_minimum
    value: 3
    unit: instances
    scope: deployment
    kind: recommended
    direction: min
    condition: {mode: sentinel}
    breaks: with fewer sentinels, there is no majority to agree on a failover
    note: on machines that fail independently
    confidence: high
    source: *sentinel
  - id: failure_detection
    value: 15
    unit: s
    scope: cluster
    kind: recommended
    direction: min
    key: cluster-node-timeout
    key_unit: ms
    per_key: 1
    measure: failover_time
    condition: {mode: cluster}
    breaks: replacing a failed primary takes at least this long
    note: the default, for detection only. Leader election and clients add more time
    confidence: high
    source: *conf
  - id: failure_detection
    value: 30
    unit: s
    scope: deployment
    kind: recommended
    direction: min
    key: down-after-milliseconds
    key_unit: ms
    per_key: 1
    measure: failover_time
    condition: {mode: sentinel}
    breaks: replacing a failed primary takes at least this long
    note: from the configuration file bundled with Redis. Leader election and clients add more time
    confidence: high
    source: *sentinel_conf
  - id: databases_in_cluster
    value: 1
    unit: databases
    scope: cluster
    kind: hard
    condition: {mode: cluster}
    breaks: SELECT fails
    confidence: high
    source: *select
  - id: databases
    value: 16
    unit: databases
    scope: server
    kind: default
    key: databases
    breaks: SELECT fails
    error: ERR DB index is out of range
    confidence: high
    source: *conf
  - id: subscriber_buffer
    value: 32
    unit: MiB
    scope: client
    kind: default
    key: client-output-buffer-limit pubsub
    breaks: slow subscribers are disconnected and lose messages
    note: or 8 MB for 60 seconds
    confidence: high
    source: *clients
  - id: replica_buffer
    value: 256
    unit: MiB
    scope: replica
    kind: default
    key: client-output-buffer-limit replica
    breaks: the replica is disconnected and starts a full resync, which may keep failing the same way
    note: or 64 MB for 60 seconds
    confidence: high
    source: *clients
  - id: query_buffer
    value: 1
    unit: GiB
    scope: client
    kind: default
    key: client-query-buffer-limit
    breaks: the connection is closed
    confidence: high
    source: *conf
  - id: replication_backlog
    value: 1
    unit: MiB
    scope: server
    kind: default
    key: repl-backlog-size
    breaks: a replica that falls further behind needs a full resync
    note: covers only seconds at typical write rates
    confidence: high
    source: *conf
  - id: listen_backlog
    value: 511
    unit: connections
    scope: server
    kind: default
    key: tcp-backlog
    breaks: connections time out when many clients reconnect at once
    note: capped by net.core.somaxconn
    confidence: high
    source: *conf
  - id: pipeline
    value: 10000
    unit: operations
    scope: connection
    kind: recommended
    breaks: replies are kept in memory until the pipeline ends
    confidence: high
    source: *pipelining
  - id: script_time
    value: 5
    unit: s
    scope: server
    kind: default
    key: busy-reply-threshold
    also: [lua-time-limit]
    key_unit: ms
    breaks: all other clients get errors until the script ends or is killed
    error: BUSY Redis is busy running a script
    confidence: high
    source: *conf
  - id: big_key
    value: 50
    unit: MB
    scope: value
    kind: recommended
    measure: item_size
    breaks: commands on that key block all other clients, and its shard holds more data than the others
    note: the total for all elements in a key. For a single string, the same page gives 10 kB
    confidence: medium
    source: {title: "Open Telekom Cloud, Distributed Cache Service: What are big keys and hot keys?", url: "https://docs.otc.t-systems.com/distributed-cache-service/umn/faqs/big_hot_key_analysis_and_expired_key_scan/what_are_big_keys_and_hot_keys.html", year: 2025}
  - id: key_request_rate
    value: 180000
    unit: requests/s
    scope: key
    kind: recommended
    measure: hottest_key_rate
    breaks: a single thread serves the hot key regardless of the shard count, so every client of that shard has to wait
    note: from the official benchmark of one server without pipelining. Set `capacity` to override it
    confidence: medium
    source: *benchmark
  - id: request_rate
    value: 1811594
    unit: requests/s
    scope: server
    kind: tested
    measure: request_rate_per_node
    breaks: the single command thread is saturated, so all clients have to wait
    note: for GET in the official benchmark, with 16 commands per pipeline. About 180,000/s without pipelining
    confidence: medium
    source: *benchmark

defaults:
  - {key: maxclients, of: cache, field: connections.max, value: 10000, unit: connections, source: *clients}
  - {key: maxmemory, of: cache, value: 0, note: "no limit, unless a provider sets one", source: *conf}
  - {key: maxmemory-policy, of: cache, value: noeviction, note: writes fail when memory is full, source: *conf}
  - {key: appendonly, of: cache, value: false, note: snapshots only, source: *conf}
  - {key: appendfsync, of: cache, value: everysec, note: if appendonly is enabled, source: *conf}
  - {key: min-replicas-to-write, of: cache, value: 0, note: a primary that lost its replicas still accepts writes, source: *conf}
  - {key: replica-serve-stale-data, of: cache, value: true, source: *conf}
  - {key: timeout, of: cache, value: 0, unit: s, note: "with 0, idle clients stay connected", source: *conf}

variables: [REDIS_]
settings:
  - {key: maxmemory, means: memory-ceiling}
  - {key: appendonly, names: [aof_enabled]}
  - {key: cluster-replicas, names: [ReplicaCount, NumReplicas, ReplicasPerNodeGroup, ReplicasPerMaster, ReplicasPerPrimary], means: replicas}
  - {key: maxclients, means: connections}

guarantees:
  - gives: DurableWrite
    to: writes
    condition: {mode: cluster}
    otherwise: a failover can promote a replica that is missing acknowledged writes
    source: {title: "Redis documentation: Replication", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/", year: 2026}
  - gives: LinearizableWrite
    to: writes
    condition: {mode: cluster}
    otherwise: a failover can promote a replica that is missing acknowledged writes
    source: {title: "Redis documentation: Replication", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/", year: 2026}
  - gives: DurableWrite
    to: writes
    condition: {mode: sentinel}
    otherwise: a failover can promote a replica that is missing acknowledged writes
    source: {title: "Redis documentation: Replication", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/", year: 2026}
  - gives: LinearizableWrite
    to: writes
    condition: {mode: sentinel}
    otherwise: a failover can promote a replica that is missing acknowledged writes
    source: {title: "Redis documentation: Replication", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/", year: 2026}
  - gives: DurableWrite
    to: writes
    key: appendonly
    default: "no"
    kept_by: ["yes"]
    otherwise: a restart loses all writes since the last snapshot
    source: {title: "Redis documentation: Persistence", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/", year: 2026}
  - gives: DurableWrite
    to: writes
    key: appendfsync
    default: "everysec"
    kept_by: ["always"]
    otherwise: a crash loses about the last second of writes
    source: {title: "Redis documentation: Persistence", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/", year: 2026}
  - gives: ReadYourWrites
    to: replica-reads
    otherwise: a read right after a write can return stale data
    source: {title: "Redis documentation: Cluster specification", url: "https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/", year: 2026}
  - gives: ReadYourWrites
    to: reads
    key: READONLY
    default: "false"
    kept_by: ["false"]
    otherwise: a read right after a write can return stale data
    source: {title: "Redis documentation: Cluster specification", url: "https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/", year: 2026}
  - gives: DurableWrite
    to: failovers
    otherwise: a failover can promote a replica that is missing acknowledged writes, even with `WAIT`
    source: {title: "Redis documentation: Replication", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/", year: 2026}

signals:
  - {shows: memory in use, query: 'max(redis_memory_used_bytes{$exporter})', above: 0.9, of: memory.size, unit: B, normal_in: [cache], needs: nodes, source: &exporter {title: "redis_exporter", author: oliver006, url: "https://github.com/oliver006/redis_exporter", year: 2025}}
  - {shows: hit ratio, query: 'sum(rate(redis_keyspace_hits_total{$exporter}[5m])) / (sum(rate(redis_keyspace_hits_total{$exporter}[5m])) + sum(rate(redis_keyspace_misses_total{$exporter}[5m])))', below: 0.9, of: hit_ratio, unit: fraction, needs: nodes, source: *exporter}
  - {shows: entries that are evicted because memory is full, query: 'sum(rate(redis_evicted_keys_total{$exporter}[5m]))', above: 0, unit: /s, normal_in: [cache], needs: nodes, source: *exporter}
actions:
  - when: it is slow
    needs: nodes
    do: find the commands that are blocking it
    command: redis-cli -h $host SLOWLOG GET 20
    target: the slow node (each node has its own log). Add --tls and credentials if required
    cost: none
    undo: not needed
    not_for: [azure-cache, azure-managed-redis]
    source: &slow {title: "Redis documentation: Diagnosing latency issues", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/optimization/latency/", year: 2025}
commands:
  - step: role
    command: redis-cli -h $host CLUSTER NODES
    target: any reachable node. Each shard must have a master that isn't marked as failed
    condition: {mode: cluster}
    source: &commands {title: "Redis 7.0, as its server answers", year: 2026}
  - step: role
    command: redis-cli -h $host ROLE
    target: the address that clients write to. It must return "master"
    not_for: [serverless, azure-cache, azure-managed-redis]
    source: *commands
  - step: position
    command: redis-cli -h STANDBY INFO replication
    target: each replica of the lost primary. The most up-to-date one has the highest slave_repl_offset
    not_for: [sentinel]
    source: *commands
  - step: failover
    command: redis-cli -h STANDBY CLUSTER FAILOVER FORCE
    afterwards: keep each node's cluster-config-file, which records the new roles. With it, the old primary rejoins as a replica
    target: the lost primary's most up-to-date replica. A majority of the other primaries must be up
    condition: {mode: cluster}
    not_for: [elsewhere]
    source: *commands
  - step: failover
    command: redis-cli -h SENTINEL_HOST -p 26379 SENTINEL FAILOVER MASTER_NAME
    afterwards: Sentinel repoints the other nodes, and saves the new roles in the configuration files. Update any startup arguments or deployed files that name the old primary, or a restart restores the old roles
    target: one sentinel, which chooses the replica
    condition: {mode: sentinel}
    not_for: [elsewhere]
    source: *commands
  - step: failover
    command: redis-cli -h STANDBY REPLICAOF NO ONE && redis-cli -h STANDBY CONFIG REWRITE
    afterwards: remove replicaof from its startup arguments and any deployed configuration, or a restart makes it a replica again and discards the new writes. CONFIG REWRITE only updates a writable configuration file. Repoint clients and the other replicas, including their configuration. Keep the old primary stopped until its replicaof names the new one
    target: the most up-to-date replica
    condition: {mode: standalone}
    versions: ">=5"
    source: *commands
avoid:
  - do: run KEYS or FLUSHALL
    because: they block all other commands until they finish
    source: *slow

charts:
  - names: [redis]
    publisher: bitnami
    since: 14
    image: bitnami/redis
    port: 6379
    defaults: {architecture: replication, sentinel.enabled: false, replica.replicaCount: 3}
    layouts:
      - {when: {architecture: standalone}, fixed: 1, section: master, services: ["{name}-master", "{name}-headless"]}
      - {when: {sentinel.enabled: true}, counts: [replica.replicaCount], needs: {replica.replicaCount: 3}, new_volumes: true, section: replica, services: ["{name}", "{name}-headless"]}
      - {fixed: 1, counts: [replica.replicaCount], section: master, services: ["{name}-master", "{name}-replicas", "{name}-headless"]}
    source: {title: "Bitnami's chart redis", url: "https://github.com/bitnami/charts/tree/5165628ae06697f8f68a670bef7739d93c4b7f44/bitnami/redis", year: 2026}
  - names: [redis-cluster]
    publisher: bitnami
    image: bitnami/redis-cluster
    port: 6379
    defaults: {cluster.nodes: 6, cluster.replicas: 1}
    layouts:
      - {counts: [cluster.nodes], needs: {cluster.nodes: 6, cluster.replicas: 1}, section: redis, services: ["{name}", "{name}-headless"]}
    source: {title: "Bitnami's chart redis-cluster", url: "https://github.com/bitnami/charts/tree/5165628ae06697f8f68a670bef7739d93c4b7f44/bitnami/redis-cluster", year: 2026}
