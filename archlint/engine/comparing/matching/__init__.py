"""Matches the systems, components and findings of the older revision with those of the newer one."""
