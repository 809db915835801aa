slug: dynamodb
name: Amazon DynamoDB
kinds: [datastore, broker]
machines: none
dead_letters: {to: sqs}
aliases: [aws-dynamodb, amazon-dynamodb, dynamo]
modes: {provisioned: ">=0", on-demand: ">=0"}
images: [dynamodb-local]
resources: [aws_dynamodb_table, "AWS::DynamoDB::Table", "AWS::DynamoDB::GlobalTable"]

x-sources:
  constraints: &constraints {title: "Amazon DynamoDB developer guide: Constraints", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/Constraints.html", year: 2026}
  keys: &keys {title: "Amazon DynamoDB developer guide: Designing partition keys", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/bp-partition-key-design.html", year: 2026}
  quotas: &quotas {title: "Amazon DynamoDB developer guide: Quotas", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/ServiceQuotas.html", year: 2026}
  lsi: &lsi {title: "Amazon DynamoDB developer guide: Local secondary indexes", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/LSI.html", year: 2023}
  batch-get: &batch_get {title: "Amazon DynamoDB API reference: BatchGetItem", url: "https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_BatchGetItem.html", year: 2026}
  batch-write: &batch_write {title: "Amazon DynamoDB API reference: BatchWriteItem", url: "https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_BatchWriteItem.html", year: 2026}
  query: &query {title: "Amazon DynamoDB API reference: Query", url: "https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_Query.html", year: 2026}
  on-demand: &on_demand {title: "Amazon DynamoDB developer guide: On-demand capacity mode", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/on-demand-capacity-mode.html", year: 2026}
  burst: &burst {title: "Amazon DynamoDB developer guide: Burst and adaptive capacity", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/burst-adaptive-capacity.html", year: 2026}
  streams: &streams {title: "Amazon DynamoDB developer guide: Streams", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/Streams.html", year: 2026}
  ttl: &ttl {title: "Amazon DynamoDB developer guide: Time to live", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/TTL.html", year: 2026}
  resilience: &resilience {title: "Amazon DynamoDB developer guide: Resilience and disaster recovery", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/disaster-recovery-resiliency.html", year: 2026}
  global-tables: &global_tables {title: "Amazon DynamoDB developer guide: Global tables, core concepts", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/globaltables-CoreConcepts.html", year: 2026}
  pricing: &pricing {title: "Amazon DynamoDB pricing", url: "https://aws.amazon.com/dynamodb/pricing/", year: 2025}
  redelivery: &redelivery {title: "AWS Lambda developer guide: Using AWS Lambda with Amazon DynamoDB", url: "https://docs.aws.amazon.com/lambda/latest/dg/with-ddb.html", year: 2026}

behaviours:
  - {does: limits-whole-partitions, source: *keys}
  - {does: has-a-change-log, source: {title: "Amazon DynamoDB developer guide: Change data capture", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/streamsmain.html", year: 2026}}
  - {does: keeps-its-partition-key, source: {title: "AWS CloudFormation template reference: AWS::DynamoDB::GlobalTable KeySchema", url: "https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-properties-dynamodb-globaltable-keyschema.html", year: 2026}}
  - {does: commits-across-tables, source: {title: "Amazon DynamoDB developer guide: Transactions", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/transaction-apis.html", year: 2026}}
  - {does: spreads-over-zones, source: {title: "Amazon DynamoDB developer guide: Resilience", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/disaster-recovery-resiliency.html", year: 2026}}
  - {does: lets-last-write-win, source: {title: "Amazon DynamoDB developer guide: How global tables work", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/V2globaltables_HowItWorks.html", year: 2025}}
  - {does: limits-reads-and-writes-apart, source: {title: "Amazon DynamoDB developer guide: Provisioned capacity mode", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/provisioned-capacity-mode.html", year: 2026}}
  - {does: delivers-again, source: *redelivery}
  - {does: has-no-exactly-once, source: *redelivery}
  - {does: keeps-abandoned-locks, source: {title: "Amazon DynamoDB API reference", url: "https://github.com/boto/botocore/blob/0e6e2404b85d/botocore/data/dynamodb/2012-08-10/service-2.json", year: 2026}}
  - {does: has-no-two-phase-commit, source: {title: "Amazon DynamoDB API reference", url: "https://github.com/boto/botocore/blob/0e6e2404b85d/botocore/data/dynamodb/2012-08-10/service-2.json", year: 2026}}
  - {does: writes-in-every-region, source: {title: "Amazon DynamoDB developer guide: Global tables", url: "https://github.com/awsdocs/amazon-dynamodb-developer-guide/blob/d214ca201115/doc_source/GlobalTables.md", year: 2023}}

limits:
  - id: item_size
    value: 400
    unit: KiB
    scope: item
    kind: hard
    measure: item_size
    breaks: the write is rejected
    error: "ValidationException: Item size has exceeded the maximum allowed size"
    note: >-
      includes all attribute names and values (the source uses KB for 1,024 bytes). Keep larger items in object storage
    confidence: high
    source: *constraints
  - id: partition_write_rate
    value: 1000
    unit: units/s
    scope: partition
    kind: hard
    measure: hottest_key_write_units
    breaks: writes to the hot key are throttled even though the table has spare capacity
    error: ProvisionedThroughputExceededException
    note: >-
      in write units, for both capacity modes. A unit covers a write of up to 1 KB, and larger items and transactions
      use several. Shard a hot key by adding suffixes
    confidence: high
    source: *keys
  - id: partition_read_rate
    value: 3000
    unit: units/s
    scope: partition
    kind: hard
    measure: hottest_key_read_units
    breaks: reads of the hot key are throttled even though the table has spare capacity
    error: ProvisionedThroughputExceededException
    note: in read units. A unit covers one strongly consistent read of up to 4 KB, or two eventually consistent reads
    confidence: high
    source: *keys
  - id: partition_eventual_read_rate
    value: 6000
    unit: reads/s
    scope: partition
    kind: hard
    measure: hottest_key_read_rate
    breaks: even small, eventually consistent reads of the hot key are throttled
    error: ProvisionedThroughputExceededException
    note: >-
      3,000 read units x 2 eventually consistent reads of up to 4 KB, or half as many strongly consistent reads. Put a
      cache in front
    confidence: high
    source: *keys
  - id: table_write_capacity
    value: 40000
    unit: writes/s
    scope: table
    kind: quota
    measure: write_rate
    breaks: no more capacity can be provisioned, and excess on-demand traffic is throttled
    error: LimitExceededException
    note: in write units of up to 1 KB, for both capacity modes. Also applies to each index
    confidence: high
    source: *quotas
  - id: table_read_capacity
    value: 40000
    unit: units/s
    scope: table
    kind: quota
    breaks: no more capacity can be provisioned, and excess on-demand traffic is throttled
    error: LimitExceededException
    note: "read units: 40,000 strongly consistent reads of up to 4 KB, or 80,000 eventually consistent ones"
    confidence: high
    source: *quotas
  - id: table_eventual_read_rate
    value: 80000
    unit: reads/s
    scope: table
    kind: quota
    measure: read_rate
    breaks: even small, eventually consistent reads are throttled
    error: LimitExceededException
    note: what table_read_capacity allows if all reads are eventually consistent and at most 4 KB
    confidence: high
    source: *quotas
  - id: table_write_units
    value: 40000
    unit: units/s
    scope: table
    kind: default
    key: MaxWriteRequestUnits
    also: [MaxWriteCapacityUnits, WriteCapacityUnits]
    if_set: true
    per_key: 1
    zero: unlimited
    measure: write_units
    breaks: excess writes are throttled
    note: the on-demand or autoscaling maximum, or otherwise the provisioned capacity
    raising:
      above: 40000
      requires: "Request a higher table throughput quota first"
    confidence: high
    source: *quotas
  - id: table_read_units
    value: 40000
    unit: units/s
    scope: table
    kind: default
    key: MaxReadRequestUnits
    also: [MaxReadCapacityUnits, ReadCapacityUnits]
    if_set: true
    per_key: 1
    zero: unlimited
    measure: read_units
    breaks: excess reads are throttled
    note: the on-demand or autoscaling maximum, or otherwise the provisioned capacity
    raising:
      above: 40000
      requires: "Request a higher table throughput quota first"
    confidence: high
    source: *quotas
  - id: index_write_units
    value: 40000
    unit: units/s
    scope: global secondary index
    kind: default
    key: IndexWriteCapacityUnits
    if_set: true
    per_key: 1
    zero: unlimited
    measure: index_write_units
    breaks: the index throttles writes to the whole table
    note: for the index with the fewest units
    raising:
      above: 40000
      requires: "Request a higher table throughput quota first"
    confidence: high
    source: *quotas
  - id: account_write_capacity
    value: 80000
    unit: writes/s
    scope: account and region
    kind: quota
    condition: {mode: provisioned}
    breaks: tables can't be created or scaled, and autoscaling stalls
    error: LimitExceededException
    confidence: high
    source: *quotas
  - id: global_secondary_indexes
    value: 20
    unit: indexes
    scope: table
    kind: quota
    measure: global_indexes
    breaks: the table or index cannot be created
    error: LimitExceededException
    confidence: high
    source: *constraints
  - id: local_secondary_indexes
    value: 5
    unit: indexes
    scope: table
    kind: hard
    breaks: the table can't be created, and local indexes can't be added later
    error: ValidationException
    confidence: high
    source: *constraints
  - id: item_collection_size
    value: 10
    unit: GB
    scope: partition key value
    kind: hard
    measure: item_collection_size
    breaks: writes that grow the item collection are rejected
    error: ItemCollectionSizeLimitExceededException
    note: only tables with a local secondary index
    confidence: high
    source: *lsi
  - id: tables
    value: 2500
    unit: tables
    scope: account and region
    kind: quota
    measure: account_components
    breaks: no more tables can be created, which limits table-per-tenant designs
    error: LimitExceededException
    note: can be raised to 10,000
    confidence: high
    source: *quotas
  - id: transaction_items
    value: 100
    unit: items
    scope: transaction
    kind: hard
    breaks: the transaction is rejected, and splitting it loses atomicity
    error: ValidationException
    confidence: high
    source: *constraints
  - id: transaction_size
    value: 4
    unit: MiB
    scope: transaction
    kind: hard
    breaks: the transaction is rejected
    error: ValidationException
    confidence: high
    source: *constraints
  - id: request_size
    value: 16
    unit: MiB
    scope: request
    kind: hard
    measure: request_size
    breaks: the batch is rejected
    error: ValidationException
    confidence: high
    source: *batch_write
  - id: batch_write_items
    value: 25
    unit: items
    scope: batch
    kind: hard
    breaks: the batch is rejected. Even in an accepted batch, throttled items are returned and must be retried
    error: "ValidationException: Too many items requested for the BatchWriteItem call"
    confidence: high
    source: *batch_write
  - id: batch_get_items
    value: 100
    unit: items
    scope: batch
    kind: hard
    breaks: the batch is rejected. If a result exceeds 16 MB, some keys are returned unprocessed
    error: "ValidationException: Too many items requested for the BatchGetItem call"
    confidence: high
    source: *batch_get
  - id: response_size
    value: 16
    unit: MiB
    scope: request
    kind: hard
    measure: response_size
    breaks: the result is truncated and the remaining keys are returned unprocessed
    note: for BatchGetItem, the largest read. A query returns 1 MB per page
    confidence: high
    source: *batch_get
  - id: page_size
    value: 1
    unit: MiB
    scope: query
    kind: hard
    breaks: the result is truncated before filters apply, so code that doesn't paginate silently misses rows
    confidence: high
    source: *query
  - id: new_table_write_rate
    value: 4000
    unit: writes/s
    scope: table
    kind: default
    condition: {mode: on-demand}
    breaks: higher traffic at launch is throttled while the table splits its partitions
    error: ThrottlingException
    note: >-
      for a new on-demand table, which also starts with 12,000 read units. Pre-warm the table
    confidence: high
    source: *on_demand
  - id: on_demand_growth
    value: 30
    unit: min
    scope: table
    kind: default
    condition: {mode: on-demand}
    breaks: traffic that more than doubles its previous peak within this window can be throttled
    confidence: high
    source: *on_demand
  - id: burst_capacity
    value: 300
    unit: s
    scope: table
    kind: default
    breaks: bursts are throttled once they exhaust the unused capacity from this window
    note: not guaranteed, because DynamoDB also uses this capacity itself
    confidence: high
    source: *burst
  - id: stream_retention
    value: 24
    unit: h
    scope: stream
    kind: hard
    measure: topic_retention
    breaks: a reader that stalls for longer misses changes
    error: TrimmedDataAccessException
    confidence: high
    source: *streams
  - id: stream_readers
    value: 2
    unit: consumers
    scope: stream shard
    kind: recommended
    measure: consumer_groups
    breaks: additional readers are throttled
    note: one for global tables
    confidence: high
    source: *constraints
  - id: expiry_delay
    value: 2
    unit: d
    scope: item
    kind: recommended
    breaks: expired items are still returned and billed until they are deleted
    note: >-
      the source says a few days (48 hours in older versions). Filter reads on the TTL attribute
    confidence: medium
    source: *ttl
  - id: sla
    value: 99.99
    unit: "%"
    scope: region and month
    kind: sla
    breaks: the provider only pays service credits
    confidence: high
    source: *resilience
  - id: sla_global_tables
    value: 99.999
    unit: "%"
    scope: global table and month
    kind: sla
    condition: {tier: global}
    breaks: the provider only pays service credits
    confidence: high
    source: *global_tables
  - id: storage_price
    value: 0.25
    unit: USD/GB
    scope: month, US East
    kind: price
    breaks: the bill grows with data size, including indexes and replicas
    note: standard table class, after the first 25 GB
    confidence: medium
    source: *pricing

guarantees:
  - gives: ReadYourWrites
    to: reads
    key: ConsistentRead
    default: "false"
    kept_by: ["true"]
    otherwise: a read right after a write can return stale data
    source: {title: "Amazon DynamoDB developer guide: Read consistency", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/HowItWorks.ReadConsistency.html", year: 2023}
  - gives: LinearizableWrite
    to: writes
    key: ConsistentRead
    default: "false"
    kept_by: ["true"]
    otherwise: a read right after a write can return stale data
    source: {title: "Amazon DynamoDB developer guide: Read consistency", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/HowItWorks.ReadConsistency.html", year: 2023}
  - gives: MonotonicReads
    to: reads
    key: ConsistentRead
    default: "false"
    kept_by: ["true"]
    otherwise: a second read can return older data than the first
    source: {title: "Amazon DynamoDB developer guide: Read consistency", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/HowItWorks.ReadConsistency.html", year: 2023}
  - gives: LinearizableWrite
    to: writes
    key: MultiRegionConsistency
    default: "one region"
    kept_by: ["STRONG", "one region"]
    exception: true
    otherwise: one of two conflicting writes in different regions is silently lost
    source: {title: "Amazon DynamoDB developer guide: How global tables work", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/V2globaltables_HowItWorks.html", year: 2025}
  - gives: LinearizableWrite
    to: writes
    where: [regions, leaders]
    key: MultiRegionConsistency
    default: "EVENTUAL"
    kept_by: ["STRONG"]
    exception: true
    otherwise: one of two conflicting writes in different regions is silently lost
    source: {title: "Amazon DynamoDB developer guide: How global tables work", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/V2globaltables_HowItWorks.html", year: 2025}
  - gives: ExactlyOnceEffect
    to: writes
    where: [regions, leaders]
    key: MultiRegionConsistency
    default: "EVENTUAL"
    kept_by: ["STRONG"]
    exception: true
    otherwise: each region checks a conditional write against its own replica, so both attempts succeed
    source: {title: "Amazon DynamoDB developer guide: How global tables work", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/V2globaltables_HowItWorks.html", year: 2025}
  - gives: ReadYourWrites
    to: reads
    where: [regions, leaders]
    key: MultiRegionConsistency
    default: "EVENTUAL"
    kept_by: ["STRONG"]
    exception: true
    otherwise: a consistent read only sees writes from its own region
    source: {title: "Amazon DynamoDB developer guide: How global tables work", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/V2globaltables_HowItWorks.html", year: 2025}
  - gives: SerializableTransaction
    to: writes
    where: [regions, leaders]
    otherwise: "a transaction is isolated only in the region that runs it"
    remedy: "Run all transactions and their reads in one region."
    source: {title: "Amazon DynamoDB developer guide: How global tables work", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/V2globaltables_HowItWorks.html", year: 2025}
  - gives: SerializableTransaction
    to: writes
    key: api
    default: "unknown"
    kept_by: ["TransactWriteItems", "TransactGetItems"]
    otherwise: only transactions are isolated, so a query, scan or batch can see a partial transaction
    source: {title: "Amazon DynamoDB developer guide: Transactions", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/transaction-apis.html", year: 2023}
  - gives: ReadYourWrites
    to: reads
    when: ["IndexName=*"]
    otherwise: a global secondary index lags behind its table
    remedy: >-
      Read from the base table with `ConsistentRead: true`. If the index is a local one, don't declare `IndexName`.
    source: {title: "Amazon DynamoDB developer guide: Read consistency", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/HowItWorks.ReadConsistency.html", year: 2023}
  - gives: MonotonicReads
    to: reads
    when: ["IndexName=*"]
    otherwise: a global secondary index lags behind its table
    remedy: >-
      Read from the base table with `ConsistentRead: true`. If the index is a local one, don't declare `IndexName`.
    source: {title: "Amazon DynamoDB developer guide: Read consistency", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/HowItWorks.ReadConsistency.html", year: 2023}
  - gives: DurableWrite
    to: writes
    given: true
    otherwise: "a write is stored durably before it is acknowledged"
    source: {title: "Amazon DynamoDB developer guide: Read consistency", url: "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/HowItWorks.ReadConsistency.html", year: 2023}

settings:
  - {key: ReadCapacityUnits, names: [read_capacity]}
  - {key: WriteCapacityUnits, names: [write_capacity]}
  - {key: MaxReadCapacityUnits, names: [max_read_capacity]}
  - {key: MaxWriteCapacityUnits, names: [max_write_capacity]}
  - {key: IndexReadCapacityUnits}
  - {key: ProjectionType}
  - {key: MultiRegionConsistency, names: [consistency_mode]}
  - {key: PointInTimeRecoveryEnabled, names: [point_in_time_recovery], means: point-in-time-recovery}
  - {key: DeletionProtectionEnabled, means: deletion-protection}


signals:  # CloudWatch reports these only while there are some
  - {shows: throttled requests, query: 'sum(aws_dynamodb_throttled_requests_sum{table_name=~".*$resource.*"} offset 10m) or 0 * sum(aws_dynamodb_consumed_read_capacity_units_sum{table_name=~".*$resource.*"} offset 10m)', above: 0, source: &exporter {title: "CloudWatch exporter: examples", url: "https://github.com/prometheus/cloudwatch_exporter/tree/master/examples", year: 2025}}
  - {shows: errors of the service, query: 'sum(aws_dynamodb_system_errors_sum{table_name=~".*$resource.*"} offset 10m) or 0 * sum(aws_dynamodb_consumed_read_capacity_units_sum{table_name=~".*$resource.*"} offset 10m)', above: 0, source: *exporter}

commands:
  - step: restore
    command: aws dynamodb restore-table-to-point-in-time --region REGION --source-table-name $name --target-table-name $name-restored --restore-date-time TIME
    target: a new table. Set TIME to a time before the corruption
    source: &cli {title: "AWS CLI 1.46: the help of each command", year: 2026}

not_restored:
  - {what: auto scaling, source: *cli}
  - {what: streams, source: *cli}
  - {what: TTL, source: *cli}
  - {what: point-in-time recovery, source: *cli}
  - {what: replicas in other regions, source: *cli}
  - {what: IAM policies, source: *cli}
  - {what: alarms, source: *cli}
  - {what: tags, source: *cli}
  - {what: deletion protection, source: {title: "Amazon DynamoDB developer guide: Backup and restore", year: 2026}}
