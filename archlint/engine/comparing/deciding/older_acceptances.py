"""Follows the ignores and waivers of the older revision through a change that moves them, or leaves them unused."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from archlint.engine.comparing.matching.risks import is_worse_for_gate
from archlint.engine.fingerprint import route_steps
from archlint.plugin import INFO, Trait
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.engine.comparing.matching.findings import Matching
    from archlint.engine.results import Report, ReportedFinding


def with_moved_ignores_as_old(report: Report, matching: Matching) -> Report:
    """Return the report without `is_new` on the ignores that accept an old finding as before, only on another line."""
    if not report.newly_accepted:
        return report
    return replace(report, findings=tuple(_as_accepted_before(finding, matching) for finding in report.findings))


def _as_accepted_before(finding: ReportedFinding, matching: Matching) -> ReportedFinding:
    old = matching.old.get(finding.fingerprint)
    if finding.suppressed is None or old is None or is_worse_for_gate(finding, old):
        return finding
    is_same = replace(finding.suppressed, is_new=False) == old.suppressed
    return replace(finding, suppressed=old.suppressed) if is_same and finding.suppressed.by == "inline" else finding


def with_unused_as_info(report: Report, older: Report, matching: Matching) -> Report:
    """Return the report with each newly unused ignore or waiver as information, if the change ends its finding."""
    unused = [
        finding
        for finding in report.findings
        if Trait.UNUSED_ACCEPTANCE in finding.traits and finding.fingerprint not in matching.old
    ]
    if not unused:
        return report
    names = {name for old in _released(older, matching) for name in (old.code, old.name, old.selector, old.key)}
    lowered = {id(finding) for finding in unused if accepted_name(finding) in names}
    findings = (replace(finding, severity=INFO) if id(finding) in lowered else finding for finding in report.findings)
    return replace(report, findings=tuple(findings))


def _released(older: Report, matching: Matching) -> Iterator[ReportedFinding]:
    """Yield the accepted findings that are gone, or whose subject has another name or manifest now."""
    accepted = (old for old in older.findings if old.suppressed and old.suppressed.by in ("inline", "waiver"))
    for old in (*accepted, *older.subsumed):
        place = old.system, route_steps(old.path)
        if matching.is_gone(old) or matching.pairing.moved(*place) != place:
            yield old


def accepted_name(unused: ReportedFinding) -> str:
    """Return the check or limit that an ignore or a waiver names: its finding has it as key, or in its route."""
    return unused.key or route_steps(unused.path)[-1].partition("#")[0]
