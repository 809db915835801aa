"""Follows a definition symbolically, and records its calls and assignments."""
