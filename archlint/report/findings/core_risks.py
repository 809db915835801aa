"""Chooses the `info` findings that stay visible: duplicate writes, single points of failure and hot partitions."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.engine.findings.priority import is_practice, is_single_point
from archlint.plugin import Trait
from archlint.report.findings.ranking import rank_findings, worst_of_each_check
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.knowledge.questions import checks_of_risks

_MOST_SHOWN = 5


def worst_core_risks(findings: Iterable[ReportedFinding]) -> list[ReportedFinding]:
    """Return up to five findings that are about a core risk, or have such a repeat. The worst comes first.

    Up to five more are added for duplicate writes that may be harmful, because other risks often outrank them.
    """
    risks = [finding for finding in findings if any(map(_is_core_risk, (finding, *finding.repeats)))]
    # Many findings of one check must not push out the only finding of another.
    worst = worst_of_each_check(risks)
    others = [finding for finding in rank_findings(risks) if not any(finding is other for other in worst)]
    ranked = [*worst, *others]
    duplicates = [finding for finding in ranked[_MOST_SHOWN:] if Trait.DUPLICATE_WRITE in finding.traits]
    return rank_findings([*ranked[:_MOST_SHOWN], *duplicates[:_MOST_SHOWN]])


def _is_core_risk(finding: ReportedFinding) -> bool:
    """Return whether a finding is a harmful duplicate write, single point of failure or hot partition."""
    if not finding.harm or is_practice(finding):
        return False
    if is_single_point(finding) or Trait.PARTITION_LOAD in finding.traits:
        return True
    return finding.code in checks_of_risks()
