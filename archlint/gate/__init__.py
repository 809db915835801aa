"""The gate (`--new-since`): checks the base commit and the head the same way, and reports what the change adds.

`run.py` lists the stages of a run, and `environment.py` those of one environment. `deciding/reasons.py` has the reasons
why a finding doesn't count as new.
"""
