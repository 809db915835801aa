"""Computes what each of many start nodes reaches, and which failures take it down. Sets are bit masks.

A thousand start nodes may share a thousand nodes, so each node is solved once, when it is first reached.
"""
