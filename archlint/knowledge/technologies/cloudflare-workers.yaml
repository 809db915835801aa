slug: cloudflare-workers
name: Cloudflare Workers
kinds: [service, runtime]
machines: none
aliases: [cloudflare-worker]
plans: {key: plan, names: [free, paid, business, enterprise], aliases: {workers-free: free, workers-paid: paid, standard: paid, pro: paid}}

x-sources:
  limits: &limits {title: "Cloudflare Workers documentation: Limits", url: "https://developers.cloudflare.com/workers/platform/limits/", year: 2026}

behaviours:
  - {does: runs-requests-apart, note: an isolate serves several requests, source: *limits}
  - {does: spreads-over-zones, source: *limits}

limits:
  - id: requests_per_day
    by_plan: {free: 100000}
    unit: requests
    scope: account and day
    kind: hard
    measure: requests_per_day
    breaks: further requests fail until midnight UTC
    error: Error 1027
    note: all workers of the account share it; requests for static assets do not count
    confidence: high
    source: *limits
  - id: memory
    value: 128
    unit: MiB
    scope: isolate
    kind: hard
    measure: memory_use
    breaks: the request fails
    error: "Error 1102: Worker exceeded resource limits"
    note: all requests of an isolate share it; the source writes MB
    confidence: high
    source: *limits
  - id: subrequests
    by_plan: {free: 50, "*": 10000}
    unit: requests
    scope: invocation
    kind: default
    key: subrequests
    measure: calls_made_per_request
    breaks: further calls fail
    note: the paid plan can set up to 10 million; the free plan may also make 1,000 calls to stores of Cloudflare
    confidence: high
    source: *limits
  - id: request_body
    value: 100
    by_plan: {business: 200, enterprise: 5000}
    unit: MB
    scope: request
    kind: quota
    measure: request_size
    breaks: the upload is rejected
    error: 413 Request entity too large
    note: the plan of the zone decides; on the enterprise plan, the most that a zone can set itself
    confidence: high
    source: *limits
  - id: background_duration
    value: 15
    unit: min
    scope: run of a cron trigger or queue consumer
    kind: hard
    measure: background_time
    breaks: the run is terminated
    confidence: high
    source: *limits
  - id: startup_time
    value: 1
    unit: s
    scope: isolate
    kind: hard
    measure: startup_time
    breaks: the worker cannot be deployed
    confidence: high
    source: *limits
  - id: cpu_time
    by_plan: {free: 10, "*": 30000}
    unit: ms
    scope: request
    kind: default
    key: cpu_ms
    breaks: the request fails
    error: "Error 1102: Worker exceeded resource limits"
    note: the paid plan can set up to 5 minutes
    not_compared: a manifest states how long a request takes, but not how much of that is processor time
    confidence: high
    source: *limits

settings:
  - {key: subrequests, names: [limits.subrequests]}
