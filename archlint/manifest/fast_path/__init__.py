"""Reads valid manifests without pydantic, using plans generated from the models.

With pydantic in its place, a run takes 1.5 times the CPU time.
"""
