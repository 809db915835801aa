"""Matches the systems, components and findings in the base commit with those in the head."""
