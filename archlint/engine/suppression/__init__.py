"""Suppresses findings with ignore comments, waivers and baselines.

Every ignore comment, waiver or baseline entry that matches a finding counts as used, and the report names
the first. An ignore comment also suppresses the other locations with the same cause (`one_cause.py`).

A system's `Site` is its project and production environment. `SuppressionScope` (`reach.py`) decides whether a
suppression applies there. A suppression that names no environment is shared. The gate
(`gate/suppression/existing_suppressions.py`) limits every suppression to what it covered in the base commit.

A fingerprint is `v1:` plus 16 hex digits of a SHA-256 hash of the code, the system, the field path and the check's own
key. It includes no file name, line, value or message, so a baseline survives edits. Findings in deployment files use
`v2:`, which hashes the object's or resource's address instead of names, so the checkout folder and new neighbours don't
affect it.

- A baseline entry follows `moved` blocks. If the run reads the baseline's whole folder, the entry also follows a root
  module or template that moves and keeps its names. Name-based (`v1:`) entries still match, and `write` and `prune`
  update their fingerprints.
- An entry with no finding is kept unless `stale_entries.py` shows that the run covered its project, production
  environment, file and check.
- A baseline's `"severities"` identifies the release that wrote it.
- An entry has a `limit` if its demand is only an upper bound, such as an autoscaler's maximum. Raising that maximum
  doesn't make the finding worse.
"""
