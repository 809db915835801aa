"""Finds the edits that may affect cited code from outside its lines, by names alone. They never block.

This is the safety net for what no trace follows. `cited_code.py` says what the cited lines depend on. The other
modules each compare one kind of code: `helpers.py`, `callers.py` and, for keys and checks, `safeguards.py`,
`dependencies.py` (what they use, through several helpers) and `returned_claims.py` (what they tell their callers).
"""
