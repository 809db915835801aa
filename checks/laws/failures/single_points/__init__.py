"""Reports single points of failure in three steps. The checks are in `checks.py`.

`causes.py` detects them, and `severities.py` grades them. `messages.py`, `fixes.py` and
`placement_fixes.py` write the messages and fixes.
"""
