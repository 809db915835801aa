"""Finds which edits cause a finding, and explains the finding with them."""
