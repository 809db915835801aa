"""The `full` format: every finding as the default format shows it, followed by its details. The worst comes first."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.common.phrases import with_full_stop
from archlint.engine.reporting.causes import MAX_RELATED_REPEATS, place_of_repeat
from archlint.report.findings.block import INDENT, advice_lines, finding_lines, paragraph
from archlint.report.findings.excerpt import Sources
from archlint.report.findings.folding import Fold, fold_worst_first, place_of, repeats_of_timeouts, separate_repeats
from archlint.report.findings.notes import clearing_values
from archlint.report.findings.one_line_findings import repeat_lines
from archlint.report.findings.ranking import worst_of_each_check
from archlint.report.footer import footer
from archlint.report.inventory import rule_lines
from archlint.report.style import display_width, visible, wrapped, wrapped_line
lazy from archlint.engine.findings.results import Report, ReportedFinding
lazy from archlint.report import RenderOptions

_ITEM_INDENT = INDENT * 2


def render(report: Report, options: RenderOptions) -> str:
    sources = Sources(report.sources)
    lines = [line for fold in fold_worst_first(report.findings) for line in _detailed_block(fold, sources, options)]
    if report.inventory and not options.quiet:
        lines += (line for rule in rule_lines(report.inventory) for line in wrapped_line(rule, options.columns))
    return "".join(f"{line}\n" for line in lines) + footer(report, options, wraps=True)


def _detailed_block(fold: Fold, sources: Sources, options: RenderOptions) -> Iterator[str]:
    finding = fold.finding

    def explain(repeat: ReportedFinding) -> Iterator[str]:
        yield from paragraph(with_full_stop(repeat.message), options, indent=_ITEM_INDENT)
        if (repeat.fix_text, repeat.assumptions) != (finding.fix_text, finding.assumptions):
            yield from advice_lines(repeat, options, _ITEM_INDENT)

    yield from finding_lines(finding, sources, options)
    yield from _details(finding, options)
    yield from repeat_lines([finding], INDENT, options, MAX_RELATED_REPEATS + 1, explain)
    if fold.others:
        yield from wrapped(f"Also {fold.places}", options.columns, INDENT, _ITEM_INDENT)
    yield ""


def _details(finding: ReportedFinding, options: RenderOptions) -> Iterator[str]:
    """Yield what the default format leaves out: the field, the numbers, related places and further reading."""
    limit = finding.source.limit if finding.source else ""
    yield from _labelled("Field", [finding.path], options)
    yield from _evidence(finding, options)
    yield from _labelled("Formula", [finding.formula], options)
    yield from _labelled("Clears when", list(clearing_values(finding.clears_when)), options)
    yield from _labelled("Origin", [f"{path}: {text}" for path, text in finding.origins], options)
    yield from _labelled("Related", _related_places(finding), options)
    if limit:
        yield from _labelled("About the limit", [f"`archlint explain {limit}`"], options)
    yield from _labelled("See", [finding.url], options)


def _labelled(label: str, items: Sequence[str], options: RenderOptions) -> Iterator[str]:
    """Yield one item on the label's line, or several below it."""
    if len(items) > 1:
        yield f"{INDENT}{label}:"
        for item in items:
            yield from wrapped(item, options.columns, _ITEM_INDENT, _ITEM_INDENT + INDENT)
    elif any(items):
        yield from wrapped(f"{label}: {items[0]}", options.columns, INDENT, _ITEM_INDENT)


def _evidence(finding: ReportedFinding, options: RenderOptions) -> Iterator[str]:
    """Yield the evidence with its values aligned. A name that takes over half the line doesn't widen the column."""
    rows = [(f"{visible(row.name)}:", row.text) for row in finding.evidence if not row.is_refusal]
    if not rows:
        return
    widths = [display_width(name) for name, _ in rows]
    column = max((width for width in widths if width <= options.columns // 2), default=0)
    yield f"{INDENT}Evidence:"
    for (name, text), width in zip(rows, widths, strict=True):
        if width > column:
            yield from wrapped(f"{name} {text}", options.columns, _ITEM_INDENT, _ITEM_INDENT + INDENT)
            continue
        start = _ITEM_INDENT + name + " " * (column - width)
        yield from map(str.rstrip, wrapped(text, options.columns, start, _ITEM_INDENT + " " * (column + 1)))


def _related_places(finding: ReportedFinding) -> list[str]:
    """Return the related places, except those of repeats that get their own lines or add nothing."""
    with_same_fix = repeats_of_timeouts([finding], shows_fixes=True)
    separate = separate_repeats([finding], shows_fixes=True)
    listed = {place_of_repeat(repeat, finding) for repeat in (*separate, *with_same_fix)}
    places = [f"{other.message} ({place_of(other)})" for other in finding.related if other not in listed]
    # A line names all repeats with the same fix, so one message for each further check is enough.
    further = worst_of_each_check(repeat for repeat in with_same_fix if repeat.code != finding.code)
    places += (f"{repeat.code}, same cause: {repeat.full_message} ({place_of(repeat)})" for repeat in further)
    return list(dict.fromkeys(places))
