"""Parses source files into one tree for all languages, and finds their definitions."""
