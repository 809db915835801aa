"""Accepts findings by ignore comments, waivers and baselines.

Each ignore, waiver or baseline entry that matches a finding counts as used; the first is named.
An ignore also accepts the other places of its cause (`one_cause.py`).

A run knows the `Site` of each system: its project and its production. `Reach` (reach.py) decides whether an ignore, a
waiver or an entry applies there. One that names no production is shared; the gate (`deciding/acceptances.py`) keeps it
to what it covered at the older revision.

A fingerprint is `v1:` and 16 hex digits of SHA-256 over the code, the system, the route and the check's own key. No
file name, line, figure or message is part of it, so a baseline survives edits. A finding in deployment files has `v2:`,
with the address of its object or resource in place of names, so the checkout's folder and new neighbours change
nothing.

- An entry follows `moved` blocks. If the run reads the baseline's whole folder, it also follows a root module or
  template that moves and keeps its names. Entries by names (`v1:`) still match; `write` and `prune` give each the new
  fingerprint.
- An entry without a finding stays unless `absence.py` shows that its project, production, file and check were judged.
- `"severities"` in a baseline tells which release wrote it. An entry has a `limit` if its demand is only a maximum, as
  of an autoscaler: a higher maximum is no worse.
"""
