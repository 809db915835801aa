slug: elasticache
name: Amazon ElastiCache
kinds: [cache, datastore]
machines: rented
aliases: [aws-elasticache, amazon-elasticache]
modes: {cluster: ">=0", replication: ">=0", memcached: ">=0", serverless: ">=0"}
variant_of: redis
variants:
  - {names: [elasticache-serverless], mode: serverless}
  - {names: [elasticache-redis], runs: redis}
  - {names: [elasticache-valkey], runs: valkey}
  - {names: [elasticache-memcached], mode: memcached, runs: memcached}
resources: [aws_elasticache_replication_group, aws_elasticache_cluster, aws_elasticache_serverless_cache, "AWS::ElastiCache::ReplicationGroup", "AWS::ElastiCache::CacheCluster", "AWS::ElastiCache::ServerlessCache"]

x-sources:
  slafaq: &slafaq {title: "Amazon ElastiCache FAQs", url: "https://aws.amazon.com/elasticache/faqs/", year: 2024}
  slapost: &slapost {title: "Introducing 99.99% Availability with Amazon ElastiCache for Redis and Amazon MemoryDB for Redis (copy of an AWS blog post)", url: "https://dataintegration.info/introducing-99-99-availability-with-amazon-elasticache-for-redis-and-amazon-memorydb-for-redis", year: 2023}
  configuration: &configuration {title: "Amazon ElastiCache user guide: Valkey and Redis OSS configuration and limits", url: "https://docs.aws.amazon.com/AmazonElastiCache/latest/dg/RedisConfiguration.html", year: 2026}
  groups: &groups {title: "Amazon ElastiCache user guide: Replication groups", url: "https://docs.aws.amazon.com/AmazonElastiCache/latest/dg/Replication.Redis.Groups.html", year: 2026}
  shards: &shards {title: "Amazon ElastiCache user guide: Working with shards", url: "https://docs.aws.amazon.com/AmazonElastiCache/latest/dg/Shards.html", year: 2026}
  clusters: &clusters {title: "Amazon ElastiCache user guide: Managing clusters", url: "https://docs.aws.amazon.com/AmazonElastiCache/latest/dg/Clusters.html", year: 2026}
  scaling: &scaling {title: "Amazon ElastiCache user guide: Scaling", url: "https://docs.aws.amazon.com/AmazonElastiCache/latest/dg/Scaling.html", year: 2026}
  slalist: &slalist {title: "cloud-sla: a list of published cloud SLAs", url: "https://github.com/mikaelvesavuori/cloud-sla", year: 2023}
  transfer: &transfer {title: "AWS data transfer pricing guide (wring.co)", url: "https://wring.co/blog/aws-data-transfer-pricing-guide", year: 2026}

behaviours:
  - {does: promotes-a-replica, source: {title: "Amazon ElastiCache user guide: Minimizing downtime with Multi-AZ", url: "https://docs.aws.amazon.com/AmazonElastiCache/latest/dg/AutoFailover.html", year: 2026}}
  - {does: keeps-in-memory, source: {title: "Amazon ElastiCache user guide: Append only files", url: "https://docs.aws.amazon.com/AmazonElastiCache/latest/red-ug/RedisAOF.html", year: 2023}}

