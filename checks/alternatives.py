"""Joins the alternatives of a fix into one text."""

from __future__ import annotations

SHED_LOAD = "Reject the least important requests first (`load_shedding: {policy: priority}`)"
"""The alternative to more capacity."""


def either(first: str, second: str = "") -> str:
    """Join one or two instructions that have no period: `Run 3 nodes. Or shed load.`"""
    if not second:
        return f"{first}."
    return f"{first}. Or {second[0].lower()}{second[1:]}."


def accept_risk(code: str) -> str:
    """Return the instruction to accept a finding of this check, with no period."""
    return f"Accept the risk with a comment on this line (`# archlint: ignore[{code}] REASON`)"
