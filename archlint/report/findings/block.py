"""One finding as the `text` format shows it: its place, what breaks, its line of the file, and the Fix."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from archlint.engine.reporting.causes import ALSO_IN
from archlint.manifest.text.problems import Place
from archlint.plugin import INFO
from archlint.report.closing import counted
from archlint.report.findings.excerpt import Sources, excerpt, extend_to_value
from archlint.report.findings.folding import named_place, place_of, subject_of
from archlint.report.findings.notes import grounds
from archlint.report.style import paint, visible, wrapped

if TYPE_CHECKING:
    from archlint.engine.findings.results import ReportedFinding
    from archlint.report import RenderOptions
    from archlint.report.findings.ranking import Row

_INDENT = "  "
_OTHER_PLACES = 3
_OTHER_NAMES = 12
"""The most things that are named beyond those places. More would take the room of other findings."""
_UNPROVEN_SHOWN = 20


def block(row: Row, sources: Sources, options: RenderOptions) -> list[str]:
    """Return the lines that show one finding, and an empty line after them."""
    finding = row.finding
    lines = [_header(finding, options), *_paragraph(_with_full_stop(finding.message), options)]
    lines += _marked_line(finding, sources, options)
    if finding.edits:
        lines += _paragraph(f"Changed: {'; '.join(edit.text for edit in finding.edits)}.", options)
    if finding.remedy:
        lines += _paragraph(f"Fix: {finding.remedy}", options, "help")
    for remark in finding.remarks:
        lines += _paragraph(f"{remark}{_order_note(remark)}.", options)
    for remedy in _fixes_of_other_risks(finding):
        lines += _paragraph(f"Fix for that: {remedy}", options, "help")
    for label, text in grounds(finding):
        lines += _paragraph(f"{label.capitalize()}: {text}.", options, "faint")
    for evidence in finding.evidence:
        if evidence.is_refusal:
            lines += _paragraph(f"It is {evidence.name} {evidence.text}.", options)
    if row.others:
        lines += _paragraph(f"Also at {_places_text(row.others)}.", options)
    for practice in row.practices:
        lines += _practice_lines(practice, options)
    return [*lines, ""]


def _practice_lines(row: Row, options: RenderOptions) -> list[str]:
    """Return the short form of a further practice in a block: rule, place, what breaks, and the Fix."""
    finding = row.finding
    more = f" and {counted(len(row.others), 'more place')}" if row.others else ""
    text = f"And {finding.selector} at {place_of(finding)}{more}: {_with_full_stop(finding.message)}"
    return wrapped(f"{text} Fix: {finding.remedy}" if finding.remedy else text, options.columns, _INDENT, _INDENT * 2)


def unproven_lines(findings: Sequence[ReportedFinding], options: RenderOptions) -> list[str]:
    """Return a short entry for each component that the strict profile cannot show to be safe."""
    lines = []
    for finding in findings[:_UNPROVEN_SHOWN]:
        lines += [_place_and_title(finding.name, finding, options), *_paragraph(f"{finding.message}.", options)]
    if rest := findings[_UNPROVEN_SHOWN:]:
        text = f"Not shown: {len(rest):,} more that cannot be shown safe (--format concise lists all)."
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


def _with_full_stop(text: str) -> str:
    return text if text.endswith((".", "?", "!")) else f"{text}."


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


def _order_note(remark: str) -> str:
    """Return what to do about the other places that a remark names, or ""."""
    return " (the next run shows those that need a Fix of their own)" if remark.startswith(ALSO_IN) else ""


def _fixes_of_other_risks(finding: ReportedFinding) -> list[str]:
    """Return one Fix for each other check that the finding names as having the same cause."""
    if finding.covers:
        return []
    # A field gets one value: that of the first Fix.
    advised = {value.path for value in finding.advised}
    risks = (repeat for repeat in finding.repeats if repeat.severity > INFO and not repeat.is_consequence)
    others = (risk for risk in risks if risk.path not in advised)
    by_check = {other.code: other.remedy for other in others if other.code != finding.code}
    return [remedy for remedy in by_check.values() if remedy]


def _places_text(findings: Sequence[ReportedFinding]) -> str:
    """Return the places of the first findings, and how many more there are."""
    places = [named_place(other) for other in findings[:_OTHER_PLACES]]
    if rest := findings[_OTHER_PLACES:]:
        things = list(dict.fromkeys(filter(None, map(subject_of, rest))))
        names = f" ({', '.join(things)})" if 0 < len(things) <= _OTHER_NAMES else ""
        places.append(f"and {counted(len(rest), 'more place')}{names}")
    return ", ".join(places)
