"""The `text` format for a change: blocked edits, questions, what doesn't block, and the verdict."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence

from archlint.common.phrases import as_sentence, counted
from archlint.engine import exit_codes
from archlint.report.findings.changed_files import unchecked_file_lines, unused_lines
from archlint.report.findings.edit_blocks import Block, ChangeFindings, blocking_edit_count, split_findings
from archlint.report.findings.gate_summary import (
    NOT_BLOCKING,
    change_lines,
    code_lines,
    coverage_gaps,
    headline,
    revealed_findings,
)
from archlint.report.footer import (
    advice_suffix,
    counts_line,
    environment_suffix,
    fault_line,
    footer,
    not_checked_lines,
    offer_to_fix,
    severity_counts,
    system_caveat_lines,
)
from archlint.report.style import paint, visible, wrapped
from archlint.report.verdict import Verdict, verdict_of
lazy from archlint.engine.findings.results import Report, Since
lazy from archlint.report import RenderOptions
lazy from archlint.report.findings.edit_fixes import Item
lazy from archlint.report.findings.questions import change_question_lines
lazy from archlint.report.findings.text import error_and_unproven_lines
lazy from archlint.report.inventory import what_was_not_read

_INDENT = "  "
_REASONS_SHOWN = 5
_SEE_FULL = "See `--format full` for details."


def render(report: Report, options: RenderOptions) -> str:
    since = report.since
    assert since is not None
    findings = split_findings(report, options.fail_on)
    has_failed = exit_codes.exit_code(report, options.fail_on) != exit_codes.CLEAN
    lines = _blocking_lines(report, findings, options)
    advice = [line for block in findings.in_one_line for line in _heading(block, options)]
    if options.quiet:
        # Each section ends with a blank line, and the last one is dropped.
        shown = [*lines, *advice] if advice else lines[:-1]
        return "".join(f"{line}\n" for line in shown) + footer(report, options)
    if report.open_questions:
        lines += change_question_lines(report, options)
    texts = [*code_lines(report, lists_all=False), *change_lines(report, since, findings.blocks)]
    notes = [*advice, *_paragraphs(texts, options)]
    if has_failed and notes:
        notes = [paint(NOT_BLOCKING, "strong", options.color), *notes, ""]
    lines += [*notes, *_coverage_lines(report, options, has_failed=has_failed)]
    return "\n".join([*lines, *_verdict_lines(report, since, findings, options, has_failed=has_failed)]) + "\n"


def _blocking_lines(report: Report, findings: ChangeFindings, options: RenderOptions) -> list[str]:
    """Return the manifest errors, the blocked edits and what can't be verified. A blank line ends each."""
    blocked = [line for block in findings.in_full for line in (*_block_lines(block, options), "")]
    if not findings.without_block:
        return blocked
    errors, unproven = error_and_unproven_lines(report, findings.without_block, options)
    return [*errors, *blocked, *unproven]


def _block_lines(block: Block, options: RenderOptions) -> Iterator[str]:
    yield from _heading(block, options)
    for item in block.items:
        yield from (paint(line, item.role, options.color) for line in _item_lines(item, options))


def _heading(block: Block, options: RenderOptions) -> list[str]:
    """Return the place, label and title. The start is never broken, so that an editor finds the place."""
    place = visible(f"{block.file}:{block.line}:")
    label = f"{block.label}:"
    start = f"{place} {label}"
    first, *rest = wrapped(block.title, options.columns, start, _INDENT * 2)
    role = "error" if block.is_blocked else "warning"
    return [f"{paint(place, 'strong', options.color)} {paint(label, role, options.color)}{first[len(start) :]}", *rest]


def _item_lines(item: Item, options: RenderOptions) -> Iterator[str]:
    indent = _INDENT * 2 if item.is_nested else _INDENT
    yield from wrapped(item.text, options.columns, indent, indent + _INDENT)
    if item.to_paste:
        yield f"{indent}{_INDENT}`{visible(item.to_paste)}`"
    yield from (indent + _INDENT + visible(line) for line in item.snippet)


def _paragraphs(texts: Sequence[str], options: RenderOptions) -> list[str]:
    return [line for text in texts for line in wrapped(text, options.columns, "", _INDENT)]


def _coverage_lines(report: Report, options: RenderOptions, *, has_failed: bool) -> Iterator[str]:
    """Yield what the run didn't read or check, what it assumed, and its faults."""
    texts = [*system_caveat_lines(report), *unused_lines(report), *unchecked_file_lines(report, _REASONS_SHOWN)]
    if has_failed and report.inventory is not None:
        has_no_verdict = bool(report.summary.no_verdict)
        texts += what_was_not_read(report.inventory, with_environments=has_no_verdict, with_skipped=has_no_verdict)
    texts += (f"assumed: {assumption}" for assumption in report.assumptions)
    yield from _paragraphs(texts, options)
    faults = _paragraphs(list(map(fault_line, report.faults)), options)
    yield from (paint(line, "error", options.color) for line in faults)
    if options.show_unknown:
        yield from not_checked_lines(report, options)


def _verdict_lines(
    report: Report, since: Since, findings: ChangeFindings, options: RenderOptions, *, has_failed: bool
) -> list[str]:
    """Return the verdict. If its remarks don't fit on the same line they come first, so the verdict ends the report."""
    verdict, *remarks = _verdict_sentences(report, since, options.fail_on, findings)
    remarks += offer_to_fix(options)
    is_shortened = len(report.unsuppressed) > len(findings.without_block) or since.documented
    if is_shortened or revealed_findings(since):
        remarks.append(_SEE_FULL)
    lines = _paragraphs([" ".join((verdict, *remarks))], options)
    if len(lines) > 1:
        # A passing hook often prints nothing else, so its verdict stays on one line.
        last_lines = _paragraphs([verdict], options) if has_failed else [visible(verdict)]
        lines = [*_paragraphs([" ".join(remarks)] if remarks else [], options), *last_lines]
    return [paint(line, "error" if has_failed else "strong", options.color) for line in lines]


def _verdict_sentences(report: Report, since: Since, fail_on: str, findings: ChangeFindings) -> list[str]:
    """Return the verdict on a change with its counts, then the sentences that qualify it."""
    summary = report.summary
    if summary.no_verdict:
        return [as_sentence(counts_line(summary))]
    verdict = verdict_of(report, fail_on)
    if edits := blocking_edit_count(report, findings, fail_on):
        counts = f"{edits} since {since.revision}{environment_suffix(report)}"
        return Verdict(verdict.status).sentences("; ".join((counts, *coverage_gaps(report, since))))
    severities = severity_counts(summary)
    counts = headline(report, since, f" ({severities}{advice_suffix(summary.advice)})" if severities else "")
    has_passed = exit_codes.exit_code(report, fail_on) == exit_codes.CLEAN
    return verdict.sentences(counts + _files_compared(report, since) if has_passed else counts)


def _files_compared(report: Report, since: Since) -> str:
    """Return text such as `; 2 files compared, 1 file for another environment`."""
    statuses = Counter(verdict.status for verdict in since.files)
    parts = []
    if statuses["compared"]:
        parts.append(f"{counted(statuses['compared'], 'file')} compared{environment_suffix(report)}")
    if statuses["other-environment"]:
        parts.append(f"{counted(statuses['other-environment'], 'file')} for another environment")
    return f"; {', '.join(parts)}" if parts else ""
