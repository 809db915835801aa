slug: cloudflare-kv
name: Cloudflare Workers KV
kinds: [datastore, cache]
machines: none
aliases: [workers-kv, cloudflare-workers-kv]
plans:
  key: plan
  names: [free, paid]
  aliases: {workers-free: free, workers-paid: paid, enterprise: paid}

x-sources:
  limits: &limits {title: "Cloudflare Workers KV documentation: Limits", url: "https://developers.cloudflare.com/kv/platform/limits/", year: 2026}

limits:
  - id: key_write_rate
    value: 1
    unit: writes/s
    scope: key
    kind: hard
    measure: hottest_key_write_rate
    breaks: excess writes to that key are rejected
    error: "429 Too Many Requests"
    confidence: high
    source: *limits
  - id: value_size
    value: 25
    unit: MiB
    scope: value
    kind: hard
    measure: item_size
    breaks: the write is rejected
    confidence: high
    source: *limits
  - id: reads_per_day
    by_plan: {free: 100000}
    unit: reads
    scope: account and day
    kind: hard
    measure: reads_per_day
    breaks: further reads are rejected
    confidence: high
    source: *limits
  - id: writes_per_day
    by_plan: {free: 1000}
    unit: writes
    scope: account and day
    kind: hard
    measure: writes_per_day
    breaks: further writes are rejected
    confidence: high
    source: *limits
  - id: storage
    by_plan: {free: 1}
    unit: GB
    scope: account
    kind: hard
    measure: data_size
    breaks: further writes are rejected
    confidence: high
    source: *limits

behaviours:
  - {does: has-no-transactions, source: {title: "Cloudflare Workers KV documentation: How KV works", url: "https://developers.cloudflare.com/kv/concepts/how-kv-works/", year: 2026}}
