"""Computes which losses stop a flow, how often and for how long, and what that costs of its error budget.

It goes by what needs what. `cascades/` adds the load that moves after a loss.
"""
