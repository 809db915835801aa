"""Decides when an accepted or existing finding counts again: when its exposure or severity has grown."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from msgspec import Struct

from archlint.engine.findings.results import EvidenceRow, ReportedFinding
from archlint.engine.running.worse import Size, has_worsened, is_worse
from archlint.plugin import Severity, Trait
lazy from archlint.system.traits import LimitKind

LIMIT_STAGES: Mapping[LimitKind | None, int] = {"future": 0, "near": 1, "quota": 2, "hard": 2, "connections": 2}
"""The stages of one limit: growth will reach it (0), it is near (1), it is exceeded (2)."""


class AcceptedLevel(Struct, frozen=True):
    """How bad a finding was when it was accepted."""

    severity: Severity
    exposure: float | None
    limit: float | None = None
    """Only set if the demand was a maximum, as of an autoscaler. A higher maximum is no worse, but a lower limit is."""

    @classmethod
    def of(cls, finding: ReportedFinding) -> AcceptedLevel:
        """Return the severity, exposure and limit that the finding has now."""
        # If the demand is a maximum, such as an autoscaler's, later runs compare the limit instead of the exposure.
        limit = finding.limit if Trait.DEMAND_IS_MAXIMUM in finding.traits else None
        return cls(finding.severity, finding.exposure, limit)

    def outgrown_by(self, finding: ReportedFinding, *, even_if_milder: bool = True) -> bool:
        """Return whether the finding is now worse than when it was accepted, by severity or by exposure."""
        # A limit is only recorded if the demand was a maximum, such as an autoscaler's. Raising that maximum is no
        # worse while the limit hasn't dropped, so only a more severe finding on actual demand counts.
        if self.limit is not None and (finding.limit or 0) >= self.limit:
            return finding.severity > self.severity and Trait.DEMAND_IS_MAXIMUM not in finding.traits
        # A finding may be milder only because less is known now, so by default more exposure counts even then.
        return is_worse(finding, Size(self.severity, self.exposure), even_if_milder=even_if_milder)

    def rows(self, finding: ReportedFinding, exposure_label: str, severity_label: str) -> Iterator[EvidenceRow]:
        """Yield an evidence row with the accepted exposure and one with the accepted severity, if that has risen."""
        if self.exposure is not None and has_worsened(finding.exposure, self.exposure):
            yield EvidenceRow(exposure_label, self.exposure, "", exposure_text(self.exposure))
        if finding.severity > self.severity:
            yield EvidenceRow(severity_label, self.severity.label, "", self.severity.label)


def is_worse_for_gate(finding: ReportedFinding, base_finding: ReportedFinding) -> bool:
    """Return whether a finding is worse than the base finding with the same key.

    Unlike `is_worse`, this allows for edits that move a risk to another check, override a default or add uncertainty.
    """
    if finding.doubt and finding.full_severity > base_finding.full_severity:
        return True
    if finding.code != base_finding.code:
        return finding.severity > base_finding.severity  # each check has its own measure of exposure
    if finding.rule != base_finding.rule and None in (finding.exposure, base_finding.exposure):
        return finding.exposure is None  # an overload without any capacity has no exposure, and is the worst
    if _may_rest_on_default(base_finding) and has_less_exposure(finding, base_finding):
        return False  # raising a default makes the value certain, which alone turns a warning into an error
    is_less_certain = _may_rest_on_default(finding) or finding.is_doubted
    return AcceptedLevel.of(base_finding).outgrown_by(finding, even_if_milder=is_less_certain)


def _may_rest_on_default(finding: ReportedFinding) -> bool:
    """Return whether the finding has an assumption, or is about a limit, whose value may be a default."""
    return bool(finding.assumes) or finding.limit_kind in LIMIT_STAGES


def has_less_exposure(finding: ReportedFinding, other: ReportedFinding) -> bool:
    """Return whether both findings have an exposure, and that of the first is lower."""
    return finding.exposure is not None and other.exposure is not None and finding.exposure < other.exposure


def exposure_text(exposure: float) -> str:
    """Format an exposure with two decimals, or with three significant digits below 0.1 and from 1,000."""
    # Two decimals tell 1.30 from 1.35.
    return f"{exposure:.2f}" if 0.1 <= exposure < 1000 else f"{exposure:.3g}"
