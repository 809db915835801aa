"""Computes the load on each component, and the capacity that serves it.

The modules here describe one component: its instances, capacity, rate limits and partition key. `rates/` propagates
load between components, and the other folders build on those rates. No two folders import each other.
"""
