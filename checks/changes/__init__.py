"""Checks on what a change does to production, with one rule per module."""
