slug: mongodb
name: MongoDB
kinds: [datastore]
machines: own
aliases: [mongo, mongod]
modes: {standalone: ">=1.0", replica-set: ">=1.6", sharded: ">=1.6"}
images: [mongodb, mongo, mongodb-community-server, bitnami/mongodb, percona-server-mongodb]
schemes: [mongodb, mongodb+srv]
ports: [27017]

x-sources:
  limits: &limits {title: "MongoDB manual: Limits and thresholds", url: "https://github.com/mongodb/docs/blob/06104d59d67ead660d2362c0351cf4a517e86d63/content/manual/manual/source/reference/limits.txt", year: 2026}
  limits-4: &limits_4 {title: "MongoDB 4.4 manual: Limits and thresholds", url: "https://github.com/mongodb/docs/blob/00221c1602ad3066f6dc95f4dcb0d1f4667b6358/source/reference/limits.txt", year: 2020}
  message: &message {title: "PYTHON-5059: Update default maxMessageSizeBytes and maxWriteBatchSize", author: MongoDB, url: "https://jira.mongodb.org/browse/PYTHON-5059", year: 2025}
  connections: &connections {title: "DOCS-5196: Default value of maxIncomingConnections", author: MongoDB, url: "https://jira.mongodb.org/browse/DOCS-5196", year: 2015}
  ranges: &ranges {title: "MongoDB manual: Modify range size in a sharded cluster", url: "https://mongodb.com/docs/manual/tutorial/modify-chunk-size-in-sharded-cluster/", year: 2024}

behaviours:
  - {does: serialises-writes-to-a-record, source: {title: "MongoDB manual: WiredTiger storage engine", url: "https://www.mongodb.com/docs/manual/core/wiredtiger/#document-level-concurrency", year: 2026}}
  - {does: has-a-change-log, source: {title: "Debezium documentation: Source connectors", url: "https://github.com/debezium/debezium/blob/00b80a74a0bc8e9f6d28f0244b4e1f3308ecc719/documentation/modules/ROOT/pages/connectors/index.adoc", year: 2026}}
  - {does: can-hash-keys, source: {title: "MongoDB manual: Hashed sharding", url: "https://www.mongodb.com/docs/manual/core/hashed-sharding/", year: 2026}}
  - {does: splits-by-range, source: {title: "MongoDB manual: Choose a shard key", url: "https://www.mongodb.com/docs/manual/core/sharding-choose-a-shard-key/", year: 2026}}
  - {does: elects-by-majority, source: {title: "MongoDB manual: Replica set has no primary", url: "https://www.mongodb.com/docs/manual/troubleshooting/replica-set-no-primary/", year: 2026}}
  - {does: has-one-leader, source: {title: "MongoDB manual: Replica set has no primary", url: "https://www.mongodb.com/docs/manual/troubleshooting/replica-set-no-primary/", year: 2026}}
  - {does: has-no-failover, condition: {mode: standalone}, source: {title: "MongoDB manual: Replication", url: "https://www.mongodb.com/docs/manual/replication/", year: 2026}}
  - {does: keeps-abandoned-locks, source: {title: "MongoDB specifications: Transactions", url: "https://github.com/mongodb/specifications/blob/92b3c0b9287b/source/transactions/transactions.md", year: 2026}}
  - {does: has-no-two-phase-commit, source: {title: "MongoDB specifications: Transactions", url: "https://github.com/mongodb/specifications/blob/92b3c0b9287b/source/transactions/transactions.md", year: 2026}}
  - {does: upgrades-in-steps, source: {title: "MongoDB manual: Upgrade a replica set to 6.0", url: "https://mongodb.com/docs/v6.0/release-notes/6.0-upgrade-replica-set", year: 2022}}
  - {does: connects-to-every-shard, source: {title: "MongoDB specifications: Connection monitoring and pooling", url: "https://github.com/mongodb/specifications/blob/92b3c0b9287b/source/connection-monitoring-and-pooling/connection-monitoring-and-pooling.md", year: 2026}}

