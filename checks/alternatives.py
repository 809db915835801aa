"""Joins the alternatives of a fix into one text."""

from __future__ import annotations

SHED_LOAD = "Reject the least important requests first (`load_shedding: {policy: priority}`)"
"""The alternative to more capacity."""


def either(first: str, second: str = "") -> str:
    """Join one or two instructions that have no period: `Run 3 nodes. Or shed load.`"""
    if not second:
        return f"{first}."
    return f"{first}. Or {second[0].lower()}{second[1:]}."
