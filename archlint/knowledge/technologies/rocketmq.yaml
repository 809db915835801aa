slug: rocketmq
name: Apache RocketMQ
kinds: [broker]
machines: own
dead_letters: {to: topic}
aliases: [apache-rocketmq]

x-sources:
  redelivery: &redelivery {title: "Apache RocketMQ documentation: Features", url: "https://github.com/apache/rocketmq/blob/29f7151181535576e03b33837a52e2ca7694fe1e/docs/en/Feature.md", year: 2022}

behaviours:
  - {does: delivers-again, source: *redelivery}
  - {does: has-no-exactly-once, source: *redelivery}

guarantees:
  - gives: DurableWrite
    to: messages
    key: brokerRole
    default: "ASYNC_MASTER"
    kept_by: ["SYNC_MASTER"]
    otherwise: a message is acknowledged before it reaches the disk or a second broker
    source: {title: "Apache RocketMQ documentation: Broker", url: "https://github.com/apache/rocketmq/blob/151344617e2be6a9fd1218e22820b61934aaa5ca/docs/en/Operations_Broker.md", year: 2021}
