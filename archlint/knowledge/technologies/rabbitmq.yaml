slug: rabbitmq
name: RabbitMQ
kinds: [broker]
machines: own
dead_letters: {to: topic}
aliases: [rabbit]
images: [rabbitmq, bitnami/rabbitmq]
schemes: [amqp, amqps]
ports: [5672]

x-sources:
  limits: &limits {title: "RabbitMQ documentation: Configurable limits and timeouts", url: "https://www.rabbitmq.com/docs/limits", year: 2026}
  configure-3: &configure_3 {title: "RabbitMQ 3.13 documentation: Configuration", url: "https://www.rabbitmq.com/docs/3.13/configure", year: 2024}
  memory-3: &memory_3 {title: "RabbitMQ 3.13 documentation: Memory alarms", url: "https://www.rabbitmq.com/docs/3.13/memory", year: 2024}
  quorum: &quorum {title: "RabbitMQ documentation: Quorum queues", url: "https://www.rabbitmq.com/docs/quorum-queues", year: 2026}
  consumers: &consumers {title: "RabbitMQ documentation: Consumers", url: "https://www.rabbitmq.com/docs/consumers", year: 2026}
  memory: &memory {title: "RabbitMQ documentation: Memory alarms", url: "https://www.rabbitmq.com/docs/memory", year: 2026}
  disk: &disk {title: "RabbitMQ documentation: Disk alarms", url: "https://www.rabbitmq.com/docs/disk-alarms", year: 2026}
  clustering: &clustering {title: "RabbitMQ documentation: Clustering", url: "https://www.rabbitmq.com/docs/clustering", year: 2026}
  checklist: &checklist {title: "RabbitMQ documentation: Production checklist", url: "https://www.rabbitmq.com/docs/production-checklist", year: 2026}
  networking: &networking {title: "RabbitMQ documentation: Networking", url: "https://www.rabbitmq.com/docs/networking", year: 2026}
  priority: &priority {title: "RabbitMQ documentation: Priority queues", url: "https://www.rabbitmq.com/docs/priority", year: 2026}
  streams: &streams {title: "RabbitMQ documentation: Streams", url: "https://www.rabbitmq.com/docs/streams", year: 2026}
  redelivery: &redelivery {title: "RabbitMQ documentation: Consumer acknowledgements and publisher confirms", url: "https://www.rabbitmq.com/docs/confirms", year: 2026}

behaviours:
  - {does: pins-queues, source: {title: "RabbitMQ documentation: Queues", url: "https://github.com/rabbitmq/rabbitmq-website/blob/037840ffc7d5/docs/queues.md", year: 2026}}
  - {does: leases-from-delivery, source: *consumers}
  - {does: needs-three-nodes, source: *clustering}
  - {does: delivers-again, source: *redelivery}
  - {does: has-no-exactly-once, source: *redelivery}
  - {does: times-out-only-quorum-queues, condition: {versions: ">=4.3"}, source: {title: "RabbitMQ 4.3.0 release notes", url: "https://github.com/rabbitmq/rabbitmq-server/releases/tag/v4.3.0", year: 2026}}
  - {does: votes-by-queue, source: *clustering}
  - {does: has-no-mirrored-queues, condition: {versions: ">=4.0"}, source: {title: "RabbitMQ 4.0.1 release notes", url: "https://github.com/rabbitmq/rabbitmq-server/releases/tag/v4.0.1", year: 2024}}
  - {does: has-no-two-phase-commit, source: {title: "RabbitMQ documentation: Compatibility and conformance", url: "https://github.com/rabbitmq/rabbitmq-website/blob/0acf2a429b51/docs/specification.md", year: 2026}}
  - {does: upgrades-in-steps, source: {title: "RabbitMQ documentation: Upgrading", url: "https://github.com/rabbitmq/rabbitmq-website/blob/0acf2a429b51/docs/upgrade.md", year: 2026}}

