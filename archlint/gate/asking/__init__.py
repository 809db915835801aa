"""Finds the questions that a change raises about the three core risks."""
