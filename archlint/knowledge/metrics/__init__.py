"""Prometheus metric and label names."""
