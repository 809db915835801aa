"""Compares application code with the manifests that cite it. `review.py` lists the steps."""
