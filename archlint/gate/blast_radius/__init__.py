"""Finds the flows and writes that a change adds to an existing finding's blast radius.

An existing finding only covers what it already affected. This package reads the linked systems of both revisions, so
findings, caches and baselines don't need to record what a finding affects.
"""
