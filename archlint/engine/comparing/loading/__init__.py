"""Loads both revisions, each with the configuration and the facts that it is checked with."""
