"""Finds and validates configuration files, and resolves the settings for each manifest."""
