"""Joins the strict profile's warnings, one for each check and subject, into one for each component."""

from __future__ import annotations

from collections import defaultdict

from msgspec.structs import replace

from archlint.common.phrases import listed_fields
from archlint.engine.findings.needed_ignores import merge_ignores
from archlint.engine.findings.results import FindingRemark, MissingFields, Report, ReportedFinding
lazy from archlint.engine.reporting.causes import recount_findings
lazy from archlint.report.findings.not_checked import outermost

NAME = "not-shown-safe"


def with_unproven_joined(report: Report) -> Report:
    """Return the report with one unproven finding for each component, which names all its missing fields."""
    others = []
    by_owner: defaultdict[MissingFields, list[ReportedFinding]] = defaultdict(list)
    for finding in report.findings:
        if finding.unproven and finding.suppressed is None:
            for owner in _owners(finding):
                by_owner[owner].append(finding)
        else:
            others.append(finding)
    if not by_owner:
        return report
    joined = [_join_findings(owner, findings) for owner, findings in by_owner.items()]
    findings = tuple(sorted([*others, *joined], key=lambda finding: finding.order))
    return replace(report, findings=findings, summary=recount_findings(report.summary, findings))


def _owners(finding: ReportedFinding) -> list[MissingFields]:
    """Return an entry without fields for each element that lacks a field, or else for the finding's subject."""
    owners = [MissingFields(entry.system, entry.name, (), kind=entry.kind) for entry in finding.missing_fields]
    return owners or [_subject(finding, finding.system)]


def _subject(finding: ReportedFinding, system: str) -> MissingFields:
    """Return an entry without fields for the finding's component, or for the system if it has none."""
    if finding.component:
        return MissingFields(system, finding.component, ())
    return MissingFields(system, system, (), kind="system")


def _join_findings(owner: MissingFields, findings: list[ReportedFinding]) -> ReportedFinding:
    """Merge the findings that couldn't be verified for one component, flow or system (`owner`) into one.

    It lists all of the owner's missing fields, and is placed at the first finding about the owner itself, if any.
    """
    first = next((finding for finding in findings if _subject(finding, owner.system) == owner), findings[0])
    entries = (missing for finding in findings for missing in finding.missing_fields)
    own_entries = (entry for entry in entries if (entry.system, entry.owner) == (owner.system, owner.owner))
    fields = outermost(field for entry in own_entries for field in entry.fields)
    codes = ", ".join(sorted({finding.code for finding in findings}))
    reason = "without " + listed_fields(fields) if fields else f"from what it declares ({codes})"
    if fields and first.address is None:
        first = replace(first, hint="Set these fields.", alternatives=(), rollback="")
    return replace(
        first,
        name=NAME,
        severity=max(finding.severity for finding in findings),
        message=f"Can't verify that {owner.quoted_owner} is safe {reason}",
        remark_records=(FindingRemark(f"Needed by {codes}"),) if fields else (),
        summary=f"can't verify {owner.quoted_owner}",
        missing_fields=(replace(owner, fields=fields),),
        needed_ignores=merge_ignores([ignore for finding in findings for ignore in finding.needed_ignores]),
        cause="",
        causes=(),
    )
