"""Reads custom rules from YAML files, and turns them into checks."""
