slug: activemq
name: Apache ActiveMQ
kinds: [broker]
machines: own
dead_letters: {to: topic}
aliases: [apache-activemq]
images: [activemq, activemq-classic, activemq-artemis, artemis]

x-sources:
  policy: &policy {title: "ActiveMQ Classic source: RedeliveryPolicy.java", url: "https://github.com/apache/activemq/blob/main/activemq-client/src/main/java/org/apache/activemq/RedeliveryPolicy.java", year: 2026}

behaviours:
  - {does: delivers-again, source: {title: "ActiveMQ Classic documentation: Message redelivery and DLQ handling", url: "https://activemq.apache.org/components/classic/documentation/message-redelivery-and-dlq-handling", year: 2024}}
  - {does: has-one-leader, source: {title: "Red Hat AMQ: Fault tolerant messaging", url: "https://docs.redhat.com/en/documentation/Red_Hat_AMQ/6.3/html/fault_tolerant_messaging/FMQFaultTolMasterSlave", year: 2016}}

guarantees:
  - gives: PerKeyOrder
    to: messages
    key: JMSXGroupID
    default: "none"
    kept_by: ["*"]
    given: true
    otherwise: each message group has a single consumer
    source: {title: "ActiveMQ documentation: Exclusive consumer", url: "https://activemq.apache.org/exclusive-consumer.html", year: 2024}
  - gives: PerKeyOrder
    to: messages
    key: consumer.exclusive
    default: "false"
    kept_by: ["true"]
    alone: true
    otherwise: "several consumers share the queue"
    source: {title: "ActiveMQ documentation: Exclusive consumer", url: "https://activemq.apache.org/exclusive-consumer.html", year: 2024}
  - gives: TotalOrder
    to: messages
    key: consumer.exclusive
    default: "false"
    kept_by: ["true"]
    alone: true
    otherwise: "several consumers share the queue"
    source: {title: "ActiveMQ documentation: Exclusive consumer", url: "https://activemq.apache.org/exclusive-consumer.html", year: 2024}

defaults:
  - {key: maximumRedeliveries, of: consume, value: 7, unit: deliveries, note: the first delivery and 6 redeliveries, source: *policy}

backoffs:
  - {when: useExponentialBackOff, delays: [1], factor: 5, count_key: maximumRedeliveries, unlimited: ["-1"], first_key: initialRedeliveryDelay,
     factor_key: backOffMultiplier, longest_key: maximumRedeliveryDelay, key_unit: ms, source: *policy}
  - {delays: [1], count_key: maximumRedeliveries, unlimited: ["-1"], first_key: redeliveryDelay, key_unit: ms, source: *policy}

settings:
  - {key: maximumRedeliveries, names: [redeliveryPolicy.maximumRedeliveries, jms.redeliveryPolicy.maximumRedeliveries]}
  - {key: initialRedeliveryDelay, names: [redeliveryPolicy.initialRedeliveryDelay, jms.redeliveryPolicy.initialRedeliveryDelay]}
  - {key: redeliveryDelay, names: [redeliveryPolicy.redeliveryDelay, jms.redeliveryPolicy.redeliveryDelay]}
  - {key: useExponentialBackOff, names: [redeliveryPolicy.useExponentialBackOff, jms.redeliveryPolicy.useExponentialBackOff]}
  - {key: backOffMultiplier, names: [redeliveryPolicy.backOffMultiplier, jms.redeliveryPolicy.backOffMultiplier]}
  - {key: maximumRedeliveryDelay, names: [redeliveryPolicy.maximumRedeliveryDelay, jms.redeliveryPolicy.maximumRedeliveryDelay]}
