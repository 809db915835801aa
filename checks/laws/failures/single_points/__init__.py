"""Reports single points of failure in three steps.

`causes.py` detects them, and `severities.py` grades them. `messages.py`, `remedies.py` and
`place_remedies.py` write the messages and fixes.
"""
