"""Decides when an accepted finding returns: when its exposure or severity has grown since it was accepted."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.common.records import dataclass
from archlint.engine.findings.results import EvidenceRow, ReportedFinding
from archlint.engine.running.worse import Size, has_worsened, is_worse
from archlint.plugin import Severity, Trait


@dataclass(frozen=True, slots=True)
class AcceptedLevel:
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


def exposure_text(exposure: float) -> str:
    """Format an exposure with two decimals, or with three significant digits below 0.1 and from 1,000."""
    # Two decimals tell 1.30 from 1.35.
    return f"{exposure:.2f}" if 0.1 <= exposure < 1000 else f"{exposure:.3g}"
