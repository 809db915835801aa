"""Builds the manifest of a plan: every component, with the fields that its checks need."""
