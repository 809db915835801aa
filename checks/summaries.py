"""Fits the summaries of findings into a row of the report."""

from __future__ import annotations

LONGEST = 50
"""Characters that a row of the report has for a summary."""


def fitted(summary: str, *shorter: str) -> str:
    """Return the first summary that fits, or else the last one cut to at most 50 characters, in whole words."""
    summary = fitting(summary, *shorter)
    return summary if len(summary) <= LONGEST else f"{summary[: LONGEST - 3].rsplit(' ', 1)[0]} ..."[:LONGEST]


def fitting(*texts: str) -> str:
    """Return the first text that fits into a row of the report, or else the last."""
    return next((text for text in texts if len(text) <= LONGEST), texts[-1])