limits:
  - id: message_size
    value: 16
    unit: MiB
    scope: message
    kind: default
    key: max_message_size
    key_unit: bytes
    measure: message_size
    condition: {versions: ">=4.0"}
    breaks: the message is rejected and its channel is closed
    error: PRECONDITION_FAILED - message size N is larger than configured max size 16777216
    note: an eighth of the limit in 3.13, so upgrading lowers it
    confidence: high
    source: *limits
  - id: message_size
    value: 128
    unit: MiB
    scope: message
    kind: default
    key: max_message_size
    key_unit: bytes
    measure: message_size
    condition: {versions: ">=3.8 <4.0"}
    breaks: the message is rejected and its channel is closed
    error: PRECONDITION_FAILED - message size N is larger than configured max size 134217728
    confidence: high
    source: *configure_3
  - id: message_size_maximum
    value: 512
    unit: MiB
    scope: message
    kind: hard
    measure: message_size
    breaks: the setting is rejected
    confidence: high
    source: *limits
  - id: quorum_queue_members
    value: 7
    unit: replicas
    scope: queue
    kind: recommended
    measure: replication_factor
    breaks: each publish waits for a larger quorum, and throughput starts to drop above five members
    note: three by default (x-quorum-initial-group-size); quorum queues and streams
    confidence: high
    source: *quorum
  - id: quorum_queue_members_minimum
    value: 3
    unit: replicas
    scope: queue
    kind: recommended
    direction: min
    breaks: with fewer members, one node failure makes the queue unavailable or loses it entirely
    confidence: high
    source: *quorum
  - id: quorum_queues_per_cluster
    value: 5000
    unit: queues
    scope: cluster
    kind: recommended
    measure: topics_per_cluster
    breaks: memory usage, log traffic and restart time grow with each queue
    note: not a hard limit. Above it, the documentation recommends reviewing the topology
    confidence: high
    source: *quorum
  - id: quorum_queue_backlog
    value: 30000
    unit: messages
    scope: MiB of memory
    kind: recommended
    breaks: the index of queued messages fills memory, and the memory alarm blocks all publishers
    note: this many messages use at least 1 MB, regardless of their size
    confidence: high
    source: *quorum
  - id: delivery_limit
    value: 20
    unit: deliveries
    scope: message
    kind: default
    key: delivery-limit
    condition: {versions: ">=4.0"}
    breaks: the message is dropped, or dead-lettered if a dead-letter exchange is set
    note: quorum queues; unlimited before 4.0
    confidence: high
    source: *limits
  - id: acknowledgement_timeout
    value: 30
    unit: min
    scope: delivery
    kind: default
    key: consumer_timeout
    key_unit: ms
    measure: message_processing_time
    condition: {versions: "<4.3"}
    breaks: the channel is closed and its outstanding messages are redelivered
    error: "PRECONDITION_FAILED - delivery acknowledgement on channel N timed out. Timeout value used: 1800000 ms"
    note: checked once per minute. Values below five minutes aren't recommended
    confidence: high
    source: *consumers
  - id: acknowledgement_timeout
    value: 30
    unit: min
    scope: delivery
    kind: default
    key: consumer_timeout
    key_unit: ms
    measure: message_processing_time
    condition: {versions: ">=4.3"}
    breaks: on a quorum queue, the consumer is cancelled and its messages are redelivered
    note: since 4.3, it only applies to quorum queues
    confidence: high
    source: *consumers
  - id: channels_per_connection
    value: 2047
    unit: channels
    scope: connection
    kind: default
    key: channel_max
    breaks: no more channels can be opened
    note: AMQP 0-9-1
    confidence: high
    source: *limits
  - id: channels_per_connection_recommended
    value: 128
    unit: channels
    scope: connection
    kind: recommended
    breaks: channel leaks go unnoticed and use up memory on the node
    note: "16 to 128 for most uses"
    confidence: high
    source: *limits
  - id: frame_size
    value: 128
    unit: KiB
    scope: connection
    kind: default
    key: frame_max
    breaks: larger messages are split into frames, and changing the frame size breaks clients
    note: should not be changed
    confidence: high
    source: *limits
  - id: heartbeat
    value: 60
    unit: s
    scope: connection
    kind: default
    key: heartbeat
    breaks: detecting a dead peer takes this long, and proxies with a shorter idle timeout close the connection first
    confidence: high
    source: *limits
  - id: memory_high_watermark
    value: 60
    unit: "%"
    scope: node
    kind: default
    key: vm_memory_high_watermark.relative
    condition: {versions: ">=4.0"}
    breaks: the memory alarm blocks every publishing connection in the cluster
    note: the share of the memory that the node detects
    confidence: high
    source: *memory
  - id: memory_high_watermark
    value: 40
    unit: "%"
    scope: node
    kind: default
    key: vm_memory_high_watermark.relative
    condition: {versions: "<4.0"}
    breaks: the memory alarm blocks every publishing connection in the cluster
    confidence: high
    source: *memory_3
  - id: disk_free
    value: 50
    unit: MB
    scope: node
    kind: default
    direction: min
    key: disk_free_limit.absolute
    breaks: >-
      with less free disk space, the disk alarm blocks every publisher in the cluster. The default triggers too late for
      a busy node
    confidence: high
    source: *disk
  - id: open_files
    value: 50000
    unit: file descriptors
    scope: node
    kind: recommended
    direction: min
    breaks: the node stops accepting connections
    note: or 2 x the 95th percentile connection count plus the number of queues, if that is higher
    confidence: high
    source: *checklist
  - id: cluster_members_minimum
    value: 3
    unit: brokers
    scope: cluster
    kind: recommended
    direction: min
    breaks: >-
      a network partition between two nodes leaves neither with a majority, so quorum queues and the metadata store
      become unavailable
    note: odd numbers
    confidence: high
    source: *clustering
  - id: node_round_trip
    value: 100
    unit: ms
    scope: cluster
    kind: recommended
    measure: member_round_trip
    breaks: leaders change unnecessarily and nodes suspect network partitions
    note: at the 99th percentile. Above it, use separate clusters connected by shovels or federation
    confidence: high
    source: *clustering
  - id: listen_backlog
    value: 128
    unit: connections
    scope: listener
    kind: default
    key: tcp_listen_options.backlog
    breaks: connections are refused when many clients reconnect at once
    note: use 4,096 if there are many connections
    confidence: high
    source: *networking
  - id: priorities
    value: 255
    unit: levels
    scope: classic queue
    kind: hard
    key: x-max-priority
    breaks: the queue cannot be declared
    confidence: high
    source: *priority
  - id: priorities_recommended
    value: 4
    unit: levels
    scope: classic queue
    kind: recommended
    breaks: each priority level is a separate internal queue that uses memory and CPU time
    note: "2 to 4"
    confidence: high
    source: *priority
  - id: stream_segment
    value: 500
    unit: MB
    scope: stream
    kind: default
    key: x-stream-max-segment-size-bytes
    breaks: retention only removes whole segments, so a small stream keeps more than its limit
    confidence: high
    source: *streams
  - id: management_body
    value: 20
    unit: MiB
    scope: request
    kind: default
    key: management.http.max_body_size
    breaks: large definition files cannot be imported over HTTP
    confidence: high
    source: *limits

