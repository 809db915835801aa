"""The steps to recover a component. `runbook` lists them all, and `impact` selects those for one outage.

A step starts with the condition under which it is safe, and its `cost` names any data that it loses.
"""
