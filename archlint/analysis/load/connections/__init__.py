"""Counts the connections that callers open or hold, directly and through poolers and networks."""
