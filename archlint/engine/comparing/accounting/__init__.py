"""Accounts for each changed file, so that only what was compared can pass."""
