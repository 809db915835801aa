"""The gate (`--new-since`): checks the base commit and the head the same way, and reports what the change adds.

`compare_production` in `one_production.py` lists the steps. `deciding/reasons.py` has the reasons why a
finding doesn't count as new.
"""