limits:
  - id: maxclients
    value: 65000
    unit: connections
    scope: node
    kind: hard
    measure: connections
    breaks: new connections are refused
    error: ERR max number of clients reached
    confidence: high
    source: *configuration
  - id: nodes
    value: 90
    unit: nodes
    scope: cluster
    kind: quota
    measure: members
    condition: {mode: cluster}
    breaks: no more nodes or shards can be added
    error: NodeQuotaForClusterExceeded
    note: up to 500 on request with Valkey 7.2 and Redis OSS 5.0.6 to 7.1
    confidence: high
    source: *shards
  - id: nodes
    value: 60
    unit: nodes
    scope: cluster
    kind: quota
    measure: members
    condition: {mode: memcached}
    breaks: no more nodes can be added
    error: NodeQuotaForClusterExceeded
    confidence: high
    source: *clusters
  - id: nodes
    value: 6
    unit: nodes
    scope: replication group
    kind: hard
    measure: members
    condition: {mode: replication}
    breaks: no more nodes can be added
    error: NodeQuotaForClusterExceeded
    note: "one shard: a primary and five replicas"
    confidence: high
    source: *shards
  - id: shards
    value: 500
    unit: shards
    scope: cluster
    kind: hard
    measure: shards
    condition: {mode: cluster}
    breaks: no more shards can be added
    note: with no replicas and the node quota raised to 500
    confidence: high
    source: *shards
  - id: replicas_per_shard
    value: 5
    unit: replicas
    scope: shard
    kind: hard
    key: ReplicasPerNodeGroup
    measure: replicas_per_shard
    condition: {mode: cluster}
    breaks: no more replicas can be added
    note: to scale reads further, add shards
    error: InvalidParameterValue
    confidence: high
    source: *groups
  - id: serverless_storage
    value: 5000
    unit: GiB
    scope: cache
    kind: quota
    measure: total_size
    condition: {mode: serverless}
    breaks: writes fail or entries are evicted
    confidence: high
    source: *configuration
  - id: serverless_slot_storage
    value: 32
    unit: GiB
    scope: hash slot
    kind: hard
    condition: {mode: serverless}
    not_compared: a manifest has no field for the data size per hash tag
    breaks: writes to keys with that hash tag fail
    error: OOM command not allowed
    confidence: high
    source: *configuration
  - id: key_request_rate
    value: 180000
    unit: requests/s
    scope: key
    kind: recommended
    measure: hottest_key_rate
    breaks: a single thread serves the hot key regardless of the shard count, so every client of that shard has to wait
    note: from the Redis benchmark of one server without pipelining. Set `capacity` to override it
    confidence: medium
    source: {title: "Redis documentation: Redis benchmark", url: "https://redis.io/docs/latest/operate/oss_and_stack/management/optimization/benchmarks/", year: 2026}
  - id: serverless_slot_rate
    value: 30000
    unit: units/s
    scope: hash slot
    kind: hard
    measure: hottest_key_write_rate
    condition: {mode: serverless}
    breaks: the hot key is throttled
    note: in processing units. A simple command on 1 KB uses one
    confidence: high
    source: *configuration
  - id: serverless_slot_read_rate
    value: 90000
    unit: reads/s
    scope: hash slot
    kind: hard
    measure: hottest_key_rate
    condition: {mode: serverless}
    breaks: the hot key is throttled however its reads are spread across replicas
    note: in processing units, when reading from replicas; otherwise 30,000
    confidence: high
    source: *configuration
  - id: serverless_rate
    value: 15000000
    unit: units/s
    scope: cache
    kind: quota
    measure: request_rate
    condition: {mode: serverless}
    breaks: requests are throttled
    note: processing units
    confidence: high
    source: *configuration
  - id: serverless_growth
    value: 3
    unit: min
    scope: cache
    kind: default
    condition: {mode: serverless}
    breaks: traffic that more than doubles within this window is throttled until capacity catches up
    note: >-
      two to three minutes with Valkey 8, ten to twelve with older engines; set a minimum before a launch
    confidence: high
    source: *scaling
  - id: command_arguments
    value: 3999
    unit: arguments
    scope: command
    kind: hard
    condition: {mode: serverless}
    breaks: long multi-key commands are rejected
    confidence: high
    source: *configuration
  - id: output_buffer_pubsub
    value: 32
    unit: MiB
    scope: subscriber
    kind: default
    key: client-output-buffer-limit
    breaks: slow subscribers are disconnected and miss messages
    note: or 8 MiB for a minute
    confidence: high
    source: *configuration
  - id: sla_multi_az
    value: 99.99
    unit: "%"
    scope: cluster with automatic failover to another zone, and month
    kind: sla
    condition: {tier: multi-az}
    deployment: multi-az
    breaks: the provider only pays service credits
    note: Redis OSS also needs Multi-AZ enabled, and an engine created or updated since January 2023
    confidence: medium
    source: *slapost
  - id: sla_previous_generation
    value: 99.9
    unit: "%"
    scope: cluster with automatic failover to another zone, and month
    kind: sla
    condition: {versions: "<6.2"}
    deployment: multi-az
    breaks: the provider only pays service credits
    confidence: medium
    source: *slapost
  - id: sla_cross_az
    value: 99.9
    unit: "%"
    scope: cluster in several zones and month
    kind: sla
    condition: {mode: memcached}
    deployment: multi-az
    breaks: the provider only pays service credits
    confidence: medium
    source: *slalist
  - id: sla_single_az
    value: 99.5
    unit: "%"
    scope: cluster in one zone or without a standby, and month
    kind: sla
    deployment: single-az
    breaks: the provider only pays service credits
    confidence: medium
    source: *slapost
  - id: sla_serverless
    value: 99.99
    unit: "%"
    scope: cache and month
    kind: sla
    condition: {mode: serverless}
    breaks: the provider only pays service credits
    confidence: high
    source: *slafaq
  - id: serverless_price
    value: 893.52
    unit: USD/month
    scope: 100,000 units/s kept ready
    kind: price
    condition: {mode: serverless}
    breaks: a minimum set for a launch is billed until someone lowers it
    note: 1.224 USD per hour in the documentation's example
    confidence: high
    source: *scaling
  - id: cross_zone_price
    value: 0.01
    unit: USD/GB
    scope: each direction, between zones
    kind: price
    breaks: reads from another zone are billed per byte
    confidence: medium
    source: *transfer

