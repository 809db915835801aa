"""Applies the ignores and waivers that a change adds for itself."""
