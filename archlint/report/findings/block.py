"""One finding as the `text` format shows it: its place, what breaks, its line of the file, and the Fix."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from archlint.manifest.text.problems import Place
from archlint.phrases import with_full_stop
from archlint.report.findings.excerpt import Sources, excerpt, extend_to_value
from archlint.report.findings.folding import changed_values, place_of
from archlint.report.findings.notes import grounds
from archlint.report.findings.short_list import repeat_lines
from archlint.report.style import paint, visible, wrapped

if TYPE_CHECKING:
    from archlint.engine.findings.results import ReportedFinding
    from archlint.report import RenderOptions

_INDENT = "  "
_UNPROVEN_SHOWN = 20


def block(finding: ReportedFinding, sources: Sources, options: RenderOptions) -> list[str]:
    """Return the lines that show one finding, and an empty line after them."""
    lines = [_header(finding, options), *_paragraph(with_full_stop(finding.message), options)]
    lines += _marked_line(finding, sources, options)
    if finding.edits:
        lines += _paragraph(changed_values(finding), options)
    if finding.remedy:
        # No alternative is left out: the first may only correct an assumption.
        lines += _paragraph(f"Fix: {finding.remedy}", options, "help")
    if finding.remarks:
        lines += _paragraph(" ".join(f"{remark}." for remark in finding.remarks), options)
    for label, text in grounds(finding):
        lines += _paragraph(f"{label.capitalize()}: {text}.", options, "faint")
    for evidence in finding.evidence:
        if evidence.is_refusal:
            lines += _paragraph(f"This finding is {evidence.name} {evidence.text}.", options)
    return [*lines, *repeat_lines([finding], _INDENT, options), ""]


def unproven_lines(findings: Sequence[ReportedFinding], options: RenderOptions) -> list[str]:
    """Return a short entry for each component that the strict profile cannot show to be safe."""
    lines = []
    for finding in findings[:_UNPROVEN_SHOWN]:
        lines += [_place_and_title(finding.name, finding, options), *_paragraph(f"{finding.message}.", options)]
    if rest := findings[_UNPROVEN_SHOWN:]:
        text = f"Not shown: {len(rest):,} more that can't be verified (`--format concise` lists all)."
        lines += wrapped(text, options.columns)
    return [*lines, ""] if lines else []


def _header(finding: ReportedFinding, options: RenderOptions) -> str:
    """Return the first line of a finding: place, severity, rule and name."""
    return f"{_place_and_title(finding.selector, finding, options)} {visible(finding.name)}"


def _place_and_title(title: str, finding: ReportedFinding, options: RenderOptions) -> str:
    """Return the place in the form that editors open, then the severity and the title."""
    severity = finding.severity.label
    place = paint(f"{place_of(finding)}:", "strong", options.color)
    return f"{place} {paint(f'{severity} {title}', severity, options.color)}"


def _paragraph(text: str, options: RenderOptions, role: str = "") -> list[str]:
    """Return the text as wrapped, indented lines, in the colour of `role`."""
    lines = wrapped(text, options.columns, _INDENT, _INDENT)
    return [paint(line, role, options.color) for line in lines] if role else lines


def _marked_line(finding: ReportedFinding, sources: Sources, options: RenderOptions) -> Iterator[str]:
    """Yield the source line of a finding and a line of carets below it, if the source may be shown."""
    line = sources.line(finding)
    if line is None:
        return
    place = extend_to_value(finding.place, line)
    if finding.excerpt is not None:  # of another tool's file nothing else is shown, so its column has no use
        line = finding.excerpt
        place = Place(place.line, 1, place.line, len(line) + 1)
    gutter = f"{_INDENT}{place.line} |"
    shown, carets = excerpt(line, place, options.columns - len(gutter) - 1, options.ascii)
    yield f"{paint(gutter, 'place', options.color)} {shown}"
    bar = paint("|".rjust(len(gutter)), "place", options.color)
    yield f"{bar} {paint(carets, finding.severity.label, options.color)}"