limits:
  - id: document_size
    value: 16
    unit: MiB
    scope: document
    kind: hard
    measure: item_size
    breaks: the document cannot be stored
    error: BSONObjectTooLarge
    note: the source uses megabytes for 2^20 bytes. For larger objects, use GridFS or object storage
    confidence: high
    source: *limits
  - id: message_size
    value: 48000000
    unit: bytes
    scope: message
    kind: hard
    measure: request_size
    breaks: the request is rejected, though drivers split batches to avoid this
    confidence: high
    source: *message
  - id: nesting
    value: 100
    unit: levels
    scope: document
    kind: hard
    breaks: the document cannot be stored
    confidence: high
    source: *limits
  - id: indexes_per_collection
    value: 64
    unit: indexes
    scope: collection
    kind: hard
    measure: indexes
    breaks: the index cannot be created
    error: add index fails, too many indexes
    note: every write has to maintain all indexes
    confidence: high
    source: *limits
  - id: fields_per_index
    value: 32
    unit: fields
    scope: index
    kind: hard
    breaks: the index cannot be created
    confidence: high
    source: *limits
  - id: replica_set_members
    value: 50
    unit: members
    scope: replica set
    kind: hard
    breaks: the reconfiguration is rejected
    confidence: high
    source: *limits
  - id: voting_members
    value: 7
    unit: members
    scope: replica set
    kind: hard
    breaks: the reconfiguration is rejected, because additional members must be non-voting
    note: per shard in a sharded cluster
    confidence: high
    source: *limits
  - id: database_name_length
    value: 63
    unit: bytes
    scope: database
    kind: hard
    breaks: the database cannot be created
    confidence: high
    source: *limits
  - id: oplog_size
    value: 50
    unit: GB
    scope: member
    kind: default
    key: replication.oplogSizeMB
    key_unit: MB
    breaks: a member that is offline for longer than the oplog window needs a full resync
    note: the maximum if no size is set
    confidence: high
    source: *limits
  - id: sort_memory
    value: 100
    unit: MB
    scope: operation
    kind: default
    key: internalQueryMaxBlockingSortMemoryUsageBytes
    breaks: the query fails unless it is allowed to spill to disk
    error: Sort exceeded memory limit of 104857600 bytes
    note: sorts without an index; 32 MB before 4.4
    confidence: high
    source: *limits_4
  - id: transaction_time
    value: 60
    unit: s
    scope: transaction
    kind: default
    key: transactionLifetimeLimitSeconds
    key_unit: s
    measure: transaction_time
    breaks: the transaction is aborted
    error: TransactionExceededLifetimeLimitSeconds
    confidence: high
    source: *limits
  - id: writes_per_batch
    value: 100000
    unit: operations
    scope: request
    kind: hard
    breaks: drivers split the batch
    confidence: high
    source: *limits
  - id: session_idle
    value: 30
    unit: min
    scope: session
    kind: hard
    breaks: the session's cursors and operations are killed
    error: CursorNotFound
    note: also affects cursors with no timeout, if processing a batch takes longer than this
    confidence: high
    source: *limits
  - id: range_size
    value: 128
    unit: MB
    scope: range
    kind: default
    key: chunksize
    key_unit: MB
    measure: shard_key_size
    note: 64 MB before version 6.0
    breaks: a larger range with a single shard key value can't be moved, so shards stay unbalanced
    confidence: high
    source: *ranges
  - id: capped_documents
    value: 2147483647
    unit: documents
    scope: capped collection
    kind: hard
    breaks: a larger maximum is rejected
    confidence: high
    source: *limits
  - id: connections
    value: 1000000
    unit: connections
    scope: server
    kind: default
    key: net.maxIncomingConnections
    measure: connections
    breaks: additional connections are refused, though file descriptors and per-thread memory run out much earlier
    confidence: medium
    source: *connections

defaults:
  - {key: transactionLifetimeLimitSeconds, of: store, value: 60, unit: s, source: *limits}
  - {key: net.maxIncomingConnections, of: store, field: connections.max, value: 1000000, unit: connections, source: *connections}

