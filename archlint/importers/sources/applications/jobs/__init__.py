"""Finds retried background jobs in source code, and the payments that a retry would duplicate.

A job counts as retried:

- in Sidekiq, including under Active Job, unless its class, a parent class or the configuration disables retries;
- in Active Job with `retry_on`;
- in Dramatiq, unless it has `max_retries=0` or the error is in its `throws`;
- in Celery with `autoretry_for` or `retry()`. `acks_late` isn't enough. Outside `except`, `retry()` counts if the task
  has already paid unconditionally and the retry doesn't depend on the result.

The retried error must be able to occur during or after the payment, and to propagate out of the job. Nothing is
reported if the amount comes from the Stripe balance, or a wrapper may pass an idempotency key. A key counts as missing
if the same function generates it from a random value or the clock. Each such job becomes an operation of the draft's
first worker.
"""
