# A manifest that cites its code. Delete the key from pay.py, and the gate blocks the commit.
archlint: 1
system: {name: checkout}
flows:
  pay: {entry: web, slo: 99.9%}
services:
  web:
    replicas: 2
    calls:
      - to: cards
        access: write
        timeout: 4s
        retries: {attempts: 3, backoff: exponential, jitter: full}
        idempotency: {key: order_id}
    origins:
      calls[cards].retries: read pay.py:7 (code 710dcc)
      calls[cards].idempotency: read pay.py:12 (code 5696f5)
      calls[cards].timeout: read pay.py:13 (code 9d429e)
externals:
  cards: {duplicates: harmful}
