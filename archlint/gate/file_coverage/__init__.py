"""Tracks whether each changed file was checked, so the gate only passes what it compared."""
