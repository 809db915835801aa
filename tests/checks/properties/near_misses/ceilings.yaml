# tests/checks/properties/test_near_misses.py describes the rows.

# Which key is hot

- name: all writes of a date are stated to have it
  check: LAW080
  manifest: |  # a shard takes 1,000 writes a second
    datastores:
      orders:
        shards: 8
        load: {reads: 0/s, writes: 4000/s}
        capacity: {reads: 8000/s, writes: 8000/s}
        partition_key: {name: order_date, grows: each-period, hottest: FACT}
  verdicts:
    - [100%, error, 4k/s, NOT can't apply]
    - [2%, warning, 4k/s, can't apply to writes]

- name: a key in order that begins with the time fills the last range
  check: LAW080
  manifest: |
    datastores:
      orders:
        shards: 8
        load: {reads: 0/s, writes: 4000/s}
        capacity: {reads: 8000/s, writes: 8000/s}
        partition_key: {name: timestamp + seller, grows: each-write, FACT}
  verdicts:
    - ["hashed: false", error, 4k/s]
    - ["hashed: true, hottest: 1%", nothing]

- name: a bucket before a time spreads its writes, and one after it is the time
  check: LAW080
  manifest: |
    datastores:
      orders:
        shards: 8
        load: {reads: 0/s, writes: 4000/s}
        capacity: {reads: 8000/s, writes: 8000/s}
        partition_key: {name: FACT, grows: each-period}
  verdicts:
    - [bucket + day, warning, "all writes have the same 'bucket'. If not, set `split`"]
    - [day + bucket, error, NOT all writes have the same]

- name: a share of a key that grows needs the name of the key
  check: LAW080
  manifest: |
    datastores:
      orders:
        shards: 8
        load: {reads: 0/s, writes: 4000/s}
        capacity: {reads: 8000/s, writes: 8000/s}
        partition_key: {grows: each-period, hottest: 1%, FACT}
  verdicts:
    - ["", asks, partition_key.name]
    - ["name: seller + day", nothing]

- name: the stated share still counts for the reads of a key that grows
  check: LAW080
  manifest: |  # 40% of 4,000 reads are too many for a shard; all 500 writes fit
    datastores:
      orders:
        shards: 8
        load: {reads: FACT, writes: 500/s}
        capacity: {reads: 8000/s, writes: 8000/s}
        partition_key: {name: order_date, grows: each-period, hottest: 40%}
  verdicts:
    - [4000/s, error, 1.6k reads/s]
    - [1000/s, nothing]

- name: the key of an index is hot
  check: LAW080
  manifest: |
    datastores:
      orders:
        shards: 8
        load: {reads: 0/s, writes: 4000/s}
        capacity: {reads: 8000/s, writes: 8000/s}
        partition_key: {name: order, hottest: 1%}
        indexes: {keys: [{name: seller, hottest: FACT}]}
  verdicts:
    - [40%, error, 1.6k writes/s, This key belongs to a secondary index]
    - [1%, nothing]

- name: only writes that follow a message have the hot key of its topic
  check: LAW080
  manifest: |  # 40% of 4,000 writes, against 1,000 of a shard
    flows: {edit: {entry: books, peak: 10/s}, sell: {entry: log/sales, peak: 4000/s}}
    services: {books: {consumes: [log/sales], calls: [{to: orders, access: write, FACT}]}}
    brokers: {log: {topics: {sales: {partition_key: {name: seller, hottest: 40%}}}}}
    datastores:
      orders:
        shards: 8
        load: {reads: 0/s, writes: 4000/s}
        capacity: {reads: 8000/s, writes: 8000/s}
        partition_key: {name: seller, hottest: 2%}
  verdicts:
    - ["in: [sell]", warning, The writes come from 'log/sales', 1.6k writes/s]
    - ["in: [edit]", nothing]
    - ["every: 1s", nothing]

- name: a topic passes on only a share that is known
  check: LAW080
  manifest: |
    services: {books: {consumes: [log/sales], calls: [{to: orders, access: write}]}}
    brokers: {log: {topics: {sales: {load: 4000/s, partition_key: {name: seller, FACT}}}}}
    datastores:
      orders: {shards: 8, capacity: {reads: 8000/s, writes: 8000/s}, partition_key: {name: seller, hottest: 2%}}
  verdicts:
    - ["hottest: 40%", warning, The writes come from 'log/sales']
    - ["grows: each-write", nothing]

- name: a hot key passes a second topic that others also fill
  check: LAW080
  manifest: |  # 40% of the 4,000 messages of sales are 1,600 writes; 40% of 2,000 are 800
    services:
      relay: {consumes: [log/sales], publishes: [{to: log/all, share: 100%}]}
      other: {publishes: [{to: log/all, rate: 100/s}]}
      books: {consumes: [log/all], calls: [{to: orders, access: write}]}
    brokers: {log: {topics: {all: {}, sales: {load: FACT, partition_key: {name: seller, hottest: 40%}}}}}
    datastores:
      orders: {shards: 32, capacity: {reads: 32000/s, writes: 32000/s}, partition_key: {name: seller, hottest: 2%}}
  verdicts:
    - [4000/s, warning, 1.6k writes/s]
    - [1000/s, nothing]

- name: the lock of a row says how long a write holds it
  check: LAW080
  manifest: |  # 10% of 500 writes are 50/s
    datastores:
      stock: {technology: postgresql, load: {reads: 0/s, writes: 500/s}, partition_key: {name: item, hottest: 10%}}
    locks: {item: {scope: row, store: stock, FACT}}
  verdicts:
    - ["hold: 40ms", warning, 50 writes/s, 25/s, the lock's `hold`]
    - ["hold: 10ms", nothing]
    - ["hold: 40ms, rate: 1/s", nothing]

- name: a run of keyless messages needs their size and the pace of the consumer
  check: LAW080
  manifest: |  # 16,384B / 100B are 163 messages: 163 x (1s - 0.2s) is 130s
    services:
      till: {publishes: [{to: log/sales, rate: 5/s, FACT}]}
      audit: {consumes: [log/sales]}
      books: {consumes: [{from: log/sales, instances: 12, per_instance: 1/s, max_lag: 1m}]}
    brokers: {log: {technology: kafka, topics: {sales: {partitions: 12, key: none}}}}
  verdicts:
    - ["size: 100B", warning, 163 messages in a row, the last message waits 130s]
    - ["size: 1kB", nothing]
    - ["", nothing]

- name: a publish can state that its messages have no key
  check: LAW080
  manifest: |
    services:
      till: {publishes: [{to: log/sales, rate: 5/s, size: 100B, key: FACT}]}
      books: {consumes: [{from: log/sales, instances: 12, per_instance: 1/s, max_lag: 1m}]}
    brokers: {log: {technology: kafka, topics: {sales: {partitions: 12}}}}
  verdicts:
    - [none, warning, 163 messages in a row, "`key: message_id`"]
    - [message_id, nothing]

- name: threads do not show how fast one key in order is handled
  check: LAW080
  manifest: |  # 30/s for the key, and 10/s in sequence
    services:
      till: {publishes: [{to: queue/sales, rate: 100/s}]}
      books: {replicas: 2, capacity: {concurrency: 20}, consumes: [{from: queue/sales, per_instance: 200/s, FACT}]}
    brokers: {queue: {topics: {sales: {partitions: 2, ordering: per-key, partition_key: {name: shop, hottest: 30%}}}}}
  verdicts:
    - ["processing: 100ms", error, 30 messages/s, 10/s]
    - ["", asks, processing.mean]

# Which load counts

- name: a stated load below what is sent does not hide a hot key
  check: LAW080
  manifest: |  # 40% of 4,000 writes, against 1,000 of a shard
    flows: {buy: {entry: web, peak: FACT}}
    services: {web: {rate_limit: 5000/s, calls: [{to: orders, access: write}]}}
    datastores:
      orders:
        shards: 8
        load: {reads: 100/s, writes: 1000/s}
        capacity: {reads: 8000/s, writes: 8000/s}
        partition_key: {name: seller, hottest: 40%}
  verdicts:
    - [4000/s, warning, 1.6k writes/s]
    - [1000/s, nothing]

- name: a stated mean below what is published does not hide slow consumers
  check: LAW133
  manifest: |  # 2 consumers handle 200/s
    services:
      till: {publishes: [{to: log/sales, rate: 500/s, mean: FACT}]}
      books: {consumes: [{from: log/sales, instances: 2, per_instance: 100/s, max_lag: 1d}]}
    brokers: {log: {technology: kafka, topics: {sales: {partitions: 12, load: {mean: 100/s}}}}}
  verdicts:
    - [300/s, warning, 300/s, 200/s]
    - [100/s, nothing]

- name: the rate limit of a worker lets messages wait, and refuses none
  check: LAW080
  manifest: |  # 40% of what the worker admits, against 1,000 of a shard
    services:
      till: {publishes: [{to: log/sales, rate: 9000/s, mean: 500/s}]}
      books: {rate_limit: FACT, consumes: [log/sales], calls: [{to: orders, access: write}]}
    brokers: {log: {topics: {sales: {load: {peak: 5000/s}}}}}
    datastores:
      orders: {shards: 8, capacity: {reads: 8000/s, writes: 8000/s}, partition_key: {name: seller, hottest: 40%}}
  verdicts:
    - [4000/s, error, 1.6k writes/s]
    - [1000/s, nothing]

- name: the stated load of a cache does not hide the hot key behind it
  check: LAW080
  manifest: |  # 40% of the misses, which are half of the reads, against 1,000 of a shard
    flows: {browse: {entry: web, peak: FACT}}
    services: {web: {calls: [{to: front, access: read}]}}
    caches: {front: {backed_by: orders, hit_ratio: 50%, load: {reads: 1000/s, writes: 0/s}}}
    datastores:
      orders: {shards: 8, capacity: {reads: 8000/s, writes: 8000/s}, partition_key: {name: seller, hottest: 40%}}
  verdicts:
    - [8000/s, warning, 1.6k reads/s]
    - [1000/s, nothing]

- name: a mean that is hidden passes a worker on to the next topic
  check: LAW133
  manifest: |  # 2 consumers handle 200/s
    services:
      till: {publishes: [{to: log/sales, rate: 500/s, mean: FACT}]}
      relay:
        consumes: [{from: log/sales, instances: 12, per_instance: 100/s}]
        publishes: [{to: log/all, share: 100%}]
      books: {consumes: [{from: log/all, instances: 2, per_instance: 100/s, max_lag: 1d}]}
    brokers: {log: {technology: kafka, topics: {sales: {partitions: 12, load: {mean: 100/s}}, all: {partitions: 12}}}}
  verdicts:
    - [300/s, warning, 300/s, 200/s]
    - [100/s, nothing]

- name: a share that is not stated leaves a lower bound of the bytes
  check: LIM106
  manifest: |
    services:
      till: {publishes: [{to: log/sales, rate: 3000/s, size: 10kB}]}
      web: {publishes: [{to: log/sales, FACT}]}
    brokers: {log: {technology: kafka, capacity: {partition_throughput: 10MB/s}, topics: {sales: {partitions: 2}}}}
  verdicts:
    - ["", error, at least 15MB/s]  # 3,000/s x 10kB / 2
    - ["rate: 1000/s, size: 10kB", error, receives 20MB/s]

# How fast consumers are

- name: each process of a replica is a consumer of a log
  check: LAW133
  manifest: |  # each handles 10/s
    services: {books: {replicas: 2, processes: FACT, consumes: [{from: log/sales, processing: 100ms}]}}
    brokers: {log: {technology: kafka, topics: {sales: {partitions: 24, load: {peak: 50/s, mean: 50/s}}}}}
  verdicts:
    - [2, error, 40/s]
    - [4, nothing]

- name: a service that also answers requests takes one message of a log at a time
  check: LAW133
  manifest: |
    flows: {browse: {entry: books}}
    services: {books: {replicas: 2, consumes: [{from: log/sales, processing: FACT}]}}
    brokers: {log: {technology: kafka, topics: {sales: {partitions: 24, load: {peak: 50/s, mean: 50/s}}}}}
  verdicts:
    - [100ms, error, 20/s]
    - [10ms, nothing]

- name: a rate limit throttles consumers only below their own pace
  check: LAW133
  manifest: |
    services: {books: {rate_limit: FACT, consumes: [{from: log/sales, instances: 4, per_instance: 100/s}]}}
    brokers: {log: {technology: kafka, topics: {sales: {partitions: 12, load: {peak: 200/s, mean: 200/s}}}}}
  verdicts:
    - [150/s, error, 150/s]
    - [400/s, nothing]

- name: a rate limit is not divided among an unknown number of consumers
  check: LAW133
  manifest: |
    services: {books: {rate_limit: 150/s, consumes: [{from: bus/sales, per_instance: 100/s, FACT}]}}
    brokers: {bus: {topics: {sales: {load: {peak: 200/s, mean: 200/s}}}}}
  verdicts:
    - ["instances: 4", error, 150/s]
    - ["", asks, instances]

- name: a function without a stated batch is assumed to take one message
  check: LAW133
  manifest: |  # 2 runs of 100ms
    services:
      books: {technology: lambda, capacity: {service_time: 100ms}, consumes: [{from: stream/sales, instances: 2, FACT}]}
    brokers: {stream: {technology: kinesis, topics: {sales: {partitions: 2, load: {peak: 50/s, mean: 50/s}}}}}
  verdicts:
    - ["", warning, 20/s, each invocation of 'books' handles one message]
    - ["batch: 1", error, 20/s, NOT handles one message]

- name: each replica reads all of a broadcast, so a lost zone slows none of the others
  check: LAW027
  manifest: |  # 2 consumers of 100/s, and one is lost
    flows: {sell: {entry: log/sales, peak: 150/s, slo: 99.9%}}
    services: {books: {replicas: 2, zones: [a, b], consumes: [{from: log/sales, max_lag: 1m, FACT}]}}
    brokers: {log: {technology: kafka, topics: {sales: {partitions: 12}}}}
  verdicts:
    - ["per_instance: 100/s", info, must process messages from 'log/sales' at 150/s, 1 instance x 100/s]
    - ["per_instance: 100/s, instances: 4, broadcast: true", nothing]

# Documented limits

- name: more shards need no capacity where the limit is documented
  check: LAW080
  manifest: |  # 20% + 80% / 4 of the writes, against 3,500 of a node
    datastores:
      orders:
        technology: spanner
        shards: 4
        nodes: 4
        entry_size: 1kB
        load: {reads: 0/s, writes: FACT}
        partition_key: {name: seller, hottest: 20%}
  verdicts:
    - [10000/s, warning, its partition receives 4k/s, raise `shards` to, NOT and update]
    - [5000/s, asks, capacity.writes]

- name: a queue of tasks must deliver its mean
  check: LIM001
  manifest: |  # 500/s at most
    services: {web: {publishes: [{to: tasks/mails, FACT}]}}
    brokers: {tasks: {technology: cloud-tasks, topics: {mails: {}}}}
  verdicts:
    - ["rate: 900/s, mean: 600/s", error, 600 messages/s, 500/s]
    - ["rate: 900/s, mean: 400/s", nothing]
    - ["", asks, publishes.rate]

- name: the calls of a hot message group need the rate of the publishes
  check: LIM170
  manifest: |  # 50% of 800 calls, and a group takes 300
    services: {web: {publishes: [{to: bus/orders, batch: 1, FACT}]}}
    brokers:
      bus: {technology: sqs, mode: fifo-high-throughput, topics: {orders: {partition_key: {name: shop, hottest: 50%}}}}
  verdicts:
    - ["rate: 800/s", error, 400 calls/s, 300/s]
    - ["", asks, publishes.rate]

- name: an item beyond the largest documented size costs as much as that
  check: LIM170
  manifest: |  # a write of 2MiB costs 1,250 units, and a partition has 10,000
    datastores:
      files:
        technology: cosmos-db
        entry_size: 3MB
        load: {reads: 0/s, writes: FACT}
        partition_key: {name: shop, hottest: 50%}
  verdicts:
    - [20/s, error, 12.5k]
    - [10/s, asks, settings.tier]

- name: a burst passes a limit that the peak is near
  check: LIM170
  manifest: |  # a shard takes 1,000 records a second
    flows: {sell: {entry: till, peak: 900/s, burst: FACT}}
    services: {till: {publishes: [{to: stream/sales, size: 100B, share: 100%}]}}
    brokers: {stream: {technology: kinesis, topics: {sales: {partitions: 1}}}}
  verdicts:
    - [1100/s, warning, 1.1k messages/s, burst]
    - [1000/s, nothing]

- name: the Fix of a full queue fits its technology
  check: LIM170
  manifest: |
    services: {web: {publishes: [{to: bus/orders, rate: 2500/s, size: 10kB}]}}
    brokers: {bus: {FACT, topics: {orders: {}}}}
  verdicts:
    - ["technology: sns, mode: fifo", warning, 25MB/s, "FifoThroughputScope: MessageGroup"]  # 20MB/s
    - ["technology: azure-storage-queue", error, 2.5k messages/s, Spread the messages over several queues]  # 2,000/s

- name: batches are stated on a publish, and not on a call
  check: LIM170
  manifest: |  # a FIFO queue takes 300 calls a second
    services: {web: {FACT}}
    brokers: {bus: {technology: sqs, mode: fifo, topics: {orders: {}}}}
  verdicts:
    - ["calls: [{to: bus/orders, access: write, rate: 400/s}]", warning, declare that with `batch` under `publishes`]
    - ["publishes: [{to: bus/orders, rate: 400/s}]", warning, "`batch: 10` on each publish"]

- name: a tier has only so many units
  check: LIM170
  manifest: |  # a unit takes 1,000 events a second, and the tier has 40
    services: {web: {publishes: [{to: hub/clicks, rate: FACT, size: 100B}]}}
    brokers:
      hub:
        technology: event-hubs
        settings: {tier: standard, maximumThroughputUnits: 10}
        topics: {clicks: {partitions: 100}}
  verdicts:
    - [35000/s, error, Move to a higher tier]
    - [16000/s, error, "maximumThroughputUnits: 20"]

- name: fan-out is advised only for as many readers as a stream registers
  check: LIM001
  manifest: |
    services: {books: {replicas: FACT, consumes: [{from: stream/sales, broadcast: true}]}}
    brokers: {stream: {technology: kinesis, topics: {sales: {partitions: 1}}}}
  verdicts:
    - [10, warning, Register the consumers]
    - [60, warning, Read the stream from a single service, NOT Register the consumers]

- name: a pattern that splits a key leaves a warning
  check: LIM001
  manifest: |  # a key may hold 20GB
    datastores:
      orders: {technology: cosmos-db, size: 100GB, patterns: [FACT], partition_key: {name: shop, largest: 50GB}}
  verdicts:
    - ["", error, 50GB, 20GB]
    - [key-salting, warning, 50GB, 20GB, split]

- name: a near cache needs the rate that it leaves
  check: LAW083
  manifest: |  # 100k/s x 13% against 10k/s
    caches:
      prices: {nodes: 12, keys: 1000, zipf: 1, load: {reads: 100k/s}, capacity: {reads: 120k/s}, patterns: [FACT]}
  verdicts:
    - ["", warning, 13.4k/s, 10k/s]
    - [near-cache, asks, hottest_key]

- name: a cache of one node has no hot node
  check: LAW083
  manifest: |
    caches: {prices: {nodes: FACT, hottest_key: 80k/s, capacity: {reads: 100k/s}}}
  verdicts:
    - [2, warning, 80k/s, 50k/s]
    - [1, nothing]

# Sizes and growth

- name: the Fix of a key with too many records is a share where no size is known
  check: LIM160
  manifest: |  # 10% of 10M records, against 100,000; 80% of that is 0.8%
    datastores: {visits: {technology: cassandra, records: 10M, partition_key: {name: site, hottest: 10%}, FACT}}
  verdicts:
    - ["", warning, no key value has more than 0.8% of the records]
    - ["size: 1GB", warning, no key value holds more than 8MB]

- name: no bucket of time is short enough
  check: LIM160
  manifest: |  # a minute of the hottest value is 50% x 60s x the writes x 1kB, against 80MB
    datastores:
      visits:
        technology: cassandra
        settings: {default_time_to_live: 2592000}
        entry_size: 1kB
        load: {reads: 0/s, writes: FACT}
        partition_key: {name: site, hottest: 50%}
  verdicts:
    - [100/s, warning, Add a one-minute time bucket]
    - [10000/s, warning, no key value holds more than, NOT time bucket]

- name: a period without a length does not bound a partition
  check: LIM160
  manifest: |  # 1/s x 1kB are 3.6MB in an hour, and 2.59GB in 30d
    datastores:
      visits:
        technology: cassandra
        settings: {default_time_to_live: 2592000}
        entry_size: 1kB
        load: {reads: 0/s, writes: 2/s}
        partition_key: {name: site + FACT, grows: each-period, hottest: 50%}
  verdicts:
    - [month, warning, 2.59GB]
    - [window, asks, records]

- name: a search cluster without shards or nodes has none that are too large or too many
  check: LIM140
  manifest: |  # a shard should hold 50GB
    datastores: {search: {technology: elasticsearch, size: 200GB, replication: {factor: 2}, FACT}}
  verdicts:
    - ["nodes: 3, shards: 2", warning, 100GB, 50GB]
    - ["nodes: 3, shards: 0", nothing]
    - ["nodes: 0, shards: 8", asks, nodes]

- name: entries without a size say nothing of the hit ratio
  check: LAW081
  manifest: |
    caches: {prices: {keys: 1M, zipf: 0.8, entry_size: FACT, memory: {size: 10MB}, hit_ratio: 90%}}
  verdicts:
    - [1kB, warning, "has room for 10,000 of the 1,000,000 keys"]
    - [0B, nothing]

- name: a routing key that is split can still be too large
  check: LIM140
  manifest: |
    datastores:
      search:
        technology: elasticsearch
        nodes: 10
        shards: 40
        size: 800GB
        partition_key: {name: shop, largest: 200GB, FACT}
  verdicts:
    - ["split: 2", warning, 100GB, index.routing_partition_size]
    - ["split: 8", asks, replication.factor]

- name: growth fills the partition of a hot key
  check: LIM005
  manifest: |
    archlint: 1
    system: {name: shop, growth: 10%/month}
    datastores:
      orders:
        shards: 8
        load: {reads: 0/s, writes: FACT}
        capacity: {reads: 8000/s, writes: 8000/s}
        partition_key: {name: seller, hottest: 44%}
  verdicts:  # 44% + 56% / 8 is 51%, and a shard takes 1,000/s
    - [1500/s, warning, 765/s, use a more granular key]
    - [3000/s, nothing]  # it is full today, which LAW080 reports

- name: a search index grows into its shards only if it states them
  check: LIM005
  manifest: |
    datastores:
      search: {technology: elasticsearch, size: 80GB, growth: 10GB/month, partition_key: {hottest: 1%}, FACT}
  verdicts:
    - ["shards: 2", warning, 50GB]
    - ["", nothing]
