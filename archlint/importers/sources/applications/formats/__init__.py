"""Reads library configuration formats. No code is run, so anything that can't be evaluated is unknown."""