defaults:
  - {key: x-quorum-initial-group-size, of: topic, value: 3, note: quorum queues, source: *quorum}
  - {key: consumer_timeout, of: consume, value: 30, unit: min, source: *consumers}
  - {key: heartbeat, of: broker, value: 60, unit: s, source: *limits}
  - {key: delivery-limit, of: consume, value: 20, unit: deliveries, condition: {versions: ">=4.0"}, note: quorum queues, source: *limits}

variables: [RABBITMQ_]

guarantees:
  - gives: DurableWrite
    to: messages
    key: publisher_confirms
    default: "false"
    kept_by: ["true"]
    otherwise: a node failure loses unwritten messages without the publisher noticing
    source: {title: "RabbitMQ documentation: Acknowledgements and publisher confirms", url: "https://www.rabbitmq.com/docs/confirms", year: 2026}
  - gives: DurableWrite
    to: messages
    key: x-queue-type
    default: "classic"
    kept_by: ["quorum", "stream"]
    otherwise: a classic queue is not replicated, so it is lost with its node
    source: {title: "RabbitMQ documentation: Classic queues", url: "https://www.rabbitmq.com/docs/classic-queues", year: 2026}
  - gives: PerKeyOrder
    to: messages
    key: x-single-active-consumer
    default: "false"
    kept_by: ["true"]
    alone: true
    otherwise: several consumers share the queue, and requeued messages arrive out of order
    source: {title: "RabbitMQ documentation: Consumers (single active consumer)", url: "https://www.rabbitmq.com/docs/consumers", year: 2026}
  - gives: AtLeastOnceDelivery
    to: messages
    key: auto_ack
    default: "false"
    kept_by: ["false"]
    otherwise: a message is treated as acknowledged as soon as it is sent, so it is lost if the consumer fails
    source: {title: "RabbitMQ documentation: Consumer acknowledgements and publisher confirms", url: "https://www.rabbitmq.com/docs/confirms", year: 2026}
  - gives: AtLeastOnceDelivery
    to: dead-letters
    key: x-queue-type
    default: "classic"
    kept_by: ["quorum"]
    otherwise: a message can be lost on its way to the dead-letter queue
    source: {title: "RabbitMQ documentation: Quorum queues", url: "https://www.rabbitmq.com/docs/quorum-queues", year: 2026}
  - gives: AtLeastOnceDelivery
    to: dead-letters
    key: dead-letter-strategy
    default: "at-most-once"
    kept_by: ["at-least-once"]
    otherwise: a message can be lost on its way to the dead-letter queue
    source: {title: "RabbitMQ documentation: Quorum queues", url: "https://www.rabbitmq.com/docs/quorum-queues", year: 2026}
  - gives: AtLeastOnceDelivery
    to: dead-letters
    key: overflow
    default: "drop-head"
    kept_by: ["reject-publish"]
    otherwise: a message can be lost on its way to the dead-letter queue
    source: {title: "RabbitMQ documentation: Quorum queues", url: "https://www.rabbitmq.com/docs/quorum-queues", year: 2026}
  - gives: AtLeastOnceDelivery
    to: publishes
    key: publisher_confirms
    default: "unknown"
    kept_by: ["true"]
    otherwise: the publisher can't tell when a message fails to reach the broker
    source: {title: "RabbitMQ documentation: Acknowledgements and publisher confirms", url: "https://www.rabbitmq.com/docs/confirms", year: 2026}
  - gives: TotalOrder
    to: messages
    key: x-single-active-consumer
    default: "false"
    kept_by: ["true"]
    alone: true
    otherwise: several consumers share the queue, and requeued messages arrive out of order
    source: {title: "RabbitMQ documentation: Consumers (single active consumer)", url: "https://www.rabbitmq.com/docs/consumers", year: 2026}
  - gives: PerKeyOrder
    to: messages
    key: x-max-priority
    default: "0"
    kept_by: ["0"]
    exception: true
    otherwise: higher-priority messages overtake the others
    source: {title: "RabbitMQ documentation: Consumers (single active consumer)", url: "https://www.rabbitmq.com/docs/consumers", year: 2026}
  - gives: DurableWrite
    to: messages
    key: durable
    default: "true"
    kept_by: ["true"]
    exception: true
    otherwise: transient messages and queues are lost on restart
    source: {title: "RabbitMQ documentation: Acknowledgements and publisher confirms", url: "https://www.rabbitmq.com/docs/confirms", year: 2026}
  - gives: AtLeastOnceDelivery
    to: messages
    when: ["x-max-length=*"]
    key: overflow
    default: "drop-head"
    kept_by: ["reject-publish", "reject-publish-dlx"]
    exception: true
    otherwise: "a full queue drops its oldest messages"
    source: {title: "RabbitMQ documentation: Queue length limit", url: "https://www.rabbitmq.com/docs/maxlength", year: 2026}
  - gives: AtLeastOnceDelivery
    to: messages
    when: ["x-max-length-bytes=*"]
    key: overflow
    default: "drop-head"
    kept_by: ["reject-publish", "reject-publish-dlx"]
    exception: true
    otherwise: "a full queue drops its oldest messages"
    source: {title: "RabbitMQ documentation: Queue length limit", url: "https://www.rabbitmq.com/docs/maxlength", year: 2026}

