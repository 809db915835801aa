"""Turns the outcomes of checks into the Report."""
