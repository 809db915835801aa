"""Finds the writes that a retry can duplicate. The gate and the importer both call `detector.py`.

It reports a payment without an idempotency key, and any write whose key is generated inside its retry. Both block a
change, so a guard or a retry option that can't be evaluated makes the result doubtful, which only needs a review.

1. `callers.py` searches the `application.py` from each possible write, up to the code that may retry it. `signs.py`
   and `neighbours.py` narrow that down from text alone, without a parser.
2. `attempts.py` traces that code, with its handlers and loops.
3. `payments.py` and `writes.py` find the writes in the trace, and read their keys.
4. `loops.py`, `wrappers.py` and `jobs/` find the retries around a write, as the records of `rules.py`.
   `jobs/options.py` lists a job's unknown options, so that the gate can ask about new ones.
5. `failures.py` lists what can fail once the write is applied, and `propagation.py` follows that to a retry.
6. `saves.py` lists what the failed attempt leaves behind, as `records.py` reads it. `precautions.py` evaluates the
   write's guards in the next attempt, and asks `saved_state.py` about each record and query.

The facts about libraries are in `knowledge/retries.yaml`.
"""
