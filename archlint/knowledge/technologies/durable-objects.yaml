slug: durable-objects
name: Cloudflare Durable Objects
kinds: [datastore, service]
machines: none
aliases: [cloudflare-durable-objects, durable-object, cloudflare-durable-object]
modes: {sqlite: ">=0", key-value: ">=0"}
usual_modes: [sqlite]
plans: {key: plan, names: [free, paid], aliases: {workers-free: free, workers-paid: paid, standard: paid, enterprise: paid}}

x-sources:
  limits: &limits {title: "Cloudflare Durable Objects documentation: Limits", url: "https://developers.cloudflare.com/durable-objects/platform/limits/", year: 2025}
  pricing: &pricing {title: "Cloudflare Durable Objects documentation: Pricing", url: "https://developers.cloudflare.com/durable-objects/platform/pricing/", year: 2025}

behaviours:
  - {does: limits-whole-partitions, note: each object is one partition, source: *limits}

limits:
  - id: object_rate
    value: 1000
    unit: requests/s
    scope: object
    kind: recommended
    measure: hottest_key_rate
    breaks: requests to that object queue up and then fail
    error: Durable Object is overloaded
    note: objects are single-threaded, so slow requests lower this rate. Under `datastores`, `partition_key` declares what each object represents
    confidence: high
    source: *limits
  - id: object_storage
    value: 10
    unit: GB
    scope: object
    kind: hard
    measure: partition_size
    condition: {mode: sqlite}
    breaks: writes to that object fail
    confidence: high
    source: *limits
  - id: value_size
    value: 2
    unit: MB
    scope: row, or key with its value
    kind: hard
    measure: item_size
    condition: {mode: sqlite}
    breaks: the write is rejected
    confidence: high
    source: *limits
  - id: value_size
    value: 128
    unit: KiB
    scope: value
    kind: hard
    measure: item_size
    condition: {mode: key-value}
    breaks: the write is rejected
    confidence: high
    source: *limits
  - id: storage
    by_plan: {free: 5}
    unit: GB
    scope: account
    kind: hard
    measure: total_size
    breaks: further writes are rejected
    confidence: high
    source: *limits
  - id: requests_per_day
    by_plan: {free: 100000}
    unit: requests
    scope: account and day
    kind: hard
    measure: requests_per_day
    breaks: further requests fail until the next day
    note: 20 incoming WebSocket messages count as one request
    confidence: high
    source: *pricing
  - id: key_value_storage
    value: 50
    unit: GB
    scope: account
    kind: quota
    measure: total_size
    breaks: further writes are rejected
    condition: {mode: key-value}
    confidence: high
    source: *limits
