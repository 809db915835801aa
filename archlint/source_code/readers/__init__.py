"""Finds a key, a number or a duplicate check in a trace, and says what another revision does to it."""
