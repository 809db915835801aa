"""Reads a revision's links from its draft and programs, so checks on changes can compare them."""