signals:
  - {shows: nodes that block publishers because memory is full, query: 'sum(rabbitmq_alarms_memory_used_watermark{$exporter})', above: 0, optional: true, source: &exporter {title: "RabbitMQ documentation: Monitoring with Prometheus and Grafana", url: "https://www.rabbitmq.com/docs/prometheus", year: 2025}}
  - {shows: nodes that block publishers because the disk is full, query: 'sum(rabbitmq_alarms_free_disk_space_watermark{$exporter})', above: 0, optional: true, source: *exporter}
  - {shows: messages that wait, query: 'max(sum by (job) (rabbitmq_queue_messages_ready{$exporter}))', above: 10000, source: *exporter}
actions:
  - when: publishers are blocked or messages are piling up
    needs: shell
    do: find the queue with the backlog
    command: rabbitmqctl --node NODE list_queues -p VHOST name messages consumers
    target: any node, such as rabbit@host, and one virtual host
    cost: none
    undo: not needed
    source: &alarms {title: "RabbitMQ documentation: Memory and disk alarms", url: "https://www.rabbitmq.com/docs/alarms", year: 2025}
avoid:
  - do: purge a queue to free memory
    because: its messages are permanently lost. Add consumers first
    source: *alarms

settings:
  - {key: x-dead-letter-exchange}
  - {key: x-message-ttl, names: [message-ttl], unit: ms, field: max_age}
  - {key: x-queue-type, names: [default_queue_type, queue_type], when: quorum, value: true, means: counts-deliveries}
  - {key: auto_ack, names: [no_ack], means: ends-redelivery}
  - {key: delivery-limit, names: [x-delivery-limit], means: deliveries}
  - {key: x-max-length, names: [max-length], means: queue-length}
  - {key: x-max-length-bytes, names: [max-length-bytes], means: data-size}
  - {key: x-single-active-consumer, names: [single-active-consumer], means: single-consumer}
  - {key: overflow, names: [x-overflow]}
  - {key: dead-letter-strategy, names: [x-dead-letter-strategy]}

charts:
  - names: [rabbitmq]
    publisher: bitnami
    image: bitnami/rabbitmq
    port: 5672
    defaults: {replicaCount: 1}
    layouts:
      - {counts: [replicaCount], services: ["{name}", "{name}-headless"]}
    source: {title: "Bitnami's chart rabbitmq", url: "https://github.com/bitnami/charts/tree/5165628ae06697f8f68a670bef7739d93c4b7f44/bitnami/rabbitmq", year: 2026}
