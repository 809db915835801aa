"""Builds the fixes that several check families share, so that they all recommend the same steps and values."""
