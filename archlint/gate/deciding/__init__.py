"""Decides which findings are new, and which are fixed."""
