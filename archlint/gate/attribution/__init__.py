"""Finds which edits cause a finding, and how to revert them."""
