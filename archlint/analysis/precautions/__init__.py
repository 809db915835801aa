"""Finds what to do before making an edit on a running system.

Fixes and the gate both use this package, so an edit gets the same precaution whether archlint suggests it or a change
makes it.
"""
