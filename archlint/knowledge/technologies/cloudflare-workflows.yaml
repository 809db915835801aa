slug: cloudflare-workflows
name: Cloudflare Workflows
kinds: [service, runtime]
machines: none
no_setting_for: [retries.budget]
plans: {key: plan, names: [free, paid], aliases: {workers-free: free, workers-paid: paid, standard: paid, enterprise: paid}}

x-sources:
  limits: &limits {title: "Cloudflare Workflows documentation: Limits", url: "https://developers.cloudflare.com/workflows/reference/limits/", year: 2026}
  retries: &retries {title: "Cloudflare Workflows documentation: Sleeping and retrying", url: "https://developers.cloudflare.com/workflows/build/sleeping-and-retrying/", year: 2026}

behaviours:
  - {does: is-a-workflow-engine, source: {title: "Cloudflare Workflows documentation", url: "https://github.com/cloudflare/cloudflare-docs/blob/04047ca560db/src/content/docs/workflows/index.mdx", year: 2024}}

limits:
  - id: event_size
    value: 1
    unit: MiB
    scope: event
    kind: hard
    measure: request_size
    breaks: the workflow instance is not created
    confidence: high
    source: *limits
  - id: start_rate
    value: 100
    unit: requests/s
    scope: workflow
    kind: quota
    measure: service_request_rate
    breaks: excess workflow instances are not created
    error: 429 Too Many Requests
    note: a paid account is limited to 300 across all its workflows
    confidence: high
    source: *limits
  - id: concurrent_instances
    by_plan: {free: 100, paid: 50000}
    unit: instances
    scope: account
    kind: quota
    measure: concurrent_executions
    breaks: additional workflow instances are queued
    note: instances that are sleeping or waiting for an event don't count
    confidence: medium
    source: *limits
  - id: runs_per_day
    by_plan: {free: 100000}
    unit: requests
    scope: account and day
    kind: hard
    measure: requests_per_day
    breaks: new workflow instances fail until the next day
    note: shared with requests to all workers
    confidence: high
    source: *limits
  - id: steps
    by_plan: {free: 1024, paid: 25000}
    unit: steps
    scope: instance
    kind: hard
    measure: transaction_steps
    breaks: the workflow instance fails
    note: the paid plan defaults to 10,000, which can be raised
    confidence: high
    source: *limits
  - id: subrequests
    by_plan: {free: 50}
    unit: requests
    scope: invocation
    kind: hard
    measure: calls_made_per_request
    breaks: further calls fail
    confidence: high
    source: *limits

backoffs:
  - {when: retries.backoff, when_value: constant, delays: [10], count_key: retries.limit, first_key: retries.delay, key_unit: ms, source: *retries}
  - {when: retries.backoff, when_value: linear, delays: [10], linear_after: 0, count_key: retries.limit, first_key: retries.delay, key_unit: ms, source: *retries}
  - {delays: [10], factor: 2, count_key: retries.limit, first_key: retries.delay, key_unit: ms, source: *retries}
