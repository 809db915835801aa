"""Builds a runbook page for each component, from its manifest and its technology's facts.

Commands come from `actions` and `commands` in each technology file. `tests/queries/runbook/runbook_commands.tsv` lists
them all, with the server or manual that each was verified against.
"""
