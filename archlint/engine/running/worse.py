"""The one definition of "worse": a risk is more severe than it was, or its exposure has grown beyond a tolerance.

Two findings are the same risk if they have the same fingerprint: check, system, route and key. Inside a run, there are
no fingerprints yet, so its stages pass a key. The gate also follows renames (gate/matching/finding_keys.py).
Each caller that differs from the defaults says why, next to its argument.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Sequence
from typing import NamedTuple

from msgspec import Struct

lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.plugin import Severity

TOLERANCE = 1.1
"""An existing risk is reported again when its exposure grows by more than this factor."""


class Size(NamedTuple):
    """A risk's severity and exposure, for comparisons without a `ReportedFinding`."""

    severity: Severity
    exposure: float | None = None


def is_worse(
    now: ReportedFinding | Size,
    before: ReportedFinding | Size,
    *,
    tolerance: float = TOLERANCE,
    even_if_milder: bool = False,
    unknown_exposure: float | None = None,
) -> bool:
    """Return whether a risk is more severe than before, or as severe with over `tolerance` times the exposure.

    With `even_if_milder`, more exposure also counts at a lower severity. `unknown_exposure` takes the place of an
    exposure that the risk did not have before. Without it, only the severities are compared then.
    """
    if now.severity > before.severity:
        return True
    # A warning measures its exposure from a lower threshold than the error did.
    if now.severity < before.severity and not even_if_milder:
        return False
    return has_worsened(now.exposure, unknown_exposure if before.exposure is None else before.exposure, tolerance)


def has_worsened(exposure: float | None, before: float | None, tolerance: float = TOLERANCE) -> bool:
    """Return whether the exposure is over `tolerance` times what it was. Return False if either is None."""
    return exposure is not None and before is not None and exposure > tolerance * before


class Effect[Finding](Struct, frozen=True):
    """What a change does to the findings. `before` is a function, because a change with no finding needs no run."""

    after: Sequence[Finding]
    before: Callable[[], Iterable[Finding]]
    is_worse: Callable[[Finding, Finding], bool]
    same_risk: Callable[[Finding], Hashable]

    def new_or_worse(self) -> list[Finding]:
        """Return the findings that the change adds or worsens, compared with each risk's last earlier finding."""
        known = {self.same_risk(old): old for old in self.before()} if self.after else {}
        findings = []
        for finding in self.after:
            old = known.get(self.same_risk(finding))
            if old is None or self.is_worse(finding, old):
                findings.append(finding)
        return findings
