"""Traces requests: what flows depend on, what goes down with a component, and which SLOs apply to it.

A provider is a component that can serve an edge: its target, an alternative or a fallback.
"""
