"""The manifest that `archlint init` writes where it finds nothing to draft from."""

from __future__ import annotations

STARTER = """\
# Describe your system here. Only `archlint` and `system.name` are required. Anything you omit is treated as
# unknown, and `archlint check` tells you which fields would enable more checks.
archlint: 1

system:
  name: {name}
  # owner: team-name
  # slo: {{availability: 99.9%, window: 30d}}

services:
  web:
    # tier: critical
    # replicas: 3
    # zones: [a, b, c]
    # load: {{peak: 200/s}}
    # capacity: {{per_replica: 120/s, concurrency: 16, service_time: 50ms}}
    calls:
      - to: database
        # access: write
        # timeout: 500ms
        # retries: {{attempts: 2, backoff: exponential, base: 50ms, jitter: full}}
        # idempotency: {{key: request-id, ttl: 24h}}

datastores:
  database:
    technology: postgresql
    # nodes: 2
    # failover: {{automatic: true, time: 30s}}
    # backup: {{every: 1d, location: other-region, proven: 2026-01-31}}

# flows:
#   buy: {{entry: web, peak: 200/s, slo: {{availability: 99.9%, latency_p99: 1s, window: 30d}}}}
"""


def is_starter(text: str) -> bool:
    """Return whether a manifest is still the starter manifest, with only the placeholder service and store."""
    has_heading = "Describe your system here" in text[:500]
    return has_heading and _significant_lines(text) == _significant_lines(STARTER)


def _significant_lines(text: str) -> list[str]:
    """Return the stripped lines of a manifest without comments, blank lines and `name:` lines."""
    lines = (line.partition("#")[0].strip() for line in text.splitlines())
    return [line for line in lines if line and not line.startswith("name:")]
