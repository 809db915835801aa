"""Checks on rendered Kubernetes objects, with one rule per module."""
