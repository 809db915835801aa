"""Reads resources from Terraform's JSON plans and state files."""
