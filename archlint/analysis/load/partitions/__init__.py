"""Computes how load and data are distributed over a component's partitions, keys and rows."""
