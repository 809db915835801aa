"""Links from findings to a team's own site of the manual."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.engine.findings.results import Report


def with_links(report: Report, manual: str) -> Report:
    """Return the report with a link to the manual for each finding that has none, as `make docs` names the pages."""
    base = manual.rstrip("/")
    findings = (
        replace(finding, url=finding.url or f"{base}/checks/{finding.code}.html") for finding in report.findings
    )
    return replace(report, findings=tuple(findings))
