"""Follows the code that a manifest's origins cite from one revision to another, and finds new work beside it.

Code is only read. Cited lines can hold secrets, so nothing here runs, caches or returns their text for a report.

- `source_files.py` and `snapshots.py` read code without its comments, logging and formatting.
- `spans.py` decides which lines a citation covers, and computes their fingerprint.
- `history.py` finds the commit that wrote a citation, and `locating.py` finds its code today.
- `following.py` follows a span into another revision, and `related.py` adds the uses of a cited constant.
- `claims.py` says which cited values the readers can read, and `definitions.py` and `claim_search.py` find each.
  `verification.py` checks them in one revision, and `verified_edits.py` in a change. These four load a parser.
- `safeguards.py` and `numbers.py` are the text fallback for other values. `migrations.py` finds dropped constraints.
  `watched_edits.py` refines the text's edits, and `references.py` adds those of code that shares a name with it.
  `nearby.py` chooses the files for a safeguard's helpers. `constraint_text.py` reads unique constraints, and
  `constraints.py` finds those that a safeguard loses.
- `change.py` has all that one change does to cited code, `new_work.py` what it adds, and `audit.py` what is stale.
  `job_files.py` and `work_context.py` tell new work from helpers and log records.
- `new_retries.py` finds the writes that a change lets a retry duplicate, if `retry_focus.py` sees a sign of one.
  That needs no citation: `retry_search.py` chooses its files, `applications.py` splits them, and `text_callers.py`
  tells an edit near a write from one on its route.
- `system_code.py` chooses the files for new work, and `pairing.py` tells added code from moved code.
"""
