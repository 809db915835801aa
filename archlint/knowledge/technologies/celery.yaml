slug: celery
name: Celery
kinds: [runtime]
machines: own

x-sources:
  retry: &retry {title: "Celery source: app/autoretry.py", url: "https://github.com/celery/celery/blob/main/celery/app/autoretry.py", year: 2026}
  redis: &redis {title: "Celery documentation: Using Redis (visibility timeout)", url: "https://docs.celeryq.dev/en/v5.0.1/getting-started/brokers/redis.html", year: 2020}

behaviours:
  - {does: holds-delayed-messages, source: *redis}

defaults:
  - {key: task_acks_late, of: consume, field: commit, value: before-work, note: "a task is acknowledged when it starts, and is lost if its worker is killed", source: {title: "Celery source: app/defaults.py", url: "https://github.com/celery/celery/blob/main/celery/app/defaults.py", year: 2026}}
  - {key: visibility_timeout, of: consume, value: 1, unit: h, note: on Redis, source: *redis}

settings:
  - {key: task_acks_late, names: [acks_late, CELERY_TASK_ACKS_LATE, CELERY_ACKS_LATE]}
  - {key: max_retries, names: [retry_kwargs.max_retries]}
  - {key: max-memory-per-child, names: [worker_max_memory_per_child], unit: KiB, means: memory-ceiling}

backoffs:
  - {when: retry_backoff, delays: [1], factor: 2, longest: 600, count_key: max_retries, unlimited: [None, "null"], first_key: retry_backoff, longest_key: retry_backoff_max, source: *retry}
  - {delays: [180], count_key: max_retries, unlimited: [None, "null"], first_key: default_retry_delay, source: {title: "Celery source: app/task.py", url: "https://github.com/celery/celery/blob/main/celery/app/task.py", year: 2026}}
