"""The `text` format: the worst findings whole, one line for each other, the questions, and the verdict.

No error or warning is hidden, and no sentence is cut. The third whole finding makes room first, then questions.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from archlint.engine.exit_codes import fails_run
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.reporting.causes import distinct_findings
from archlint.engine.running.subjects import CHANGE_SUBJECTS
from archlint.plugin import INFO
from archlint.records import replace
from archlint.report.closing import closing
from archlint.report.findings.block import block, unproven_lines
from archlint.report.findings.core_risks import worst_core_risks
from archlint.report.findings.excerpt import Sources
from archlint.report.findings.folding import one_fix_resolves
from archlint.report.findings.ranking import rank_findings, worst_of_each_check
from archlint.report.findings.short_list import MOST_LISTED, UNKNOWN_TECHNOLOGY, short_lines
from archlint.report.findings.verdict import first_lines, last_lines
from archlint.report.style import paint, wrapped

if TYPE_CHECKING:
    from archlint.engine.findings.results import Report, ReportedFinding
    from archlint.report import RenderOptions

_FEWEST_WHOLE = 2
_MOST_WHOLE = 3
_ERRORS_SHOWN = 200
"""The most manifest errors that are shown whole: one run must be enough to fix them."""


def render(report: Report, options: RenderOptions) -> str:
    errors, findings = _split_errors(distinct_findings(report.findings, one_fix_resolves))
    sources = Sources(report.sources)
    corrections = [line for error in errors for line in block(error, sources, options)]
    unproven = unproven_lines([finding for finding in findings if finding.unproven], options)
    judged = rank_findings(finding for finding in findings if not finding.unproven)
    if options.quiet:
        lines = [*corrections, *_finding_lines(report, judged, _MOST_WHOLE, sources, options), *unproven][:-1]
        return "".join(f"{line}\n" for line in lines) + closing(report, options)

    start = [*first_lines(report, options), *corrections]
    end = list(last_lines(report, options))
    longer = _finding_lines(report, judged, _MOST_WHOLE, sources, options)
    # Who commits a change has no time for questions.
    if report.since is not None or report.summary.no_verdict:
        return "\n".join([*start, *longer, *unproven, *end]) + "\n"
    from archlint.report.findings.questions import LINES, choose_questions, postponed_questions, question_lines

    # `--show-unknown` makes the end longer, and must not change which questions come first.
    short_end = list(last_lines(report, replace(options, show_unknown=False))) if options.show_unknown else end
    fixed = len(start) + len(unproven) + len(short_end)
    shorter = _finding_lines(report, judged, _FEWEST_WHOLE, sources, options)
    # Who has so many findings needs no more. Questions also cost trials.
    is_crowded = sum(_is_urgent(finding, options) for finding in judged) > MOST_LISTED
    asked = postponed_questions(options) if is_crowded else choose_questions(report, options, fixed + len(shorter))
    body = longer if fixed + len(longer) + len(asked.lines) <= LINES else shorter
    return "\n".join([*start, *body, *unproven, *question_lines(report, asked, options), *end]) + "\n"


def _finding_lines(
    report: Report, findings: Sequence[ReportedFinding], most_whole: int, sources: Sources, options: RenderOptions
) -> list[str]:
    """Return the worst findings of different checks whole, and the list of the others."""
    # Information on an edit asks the author to check it, and its summary does not say what.
    of_changes = report.codes_visiting(*CHANGE_SUBJECTS) if report.since else ()
    urgent = [finding for finding in findings if _is_urgent(finding, options) or finding.code in of_changes]
    whole = worst_of_each_check(urgent)[:most_whole]
    listed = [finding for finding in urgent if not any(finding is other for other in whole)]
    information = [
        finding for finding in findings if not _is_urgent(finding, options) and finding.code not in of_changes
    ]
    listed += _listed_information(information, report, has_urgent=bool(urgent))
    lines = [line for finding in whole for line in block(finding, sources, options)]
    if listed and not options.quiet:
        heading = f"{'Other findings' if whole else 'For information'} (`--format full` shows all, with fixes)"
        lines += [paint(line, "strong", options.color) for line in wrapped(heading, options.columns, "", "  ")]
    if listed:
        lines += short_lines(listed, options)
        lines += [*_hint(f"Run `archlint explain {listed[0].code}` to learn about a check.", options, "  "), ""]
    elif whole and report.since is None and not options.quiet:
        lines += [*_hint(f"For details, use `--format full` or `archlint explain {whole[0].code}`.", options), ""]
    return lines


def _hint(text: str, options: RenderOptions, indent: str = "") -> list[str]:
    """Return the text as faint lines, or nothing with `--quiet`."""
    if options.quiet:
        return []
    return [paint(line, "faint", options.color) for line in wrapped(text, options.columns, indent, "  ")]


def _is_urgent(finding: ReportedFinding, options: RenderOptions) -> bool:
    return finding.severity > INFO or fails_run(finding, options.fail_on)


def _listed_information(
    information: Sequence[ReportedFinding], report: Report, *, has_urgent: bool
) -> list[ReportedFinding]:
    """Return the `info` findings that get a line. The verdict counts the others."""
    listed = worst_core_risks(information) if has_urgent else [finding for finding in information if finding.harm]
    # All limits and defaults depend on the technology. A draft guesses it, and nobody can correct that here.
    if not report.drafted:
        listed += [finding for finding in information if finding.code == UNKNOWN_TECHNOLOGY]
    return listed


def _split_errors(findings: Sequence[ReportedFinding]) -> tuple[list[ReportedFinding], list[ReportedFinding]]:
    """Return the errors of manifests in the order of the text, and the other findings. Each error is shown."""
    errors = [finding for finding in findings if finding.code in MANIFEST_ERRORS]
    errors.sort(key=lambda error: (error.file, error.place))
    others = [finding for finding in findings if finding.code not in MANIFEST_ERRORS]
    return errors[:_ERRORS_SHOWN], [*errors[_ERRORS_SHOWN:], *others]
