"""Implements `archlint design`: turns requirements into a design, and computes its values with the analyses."""
