"""Applies the ignore comments and waivers that a change adds, and follows the existing ones through it."""
