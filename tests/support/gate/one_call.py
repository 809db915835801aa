"""A manifest with one call, one of whose fields cites code."""


def manifest_citing(field: str, place: str) -> str:
    """Return a manifest in which losing the key, or a much longer timeout, adds a finding."""
    name = field.partition(":")[0]
    key = "" if name == "idempotency" else ", idempotency: {key: id}"
    return f"""\
archlint: 1
system: {{name: shop}}
flows:
  look: {{entry: web}}
  buy: {{entry: till, retries: 2, slo: 99.9%}}
services:
  web:
    calls: [{{to: till, timeout: 20s}}]
  till:
    replicas: 1
    timeout: 30s
    calls: [{{to: cards, access: write, {field}{key}}}]
    origins:
      calls[cards].{name}: read {place}
externals:
  cards: {{duplicates: harmful}}
"""
