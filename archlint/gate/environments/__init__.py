"""Compares each environment that a change touches, and merges the results."""
