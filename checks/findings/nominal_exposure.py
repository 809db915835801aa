"""The evidence of a finding's exposure at nominal capacity: spread evenly, and shared with no other work."""

from __future__ import annotations

from archlint.analysis.formulas.thresholds import exceeds
from archlint.plugin import NOMINAL_EXPOSURE, Evidence


def nominal_evidence(nominal: float, exposure: float) -> tuple[Evidence, ...]:
    """Return the exposure at nominal capacity, if it is lower."""
    return (Evidence(NOMINAL_EXPOSURE, nominal),) if exceeds(exposure, nominal) else ()
