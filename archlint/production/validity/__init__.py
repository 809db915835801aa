"""Finds what a change makes invalid in Kubernetes objects, kustomizations and Compose files.

`shapes.py` compares a value with its schema, and `unusable_resources.py` checks requests and limits. `validated.py`
applies both to one object or document. `new_faults.py` keeps the faults that a change adds, and `certainty.py` says how
sure it is that they break the deploy.
"""
