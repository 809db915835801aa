"""Runs checks on systems, and records each outcome.

Built-in checks run first, then plugins, sorted by distribution. Each distribution gets its own `analyses`. Built-in
checks get one `--check-timeout` per system, and another for every 1,000 components.
"""
