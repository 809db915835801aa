"""Builds runbook pages: one for each component, from its manifest and from the facts of its technology.

Commands come from `actions` and `commands` in the file of each technology. `tests/queries/runbook/runbook_commands.tsv`
lists all, with the server or the manual that each was checked against.
"""
