slug: azure-table-storage
name: Azure Table Storage
kinds: [datastore]
machines: none
aliases: [table-storage, azure-tables, azure-table, azure-storage-table]

x-sources:
  targets: &targets {title: "Azure Storage documentation: Scalability and performance targets for Table storage", url: "https://learn.microsoft.com/azure/storage/tables/scalability-targets", year: 2026}

behaviours:
  - {does: commits-by-partition, source: {title: "Azure Storage documentation: Design scalable and performant tables", url: "https://learn.microsoft.com/azure/storage/tables/table-storage-design", year: 2020}}
  - {does: limits-whole-partitions, source: *targets}

limits:
  - id: partition_rate
    value: 2000
    unit: requests/s
    scope: partition
    kind: hard
    measure: hottest_key_rate
    breaks: requests for that partition key are throttled
    error: 503 Server Busy
    note: a scalability target, for 1 KiB entities
    confidence: medium
    source: *targets
  - id: account_rate
    value: 20000
    unit: requests/s
    scope: storage account
    kind: quota
    measure: request_rate
    breaks: excess requests are throttled
    error: 503 Server Busy
    note: with entities of 1 KiB
    confidence: medium
    source: *targets
  - id: entity_size
    value: 1
    unit: MiB
    scope: entity
    kind: hard
    measure: item_size
    breaks: the write is rejected
    confidence: high
    source: *targets
  - id: table_size
    value: 500
    unit: TiB
    scope: table
    kind: hard
    measure: total_size
    breaks: further writes are rejected
    confidence: high
    source: *targets
