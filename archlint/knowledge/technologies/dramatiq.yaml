slug: dramatiq
name: Dramatiq
kinds: [runtime]
machines: own

x-sources:
  time: &time {title: "Dramatiq source: time_limit.py", url: "https://github.com/Bogdanp/dramatiq/blob/master/dramatiq/middleware/time_limit.py", year: 2026}
  retries: &retries {title: "Dramatiq source: retries.py", url: "https://github.com/Bogdanp/dramatiq/blob/master/dramatiq/middleware/retries.py", year: 2026}

behaviours:
  - {does: delivers-again, source: *retries}

limits:
  - id: time_limit
    value: 600000
    unit: ms
    scope: message
    kind: default
    measure: execution_time
    key: time_limit
    key_unit: ms
    breaks: the actor is interrupted and retried from the start
    error: TimeLimitExceeded
    confidence: high
    source: *time
  - id: queue_time_limit
    value: 600000
    unit: ms
    scope: message
    kind: default
    measure: message_processing_time
    key: time_limit
    key_unit: ms
    breaks: the actor is interrupted and retried from the start
    error: TimeLimitExceeded
    confidence: high
    source: *time

defaults:
  - {key: time_limit, of: service, field: timeout, value: 600000, unit: ms, source: *time}
  - {key: max_retries, of: consume, field: max_deliveries, value: 21, unit: deliveries, note: the first run and 20 retries, source: *retries}

settings:
  - {key: time_limit, unit: ms, field: timeout}

backoffs:
  - {delays: [15], factor: 2, longest: 604800, jitter_factor: 2, count_key: max_retries, unlimited: [None, "null"], first_key: min_backoff, longest_key: max_backoff, key_unit: ms, source: *retries}
