# tests/checks/properties/test_near_misses.py describes the rows.

# What repeats a write

- name: a schedule starts a function again
  check: PRM070
  manifest: |
    jobs: {nightly: {every: 1d, calls: [{to: bill, async: true, access: read, retries: none}]}}
    services: {bill: {technology: lambda, settings: {FACT}, calls: [{to: bank, access: write, retries: none}]}}
    externals: {bank: {}}
  verdicts:
    - ["", warning, When a failed run restarts, Lambda's default `MaximumRetryAttempts` of 2]
    - ["MaximumRetryAttempts: 1", warning, When a failed run restarts, NOT Lambda's default]
    - ["MaximumRetryAttempts: 0", nothing]

- name: a function that mails is told not to start again
  check: PRM070
  manifest: |
    jobs: {nightly: {every: 1d, calls: [{to: remind, async: true, access: read, retries: none}]}}
    services: {remind: {technology: lambda, settings: {FACT}, calls: [{to: mail, access: write, retries: none}]}}
    externals: {mail: {technology: smtp}}
  verdicts:
    - ["", info, "don't restart failed runs (`settings: {MaximumRetryAttempts: 0}`)"]
    - ["MaximumRetryAttempts: 0", nothing]

- name: stages put a write before a retried conflict
  check: PRM070
  manifest: |
    services:
      web:
        calls:
          - {to: db, access: write, stage: 2, retries: {attempts: 3, on: [conflict]}}
          - {to: bank, access: write, stage: FACT, retries: none, idempotency: none}
    datastores: {db: {}}
    externals: {bank: {}}
  verdicts:
    - [1, info, conflict]
    - [2, info, conflict]
    - [3, nothing]

- name: the retries of a flow repeat only what it enters
  check: PRM070
  manifest: |
    flows: {pay: {retries: 2, FACT}}
    services: {web: {calls: [{to: bank, access: write, retries: none}]}}
    externals: {bank: {}}
  verdicts:
    - ["entry: web", warning, pay]
    - ["entry: billing/web", nothing]

- name: a message takes a keyed write to another provider
  check: PRM070
  manifest: |
    flows: {buy: {entry: web}}
    services:
      web:
        consumes: [bus/orders]
        calls: [{any_of: [bank, other], access: write, retries: none, idempotency: {key: order_id}, FACT}]
    brokers: {bus: {topics: {orders: {delivery: at-least-once}}}}
    externals: {bank: {}, other: {}}
  verdicts:
    - ["", warning, bank, other]
    - ["in: [buy]", nothing]

- name: a consumer asks again for what is delivered at most once
  check: PRM072
  manifest: |
    services: {worker: {consumes: [{from: bus/orders, max_deliveries: FACT}], calls: [{to: db, access: write}]}}
    brokers: {bus: {topics: {orders: {delivery: at-most-once}}}}
    datastores: {db: {}}
  verdicts:
    - [3, warning, "`max_deliveries: 3`"]
    - [1, nothing]

- name: a deduplication ID stops the second copy of a relay
  check: PRM072
  manifest: |
    services:
      shop: {publishes: [{to: bus/orders, via: outbox, FACT}]}
      worker: {consumes: [bus/orders], calls: [{to: db, access: write}]}
    brokers: {bus: {topics: {orders: {delivery: at-most-once}}}}
    datastores: {db: {}}
  verdicts:
    - ["", warning, after its relay crashes]
    - ["idempotency: {key: order_id}", nothing]

- name: the delivery of a topic of another system is not known
  check: PRM072
  manifest: |
    services: {worker: {consumes: [FACT], calls: [{to: db, access: write}]}}
    brokers: {bus: {technology: kafka, topics: {orders: {}}}}
    datastores: {db: {}}
  verdicts:
    - [bus/orders, warning, db]
    - [billing/bus/orders, asks, delivery]

- name: the real queue is judged in place of the job library
  check: PRM072
  manifest: |
    services: {worker: {consumes: [jobs/all, FACT], calls: [{to: db, access: write}]}}
    brokers:
      jobs: {mode: job-queues, topics: {all: {delivery: at-least-once}}}
      bus: {topics: {orders: {delivery: at-most-once}}}
    datastores: {db: {}}
  verdicts:
    - ["", warning, db]
    - [bus/orders, nothing]

- name: jobs that state their harm need no stated write
  check: PRM072
  manifest: |
    services: {worker: {consumes: [{from: jobs/all, FACT}]}}
    brokers: {jobs: {mode: job-queues, topics: {all: {delivery: at-least-once}}}}
  verdicts:
    - ["duplicates: harmful", warning, worker]
    - ["", asks, dedupe]

- name: only a known provider limits the retries of a job that pays
  check: PRM072
  manifest: |
    services: {worker: {consumes: [jobs/all], operations: {Bill: {calls: [{to: bank, access: write}]}}}}
    brokers: {jobs: {mode: job-queues, topics: {all: {delivery: at-least-once}}}}
    externals: {bank: {FACT}}
  verdicts:
    - ["technology: stripe", warning, The 'Bill' job, Stop retrying within 1d]
    - ["duplicates: harmful", warning, The 'Bill' job, NOT Stop retrying]

# What protects it

- name: a harmless call causes a harmful write
  check: PRM070
  manifest: |
    services:
      web: {calls: [{to: billing, access: write, retries: 2, duplicates: harmless}]}
      billing: {calls: [{to: bank, access: write, retries: none}]}
    externals: {bank: {duplicates: FACT}}
  verdicts:
    - [harmful, warning, bank]
    - [harmless, info]

- name: a service that also consumes still writes for its requests
  check: PRM070
  manifest: |
    services:
      web: {calls: [{to: billing, access: write, retries: 2, idempotency: natural}]}
      billing: {consumes: [FACT], calls: [{to: bank, access: write, retries: none, idempotency: none}]}
    brokers: {bus: {topics: {orders: {}}}}
    externals: {bank: {}}
  verdicts:
    - ["", warning, billing, bank]
    - [bus/orders, warning, for requests as well as messages]

- name: a harmful write on a timer runs twice while a deploy overlaps
  check: PRM070
  manifest: |
    services:
      club: {replicas: 1, FACT, calls: [{to: bank, access: write, every: 1d, retries: none}]}
    externals: {bank: {duplicates: harmful}}
  verdicts:
    - ["tier: critical", warning, a deploy starts the new instance before stopping the old one]
    - ["singleton: true", warning, During a deploy]
    - ["deploy: blue-green", warning, the timer fires while both instances run]
    - ["deploy: recreate", asks, idempotency]
    - ["deploy: {max_surge: 0}", asks, idempotency]
    - ["singleton: false", asks, idempotency]

- name: saved IDs behind a topic stop a repeated call
  check: PRM070
  manifest: |
    services:
      web: {calls: [{to: shop, access: write, retries: 2, idempotency: natural}]}
      shop: {publishes: [bus/orders]}
      worker:
        consumes: [{from: bus/orders, dedupe: FACT}]
        calls: [{to: db, access: write, retries: none, idempotency: none}]
    brokers: {bus: {topics: {orders: {}}}}
    datastores: {db: {}}
  verdicts:
    - [none, warning, worker, db]
    - ["{by: order_id}", nothing]

- name: a service can save a key where it writes
  check: PRM070
  manifest: |
    services:
      web: {calls: [{to: billing, access: write, retries: 2, idempotency: {key: order_id}}]}
      billing: {stateful: false, calls: [{to: FACT, access: write, retries: none, idempotency: none}]}
    datastores: {db: {}}
    externals: {bank: {}}
  verdicts:
    - [bank, warning, billing, bank]
    - [db, nothing]

- name: a service without a stated store may keep its keys
  check: PRM070
  manifest: |
    services:
      web: {calls: [{to: billing, access: write, retries: 2, idempotency: {key: order_id}}]}
      billing: {calls: [{to: bank, access: write, retries: none, idempotency: none}], FACT}
    externals: {bank: {}}
  verdicts:
    - ["stateful: false", warning, billing, bank]
    - ["stateful: true", nothing]
    - ["", nothing]

- name: a guard must be called by each request that writes
  check: PRM070
  manifest: |
    flows: {pay: {entry: web, retries: 2}, browse: {entry: web}}
    services:
      web:
        calls:
          - {to: db, access: write, retries: none, idempotency: {key: request_id}, guard: true, FACT}
          - {to: bank, access: write, retries: none, idempotency: none}
    datastores: {db: {}}
    externals: {bank: {}}
  verdicts:
    - ["in: [browse]", warning, with no idempotency key]
    - ["per_request: 0.5", warning, only some]
    - ["in: [pay]", nothing]

- name: a guard that only a flow calls does not guard a message
  check: PRM072
  manifest: |
    flows: {browse: {entry: worker}}
    services:
      worker:
        consumes: [bus/orders]
        calls:
          - {to: db, access: write, idempotency: {key: order_id}, guard: true, FACT}
          - {to: bank, access: write, idempotency: none}
    brokers: {bus: {topics: {orders: {delivery: at-least-once}}}}
    datastores: {db: {}}
    externals: {bank: {}}
  verdicts:
    - ["in: [browse]", warning, only some]
    - ["", nothing]

- name: a cache that writes through keeps the keys of a guard in its store
  check: PRM070
  manifest: |
    flows: {pay: {entry: web, retries: 2}}
    services:
      web:
        calls:
          - {to: seen, access: write, retries: none, idempotency: {key: request_id}, guard: true}
          - {to: bank, access: write, retries: none, idempotency: none}
    caches: {seen: {backed_by: db, strategy: FACT}}
    datastores: {db: {}}
    externals: {bank: {}}
  verdicts:
    - [write-back, warning, evict]
    - [write-through, nothing]

- name: a consistency level that is hidden does not refute a guard
  check: PRM070
  manifest: |
    flows: {pay: {entry: web, retries: 2}}
    services:
      web:
        calls:
          - {to: db, access: write, retries: none, idempotency: {key: request_id}, guard: true}
          - {to: bank, access: write, retries: none, idempotency: none}
    datastores:
      db: {technology: cassandra, replication: {factor: 3}, settings: {write_consistency: ONE, read_consistency: FACT}}
    externals: {bank: {}}
  verdicts:
    - [QUORUM, warning, db]  # 1 + 2 copies of 3 need not meet
    - [ALL, nothing]
    - [unknown, nothing]

- name: a keyed write that comes first may be a guard
  check: PRM072
  manifest: |
    services:
      worker:
        consumes: [bus/orders]
        calls: [{to: db, access: write, idempotency: {key: order_id}, FACT}, {to: bank, access: write}]
    brokers: {bus: {topics: {orders: {delivery: at-least-once}}}}
    datastores: {db: {}}
    externals: {bank: {}}
  verdicts:
    - ["", warning, "'worker' continues when 'db' reports a duplicate key. If it stops, set `guard: true` on that call"]
    - ["guard: false", warning, "NOT `guard: true`"]
    - ["guard: true", nothing]

- name: a transaction protects a write only if it always has the keyed one
  check: PRM070
  manifest: |
    flows: {pay: {entry: web, retries: 2}}
    services:
      web:
        calls:
          - {to: ledger, access: write, retries: none, idempotency: none}
          - {to: totals, access: write, retries: none, idempotency: natural}
          - {to: seen, access: write, retries: none, idempotency: {key: request_id}, share: FACT}
    datastores: {ledger: {technology: dynamodb}, totals: {technology: dynamodb}, seen: {technology: dynamodb}}
    transactions:
      pay: {protocol: local, steps: [{do: book, on: ledger}, {do: sum, on: totals}, {do: remember, on: seen}]}
  verdicts:
    - [50%, warning, ledger]
    - [100%, nothing]

- name: the key of a consumer must be the same in each delivery
  check: PRM072
  manifest: |
    services: {worker: {consumes: [bus/orders], calls: [{to: bank, access: write, idempotency: {key: FACT}}]}}
    brokers: {bus: {topics: {orders: {delivery: at-least-once}}}}
    externals: {bank: {}}
  verdicts:
    - [receipt_handle, warning, each attempt gets a new 'receipt_handle']
    - [order_id, nothing]

- name: a lock in an embedded store is one for each instance
  check: PRM070
  manifest: |
    services: {web: {replicas: 2, calls: [{to: bank, access: write, every: 1h, retries: none}]}}
    locks: {run: {scope: global, holders: [web], store: db}}
    datastores: {db: {technology: FACT}}
    externals: {bank: {}}
  verdicts:
    - [sqlite, warning, each instance]
    - [postgresql, asks, idempotency]

- name: a lock of a region leaves one runner in each
  check: PRM070
  manifest: |
    topology: {regions: {eu: {zones: [eu-a, eu-b]}, us: {zones: [us-a]}}}
    services: {web: {replicas: 2, zones: [eu-a, FACT], calls: [{to: bank, access: write, every: 1h, retries: none}]}}
    locks: {run: {scope: region, holders: [web]}}
    externals: {bank: {}}
  verdicts:
    - [us-a, warning, each region]
    - [eu-b, asks, idempotency]

- name: a write that is lost with its lock must be done again
  check: PRM070
  manifest: |
    services: {web: {replicas: 2, calls: [{to: FACT, access: write, every: 1h, retries: none}]}}
    locks: {run: {scope: global, holders: [web], store: memory}}
    datastores: {memory: {durability: memory}, db: {}}
  verdicts:
    - [db, warning, "'memory' loses its in-memory keys in a crash"]
    - [memory, nothing]

- name: a lock that failed does not keep two runs apart
  check: PRM074
  manifest: |
    jobs: {settle: {every: 10m, duration_max: 20m, overlap: true, calls: [{to: bank, access: write}]}}
    locks: {run: {scope: global, holders: [settle], ttl: 1h, FACT}}
    externals: {bank: {}}
  verdicts:
    - ["failed: 2026-10-01", warning, the 'run' lock failed when last observed]
    - ["proven: 2026-10-01", nothing]

- name: a notice before its record is as bad as the service is critical
  check: PRM073
  manifest: |
    services:
      web: {tier: FACT, calls: [{to: mail, access: write, idempotency: none}, {to: db, access: write}]}
    datastores: {db: {}}
    externals: {mail: {technology: ses}}
  verdicts:
    - [critical, warning, "'web' triggers a side effect in 'mail' before writing to 'db'"]
    - [important, info, "'web' triggers a side effect in 'mail' before writing to 'db'"]

# How long the protection lasts

- name: a guard ends a repeat before the broker has to
  check: PRM071
  manifest: |  # 2 waits of 3m, and SQS keeps an ID for 5m
    flows: {pay: {entry: web, retries: {attempts: 3, backoff: fixed, base: 3m}}}
    services:
      web:
        calls: [{to: db, access: write, retries: none, idempotency: {key: order_id}, guard: FACT}]
        publishes: [{to: bus/paid, idempotency: {key: order_id}}]
      worker: {consumes: [bus/paid], calls: [{to: db, access: write, retries: none}]}
    brokers: {bus: {technology: sqs, mode: fifo, topics: {paid: {}}}}
    datastores: {db: {}}
  verdicts:
    - [false, warning, after 5m, for 6m]
    - [true, nothing]

- name: a second delivery publishes again after the broker forgot the ID
  check: PRM071
  manifest: |
    services:
      relay:
        consumes: [{from: inbox/orders, max_deliveries: 2, lease: FACT, dead_letter: inbox/dead, redrive: false}]
        publishes: [{to: bus/paid, idempotency: {key: order_id}}]
      worker: {consumes: [bus/paid], calls: [{to: db, access: write, retries: none}]}
    brokers:
      inbox: {technology: sqs, topics: {orders: {}, dead: {}}}
      bus: {technology: sqs, mode: fifo, topics: {paid: {}}}
    datastores: {db: {}}
  verdicts:
    - [10m, warning, expires deduplication IDs after 5m, "'relay' can republish a message"]
    - [1m, nothing]

- name: the timers of the instances start further apart than a key lasts
  check: PRM071
  manifest: |
    services:
      web:
        replicas: 2
        calls:
          - {to: bank, access: write, every: 1d, jitter: FACT, timeout: 1s, retries: 0, idempotency: {key: id, ttl: 1h}}
    externals: {bank: {}}
  verdicts:
    - [61m, warning, after 1h]
    - [60m, nothing]

- name: a user retries for longer than the provider keeps a key
  check: PRM071
  manifest: |  # 2 waits, and Stripe keeps a key for 24h
    flows: {pay: {entry: web, retries: {attempts: 3, backoff: fixed, base: FACT}}}
    services: {web: {calls: [{to: stripe, access: write, timeout: 1s, retries: none, idempotency: {key: order_id}}]}}
    externals: {stripe: {technology: stripe}}
  verdicts:
    - [18h, warning, Stop retries in the 'pay' flow within 1d, store the idempotency key in your own datastore]
    - [11h, nothing]

- name: a write waits in its fallback for longer than the provider keeps a key
  check: PRM071
  manifest: |
    services:
      web:
        calls:
          - to: stripe
            access: write
            timeout: 1s
            retries: none
            idempotency: {key: order_id}
            fallback: {use: queue, to: bus/later}
      worker:
        consumes: [{from: bus/later, max_lag: FACT, max_deliveries: 1}]
        calls: [{to: stripe, access: write, timeout: 1s, retries: none, idempotency: {key: order_id}}]
    brokers: {bus: {topics: {later: {}}}}
    externals: {stripe: {technology: stripe}}
  verdicts:
    - [2d, warning, through the fallback to 'bus/later', "In 'worker', check whether a write already succeeded"]
    - [1d, nothing]

- name: a function may run for as long as its lease
  check: PRM074
  manifest: |
    services: {mailer: {technology: lambda, timeout: 1m, consumes: [{from: work/letters, lease: FACT}]}}
    brokers: {work: {technology: sqs, topics: {letters: {}}}}
  verdicts:
    - [1m, info, "'mailer' may run for 1m", to 6m, 6 times the function timeout]
    - [6m, asks, processing.mean]

- name: a worker of Celery on Redis needs a time limit to be judged
  check: PRM074
  manifest: |  # the visibility timeout is 1h by default
    services: {worker: {technology: celery, settings: {task_acks_late: true}, calls: [redis], FACT}}
    caches: {redis: {technology: redis}}
  verdicts:
    - ["timeout: 2h", warning, may run for 2h, the 1h visibility timeout]
    - ["timeout: 30m", nothing]
    - ["", asks, timeout]

- name: a later commit needs a longer lease only where the topic is known
  check: PRM075
  manifest: |
    services: {worker: {consumes: [{from: FACT, commit: before-work, lease: 1m, processing: {mean: 2m}}]}}
    brokers: {bus: {technology: sqs, topics: {orders: {}}}}
  verdicts:
    - [bus/orders, warning, Commit only after processing, anything that takes longer than 1m would run twice]
    - [billing/bus/orders, warning, Commit only after processing, NOT would run twice]

# A flow that requires each effect once

- name: what a required single effect asks of a retried write
  check: CAP010
  manifest: |
    flows: {buy: {entry: web, requires: [ExactlyOnceEffect]}}
    services: {web: {calls: [{access: write, FACT}]}}
    datastores: {files: {technology: s3}}
    externals: {bank: {}}
  verdicts:
    - ["to: bank, retries: 2", info, doesn't set `idempotency`]
    - ["to: bank, retries: 2, idempotency: {key: attempt_number}", error, each attempt gets a new 'attempt_number']
    - ["to: bank, retries: none", nothing]
    - ["to: files, retries: 2", asks]
    - ["to: files, retries: 2, idempotency: natural", nothing]

- name: a key gives no single effect in a store with several leaders
  check: CAP010
  manifest: |
    flows: {buy: {entry: web, requires: [ExactlyOnceEffect]}}
    services: {web: {calls: [{to: db, access: write, retries: none, idempotency: {key: order_id}}]}}
    datastores: {db: {FACT}}
  verdicts:
    - ["replication: multi-leader", error, Several nodes of 'db' accept writes]
    - ["replication: sync", nothing]
    - ["technology: cosmos-db, settings: {enableMultipleWriteLocations: true}", error, two regions accept writes]
    - ["technology: cosmos-db", nothing]

- name: a key that expires is reported once, by the check of keys
  check: CAP010
  manifest: |  # 2 waits of 1h
    flows: {buy: {entry: web, requires: [ExactlyOnceEffect], retries: {attempts: 3, backoff: fixed, base: 1h}}}
    services: {web: {calls: [{to: bank, access: write, timeout: 1s, retries: 1, idempotency: FACT}]}}
    externals: {bank: {}}
  verdicts:
    - [none, error, with no idempotency key]
    - ["{key: id, ttl: 1h}", nothing]

- name: what a required single effect asks of a consumer
  check: CAP010
  manifest: |
    flows: {buy: {entry: web, requires: [ExactlyOnceEffect]}}
    services:
      web: {publishes: [bus/orders]}
      worker: {consumes: [{from: bus/orders, FACT}], calls: [{to: db, access: write, retries: none}]}
    brokers: {bus: {topics: {orders: {}}}}
    datastores: {db: {}}
  verdicts:
    - ["", asks, delivery]
    - ["dedupe: none", error, doesn't deduplicate them]
    - ["dedupe: {by: receipt_handle}", error, each attempt gets a new 'receipt_handle']
    - ["dedupe: {by: order_id}", nothing]

- name: work that can be repeated has a single effect
  check: CAP010
  manifest: |
    flows: {buy: {entry: web, requires: [ExactlyOnceEffect]}}
    services:
      web: {publishes: [bus/orders]}
      worker: {consumes: [bus/orders], calls: [{to: db, access: write, retries: none, FACT}]}
    brokers: {bus: {topics: {orders: {delivery: at-least-once}}}}
    datastores: {db: {}}
  verdicts:
    - ["", warning, doesn't set `dedupe`]
    - ["idempotency: natural", nothing]

- name: a delivery exactly once does not cover a write outside the broker
  check: CAP010
  manifest: |
    flows: {buy: {entry: web, requires: [ExactlyOnceEffect]}}
    services:
      web: {publishes: [bus/orders]}
      worker: {consumes: [bus/orders], calls: [{to: db, access: write, retries: none, FACT}]}
    brokers: {bus: {topics: {orders: {delivery: exactly-once}}}}
    datastores: {db: {}}
  verdicts:
    - ["idempotency: none", error, doesn't cover writes to 'db']
    - ["", asks, idempotency]
    - ["idempotency: natural", nothing]

- name: a delivery at most once repeats no write
  check: CAP010
  manifest: |
    flows: {buy: {entry: web, requires: [ExactlyOnceEffect]}}
    services:
      web: {publishes: [bus/orders]}
      worker: {consumes: [bus/orders], calls: [{to: db, access: write, retries: none, idempotency: none}]}
    brokers: {bus: {topics: {orders: {delivery: FACT}}}}
    datastores: {db: {}}
  verdicts:
    - [at-least-once, warning, receives duplicate messages]
    - [at-most-once, nothing]

- name: a consumer of transactions must read only what is committed
  check: CAP010
  manifest: |
    flows: {buy: {entry: web, requires: [ExactlyOnceEffect]}}
    services:
      web: {publishes: [{to: log/orders, via: transaction}]}
      worker: {consumes: [{from: log/orders, dedupe: natural}], settings: {isolation.level: FACT}}
    brokers: {log: {technology: kafka, topics: {orders: {delivery: exactly-once}}}}
  verdicts:
    - [read_uncommitted, error, records from aborted transactions]
    - [read_committed, nothing]
