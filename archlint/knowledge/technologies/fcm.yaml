slug: fcm
name: Firebase Cloud Messaging
kinds: [external]
machines: none
aliases: [gcm, firebase-cloud-messaging]
duplicates: harmless

x-sources:
  quotas: &quotas {title: "Firebase Cloud Messaging documentation: Throttling and quotas", url: "https://firebase.google.com/docs/cloud-messaging/throttling-and-quotas", year: 2026}
  types: &types {title: "Firebase Cloud Messaging documentation: Message types", url: "https://firebase.google.com/docs/cloud-messaging/customize-messages/set-message-type", year: 2026}

limits:
  - id: requests_per_minute
    value: 600000
    unit: messages
    scope: project and minute
    kind: quota
    measure: requests_per_minute
    breaks: excess messages are rejected
    error: "429 RESOURCE_EXHAUSTED"
    confidence: high
    source: *quotas
  - id: payload
    value: 4096
    unit: bytes
    scope: message
    kind: hard
    measure: request_size
    breaks: the message is rejected
    confidence: high
    source: *types
