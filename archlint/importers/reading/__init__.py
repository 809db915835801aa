"""Parses other tools' YAML, JSON and TOML files, keeping the position of each value."""
