"""Computes the extra load from retries, surges and slow dependencies, and finds the controls that limit it."""
