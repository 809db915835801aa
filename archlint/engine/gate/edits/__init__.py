"""Finds the edited lines and fields, and which of them cause a finding."""
