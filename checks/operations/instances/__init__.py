"""Checks for conflicting instance settings: memory, shutdown, volumes, startup and machines."""
