"""Computes which failures take down a flow, how often, for how long, and how much error budget they use.

This package only follows dependencies. `cascades/` adds the load that shifts after a failure.
"""
