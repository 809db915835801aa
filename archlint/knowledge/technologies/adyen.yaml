slug: adyen
name: Adyen
kinds: [external]
machines: none
duplicates: harmful

limits:
  - id: idempotency_key_lifetime
    value: 7
    unit: d
    scope: request
    kind: hard
    breaks: a retry with the same idempotency key is processed as a new request
    note: a key may be kept longer
    confidence: high
    source: {title: "Adyen documentation: API idempotency", url: "https://docs.adyen.com/development-resources/api-idempotency", year: 2026}
