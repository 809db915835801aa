"""The labelled notes below the message of a finding, in the order in which a reader needs them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.report.findings.folding import place_of
lazy from archlint.engine.findings.results import ClearRow, ReportedFinding

Note = tuple[str, str]


def notes(finding: ReportedFinding) -> Iterator[Note]:
    """Yield all notes of a finding as label and text."""
    yield from (("note", remark) for remark in finding.remarks)
    yield from reasons(finding)
    yield from grounds(finding)
    if finding.source is not None and finding.source.limit:
        yield "about the limit", f"archlint explain {finding.source.limit}"
    yield from (("origin", f"{route}: {text}") for route, text in finding.origins)
    yield from (("related", f"{other.message} ({place_of(other)})") for other in finding.related)
    if finding.rule:
        yield "rule", finding.selector
    yield from advice(finding)


def reasons(finding: ReportedFinding) -> Iterator[Note]:
    """Yield the notes that explain a finding: its edits, then its calculation."""
    yield from (("edit", edit.text) for edit in finding.edits)
    yield from calculation(finding)


def calculation(finding: ReportedFinding) -> Iterator[Note]:
    """Yield the evidence of a finding, its formula, and the values that clear it."""
    yield from ((row.name, row.text) for row in finding.evidence)
    if finding.formula:
        yield "formula", finding.formula
    yield from (("clears when", text) for text in clearing_values(finding.clears_when))


def grounds(finding: ReportedFinding) -> Iterator[Note]:
    """Yield what the finding assumes, and where its limit is from."""
    yield from (("assumes", assumption) for assumption in finding.assumptions)
    if finding.source is not None:
        yield "source", finding.source.text


def advice(finding: ReportedFinding) -> Iterator[Note]:
    """Yield the remedy of a finding and the link to its page."""
    if finding.remedy:
        yield "help", finding.remedy
    if finding.url:
        yield "see", finding.url


def clearing_values(rows: Sequence[ClearRow]) -> Iterator[str]:
    """Yield text such as `services.checkout.replicas = 16`, with the cleared severity if the rows differ in it."""
    severities_differ = len({row.severity for row in rows}) > 1
    for row in rows:
        yield f"{row.path} = {row.value}" + (f" (clears the {row.severity})" if severities_differ else "")
