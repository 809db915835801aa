"""Finds facts that a manifest declares but nothing uses.

- `rows.py` reads knowledge/no_effect.tsv, which lists references to the wrong kind, fields that only some
  kinds use, and overridden fields. `statements.py` and `arrivals.py` define the conditions a row can
  name.
- `limit_keys.py`, `misplaced_settings.py` and `overridden_settings.py` get their data from the catalogue.
- `written.py` identifies hand-written values. Drafts are never checked.

If a fact's meaning is clear, use it in an analysis instead of adding a row here.
"""
