"""Finds what a change of the configuration, the rules or the plugins no longer checks."""
