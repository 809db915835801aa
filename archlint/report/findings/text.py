"""The `text` format for an audit: the worst findings whole, one line for each other, the questions, and the verdict.

No error or warning is hidden, and no sentence is cut. The third whole finding makes room first, then questions.
Room is estimated from the number of items, so the content is the same at any width and with names of any length.
"""

from __future__ import annotations

from collections.abc import Sequence

from msgspec import Struct

from archlint.engine.exit_codes import fails_run
from archlint.engine.reporting.causes import distinct_findings, is_mismatch
from archlint.plugin import INFO
from archlint.report.findings.block import block, unproven_lines
from archlint.report.findings.excerpt import Sources
from archlint.report.findings.folding import merge_short_forms, merge_similar, one_fix_resolves, separate_repeats
from archlint.report.findings.one_line_findings import MOST_LISTED, short_lines
from archlint.report.findings.ranking import (
    UNKNOWN_TECHNOLOGY,
    rank_findings,
    split_manifest_errors,
    worst_of_each_check,
)
from archlint.report.findings.text_header_footer import first_lines, last_lines
from archlint.report.footer import footer
from archlint.report.style import paint, wrapped
lazy from archlint.engine.findings.results import Report, ReportedFinding
lazy from archlint.report import RenderOptions
lazy from archlint.report.findings.core_risks import worst_core_risks
lazy from archlint.report.findings.fix_choices import choices_of
lazy from archlint.report.findings.mismatches import mismatch_block
lazy from archlint.report.findings.notes import grounds
lazy from archlint.report.findings.question_choice import ROOM, ShownQuestions, choose_questions
lazy from archlint.report.findings.questions import question_lines

_USUALLY_WHOLE = 2
_MOST_WHOLE = 3
_ERRORS_SHOWN = 200
"""The most manifest errors that are shown whole: one run must be enough to fix them."""
_FINDING_SIZE = 6
"""The room for a finding's header, message and source line, and the blank line after it."""
_SENTENCE_SIZE = 2
_HEADER_SIZE = 3
_MOST_OVERFLOW = 8


class _Selection(Struct, frozen=True):
    """The findings that are shown whole, and those that get one line."""

    whole: Sequence[ReportedFinding]
    listed: Sequence[ReportedFinding]

    @property
    def size(self) -> int:
        """Return the estimated number of lines that the findings take."""
        lines = (
            len(self.listed)
            + len(separate_repeats(self.listed))
            + sum(bool(finding.similar) for finding in self.listed)
        )
        return sum(map(_size_of_whole, self.whole)) + _HEADER_SIZE + min(lines, MOST_LISTED)


def render(report: Report, options: RenderOptions) -> str:
    """Return the default report: header, manifest errors, findings, questions and verdict."""
    errors, findings = _split_errors([finding for finding in report.findings if not is_mismatch(finding)])
    sources = Sources(report.sources)
    error_lines = [line for error in errors for line in block(error, sources, options)]
    # Mismatches come before the risks, which may change once they are resolved.
    for mismatch in distinct_findings(filter(is_mismatch, report.findings)):
        errors.append(mismatch)
        error_lines += mismatch_block(mismatch, options)
    unproven = unproven_lines([finding for finding in findings if finding.unproven], options)
    ranked = rank_findings(finding for finding in findings if not finding.unproven)
    preferred = _select(report, ranked, _MOST_WHOLE, options)
    if options.quiet:
        # Each section ends with a blank line, and the last one is dropped.
        lines = [*error_lines, *_finding_lines(preferred, sources, options), *unproven][:-1]
        return "".join(f"{line}\n" for line in lines) + footer(report, options)

    start = [*first_lines(report, options), *error_lines]
    end = list(last_lines(report, options))
    if report.summary.no_verdict:
        return "\n".join([*start, *_finding_lines(preferred, sources, options), *unproven, *end]) + "\n"
    used_lines = _size_of_other_parts(report, errors, unproven=len(findings) - len(ranked))
    body, questions = _share_screen(report, ranked, preferred, used_lines, sources, options)
    return "\n".join([*start, *body, *unproven, *questions, *end]) + "\n"


def error_and_unproven_lines(
    report: Report, findings: Sequence[ReportedFinding], options: RenderOptions
) -> tuple[list[str], list[str]]:
    """Return the lines of the manifest errors among the findings, and those of the unproven ones."""
    errors, others = _split_errors(findings)
    sources = Sources(report.sources)
    error_lines = [line for error in errors for line in block(error, sources, options)]
    if further_errors := [finding for finding in others if not finding.unproven]:
        error_lines += [*short_lines(further_errors, options), ""]
    return error_lines, unproven_lines([finding for finding in others if finding.unproven], options)