guarantees:
  - gives: DurableWrite
    to: writes
    key: writeConcernMajorityJournalDefault
    default: "true"
    kept_by: ["true"]
    exception: true
    otherwise: a majority acknowledges a write while it is only in memory, so a restart can roll it back
    source: {title: "MongoDB manual: Write concern", url: "https://www.mongodb.com/docs/manual/reference/write-concern/", year: 2026}
  - gives: CausalOrder
    to: reads
    when: ["readConcern=linearizable"]
    given: true
    otherwise: the primary confirms with a majority before it responds
    source: {title: "MongoDB manual: Causal consistency and read and write concerns", url: "https://www.mongodb.com/docs/manual/core/causal-consistency-read-write-concerns/", year: 2026}
  - gives: MonotonicReads
    to: reads
    when: ["causalConsistency=true", "readConcern=majority"]
    given: true
    otherwise: a causal session only reads majority-committed data
    source: {title: "MongoDB manual: Causal consistency and read and write concerns", url: "https://www.mongodb.com/docs/manual/core/causal-consistency-read-write-concerns/", year: 2026}
  - gives: MonotonicReads
    to: replica-reads
    when: ["causalConsistency=true", "readConcern=majority"]
    given: true
    otherwise: a causal session only reads majority-committed data
    source: {title: "MongoDB manual: Causal consistency and read and write concerns", url: "https://www.mongodb.com/docs/manual/core/causal-consistency-read-write-concerns/", year: 2026}
  - gives: ReadYourWrites
    to: reads
    when: ["causalConsistency=true", "readConcern=majority"]
    key: w
    default: "majority"
    kept_by: ["majority"]
    given: true
    otherwise: a read right after a write can return stale data
    source: {title: "MongoDB manual: Causal consistency and read and write concerns", url: "https://www.mongodb.com/docs/manual/core/causal-consistency-read-write-concerns/", year: 2026}
  - gives: ReadYourWrites
    to: replica-reads
    when: ["causalConsistency=true", "readConcern=majority"]
    key: w
    default: "majority"
    kept_by: ["majority"]
    given: true
    otherwise: a read right after a write can return stale data
    source: {title: "MongoDB manual: Causal consistency and read and write concerns", url: "https://www.mongodb.com/docs/manual/core/causal-consistency-read-write-concerns/", year: 2026}
  - gives: CausalOrder
    to: reads
    when: ["causalConsistency=true", "readConcern=majority"]
    key: w
    default: "majority"
    kept_by: ["majority"]
    given: true
    otherwise: a read right after a write can return stale data
    source: {title: "MongoDB manual: Causal consistency and read and write concerns", url: "https://www.mongodb.com/docs/manual/core/causal-consistency-read-write-concerns/", year: 2026}
  - gives: CausalOrder
    to: replica-reads
    when: ["causalConsistency=true", "readConcern=majority"]
    key: w
    default: "majority"
    kept_by: ["majority"]
    given: true
    otherwise: a read right after a write can return stale data
    source: {title: "MongoDB manual: Causal consistency and read and write concerns", url: "https://www.mongodb.com/docs/manual/core/causal-consistency-read-write-concerns/", year: 2026}
  - gives: DurableWrite
    to: writes
    key: w
    default: "majority"
    kept_by: ["majority", "2", "3"]
    otherwise: a failover rolls back acknowledged writes
    source: {title: "MongoDB manual: Write concern", url: "https://www.mongodb.com/docs/manual/reference/write-concern/", year: 2024}
  - gives: DurableWrite
    to: writes
    key: w
    default: "1"
    kept_by: ["majority", "2", "3"]
    condition: {versions: "<5.0"}
    otherwise: a failover rolls back acknowledged writes
    source: {title: "MongoDB manual: Write concern", url: "https://www.mongodb.com/docs/manual/reference/write-concern/", year: 2024}
  - gives: LinearizableWrite
    to: writes
    key: readConcern
    default: "local"
    kept_by: ["linearizable"]
    otherwise: a read can return data that is later rolled back
    source: {title: "MongoDB manual: Read isolation, consistency and recency", url: "https://www.mongodb.com/docs/manual/core/read-isolation-consistency-recency/", year: 2024}
  - gives: ReadYourWrites
    to: replica-reads
    otherwise: a read right after a write can return stale data
    source: {title: "MongoDB manual: Write concern", url: "https://www.mongodb.com/docs/manual/reference/write-concern/", year: 2024}
  - gives: SerializableTransaction
    to: writes
    otherwise: the strongest level is snapshot isolation, so two concurrent transactions can miss each other's changes
    source: {title: "Jepsen: MongoDB 4.2.6", url: "https://jepsen.io/analyses/mongodb-4.2.6", year: 2020}
  - gives: ReadYourWrites
    to: reads
    key: readPreference
    default: "primary"
    kept_by: ["primary"]
    otherwise: a read right after a write can return stale data
    source: {title: "MongoDB manual: Read isolation, consistency and recency", url: "https://www.mongodb.com/docs/manual/core/read-isolation-consistency-recency/", year: 2024}
  - gives: MonotonicReads
    to: reads
    key: readPreference
    default: "primary"
    kept_by: ["primary"]
    otherwise: a second read can return older data than the first
    source: {title: "MongoDB manual: Read isolation, consistency and recency", url: "https://www.mongodb.com/docs/manual/core/read-isolation-consistency-recency/", year: 2024}
  - gives: LinearizableWrite
    to: writes
    key: w
    default: "majority"
    kept_by: ["majority", "2", "3"]
    otherwise: "a failover rolls back acknowledged writes"
    source: {title: "MongoDB manual: Write concern", url: "https://www.mongodb.com/docs/manual/reference/write-concern/", year: 2024}
  - gives: CausalOrder
    to: reads
    key: causalConsistency
    default: "false"
    kept_by: ["true"]
    otherwise: a reader can see a write before an earlier one that it depends on
    source: {title: "MongoDB manual: Causal consistency and read and write concerns", url: "https://www.mongodb.com/docs/manual/core/causal-consistency-read-write-concerns/", year: 2026}
  - gives: CausalOrder
    to: reads
    key: readConcern
    default: "local"
    kept_by: ["majority"]
    otherwise: a reader can see a write before an earlier one that it depends on
    source: {title: "MongoDB manual: Causal consistency and read and write concerns", url: "https://www.mongodb.com/docs/manual/core/causal-consistency-read-write-concerns/", year: 2026}
  - gives: CausalOrder
    to: reads
    key: w
    default: "majority"
    kept_by: ["majority"]
    otherwise: a reader can see a write before an earlier one that it depends on
    source: {title: "MongoDB manual: Causal consistency and read and write concerns", url: "https://www.mongodb.com/docs/manual/core/causal-consistency-read-write-concerns/", year: 2026}
  - gives: DurableWrite
    to: writes
    where: [arbiters]
    key: w
    default: "1"
    kept_by: ["majority", "2", "3"]
    exception: true
    otherwise: writes wait only for the primary if there is a voting arbiter, so a failover rolls them back
    source: {title: "MongoDB manual: Default read concerns and write concerns", url: "https://www.mongodb.com/docs/manual/reference/mongodb-defaults/", year: 2026}
  - gives: LinearizableWrite
    to: writes
    where: [arbiters]
    key: w
    default: "1"
    kept_by: ["majority", "2", "3"]
    exception: true
    otherwise: writes wait only for the primary if there is a voting arbiter, so a failover rolls them back
    source: {title: "MongoDB manual: Default read concerns and write concerns", url: "https://www.mongodb.com/docs/manual/reference/mongodb-defaults/", year: 2026}

