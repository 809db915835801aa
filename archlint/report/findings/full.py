"""The `full` format: each finding with its source line, its arithmetic and its remedy."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from archlint.report.closing import closing
from archlint.report.findings.excerpt import Sources, excerpt, extend_to_value
from archlint.report.findings.folding import Fold, fold_findings, place_of
from archlint.report.findings.notes import notes
from archlint.report.inventory import rule_lines
from archlint.report.style import paint, visible

if TYPE_CHECKING:
    from archlint.engine.findings.results import Report, ReportedFinding
    from archlint.report import RenderOptions


def render(report: Report, options: RenderOptions) -> str:
    sources = Sources(report.sources)
    blocks = ["\n".join(_finding_lines(fold, sources, options)) + "\n\n" for fold in fold_findings(report.findings)]
    roles = rule_lines(report.inventory) if report.inventory and not options.quiet else []
    return "".join(blocks) + "".join(f"{line}\n" for line in roles) + closing(report, options)


def _finding_lines(fold: Fold, sources: Sources, options: RenderOptions) -> Iterator[str]:
    """Yield the lines of a finding: headline, place, source excerpt and notes."""
    finding = fold.finding
    margin = " " * len(str(finding.place.line))
    yield _headline(finding, options.color)
    yield f"{margin}{paint('-->', 'place', options.color)} {place_of(finding)}{_path_suffix(finding)}"
    yield from _excerpt_lines(finding, margin, sources, options)
    equals = paint("=", "place", options.color)
    for label, text in notes(finding, also=fold.places):
        role = "help" if label == "help" else "strong"
        yield f"{margin} {equals} {paint(label, role, options.color)}: {visible(text)}"


def _headline(finding: ReportedFinding, color: bool) -> str:
    """Return the first line of a finding: severity, code, name and message."""
    severity = finding.severity.label
    code = paint(f"{severity} {finding.code}[{finding.name}]", severity, color)
    return f"{code}: {paint(visible(finding.message), 'strong', color)}"


def _path_suffix(finding: ReportedFinding) -> str:
    """Return the field path of a finding after a space, or "" if it has none."""
    return f" {visible(finding.path)}" if finding.path else ""


def _excerpt_lines(finding: ReportedFinding, margin: str, sources: Sources, options: RenderOptions) -> Iterator[str]:
    """Yield the source line of a finding with carets below it, if the source may be shown."""
    line = sources.line(finding)
    if line is None:
        return
    shown, carets = excerpt(line, extend_to_value(finding.place, line), options.width, options.ascii)
    bar = paint("|", "place", options.color)
    yield f"{margin} {bar}"
    yield f"{paint(str(finding.place.line), 'place', options.color)} {bar} {shown}"
    yield f"{margin} {bar} {paint(carets, finding.severity.label, options.color)}"
