"""Loads the base and head revisions, each with the configuration and facts used to check it."""
