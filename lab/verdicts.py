"""How far a prediction is from a measurement."""

from __future__ import annotations

from enum import IntEnum
from typing import NamedTuple

WELL = 0.99
"""Share of good answers from which a system counts as well."""

RIGHT_SHARE, NEAR_SHARE = 0.05, 0.2
"""Differences of two shares."""

RIGHT_RATIO, NEAR_RATIO = 1.1, 2.0
"""The larger of two figures over the smaller."""


class Verdict(IntEnum):
    RIGHT = 0
    NEAR = 1
    WRONG = 2
    FALSE_ALL_CLEAR = 3

    def __str__(self) -> str:
        return self.name.lower().replace("_", " ", 1).replace("_", "-")


class Range(NamedTuple):
    """Its farther end is judged: a wide range is no way to be right."""

    low: float
    high: float


def of_share(predicted: Range, measured: float) -> Verdict:
    """Shares of good answers."""
    if predicted.low >= WELL > measured:
        return Verdict.FALSE_ALL_CLEAR
    off = max(abs(end - measured) for end in predicted)
    if off <= RIGHT_SHARE:
        return Verdict.RIGHT
    return Verdict.NEAR if off <= NEAR_SHARE else Verdict.WRONG


def of_figure(predicted: float | None, measured: float, *, more_is_worse: bool) -> Verdict:
    """No figure at all, and one that is wrong on the hopeful side, are false all-clears."""
    if predicted is None:
        return Verdict.FALSE_ALL_CLEAR
    small, large = sorted((predicted, measured))
    if large <= NEAR_RATIO * small:
        return Verdict.RIGHT if large <= RIGHT_RATIO * small else Verdict.NEAR
    return Verdict.FALSE_ALL_CLEAR if (predicted < measured) == more_is_worse else Verdict.WRONG


def of_warning(warns: bool, measured: float) -> Verdict:
    """`measured` is the share of good answers."""
    if warns == (measured < WELL):
        return Verdict.RIGHT
    return Verdict.WRONG if warns else Verdict.FALSE_ALL_CLEAR


def of_caution(cautions: bool, damage: float) -> Verdict:
    """Return whether a fix has a precaution exactly when following it literally did damage."""
    if cautions == (damage > 0):
        return Verdict.RIGHT
    return Verdict.WRONG if cautions else Verdict.FALSE_ALL_CLEAR