def _share_screen(
    report: Report,
    ranked: Sequence[ReportedFinding],
    preferred: _Selection,
    used_lines: int,
    sources: Sources,
    options: RenderOptions,
) -> tuple[list[str], list[str]]:
    """Divide the rest of the screen between findings and questions, and return the lines of each.

    The questions get the room that the usual number of full findings leaves. The findings then grow or shrink to fit.
    """
    room = ROOM - used_lines
    usual = _select(report, ranked, _USUALLY_WHOLE, options)
    # With this many findings, questions would only distract, and choosing them is slow.
    is_crowded = sum(_is_urgent(finding, options) for finding in ranked) > MOST_LISTED
    asked = ShownQuestions(waits_for_fix=True) if is_crowded else choose_questions(report, room - usual.size)
    selection = _fitting(preferred, usual, room - asked.size)
    if selection is None:
        selection = _select(report, ranked, most_whole=1, options=options)
    return _finding_lines(selection, sources, options), question_lines(report, asked, options)


def _fitting(longer: _Selection, usual: _Selection, room: int) -> _Selection | None:
    """Return `longer` if it fits in `room` lines, otherwise `usual` if it nearly fits, or None."""
    if longer.size <= room:
        return longer
    return usual if usual.size <= room + _MOST_OVERFLOW else None


def _size_of_other_parts(report: Report, errors: Sequence[ReportedFinding], unproven: int) -> int:
    """Return the estimated lines for the header, the manifest errors and `unproven` unverifiable findings."""
    header = 0 if report.inventory is None else _HEADER_SIZE
    return header + sum(map(_size_of_whole, errors)) + _SENTENCE_SIZE * unproven


def _size_of_whole(finding: ReportedFinding) -> int:
    """Estimate the lines that a finding takes in full at 100 columns, from its fixes, cautions and notes."""
    sentences = sum(1 + len(choice.precautions) for choice in choices_of(finding))
    notes = len(list(grounds(finding))) + len(separate_repeats([finding])) + bool(finding.similar)
    return _FINDING_SIZE + _SENTENCE_SIZE * sentences + notes


def _select(report: Report, findings: Sequence[ReportedFinding], most_whole: int, options: RenderOptions) -> _Selection:
    """Choose up to `most_whole` findings to show in full, one per check, and those to list on one line each."""
    urgent = [finding for finding in findings if _is_urgent(finding, options)]
    whole = worst_of_each_check(urgent)[:most_whole]
    listed = [finding for finding in urgent if not any(finding is other for other in whole)]
    information = [finding for finding in findings if not _is_urgent(finding, options)]
    listed += _listed_information(information, report, has_urgent=bool(urgent))
    return _Selection(whole, merge_short_forms(listed))


def _finding_lines(selection: _Selection, sources: Sources, options: RenderOptions) -> list[str]:
    whole = selection.whole
    listed = selection.listed
    lines = [line for finding in whole for line in block(finding, sources, options)]
    if listed and not options.quiet:
        heading = (
            f"{'Other findings' if whole else 'For information'} "
            f"(`--format full` shows all, with fixes; `archlint explain {listed[0].code}` says more)"
        )
        lines += [paint(line, "strong", options.color) for line in wrapped(heading, options.columns, "", "  ")]
    if listed:
        lines += [*short_lines(listed, options), ""]
    elif whole and not options.quiet:
        hint = f"For details, use `--format full` or `archlint explain {whole[0].code}`."
        lines += [*(paint(line, "faint", options.color) for line in wrapped(hint, options.columns, "", "  ")), ""]
    return lines


def _is_urgent(finding: ReportedFinding, options: RenderOptions) -> bool:
    return finding.severity > INFO or fails_run(finding, options.fail_on)


def _listed_information(
    information: Sequence[ReportedFinding], report: Report, *, has_urgent: bool
) -> list[ReportedFinding]:
    """Return the `info` findings that get a line. The verdict counts the others."""
    listed = worst_core_risks(information) if has_urgent else [finding for finding in information if finding.harm]
    # An unknown technology disables its limits and defaults, so it is listed if there is a manifest to correct.
    if not report.drafted:
        listed += [finding for finding in information if finding.code == UNKNOWN_TECHNOLOGY]
    return listed


def _split_errors(findings: Sequence[ReportedFinding]) -> tuple[list[ReportedFinding], list[ReportedFinding]]:
    """Return the manifest errors that are shown whole, and all other findings, with each repeated mistake once."""
    errors, others = split_manifest_errors(findings)
    errors = list(distinct_findings(errors, one_fix_resolves))
    unproven = distinct_findings((finding for finding in others if finding.unproven), one_fix_resolves)
    proven = merge_similar(finding for finding in others if not finding.unproven)
    return errors[:_ERRORS_SHOWN], [*errors[_ERRORS_SHOWN:], *proven, *unproven]