settings:
  - {key: wiredTigerCacheSizeGB, unit: GiB, means: memory-ceiling}
  - {key: electionTimeoutMillis, names: [settings.electionTimeoutMillis], unit: ms, field: consensus.election_timeout}
  - {key: readConcern, names: [readConcernLevel, readConcern.level]}
  - {key: w, names: [writeConcern, writeConcern.w], means: of-writers}
  - {key: secondaryDelaySecs, unit: s, means: earlier-state}
  - {key: net.maxIncomingConnections, names: [maxIncomingConnections], means: connections}
  - {key: retryWrites, means: retries-writes-once}


signals:
  - {shows: health of the worst member, query: 'min(mongodb_rs_members_health{$exporter})', below: 1, needs: nodes, source: &exporter {title: "Awesome Prometheus alerts", url: "https://github.com/samber/awesome-prometheus-alerts", year: 2025}}
  - {shows: free connections, query: 'min(mongodb_ss_connections{$exporter, conn_type="available"})', below: 100, source: *exporter}

charts:
  - names: [mongodb]
    publisher: bitnami
    image: bitnami/mongodb
    port: 27017
    defaults: {architecture: standalone, replicaCount: 2, arbiter.enabled: true}
    layouts:
      # An arbiter holds no data, so a Fix asks for three members that do.
      - {when: {architecture: replicaset, arbiter.enabled: true}, fixed: 1, counts: [replicaCount], needs: {replicaCount: 3, arbiter.enabled: false}, new_volumes: true, services: ["{name}-headless"]}
      - {when: {architecture: replicaset}, counts: [replicaCount], new_volumes: true, services: ["{name}-headless"]}
      - {fixed: 1, services: ["{name}"]}
    source: {title: "Bitnami's chart mongodb", url: "https://github.com/bitnami/charts/tree/5165628ae06697f8f68a670bef7739d93c4b7f44/bitnami/mongodb", year: 2026}
