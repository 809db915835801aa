"""Finds the edits in a change that need a precaution, whether or not a fix advised them."""
