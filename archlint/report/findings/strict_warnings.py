"""Joins the strict profile's warnings, one for each check and subject, into one for each component."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from typing import TYPE_CHECKING

from archlint.engine.findings.needed_ignores import merge_ignores
from archlint.engine.findings.results import MissingFields, name_owner
from archlint.phrases import listed_fields
from archlint.records import replace
from archlint.report.findings.not_checked import outermost

if TYPE_CHECKING:
    from archlint.engine.findings.results import Report, ReportedFinding

NAME = "not-shown-safe"


def with_unproven_joined(report: Report) -> Report:
    """Return the report with one unproven finding for each component, which names all its missing fields."""
    others = []
    by_owner: defaultdict[tuple[str, str], list[ReportedFinding]] = defaultdict(list)
    for finding in report.findings:
        if finding.unproven and finding.suppressed is None:
            for system, owner in _owners(finding):
                by_owner[system, owner].append(finding)
        else:
            others.append(finding)
    if not by_owner:
        return report
    from archlint.engine.reporting.causes import recount_findings

    joined = [_join_findings(system, owner, findings) for (system, owner), findings in by_owner.items()]
    findings = tuple(sorted([*others, *joined], key=lambda finding: finding.order))
    return replace(report, findings=findings, summary=recount_findings(report.summary, findings))


def _owners(finding: ReportedFinding) -> Iterator[tuple[str, str]]:
    """Yield the system and owner of each missing field of a finding, or else of the finding itself."""
    yield from ((missing.system, missing.owner) for missing in finding.missing_fields)
    if not finding.missing_fields:
        yield finding.system, finding.component or f"system {finding.system}"


def _join_findings(system: str, owner: str, findings: list[ReportedFinding]) -> ReportedFinding:
    """Return one finding that replaces the unproven findings of an owner, at the owner's first place."""
    first = next((finding for finding in findings if (finding.component or f"system {system}") == owner), findings[0])
    entries = (missing for finding in findings for missing in finding.missing_fields)
    fields = outermost(
        field for missing in entries if (missing.system, missing.owner) == (system, owner) for field in missing.fields
    )
    codes = ", ".join(sorted({finding.code for finding in findings}))
    reason = "without " + listed_fields(fields) if fields else f"from what it declares ({codes})"
    if fields and first.address is None:
        first = replace(first, hint="Set these fields.", alternatives=(), rollback="")
    return replace(
        first,
        name=NAME,
        severity=max(finding.severity for finding in findings),
        message=f"Can't verify that {name_owner(owner)} is safe {reason}",
        remarks=(f"Needed by {codes}",) if fields else (),
        summary=f"can't verify {name_owner(owner)}",
        missing_fields=(MissingFields(system, owner, fields),),
        needed_ignores=merge_ignores([ignore for finding in findings for ignore in finding.needed_ignores]),
        cause="",
        causes=(),
    )
