"""Marks accepted findings as suppressed. They stay in the report, but no longer count.

The order is inline, waiver, baseline, new-since. Every suppressor that matches counts as used, and the first is stored
in `finding.suppressed`.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Protocol

from msgspec.structs import replace

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.results import EvidenceRow, Report, ReportedFinding, Suppressed
from archlint.engine.reporting.causes import recount_findings
lazy from archlint.engine.suppression.one_cause import AcceptedCauses


class Suppressor(Protocol):
    def suppress(self, finding: ReportedFinding) -> Suppressed | None:
        """Return how the finding is suppressed, or None if it is not. A suppressor may record that it was used."""

    def remembered(self, finding: ReportedFinding) -> Iterator[EvidenceRow]:
        """Yield evidence rows on how the finding was accepted, and why that no longer suppresses it."""


def suppressed(report: Report, suppressors: Sequence[Suppressor]) -> Report:
    """Return the report with each finding marked by the first suppressor that matches, and with new counts.

    All suppressors are asked, so that each knows whether it was used. A finding that is already suppressed stays so.
    Manifest errors are never suppressed, except for a reference of another team that a change breaks.
    A finding that was accepted, and is shown anyway, gets evidence rows on that.
    """
    if not suppressors:
        return report
    unmarked = report.with_subsumed
    marked = [_mark_if_suppressed(finding, suppressors) for finding in unmarked]
    accepted = [new for old, new in zip(unmarked, marked, strict=True) if _extends_to_cause(new, old)]
    if accepted:
        marked = list(map(AcceptedCauses(accepted).extend_to, marked))

    shown_count = len(report.findings)
    subsumed = list(zip(unmarked, marked, strict=True))[shown_count:]
    findings, hidden = _reveal_uncovered(tuple(marked[:shown_count]), subsumed)
    findings = tuple(_with_earlier_acceptance(finding, suppressors) for finding in findings)
    return replace(report, findings=findings, subsumed=hidden, summary=recount_findings(report.summary, findings))


def _reveal_uncovered(
    shown: tuple[ReportedFinding, ...], subsumed: list[tuple[ReportedFinding, ReportedFinding]]
) -> tuple[tuple[ReportedFinding, ...], tuple[ReportedFinding, ...]]:
    """Show the findings that were only hidden by suppressed ones. Return the shown and the still hidden findings.

    `subsumed` has each hidden finding twice: before and after the suppressors marked it.
    """
    # Repeat, because a revealed finding may be suppressed too, and hide further ones.
    while uncovered := _uncovered_findings(shown, [marked for _, marked in subsumed if marked.hidden_by]):
        shown = tuple(sorted((*shown, *uncovered), key=lambda finding: (*finding.order, finding.key)))
        uncovered_ids = set(map(id, uncovered))
        subsumed = [(original, marked) for original, marked in subsumed if id(marked) not in uncovered_ids]

    hidden = []
    for original, marked in subsumed:
        # A later suppressor may reveal the finding, which must then still have its ignore.
        keeps_mark = marked.hidden_by and _is_accepted_in_writing(marked)
        if keeps_mark or marked is original:
            hidden.append(marked)
        else:
            matches = list(filter(None, (original.suppressed_if_shown, marked.suppressed)))
            hidden.append(replace(original, suppressed_if_shown=deciding_suppression(matches)))
    return shown, tuple(hidden)


def _with_earlier_acceptance(finding: ReportedFinding, suppressors: Sequence[Suppressor]) -> ReportedFinding:
    """Add evidence to an unsuppressed finding on why its ignore, waiver or baseline entry doesn't suppress it."""
    if finding.suppressed is not None:
        return finding
    rows = tuple(row for suppressor in suppressors for row in suppressor.remembered(finding))
    return replace(finding, evidence=(*finding.evidence, *rows)) if rows else finding


def _uncovered_findings(
    findings: Sequence[ReportedFinding], hidden: Sequence[ReportedFinding]
) -> list[ReportedFinding]:
    """Return the hidden findings to show again, because ignores or waivers accept all findings that hid them."""
    # To accept one risk in writing must not hide another risk. A baseline is different: it accepts all findings of its
    # time, shown or hidden.
    if not hidden:
        return []
    accepted = {
        (finding.code, finding.system, finding.path) for finding in findings if _is_accepted_in_writing(finding)
    }
    shown = {
        (finding.code, finding.system, finding.path) for finding in findings if not _is_accepted_in_writing(finding)
    }
    return [
        finding
        for finding in hidden
        if shown.isdisjoint(finding.hidden_by) and not accepted.isdisjoint(finding.hidden_by)
    ]


def _is_accepted_in_writing(finding: ReportedFinding) -> bool:
    """Return whether an inline ignore or a waiver suppresses the finding."""
    return finding.suppressed is not None and finding.suppressed.by in ("inline", "waiver")


def _extends_to_cause(finding: ReportedFinding, unmarked: ReportedFinding) -> bool:
    """Return whether the finding has just got a suppression that may also cover other findings with its cause."""
    suppression = finding.suppressed
    earlier = unmarked.suppressed
    if suppression is None or (earlier is not None and earlier == suppression and not earlier.is_extended):
        return False
    # A baseline doesn't cover new components, and an ignore for one edit doesn't cover other edits.
    return finding is not unmarked and not suppression.is_for_edit and _is_accepted_in_writing(finding)


def _mark_if_suppressed(finding: ReportedFinding, suppressors: Sequence[Suppressor]) -> ReportedFinding:
    """Ask all suppressors about the finding, and return it marked by the first that matches."""
    # A manifest error can't be suppressed, unless it is another team's reference that the change breaks.
    if finding.code in MANIFEST_ERRORS and not finding.elsewhere:
        return finding
    suppressions = [
        suppression for suppressor in suppressors if (suppression := suppressor.suppress(finding)) is not None
    ]
    deciding = deciding_suppression([finding.suppressed, *suppressions] if finding.suppressed else suppressions)
    return finding if deciding is finding.suppressed else replace(finding, suppressed=deciding)


def deciding_suppression(suppressions: Sequence[Suppressed]) -> Suppressed | None:
    """Return the suppression to report, with the other ignores and waivers as its `others`, or None if there is none.

    That is normally the first. If the first is shared between environments or extended from another finding, prefer an
    ignore or waiver written for this finding.
    """
    if not suppressions:
        return None
    deciding = suppressions[0]
    written = [suppression for suppression in suppressions if suppression.by in ("inline", "waiver")]
    if deciding.shared_in or deciding.is_extended:
        deciding = min(written, key=_directness)
    others = tuple(match for other in written if other is not deciding for match in other.with_others)
    return replace(deciding, others=(*deciding.others, *others)) if others else deciding


def _directness(suppression: Suppressed) -> tuple[bool, bool, bool]:
    """Sort by: written at this finding, then for this environment alone, then added by the change."""
    return suppression.is_extended, bool(suppression.shared_in), not suppression.is_new


def with_findings(report: Report, findings: Iterable[ReportedFinding]) -> Report:
    """Return the report with these findings in the order of their places, and with their counts."""
    ordered = tuple(sorted(findings, key=lambda finding: finding.order))
    return replace(report, findings=ordered, summary=recount_findings(report.summary, ordered))
