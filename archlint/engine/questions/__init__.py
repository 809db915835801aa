"""Chooses questions about the unset fields that matter most.

A question names one component, and is never reported as a risk.
"""
