"""One finding as the `text` and `full` formats show it: its place, what breaks, its source line, and the fix."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import groupby
from operator import itemgetter

from archlint.common.phrases import with_full_stop
from archlint.manifest.text.problems import Place
from archlint.report.findings.excerpt import Sources, excerpt, extend_to_value
from archlint.report.findings.folding import advice_mark, changed_values, place_of
from archlint.report.findings.one_line_findings import repeat_lines
from archlint.report.style import paint, visible, wrapped
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.report import RenderOptions
lazy from archlint.report.findings.fix_choices import Choice, choices_of, shared_advice
lazy from archlint.report.findings.notes import grounds

INDENT = "  "
_UNPROVEN_SHOWN = 20


def block(finding: ReportedFinding, sources: Sources, options: RenderOptions) -> list[str]:
    """Return the lines that show one finding and its repeats, and an empty line after them."""
    return [*finding_lines(finding, sources, options), *repeat_lines([finding], INDENT, options), ""]


def finding_lines(finding: ReportedFinding, sources: Sources, options: RenderOptions) -> Iterator[str]:
    """Yield the header, message, source line and advice of a finding."""
    yield header(finding, options)
    yield from paragraph(with_full_stop(finding.message), options)
    yield from _marked_line(finding, sources, options)
    if finding.edits:
        yield from paragraph(changed_values(finding), options)
    yield from advice_lines(finding, options)


def advice_lines(finding: ReportedFinding, options: RenderOptions, indent: str = INDENT) -> Iterator[str]:
    """Yield the fix, how to suppress the finding, and what the finding is based on."""
    yield from _fix_lines(choices_of(finding), options, indent)
    for text in filter(None, (shared_advice(finding), finding.how_to_accept)):
        yield from paragraph(text, options, "help", indent)
    if finding.remarks:
        yield from paragraph(" ".join(f"{remark}." for remark in finding.remarks), options, indent=indent)
    for label, notes in groupby(grounds(finding), key=itemgetter(0)):
        texts = _in_one_paragraph([text for _, text in notes])
        yield from paragraph(f"{label.capitalize()}: {texts}.", options, "faint", indent)
    for evidence in finding.evidence:
        if evidence.is_refusal:
            yield from paragraph(f"This finding is {evidence.name} {evidence.text}.", options, indent=indent)


def _in_one_paragraph(texts: Sequence[str]) -> str:
    """Join the texts with semicolons, or number them if one has several sentences, which would hide where it ends."""
    if len(texts) > 1 and any(". " in text for text in texts):
        return ". ".join(f"({number}) {text}" for number, text in enumerate(texts, start=1))
    return "; ".join(texts)


def _fix_lines(choices: Sequence[Choice], options: RenderOptions, indent: str) -> Iterator[str]:
    """Yield the first choice after `Fix:`, and each other after `Or:`. Each caution starts a line below its choice."""
    for number, choice in enumerate(choices):
        lines = wrapped(f"{'Or' if number else 'Fix'}: {choice.text}", options.columns, indent, indent + INDENT)
        yield from (paint(line, "help", options.color) for line in lines)
        yield from (paint(indent + INDENT * 2 + visible(line), "help", options.color) for line in choice.snippet)
        for precaution in choice.precautions:
            yield from paragraph(precaution.sentence, options, "caution", indent + INDENT)


def unproven_lines(findings: Sequence[ReportedFinding], options: RenderOptions) -> list[str]:
    """Return a short entry for each component that the strict profile cannot show to be safe."""
    lines = []
    for finding in findings[:_UNPROVEN_SHOWN]:
        lines += [_place_and_title(finding.name, finding, options), *paragraph(f"{finding.message}.", options)]
    if rest := findings[_UNPROVEN_SHOWN:]:
        text = f"Not shown: {len(rest):,} more that can't be verified (`--format concise` lists all)."
        lines += wrapped(text, options.columns)
    return [*lines, ""] if lines else []


def header(finding: ReportedFinding, options: RenderOptions) -> str:
    """Return the first line of a finding: place, severity, rule and name."""
    return f"{_place_and_title(finding.selector, finding, options)} {visible(finding.name)}{advice_mark(finding)}"


def _place_and_title(title: str, finding: ReportedFinding, options: RenderOptions) -> str:
    """Return the place in the form that editors open, then the severity and the title."""
    severity = finding.severity.label
    place = paint(f"{place_of(finding)}:", "strong", options.color)
    return f"{place} {paint(f'{severity} {title}', severity, options.color)}"


def paragraph(text: str, options: RenderOptions, role: str = "", indent: str = INDENT) -> list[str]:
    """Return the text as wrapped, indented lines, in the colour of `role`."""
    lines = wrapped(text, options.columns, indent, indent)
    return [paint(line, role, options.color) for line in lines] if role else lines


def _marked_line(finding: ReportedFinding, sources: Sources, options: RenderOptions) -> Iterator[str]:
    """Yield the source line of a finding and a line of carets below it, if the source may be shown."""
    line = sources.line(finding)
    if line is None:
        return
    place = extend_to_value(finding.place, line)
    if finding.excerpt is not None:  # a deployment file may hold secrets, so only the excerpt is shown
        line = finding.excerpt
        place = Place(place.line, 1, place.line, len(line) + 1)
    gutter = f"{INDENT}{place.line} |"
    shown, carets = excerpt(line, place, options.columns - len(gutter) - 1, options.ascii)
    yield f"{paint(gutter, 'place', options.color)} {shown}"
    bar = paint("|".rjust(len(gutter)), "place", options.color)
    yield f"{bar} {paint(carets, finding.severity.label, options.color)}"
