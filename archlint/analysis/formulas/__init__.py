"""Textbook numeric and graph algorithms."""
