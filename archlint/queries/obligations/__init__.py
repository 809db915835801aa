"""Lists a system's obligations: what must be proven, what has been, and which proofs are no longer valid.

Rules for guarantees:

- An unrecognised setting only makes its hop unknown if its name suggests that it matters (`sync`, `isolation`,
  `order`).
- A client that doesn't declare a setting uses the server's value, or the default.
- If retries aren't fully declared, an idempotency key must be kept for a day for a request, and for the retention
  period for a message.
"""
