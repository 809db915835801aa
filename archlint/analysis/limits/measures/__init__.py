"""Computes the catalogue's measures: the manifest quantities that documented limits apply to."""
