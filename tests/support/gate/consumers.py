"""A shop whose worker consumes a queue."""

from __future__ import annotations

PUBLISH = ", publishes: [{to: queues/parcels, via: outbox}]"
CONSUME = ", consumes: [{from: queues/parcels, dedupe: natural}]"
WORKER = f"  packer: {{replicas: 2{CONSUME}}}\n"
SHOP = f"""\
archlint: 1
system: {{name: shop}}
flows:
  order: {{entry: web, peak: 10/s}}
services:
  web: {{replicas: 3{PUBLISH}}}
{WORKER}\
brokers:
  queues: {{technology: sqs, topics: {{parcels: {{}}, spare: {{}}}}}}
"""
LOADED = SHOP.replace(PUBLISH, "").replace("parcels: {}", "parcels: {load: 5/s}")
