"""Traces requests: what flows depend on, what goes down with a component, and which SLOs apply to it."""
