"""Adds the findings of `archlint check` to runbook pages. In an incident, they are the first place to look."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from archlint.engine.findings.results import ReportedFinding
from archlint.queries.graph import part_of
from archlint.queries.recovery.objections import objection_to
from archlint.queries.runbook.model import RunbookLine, RunbookPage
from archlint.queries.trials import outage_findings

RISKS = 3


def with_risks(pages: Sequence[RunbookPage], findings: Sequence[ReportedFinding]) -> list[RunbookPage]:
    """Return the pages with the findings of each component. Steps that a finding forbids move to the end."""
    names = {page.name for page in pages}
    risks: dict[str, list[ReportedFinding]] = {}
    for finding in outage_findings(findings):
        risks.setdefault(part_of(finding, names), []).append(finding)
    return [_with_findings(page, risks.get(page.name, [])) for page in pages]


def _with_findings(page: RunbookPage, findings: list[ReportedFinding]) -> RunbookPage:
    """Return a page with its worst findings, and with the steps that they forbid marked and moved to the end."""
    steps, avoid = [], []
    for step in page.steps:
        objection = objection_to(step, findings)
        if objection is None:
            steps.append(step)
        else:
            avoid.append(RunbookLine(f"{objection}."))
            do = f'unsafe here (see the "Do not" warning): {step.do}'
            steps.append(replace(step, do=do, is_first=False, is_forbidden=True))
    # Only the forbidden steps were rewritten, so this moves them to the end.
    steps.sort(key=lambda step: step not in page.steps)
    # A line with a `field` is only a placeholder, which real warnings replace.
    rest = [line for line in page.avoid if not (avoid and line.field)]
    risks = [RunbookLine(f"{finding.message} ({finding.code}).") for finding in findings[:RISKS]]
    if len(findings) > RISKS:
        risks.append(RunbookLine(f"To see {len(findings) - RISKS} more, run archlint check."))
    return replace(page, steps=tuple(steps), avoid=(*dict.fromkeys(avoid), *rest), risks=tuple(risks))
