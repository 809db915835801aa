"""Loads the base, the head and edited copies of both. A checked snapshot never changes."""
