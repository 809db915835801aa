"""LIM100 to LIM199: technology-specific limits."""
