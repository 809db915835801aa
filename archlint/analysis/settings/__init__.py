"""Reads a technology's `settings`, under any of their alternative names."""
