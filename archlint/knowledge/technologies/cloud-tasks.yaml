slug: cloud-tasks
name: Google Cloud Tasks
kinds: [broker]
machines: none
dead_letters:
  to: elsewhere
  advice: >-
    Cloud Tasks has no dead-letter queue. Save the task from the handler on its last attempt, and alert on saved tasks
aliases: [google-cloud-tasks]
resources: [google_cloud_tasks_queue]

x-sources:
  retry: &retry {title: "Cloud Tasks documentation: Configure queues", url: "https://cloud.google.com/tasks/docs/configuring-queues", year: 2026}
  retry-config: &retry-config {title: "Cloud Tasks API reference: RetryConfig", url: "https://github.com/googleapis/googleapis/blob/master/google/cloud/tasks/v2/queue.proto", year: 2026}
  rates: &rates {title: "Cloud Tasks API reference: RateLimits", url: "https://cloud.google.com/php/docs/reference/cloud-tasks/1.14.4/V2.RateLimits", year: 2024}
  redelivery: &redelivery {title: "Cloud Tasks documentation: Issues and limitations", url: "https://cloud.google.com/tasks/docs/common-pitfalls", year: 2024}

behaviours:
  - {does: drops-failed-messages, source: *retry-config}
  - {does: delivers-again, source: *redelivery}
  - {does: has-no-exactly-once, source: *redelivery}
  - {does: has-no-two-phase-commit, source: {title: "Cloud Tasks API reference", url: "https://github.com/googleapis/googleapis/blob/f8291d2b89f0/google/cloud/tasks/v2/cloudtasks.proto", year: 2026}}

limits:
  - id: dispatch_rate
    value: 500
    unit: messages/s
    scope: queue
    kind: default
    key: max_dispatches_per_second
    if_set: true
    per_key: 1
    zero: unlimited
    measure: delivery_rate
    breaks: tasks are delayed and the backlog grows
    note: retries count too
    confidence: high
    source: *rates
  - id: dispatch_rate_max
    value: 500
    unit: messages/s
    scope: queue
    kind: hard
    measure: delivery_rate
    breaks: tasks are delayed and the backlog grows
    confidence: high
    source: *rates
  - id: concurrent_dispatches
    value: 1000
    unit: messages
    scope: queue
    kind: default
    key: max_concurrent_dispatches
    if_set: true
    per_key: 1
    zero: unlimited
    measure: messages_in_flight
    breaks: tasks are delayed and the backlog grows
    confidence: medium
    source: *rates
  - id: concurrent_dispatches_max
    value: 5000
    unit: messages
    scope: queue
    kind: hard
    measure: messages_in_flight
    breaks: further tasks wait in the queue
    confidence: high
    source: {title: "Cloud Tasks API: RateLimits", url: "https://github.com/googleapis/googleapis/blob/master/google/cloud/tasks/v2/queue.proto", year: 2026}

guarantees:
  - gives: AtMostOnceDelivery
    to: messages
    otherwise: a delivery that gets no response is retried
    source: *redelivery

defaults:
  - {key: max_attempts, of: consume, value: 100, unit: deliveries, source: *retry}

backoffs:
  - {delays: [0.1], factor: 2, linear_after: 16, longest: 3600, count_key: max_attempts, unlimited: ["-1"], first_key: min_backoff,
     longest_key: max_backoff, linear_after_key: max_doublings, duration_key: max_retry_duration, source: *retry-config}

settings:
  - {key: max_attempts, names: [retry_config.max_attempts]}
  - {key: min_backoff, names: [retry_config.min_backoff, min_backoff_seconds]}
  - {key: max_backoff, names: [retry_config.max_backoff, max_backoff_seconds]}
  - {key: max_doublings, names: [retry_config.max_doublings]}
  - {key: max_retry_duration, names: [retry_config.max_retry_duration, task_age_limit]}
