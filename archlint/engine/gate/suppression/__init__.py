"""Applies the ignore comments and waivers that a change adds to suppress its own findings."""
