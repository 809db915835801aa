"""Finds writes that can happen twice. `detection.py` combines the answers to three questions.

- What repeats the write? `causes.py` defines the causes. `resending.py`, `resent_requests.py`,
  `timers.py`, `second_runs.py` and `redelivery.py` detect them.
- What protects it? `protections/duplicates.py` lists the protections, and `verdicts.py` tests each
  against the cause.
- How harmful is a duplicate? See `harm.py`.
"""
