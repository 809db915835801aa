"""Repeats the comparison for each production that a change touches, and merges the reports."""
