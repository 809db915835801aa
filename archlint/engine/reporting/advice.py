"""Turns the findings that `--block` doesn't select into advice, which never fails a run."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.results import FindingRemark, Report, ReportedFinding, with_remarks
from archlint.engine.registry.selection import CORE, best_selector_weight
from archlint.engine.reporting.causes import recount_findings
from archlint.plugin import WARNING, Check, Trait
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.engine.registry.registry import Registry

_FindingKey = tuple[str, str, str]


def with_replaced_findings(report: Report) -> Report:
    """Return the report with each subsumed, unsuppressed finding attached to those that are shown in its place."""
    replaced: dict[_FindingKey, list[ReportedFinding]] = {}
    for hidden in report.subsumed:
        if hidden.suppressed is None and not hidden.is_suppressed_if_shown:
            for key in hidden.replaced_by:
                replaced.setdefault(key, []).append(hidden)
    findings = (
        replace(finding, replaces=(*finding.replaces, *_replaced_by(finding, replaced))) for finding in report.findings
    )
    return replace(report, findings=tuple(findings))


def _replaced_by(
    finding: ReportedFinding, replaced: Mapping[_FindingKey, Sequence[ReportedFinding]]
) -> Iterator[ReportedFinding]:
    """Yield the findings that this one replaces, and those that they replace in turn."""
    remaining = dict(replaced)
    pending = [finding]
    while pending:
        current = pending.pop()
        hidden = remaining.pop((current.code, current.system, current.path), ())
        pending += hidden
        yield from hidden


def can_block(finding: ReportedFinding, check: Check | None, selectors: Sequence[str]) -> bool:
    """Return whether the selectors of `--block` cover a finding of this check."""
    if check is None or finding.code in MANIFEST_ERRORS:
        return True
    applicable = [selector for selector in selectors if selector != CORE or Trait.GUESS not in finding.traits]
    return best_selector_weight(check, applicable, finding.rule) is not None


def with_unselected_as_advice(report: Report, selectors: Sequence[str], registry: Registry) -> Report:
    """Return the report in which only manifest errors and the findings of the selected checks can fail the run."""

    def is_selected(finding: ReportedFinding) -> bool:
        return can_block(finding, registry.find(finding.code), selectors)

    def marked(finding: ReportedFinding) -> ReportedFinding:
        if is_selected(finding):
            return finding
        # A selected risk still blocks if the report shows another finding in its place.
        selected = list(filter(is_selected, finding.replaces))
        worst = max(selected, key=lambda replaced: replaced.severity, default=None)
        if worst is None or worst.severity < min(finding.severity, WARNING):
            return replace(finding, fails_at_most=None, needed_ignores=())
        remark = f"This blocks because it includes another risk: {worst.summary or worst.message} ({worst.selector})"
        return with_remarks(replace(finding, fails_at_most=worst.severity), FindingRemark(remark, is_detail=True))

    findings = tuple(map(marked, report.findings))
    return replace(report, findings=findings, summary=recount_findings(report.summary, findings))
