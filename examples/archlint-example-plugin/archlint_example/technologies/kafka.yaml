slug: kafka
name: Apache Kafka (platform team)
kinds: [broker]
extends: true
limits:
  - id: house_message_size
    value: 512
    unit: KiB
    scope: message
    kind: quota
    measure: message_size
    breaks: the gateway in front of the brokers rejects the message
    confidence: high
    source: {title: House rules, year: 2026, url: "https://wiki.example.org/kafka"}
