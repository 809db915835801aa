"""Computes a run's values at any multiple of its load, for the requested components only."""