defaults:
  - {key: maxmemory-policy, of: cache, value: volatile-lru, source: {title: "Amazon ElastiCache user guide: Redis-specific parameters", url: "https://docs.aws.amazon.com/AmazonElastiCache/latest/red-ug/ParameterGroups.Redis.html", year: 2023}}

settings:
  - {key: NumCacheClusters, names: [NumCacheNodes], field: nodes}
  - {key: NumNodeGroups, field: shards}
  - {key: AutomaticFailoverEnabled, when: "false", field: failover.automatic, value: false}
  # Valkey 9.0 and later: https://docs.aws.amazon.com/AmazonElastiCache/latest/dg/Durability.Options.html
  - {key: Durability, when: sync, field: replication.mode, value: sync}
  - {key: SnapshotRetentionLimit, unit: d, means: backup-retention}
  - {key: ReplicasPerNodeGroup, means: replicas}

commands:
  - step: failover
    command: aws elasticache modify-replication-group --region REGION --replication-group-id $object --primary-cluster-id REPLICA --apply-immediately
    target: the most up-to-date replica. Multi-AZ and automatic failover must be disabled
    condition: {mode: replication}
    not_for: [elsewhere]
    source: &cli {title: "AWS CLI 1.46: the help of each command", year: 2026}
  - step: failover
    command: aws elasticache failover-global-replication-group --region REGION --global-replication-group-id GLOBAL_DATASTORE --primary-region REGION --primary-replication-group-id SECONDARY
    target: the global datastore's secondary cluster, in REGION. It keeps its own address, so repoint clients to it
    condition: {mode: replication}
    source: *cli
  - step: test-failover
    command: aws elasticache test-failover --region REGION --replication-group-id $object --node-group-id SHARD
    target: one shard, such as 0001, which must have a replica and automatic failover. AWS allows testing 15 shards per 24 hours
    not_for: [elsewhere, serverless, memcached]
    source: *cli

not_restored:
  - {what: parameter group, not_for: [serverless, memcached], source: &restoring {title: "Amazon ElastiCache API reference: CreateReplicationGroup", year: 2026}}
  - {what: security groups, not_for: [serverless, memcached], source: *restoring}
  - {what: replicas with automatic failover, not_for: [serverless, memcached], source: *restoring}
  - {what: automatic backups, not_for: [serverless, memcached], source: *restoring}

switches:
  - {of: failover, keys: [AutomaticFailoverEnabled, AutomaticFailover], disabled_by: ["false"], enabled_by: "true",
     source: {title: "Amazon ElastiCache user guide: Minimizing downtime with Multi-AZ", url: "https://docs.aws.amazon.com/AmazonElastiCache/latest/dg/AutoFailover.html", year: 2026}}
