"""The models for a system's components."""
