"""The gate, `--new-since`: checks two revisions in the same way, and reports what the change adds.

`compare_production` in one_production.py lists its steps. deciding/reasons.py says why a finding is not new.
"""
