slug: nsq
name: NSQ
kinds: [broker]
machines: own
dead_letters: {to: topic}

x-sources:
  redelivery: &redelivery {title: "NSQ documentation: Features and guarantees", url: "https://nsq.io/overview/features_and_guarantees.html", year: 2024}
  nsqd: &nsqd {title: "NSQ documentation: nsqd", url: "https://nsq.io/components/nsqd.html", year: 2026}

behaviours:
  - {does: delivers-again, source: *redelivery}
  - {does: has-no-exactly-once, source: *redelivery}
  - {does: does-not-replicate, source: {title: "NSQ documentation: Features and guarantees", url: "https://nsq.io/overview/features_and_guarantees.html", year: 2026}}
  - {does: has-no-two-phase-commit, source: {title: "NSQ documentation: TCP protocol", url: "https://github.com/nsqio/nsqio.github.io/blob/379c3b493cd0/_posts/2013-01-01-tcp_protocol_spec.md", year: 2025}}

limits:
  - id: message_timeout
    value: 60
    unit: s
    scope: message
    kind: default
    key: msg-timeout
    measure: message_processing_time
    breaks: the message is redelivered while it is still being processed
    note: a consumer can extend it with TOUCH, up to max-msg-timeout. Declare that with `lease`
    confidence: high
    source: *nsqd

defaults:
  - {key: msg-timeout, of: consume, field: lease, value: 60, unit: s, source: *nsqd}
  - {key: max_attempts, of: consume, value: 5, unit: deliveries, note: in its Go client, source: {title: "go-nsq source: config.go", url: "https://github.com/nsqio/go-nsq/blob/0abe49486392/config.go", year: 2026}}

settings:
  - {key: msg-timeout, means: lease}

guarantees:
  - gives: DurableWrite
    to: messages
    otherwise: messages are not replicated, and are kept in memory by default
    source: *redelivery
  - gives: PerKeyOrder
    to: messages
    otherwise: messages can arrive out of order
    source: *redelivery

backoffs:  # of its Go client
  - {delays: [90], linear_after: 0, longest: 900, count_key: max_attempts, first_key: default_requeue_delay, longest_key: max_requeue_delay, source: {title: "go-nsq source: conn.go", url: "https://github.com/nsqio/go-nsq/blob/0abe49486392/conn.go", year: 2026}}
