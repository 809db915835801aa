slug: sidekiq
name: Sidekiq
kinds: [runtime]
machines: own

x-sources:
  retry: &retry {title: "Sidekiq source: job_retry.rb", url: "https://github.com/sidekiq/sidekiq/blob/main/lib/sidekiq/job_retry.rb", year: 2026}
  fetch: &fetch {title: "Sidekiq source: fetch.rb", url: "https://github.com/sidekiq/sidekiq/blob/main/lib/sidekiq/fetch.rb", year: 2026}
  config: &config {title: "Sidekiq source: config.rb", url: "https://github.com/sidekiq/sidekiq/blob/main/lib/sidekiq/config.rb", year: 2026}

behaviours:
  - {does: delivers-again, source: *retry}

limits:
  - id: dead_jobs
    value: 10000
    unit: entries
    scope: Redis
    kind: default
    key: dead_max_jobs
    breaks: the oldest permanently failed jobs are deleted
    not_compared: no field says how many jobs fail
    confidence: high
    source: *config

defaults:
  - {key: max_retries, of: consume, field: max_deliveries, value: 26, unit: deliveries, note: "the first run and 25 retries over 20 days, each delayed by count ** 4 + 15 seconds", source: *retry}
  - {key: super_fetch, of: consume, field: commit, value: before-work, note: "a job leaves Redis when it starts, and is lost if its process is killed", source: *fetch}
  - {key: timeout, of: service, field: deploy.shutdown, value: 25, unit: s, note: jobs still running at the timeout are requeued and restarted, source: *config}

settings:
  - {key: max_retries, names: [retry]}
  - {key: super_fetch, names: [reliable_fetch]}
  - {key: timeout, unit: s, field: deploy.shutdown}

backoffs:
  - {delays: [15], power: 4, jitter_step: 10, count_key: max_retries, first_key: sidekiq_retry_in, duration_key: retry_for, duration_replaces_count: true, source: *retry}
