"""Links manifests into a graph of components, with their dependencies as edges.

Only `Call`, `Publish` and `Dependency` define what an edge means. `implied_calls.py` represents
fallbacks, direct publishes and the networks in front of a flow as calls. `spellings.py` normalises facts
that a manifest can express in several ways.
"""
