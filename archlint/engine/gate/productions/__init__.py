"""Runs the gate for each production environment that a change touches, and merges the reports."""
