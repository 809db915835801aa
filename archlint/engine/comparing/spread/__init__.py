"""An existing finding covers only what it already harmed. This package finds the flows and writes it has spread to.

It reads the linked systems of both revisions, so findings, caches and baselines don't record whom a finding affects.
"""
