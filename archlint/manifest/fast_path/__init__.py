"""Reads valid manifests without pydantic, using plans generated from the models."""
