slug: railway
name: Railway
kinds: [runtime, service]
machines: rented
node_can_be_stopped: false
plans: {key: plan, names: [free, trial, hobby, pro, enterprise]}

x-sources:
  network: &network {title: "Railway documentation: Specs and limits", url: "https://docs.railway.com/networking/public-networking/specs-and-limits", year: 2026}
  plans: &plans {title: "Railway documentation: Pricing plans", url: "https://docs.railway.com/pricing/plans", year: 2026}
  volumes: &volumes {title: "Railway documentation: Volumes", url: "https://docs.railway.com/volumes/reference", year: 2026}
  variables: &variables {title: "Railway documentation: Variables reference", url: "https://docs.railway.com/variables/reference", year: 2026}

limits:
  - id: silent_request
    value: 5
    unit: min
    scope: request that sends no data
    kind: default
    key: heartbeats
    measure: request_time
    breaks: the request is terminated
    lifted_by: "true"
    confidence: high
    source: *network
  - id: request_timeout
    value: 15
    unit: min
    scope: request
    kind: hard
    measure: request_time
    breaks: the request is terminated
    note: not for WebSockets
    confidence: high
    source: *network
  - id: request_rate
    value: 11000
    unit: requests/s
    scope: domain
    kind: quota
    measure: service_request_rate
    breaks: excess requests are rate-limited
    note: about
    confidence: high
    source: *network
  - id: replicas
    by_plan: {free: 1, trial: 2, hobby: 6, pro: 42, enterprise: 50}
    unit: replicas
    scope: service
    kind: hard
    measure: replicas
    breaks: no more replicas can be added
    confidence: high
    source: *plans
  - id: replicas_with_volume
    value: 1
    unit: replicas
    scope: service with a volume
    kind: hard
    key: volume
    if_set: true
    measure: replicas
    breaks: a service with a volume can't have a second replica, and goes down during every deploy
    confidence: high
    source: *volumes
  - id: volume_size
    by_plan: {free: 0.5, trial: 0.5, hobby: 5, pro: 1000, enterprise: 5000}
    unit: GB
    scope: volume
    kind: hard
    measure: database_size
    breaks: the volume can't grow, so writes fail
    confidence: high
    source: *plans
  - id: draining_time
    value: 0
    unit: s
    scope: deployment
    kind: default
    key: RAILWAY_DEPLOYMENT_DRAINING_SECONDS
    key_unit: s
    measure: shutdown_time
    breaks: every deploy or restart kills in-flight work
    confidence: high
    source: *variables

settings:
  - {key: volume, names: [volumes, volume_size, mountPath, disk]}
  - {key: RAILWAY_DEPLOYMENT_DRAINING_SECONDS, names: [drainingSeconds], unit: s}
