"""Classifies a repository's files as deploying production, serving another purpose, or unreadable."""
