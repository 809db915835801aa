"""The first and last lines of an audit's `text` format: what was read, what was not checked, and the verdict."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.common.phrases import as_sentence, counted
from archlint.engine import exit_codes
from archlint.manifest.field_paths import split_route
from archlint.plugin import INFO
from archlint.report.findings.changed_files import short_exclude_step
from archlint.report.footer import (
    advice_suffix,
    counts_line,
    fault_line,
    not_checked_lines,
    offer_to_fix,
    origin_audit_lines,
    other_system_lines,
    production_lines,
    severity_counts,
    uncompared_lines,
)
from archlint.report.style import paint, visible, wrapped
from archlint.report.verdict import verdict_of
lazy from archlint.engine.findings.results import Report, Summary
lazy from archlint.engine.questions.ranking import rounds_of
lazy from archlint.report import RenderOptions
lazy from archlint.report.findings.not_checked import not_checked_in_short
lazy from archlint.report.inventory import (
    development_lines,
    what_was_not_read,
    what_was_read,
    without_unread_productions,
)


def first_lines(report: Report, options: RenderOptions) -> list[str]:
    """Return the lines that say which environment and files were read and which not, if a repository was searched."""
    if report.inventory is None or report.summary.no_verdict:
        return []
    contents = without_unread_productions(report.inventory)
    texts = what_was_read(contents, _size_text(report.summary)), *_not_read(report)
    return [*(line for text in texts for line in _paragraph(text, options)), ""]


def last_lines(report: Report, options: RenderOptions) -> Iterator[str]:
    """Yield the end of the report: assumptions, faults, what was not checked, and the verdict."""
    for text in (*other_system_lines(report), *(f"assumed: {assumption}" for assumption in report.assumptions)):
        yield from _paragraph(text, options)
    for fault in report.faults:
        yield from (paint(line, "error", options.color) for line in _paragraph(fault_line(fault), options))
    for text in origin_audit_lines(report, lists_all=options.show_unknown):
        yield from _paragraph(text, options)
    yield from _not_checked(report, options)
    for text in _not_read(report) if report.summary.no_verdict else ():
        yield from _paragraph(text, options)
    if report.exclude_step and report.inventory is None:
        yield from _paragraph(_exclude_step(report), options)
    for text in production_lines(report):
        yield from _paragraph(text, options)
    yield from _verdict_lines(report, options)


def verdict_line(report: Report, fail_on: str) -> str:
    """Return whether the run has passed, and what it found."""
    return " ".join(_verdict_sentences(report, fail_on))


def _verdict_sentences(report: Report, fail_on: str) -> list[str]:
    """Return the verdict with its counts, then the sentences that qualify it."""
    summary = report.summary
    if summary.no_verdict:
        return [as_sentence(counts_line(summary))]
    return verdict_of(report, fail_on).sentences(_findings_in_short(report))


def _paragraph(text: str, options: RenderOptions) -> list[str]:
    """Return the text as wrapped lines, all but the first indented."""
    return wrapped(text, options.columns, "", "  ")


def _not_checked(report: Report, options: RenderOptions) -> list[str]:
    """Return the lines on missing fields and unchecked limits: a sentence, or all of them with `show_unknown`."""
    if not options.show_unknown:
        return not_checked_in_short(report, options.columns)
    limits = (line for text in uncompared_lines(report) for line in _paragraph(text, options))
    return [*not_checked_lines(report, options), *limits]


def _not_read(report: Report) -> Iterator[str]:
    """Yield lines on the files that were not read."""
    if report.inventory is None:
        return
    has_no_verdict = bool(report.summary.no_verdict)
    yield from what_was_not_read(
        report.inventory, with_environments=has_no_verdict, with_skipped=has_no_verdict, step=_exclude_step(report)
    )
    if report.inventory.has_deployment and not has_no_verdict:
        yield from map(visible, development_lines(report.inventory))


def _exclude_step(report: Report) -> str:
    return short_exclude_step(report.exclude_step, report) if report.exclude_step else ""


def _verdict_lines(report: Report, options: RenderOptions) -> Iterator[str]:
    """Yield the verdict. If its remarks don't fit on the same line they come first, so the verdict ends the report."""
    result, *remarks = _verdict_sentences(report, options.fail_on) + offer_to_fix(options)
    lines = _paragraph(" ".join((result, *remarks)), options)
    if remarks and len(lines) > 1:
        lines = [*_paragraph(" ".join(remarks), options), *_paragraph(result, options)]
    has_failed = exit_codes.exit_code(report, options.fail_on) != exit_codes.CLEAN
    return (paint(line, "error" if has_failed else "strong", options.color) for line in lines)


def _size_text(summary: Summary) -> str:
    """Return text such as "3 files, 12 components"."""
    return f"{counted(summary.files, 'file')}, {counted(summary.components, 'component')}"


def _findings_in_short(report: Report) -> str:
    """Return the counts of the findings for the verdict."""
    summary = report.summary
    severities = severity_counts(summary)
    advice = advice_suffix(summary.advice)
    extent = "the files that could be read" if summary.read_share < 1 else _size_text(summary)
    suppressed = f"; {summary.suppressed:,} suppressed" if summary.suppressed else ""
    return (severities or f"no findings in {extent}") + advice + suppressed + _without_objective(report)


def _without_objective(report: Report) -> str:
    """Return "; no SLO is set" if all findings are `info` and the first questions ask for an SLO, or "".

    It only applies to a live manifest, which is one that reads deployment files.
    """
    is_live = report.inventory is not None and not report.drafted
    if not is_live or {finding.severity for finding in report.findings} != {INFO}:
        return ""
    is_asked = any("slo" in split_route(question.path) for question in next(rounds_of(report.questions), ()))
    return "; no SLO is set (`slo`)" if is_asked else ""
