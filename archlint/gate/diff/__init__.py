"""Finds the lines and fields that a change edits, and the effect of each edit."""
