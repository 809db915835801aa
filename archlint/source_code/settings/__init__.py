"""Reads the settings that code gives to a library, for the importers. Each value is evaluated for one deployment."""
