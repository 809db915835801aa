"""Computes how long a request takes: timeouts, retries, deadlines, latencies, and the critical path.

- A call's retry horizon is attempts x timeout + the longest backoffs, capped by a propagated deadline. 3 attempts of 1s
  with two 200ms backoffs take 3.4s.
- An idempotency key's horizon is that of the outermost caller that reuses the key. It also includes deliveries x lease,
  the `retry_delay` between deliveries, and the retention of a dead-letter topic that is redriven.
"""
