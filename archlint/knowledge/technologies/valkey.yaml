slug: valkey
name: Valkey
kinds: [cache, datastore, broker]
machines: own
dead_letters: {to: topic}
aliases: [valkey-server]
modes: {standalone: ">=7.2", sentinel: ">=7.2", cluster: ">=7.2"}
images: [valkey, valkey/valkey, bitnami/valkey]
resources: [google_memorystore_instance]

x-sources:
  conf: &conf {title: "Valkey source: valkey.conf", url: "https://github.com/valkey-io/valkey/blob/55bbbe09a3b37a98c907dbfbc225768ff253e84f/valkey.conf", year: 2024}
  billion: &billion {title: "Scaling a Valkey cluster to 1 billion requests per second", author: Valkey, url: "https://valkey.io/blog/1-billion-rps/", year: 2025}
  million: &million {title: "Unlock 1 million RPS: experience triple the speed with Valkey", author: Valkey, url: "https://valkey.io/blog/unlock-one-million-rps/", year: 2024}
  faq: &faq {title: "Redis documentation: Frequently asked questions", url: "https://redis.io/docs/latest/develop/get-started/faq/", year: 2026}
  scaling: &scaling {title: "Redis documentation: Scale with Redis Cluster", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/scaling/", year: 2026}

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
    raising:
      requires: "Make sure that the open file limit (`ulimit -n`) is at least 32 higher"
    confidence: high
    source: *conf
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
    source: *conf
  - id: keys_per_server_tested
    value: 250000000
    unit: keys
    scope: server
    kind: tested
    measure: keys_per_node
    breaks: snapshots, restarts and full resyncs take longer as the key count grows
    note: taken from Redis, which Valkey was forked from
    confidence: medium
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
    source: *billion
  - id: cluster_nodes
    value: 2000
    unit: nodes
    scope: cluster
    kind: tested
    measure: members
    condition: {mode: cluster, versions: ">=9.0"}
    breaks: the effect on gossip traffic and failure detection time is unknown
    note: "1,000 primaries with a replica each"
    confidence: high
    source: *billion
  - id: cluster_nodes
    value: 1000
    unit: nodes
    scope: cluster
    kind: recommended
    measure: members
    condition: {mode: cluster, versions: "<9.0"}
    breaks: gossip traffic grows with the node count, and failures take longer to detect
    note: taken from Redis, which Valkey was forked from
    confidence: medium
    source: *scaling
  - id: primaries_minimum
    value: 3
    unit: shards
    scope: cluster
    kind: recommended
    direction: min
    condition: {mode: cluster}
    breaks: with fewer primaries, there is no majority to agree on a failover
    confidence: high
    source: *scaling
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
    note: from the bundled configuration file
    confidence: medium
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
    value: 360000
    unit: requests/s
    scope: key
    kind: recommended
    measure: hottest_key_rate
    breaks: a single thread serves the hot key regardless of the shard count, so every client of that shard has to wait
    note: from the official benchmark of one server on version 7.2. Set `capacity` to override it
    confidence: medium
    source: *million
  - id: request_rate
    value: 1190000
    unit: requests/s
    scope: server
    kind: tested
    measure: request_rate_per_node
    condition: {versions: ">=8.0"}
    breaks: the single command thread is saturated, so all clients have to wait
    note: with I/O threads; 360,000/s on 7.2
    confidence: high
    source: *million
  - id: subscriber_buffer
    value: 32
    unit: MiB
    scope: client
    kind: default
    key: client-output-buffer-limit pubsub
    breaks: slow subscribers are disconnected and lose messages
    note: or 8 MB for 60 seconds
    confidence: high
    source: *conf
  - id: replica_buffer
    value: 256
    unit: MiB
    scope: replica
    kind: default
    key: client-output-buffer-limit replica
    breaks: the replica is disconnected and starts a full resync
    note: or 64 MB for 60 seconds
    confidence: high
    source: *conf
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
    value: 10
    unit: MiB
    scope: server
    kind: default
    key: repl-backlog-size
    breaks: a replica that falls further behind needs a full resync
    note: "1 MiB in Redis"
    confidence: high
    source: *conf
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
  - id: listen_backlog
    value: 511
    unit: connections
    scope: server
    kind: default
    key: tcp-backlog
    breaks: connections time out when many clients reconnect at once
    confidence: high
    source: *conf
  - id: script_time
    value: 5
    unit: s
    scope: server
    kind: default
    key: busy-reply-threshold
    also: [lua-time-limit]
    key_unit: ms
    breaks: all other clients get errors until the script ends or is killed
    confidence: high
    source: *conf

defaults:
  - {key: maxclients, of: cache, field: connections.max, value: 10000, unit: connections, source: *conf}
  - {key: maxmemory, of: cache, value: 0, note: "no limit, unless a provider sets one", source: *conf}
  - {key: maxmemory-policy, of: cache, value: noeviction, note: writes fail when memory is full, source: *conf}
  - {key: appendfsync, of: cache, value: everysec, note: if appendonly is enabled, source: *conf}

variables: [VALKEY_, REDIS_]

signals:
  - {shows: memory in use, query: 'max(redis_memory_used_bytes{$exporter})', above: 0.9, of: memory.size, unit: B, normal_in: [cache], needs: nodes, source: &exporter {title: "redis_exporter", author: oliver006, url: "https://github.com/oliver006/redis_exporter", year: 2025}}
  - {shows: hit ratio, query: 'sum(rate(redis_keyspace_hits_total{$exporter}[5m])) / (sum(rate(redis_keyspace_hits_total{$exporter}[5m])) + sum(rate(redis_keyspace_misses_total{$exporter}[5m])))', below: 0.9, of: hit_ratio, unit: fraction, needs: nodes, source: *exporter}
  - {shows: entries that are evicted because memory is full, query: 'sum(rate(redis_evicted_keys_total{$exporter}[5m]))', above: 0, unit: /s, normal_in: [cache], needs: nodes, source: *exporter}
actions:
  - when: it is slow
    needs: nodes
    do: find the commands that are blocking it
    command: valkey-cli -h $host SLOWLOG GET 20
    target: the slow node (each node has its own log)
    cost: none
    undo: not needed
    not_for: [serverless]
    source: &slow {title: "Redis documentation: Diagnosing latency issues", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/optimization/latency/", year: 2025}
commands:
  - step: role
    command: valkey-cli -h $host CLUSTER NODES
    target: any reachable node. Each shard must have a master that isn't marked as failed
    condition: {mode: cluster}
    source: &commands {title: "Valkey 9.1, as its server answers", year: 2026}
  - step: role
    command: valkey-cli -h $host ROLE
    target: the address that clients write to. It must return "master"
    not_for: [serverless]
    source: *commands
  - step: position
    command: valkey-cli -h STANDBY INFO replication
    target: each replica of the lost primary. The most up-to-date one has the highest slave_repl_offset
    not_for: [sentinel]
    source: *commands
  - step: failover
    command: valkey-cli -h STANDBY CLUSTER FAILOVER FORCE
    afterwards: keep each node's cluster-config-file, which records the new roles. With it, the old primary rejoins as a replica
    target: the lost primary's most up-to-date replica. A majority of the other primaries must be up
    condition: {mode: cluster}
    not_for: [elsewhere]
    source: *commands
  - step: failover
    command: valkey-cli -h SENTINEL_HOST -p 26379 SENTINEL FAILOVER MASTER_NAME
    afterwards: Sentinel repoints the other nodes, and saves the new roles in the configuration files. Update any startup arguments or deployed files that name the old primary, or a restart restores the old roles
    target: one sentinel, which chooses the replica
    condition: {mode: sentinel}
    not_for: [elsewhere]
    source: *commands
  - step: failover
    command: valkey-cli -h STANDBY REPLICAOF NO ONE && valkey-cli -h STANDBY CONFIG REWRITE
    afterwards: remove replicaof from its startup arguments and any deployed configuration, or a restart makes it a replica again and discards the new writes. CONFIG REWRITE only updates a writable configuration file. Repoint clients and the other replicas, including their configuration. Keep the old primary stopped until its replicaof names the new one
    target: the most up-to-date replica
    condition: {mode: standalone}
    source: *commands
avoid:
  - do: run KEYS or FLUSHALL
    because: they block all other commands until they finish
    source: *slow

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
    source: {title: "Valkey documentation: Persistence", url: "https://valkey.io/topics/persistence", year: 2026}
  - gives: DurableWrite
    to: writes
    key: appendfsync
    default: "everysec"
    kept_by: ["always"]
    otherwise: "a crash loses about the last second of writes"
    source: {title: "Valkey documentation: Persistence", url: "https://valkey.io/topics/persistence", year: 2026}
  - gives: DurableWrite
    to: failovers
    otherwise: a failover can promote a replica that is missing acknowledged writes, even with `WAIT`
    source: {title: "Redis documentation: Replication", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/", year: 2026}
  - gives: ReadYourWrites
    to: replica-reads
    otherwise: a read right after a write can return stale data
    source: {title: "Redis documentation: Replication", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/", year: 2026}
  - gives: ReadYourWrites
    to: reads
    key: READONLY
    default: "false"
    kept_by: ["false"]
    otherwise: a read right after a write can return stale data
    source: {title: "Redis documentation: Replication", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/", year: 2026}

settings:
  - {key: maxmemory, means: memory-ceiling}
  - {key: appendonly, names: [aof_enabled]}
  - {key: maxclients, means: connections}

behaviours:
  - {does: pins-queues, note: a list or stream is one key, source: {title: "Valkey documentation: Cluster specification", url: "https://github.com/valkey-io/valkey-doc/blob/00ac66e1f6ae/topics/cluster-spec.md", year: 2026}}
  - {does: commits-with-multi, source: {title: "Valkey documentation: MULTI", url: "https://github.com/valkey-io/valkey-doc/blob/32c6930bc64a58314414a8459ec6759fbe73a62c/commands/multi.md", year: 2026}}
  - {does: fails-over, condition: {mode: sentinel}, source: {title: "Valkey documentation: High availability with Valkey Sentinel", url: "https://valkey.io/topics/sentinel/", year: 2026}}
  - {does: has-no-failover, condition: {mode: standalone}, source: {title: "Valkey documentation: High availability with Valkey Sentinel", url: "https://valkey.io/topics/sentinel/", year: 2026}}
  - {does: needs-three-nodes, condition: {mode: sentinel}, source: {title: "Valkey documentation: High availability with Valkey Sentinel", url: "https://valkey.io/topics/sentinel/", year: 2026}}
  - {does: has-one-leader, source: {title: "Redis documentation: Replication", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/", year: 2026}}
  - {does: replicates-asynchronously, source: {title: "Redis documentation: Replication", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/", year: 2026}}
  - {does: needs-three-nodes, condition: {mode: cluster}, source: {title: "Valkey documentation: Cluster tutorial", url: "https://valkey.io/topics/cluster-tutorial/", year: 2026}}
  - {does: must-fit-in-memory, source: {title: "Valkey documentation: FAQ", url: "https://github.com/valkey-io/valkey-doc/blob/fe8f96a2985e/topics/faq.md", year: 2026}}
  - {does: restores-from-snapshots, source: {title: "Valkey documentation: Persistence", url: "https://github.com/valkey-io/valkey-doc/blob/fe8f96a2985e/topics/persistence.md", year: 2026}}
  - {does: connects-to-every-shard, source: {title: "Valkey documentation: Cluster specification", url: "https://github.com/valkey-io/valkey-doc/blob/fe8f96a2985e/topics/cluster-spec.md", year: 2026}}

charts:
  - names: [valkey]
    publisher: bitnami
    image: bitnami/valkey
    port: 6379
    defaults: {architecture: replication, sentinel.enabled: false, replica.replicaCount: 3}
    layouts:
      - {when: {architecture: standalone}, fixed: 1, section: primary, services: ["{name}-primary", "{name}-headless"]}
      - {when: {sentinel.enabled: true}, counts: [replica.replicaCount], needs: {replica.replicaCount: 3}, new_volumes: true, section: replica, services: ["{name}", "{name}-headless"]}
      - {fixed: 1, counts: [replica.replicaCount], section: primary, services: ["{name}-primary", "{name}-replicas", "{name}-headless"]}
    source: {title: "Bitnami's chart valkey", url: "https://github.com/bitnami/charts/tree/5165628ae06697f8f68a670bef7739d93c4b7f44/bitnami/valkey", year: 2026}
