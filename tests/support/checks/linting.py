"""Runs all checks on the sections of a small manifest, and returns what one check says."""

from __future__ import annotations

import datetime

from archlint.engine.findings.results import Report, ReportedFinding
from archlint.testing import lint, whole

HEAD = "archlint: 1\nsystem: {name: shop}\n"


def found(code: str, text: str, profile: str = "standard") -> list[ReportedFinding]:
    return [finding for finding in lint(HEAD + text, profile=profile).findings if finding.code == code]


def missing(code: str, text: str) -> list[tuple[str, ...]]:
    return [tuple(group.needs) for group in lint(HEAD + text).not_evaluated if group.code == code]


def of(report: Report, code: str) -> list[ReportedFinding]:
    return [finding for finding in report.findings if finding.code == code]


def needs_of(report: Report, code: str) -> list[tuple[str, ...]]:
    return [group.needs for group in report.not_evaluated if group.code == code]


def codes_of(report: Report) -> list[str]:
    return [finding.code for finding in report.findings]


def findings(text, code):
    report = lint(f"archlint: 1\nsystem: {{name: shop}}\n{text}", today=datetime.date(2026, 12, 1), select=(code,))
    assert not report.faults
    assert [one.message for one in report.findings if one.code != code] == []
    return report.findings


def worst(text, code):
    return max((one.severity for one in findings(text, code)), default=None)


def severities(code: str, text: str) -> list[str]:
    findings = lint(whole(text)).findings
    assert [finding.message for finding in findings if finding.code in ("MAN002", "MAN003", "MAN005")] == []
    return [finding.severity.label for finding in findings if finding.code == code]
