"""The `text` format: the worst findings, each whole and with its fix, then up to three questions and the verdict.

Nothing is cut. Where there is no room, fewer findings are shown, and the others are counted. What fails the run gets
room before any question or information.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from typing import TYPE_CHECKING

from archlint.engine.exit_codes import fails_run
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.reporting.causes import distinct_findings
from archlint.plugin import INFO, Severity
from archlint.records import dataclass
from archlint.report.closing import closing, severity_count
from archlint.report.findings.block import block, unproven_lines
from archlint.report.findings.excerpt import Sources
from archlint.report.findings.questions import other_question_lines, question_lines
from archlint.report.findings.ranking import Row, fold_practices, rank_findings
from archlint.report.findings.verdict import first_lines, last_lines
from archlint.report.style import wrapped

if TYPE_CHECKING:
    from archlint.engine.findings.results import Report, ReportedFinding
    from archlint.report import RenderOptions

LINES = 80
"""The most lines of a whole report. One finding is always shown, however long it is."""
_LEAST_ROOM = 50
"""Lines that findings get on a narrow terminal, where the questions and the last lines take many."""
_ONLY_FOR_RISKS = 25
"""Lines of that room that info findings do not get: they are not worth a longer screen."""
_CHECKS_NAMED = 5
_ERRORS_SHOWN = 200
"""The most manifest errors that are shown, whatever the room: one run must be enough to fix them."""
_UNKNOWN_TECHNOLOGY = "MAN015"
_UNKNOWN_TECHNOLOGIES_SHOWN = 5


@dataclass(frozen=True, slots=True)
class _Body:
    """What competes for the `room`, in lines, between the start and the end of the screen."""

    report: Report
    options: RenderOptions
    sources: Sources
    rows: Sequence[Row]
    remarks: Sequence[ReportedFinding]
    room: int

    def counted(self, remarks: Sequence[ReportedFinding]) -> list[Row]:
        """Return the rows of the remarks that "Not shown" counts. The gate counts none."""
        return [Row(remark) for remark in remarks] if self.report.since is None else []


def render(report: Report, options: RenderOptions) -> str:
    errors, findings = _split_errors(distinct_findings(report.findings))
    judged = [finding for finding in findings if not finding.unproven]
    remarks = [finding for finding in judged if _is_remark(finding, options)]
    rows = rank_findings(finding for finding in judged if not _is_remark(finding, options))
    rows.sort(key=lambda row: -row.finding.severity)  # what can fail the run is shown first
    if report.since is None:  # the gate shows each new finding with its edit and its ignore
        rows = fold_practices(rows)
    sources = Sources(report.sources)
    corrections = _blocks(errors, sources, options)
    unproven = unproven_lines([finding for finding in findings if finding.unproven], options)
    if options.quiet:
        shown, rest = _rows_that_fit(rows, LINES, sources, options)
        lines = [*corrections, *shown, *_not_shown_lines(rest, options), *unproven][:-1]
        return "".join(f"{line}\n" for line in lines) + closing(report, options)

    start = [*first_lines(report, options), *corrections]
    worst = next(iter([*errors, *(row.finding for row in rows)]), None)
    end = list(last_lines(report, options, worst.selector if worst else ""))
    body = _Body(report, options, sources, rows, remarks, room=LINES - len(start) - len(end))
    finding_lines, questions = _with_questions(body) or (_only_failing(body), [])
    others = other_question_lines(report, options, after_first=bool(questions))
    return "\n".join([*start, *finding_lines, *unproven, *questions, *others, *end]) + "\n"


def _with_questions(body: _Body) -> tuple[list[str], list[str]] | None:
    """Return the lines of the findings and those of the questions; None if a finding that fails the run has no room."""
    options = body.options
    technologies, remarks = _split_unknown_technologies(body.remarks, body.report)
    notes = _blocks(technologies, body.sources, options)

    def finding_lines(beside: Sequence[str]) -> list[str] | None:
        room = max(_LEAST_ROOM, body.room - len(notes) - len(beside))
        shown, rest = _rows_that_fit(body.rows, room, body.sources, options, body.counted(remarks))
        if any(fails_run(row.finding, options.fail_on) for row in rest):
            return None
        return [*shown, *notes, *_not_shown_lines(rest, options)]

    # Questions cost trials. So first see whether the findings leave them any room.
    if (alone := finding_lines(beside=())) is None:
        return None
    questions = question_lines(body.report, options)
    lines = finding_lines(beside=questions) if questions else alone
    return None if lines is None else (lines, questions)


def _only_failing(body: _Body) -> list[str]:
    """Return the lines of the findings that fail the run, as far as they fit, and a count of all others."""
    options = body.options
    failing = [row for row in body.rows if fails_run(row.finding, options.fail_on)]
    others = [row for row in body.rows if not fails_run(row.finding, options.fail_on)]
    counted = [*others, *body.counted(body.remarks)]
    shown, rest = _rows_that_fit(failing, max(_LEAST_ROOM, body.room), body.sources, options, counted)
    return [*shown, *_not_shown_lines(rest, options)]


def _is_remark(finding: ReportedFinding, options: RenderOptions) -> bool:
    """Return whether a finding is information that names no harm, so that it is counted and not shown."""
    return not finding.harm and finding.severity == INFO and not fails_run(finding, options.fail_on)


def _blocks(findings: Sequence[ReportedFinding], sources: Sources, options: RenderOptions) -> list[str]:
    """Return the lines that show each of the findings in full."""
    return [line for finding in findings for line in block(Row(finding), sources, options)]


def _split_unknown_technologies(
    remarks: Sequence[ReportedFinding], report: Report
) -> tuple[list[ReportedFinding], list[ReportedFinding]]:
    """Return the first remarks on unknown technologies, which are shown, and the other remarks."""
    # All limits and defaults depend on the technology. A draft guesses it, and nobody can correct that here.
    unknown = [finding for finding in remarks if finding.code == _UNKNOWN_TECHNOLOGY and not report.drafted]
    shown = unknown[:_UNKNOWN_TECHNOLOGIES_SHOWN]
    return shown, [finding for finding in remarks if finding not in shown]


def _split_errors(findings: Sequence[ReportedFinding]) -> tuple[list[ReportedFinding], list[ReportedFinding]]:
    """Return the errors of manifests in the order of the text, and the other findings. Each error is shown."""
    errors = [finding for finding in findings if finding.code in MANIFEST_ERRORS]
    errors.sort(key=lambda error: (error.file, error.place))
    others = [finding for finding in findings if finding.code not in MANIFEST_ERRORS]
    return errors[:_ERRORS_SHOWN], [*errors[_ERRORS_SHOWN:], *others]


def _rows_that_fit(
    rows: Sequence[Row], room: int, sources: Sources, options: RenderOptions, only_counted: Sequence[Row] = ()
) -> tuple[list[str], list[Row]]:
    """Return the lines of the first rows, at least one, that fit in `room` with a count of the rest; and that rest."""
    lines: list[str] = []
    rest = [*rows, *only_counted]
    for row in rows:
        more = block(row, sources, options)
        is_urgent = row.finding.severity > INFO or fails_run(row.finding, options.fail_on)
        most = room if is_urgent else room - _ONLY_FOR_RISKS
        if lines and len(lines) + len(more) + len(_not_shown_lines(rest[1:], options)) > most:
            break
        lines += more
        del rest[0]
    return lines, rest


def _not_shown_lines(rows: Sequence[Row], options: RenderOptions) -> list[str]:
    if not rows:
        return []
    return [*wrapped(f"Not shown: {_counts_by_check(rows)} (--format concise lists all).", options.columns), ""]


def _counts_by_check(rows: Sequence[Row]) -> str:
    """Return text such as `2 warnings of LIM190, and 14 info`."""
    counts: Counter[tuple[Severity, str]] = Counter()
    for row in rows:
        name = row.finding.code if row.practices else row.finding.selector
        counts[row.finding.severity, name if row.finding.severity > INFO else ""] += row.count
    named = [key for key in counts if key[1]][:_CHECKS_NAMED]
    parts = [f"{severity_count(severity, counts.pop((severity, code)))} of {code}" for severity, code in named]
    others = ((severity, sum(counts[key] for key in counts if key[0] == severity)) for severity in reversed(Severity))
    parts += [severity_count(level, count) + " of other checks" * (level > INFO) for level, count in others if count]
    return ", ".join(parts[:-1]) + (", and " if parts[1:] else "") + parts[-1]
