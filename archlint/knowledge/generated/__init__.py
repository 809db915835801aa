"""Lookup tables that `make schemas` generates from `technologies/`, with `tables.py`. Don't edit them."""
