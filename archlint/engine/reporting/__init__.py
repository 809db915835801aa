"""Builds the `Report` from the checks' outcomes."""
