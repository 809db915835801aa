slug: rq
name: RQ
kinds: [runtime]
machines: own
aliases: [python-rq, django-rq, redis-queue]

x-sources:
  queue: &queue {title: "RQ source: queue.py", url: "https://github.com/rq/rq/blob/master/rq/queue.py", year: 2026}

limits:
  - id: job_timeout
    value: 180
    unit: s
    scope: job
    kind: default
    measure: execution_time
    key: job_timeout
    key_unit: s
    breaks: the job is terminated and marked as failed
    error: JobTimeoutException
    note: -1 means no limit
    confidence: high
    source: *queue
  - id: queue_job_timeout
    value: 180
    unit: s
    scope: job
    kind: default
    measure: message_processing_time
    key: job_timeout
    key_unit: s
    breaks: the job is terminated and marked as failed
    error: JobTimeoutException
    note: -1 means no limit
    confidence: high
    source: *queue

defaults:
  - {key: job_timeout, of: service, field: timeout, value: 180, unit: s, source: *queue}

settings:
  - {key: job_timeout, names: [default_timeout, timeout], unit: s, field: timeout}
