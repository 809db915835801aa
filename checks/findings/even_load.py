"""The evidence that tells the busiest consumer's exposure from its group's."""

from __future__ import annotations

from archlint.analysis.formulas.thresholds import exceeds
from archlint.plugin import EVEN_LOAD_EXPOSURE, Evidence


def even_load_evidence(if_even: float, exposure: float) -> tuple[Evidence, ...]:
    """Return the exposure that an even spread over the consumers would give, if it is lower."""
    return (Evidence(EVEN_LOAD_EXPOSURE, if_even),) if exceeds(exposure, if_even) else ()
