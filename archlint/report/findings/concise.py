"""The `concise` format: one finding a line, as editors and problem matchers read them."""

from __future__ import annotations

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.report.findings.folding import Fold, advice_mark, fold_findings, place_of
from archlint.report.footer import footer
from archlint.report.style import paint, visible
lazy from archlint.engine.findings.results import Report
lazy from archlint.report import RenderOptions


def render(report: Report, options: RenderOptions) -> str:
    lines = [_finding_line(fold, options.color) + "\n" for fold in fold_findings(report.findings)]
    return "".join(lines) + footer(report, options)


def _finding_line(fold: Fold, color: bool) -> str:
    finding = fold.finding
    severity = paint(finding.severity.label, finding.severity.label, color)
    more = f" ({fold.places})" if fold.others else ""
    # The error of a manifest is of little use without its line.
    fix = f" - {finding.remedy}" if finding.code in MANIFEST_ERRORS and finding.remedy else ""
    text = f"{visible(finding.full_message + fix)}{more}{advice_mark(finding)}"
    return f"{place_of(finding)}: {severity} {finding.code}[{finding.name}] {text}"
