"""The stages of the gate for one environment.

Both revisions are checked with today's catalogue and date, and with the configuration of the base. So a change cannot
decide which of its findings are ignored.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from msgspec.structs import replace

from archlint.common.notes import Note
from archlint.engine.findings.lazy_rows import LazyRows
from archlint.engine.suppression.marking import Suppressor, suppressed
from archlint.files.log import debug
from archlint.gate.context import GateContext
from archlint.gate.explaining import explained
from archlint.gate.file_coverage.notes import existing_notes
from archlint.gate.head_findings import HeadFindings, compare
from archlint.gate.result import EnvironmentResult
from archlint.gate.snapshot_inputs import input_for_base
from archlint.gate.summary import summarise
from archlint.gate.suppression.new_ignores import ChangeSuppressions
lazy from archlint.engine.findings.other_systems import UnreadSystem
lazy from archlint.engine.findings.results import FileVerdict, Report, UncheckedFinding
lazy from archlint.engine.reporting.advice import with_replaced_findings
lazy from archlint.engine.suppression.baseline import Baseline
lazy from archlint.engine.suppression.baseline_match import BaselineMatch
lazy from archlint.files.revision import Revision
lazy from archlint.gate.asking.open_questions import certain_fixes, open_questions
lazy from archlint.gate.checking import SnapshotChecker
lazy from archlint.gate.deciding.edit_groups import EditGroups
lazy from archlint.gate.deciding.new_findings import NewFindings
lazy from archlint.gate.file_coverage.overridden_leases import overridden_lease_notes
lazy from archlint.gate.revision_pair import RevisionPair
lazy from archlint.gate.suppression.edit_ignores import EditIgnores
lazy from archlint.gate.suppression.suggested_ignores import with_needed_ignores
lazy from archlint.gate.teams.attribution import CrossSystemAttribution
lazy from archlint.gate.teams.unread_systems import may_harm

_COMPARING = "comparing %s (%s) with the working tree: %d files differ"


def compare_environment(
    context: GateContext[Revision], check_snapshot: SnapshotChecker, baselines: Sequence[Baseline]
) -> EnvironmentResult:
    """Compare one environment with the base revision, and return a result in which only new findings count."""

    def compare_with(base: Revision) -> HeadFindings:
        debug(_COMPARING, base.revision, base.commit[:12], len(base.changed))
        return compare(context.against(base), input_for_base(base, context.sources, context.request), check_snapshot)

    # 1. Check both revisions, match their findings, and add the findings on the change itself.
    head = compare_with(context.revision)
    change = head.new_findings.change
    # 2. Show again what the change adds to another system, if only the team of that system has suppressed it.
    head = _with_risks_of_other_teams(head)
    # 3. In a merge, a finding is new only if no parent has it.
    other_parents = LazyRows(lambda: map(compare_with, context.revision.other_parents()))
    if head.new_findings.among(head.report) or head.code_notes:
        for parent in other_parents:
            head = _without_merged(head, parent)
    # 4. Move what is new in another system to the edit behind it. An ignore must stand there, so this comes before 5.
    report = _attributed(head)
    # 5. Suppress what a baseline has, what the change ignores, and what is not new. Explain the findings that remain.
    report = _decided(report, head.new_findings, baselines)
    # 6. Say what is worse, fixed or no longer checked, and which edits need a precaution.
    summary = summarise(head, report)
    # 7. Ask for the facts that the change leaves open. A manifest only answers for the primary environment.
    unanswered: tuple[FileVerdict, ...] = ()
    if context.is_primary and not summary.has_same_systems:
        unanswered = open_questions(head, other_parents)
        summary = summary._replace(fixed=certain_fixes(summary.fixed, unanswered))
    # 8. Name the errors and faults of the base, and tell the notes that it had too.
    report = _with_base_problems(report, change).with_notes(_notes_on_unchecked(summary.no_longer_checked))
    summary = summary._replace(base_notes=existing_notes(report, change))
    unchecked_loads = change.joined.unchecked if change.joined else ()
    return EnvironmentResult(
        change=change,
        base=change.base,
        head=change.head,
        head_report=head.report,
        report=report.with_notes(_notes_on_leases(change)),
        summary=summary,
        needed=_needed_systems(change),
        unchecked=(*unchecked_loads, *head.unchecked_code),
        unanswered=unanswered,
    )


def _with_risks_of_other_teams(head: HeadFindings) -> HeadFindings:
    """Count the risks that the change adds to another system, even if that system had or suppressed them."""
    joined = head.new_findings.change.joined
    if joined is None:
        return head
    attribution = CrossSystemAttribution(head.new_findings, joined)
    return head._replace(
        new_findings=head.new_findings.including(filter(attribution.is_always_new, head.report.findings)),
        report=attribution.without_suppressions_of_others(head.report),
    )


def _without_merged(head: HeadFindings, parent: HeadFindings) -> HeadFindings:
    """Stop counting the findings and the edits of code that are not new for another parent of a merge."""
    new_for_parent = {finding.fingerprint for finding in parent.new_findings.among(parent.report)}
    merged = frozenset(finding.fingerprint for finding in head.new_findings.among(head.report)) - new_for_parent
    noted = {(note.kind, note.file, note.line) for note in parent.code_notes}
    code_notes = tuple(note for note in head.code_notes if (note.kind, note.file, note.line) in noted)
    return head._replace(new_findings=head.new_findings.without_merged(merged), code_notes=code_notes)


def _attributed(head: HeadFindings) -> Report:
    joined = head.new_findings.change.joined
    if joined is None:
        return head.report
    return CrossSystemAttribution(head.new_findings, joined).attributed(head.report)


def _decided(report: Report, new_findings: NewFindings, baselines: Sequence[Baseline]) -> Report:
    """Return the report in which only new findings count, each with its edits and the ignores that it needs."""
    change = new_findings.change
    report = _with_base_fingerprints(report, change)
    suppressions = ChangeSuppressions(report, new_findings)
    matches = _baseline_matches(baselines, report, new_findings)
    if not any(finding.elsewhere or new_findings.is_new(finding) for finding in report.unsuppressed):
        return _explained(suppressed(report, [*matches, suppressions, new_findings]), new_findings)
    groups = EditGroups(report, change, new_findings.is_new)
    edit_ignores = EditIgnores(groups, change, suppressions.needed_ignore)
    # The first suppressor that fits is reported.
    suppressors = [*matches, suppressions, edit_ignores, new_findings]
    report = suppressed(report, suppressors)
    report = _explained(replace(report, findings=tuple(map(groups.with_group, report.findings))), new_findings)
    if not report.summary.error and not report.summary.warning:
        return report
    return with_needed_ignores(report, suppressors, suppressions.needed_ignore, edit_ignores.needed_ignore)


def _baseline_matches(baselines: Sequence[Baseline], report: Report, new_findings: NewFindings) -> list[Suppressor]:
    if not baselines:
        return []
    tree = new_findings.change.context.request.tree
    return [BaselineMatch(baseline, report, tree, has_new_harm=new_findings.has_new_harm) for baseline in baselines]


def _explained(report: Report, new_findings: NewFindings) -> Report:
    if new_findings.change.context.request.block:
        report = with_replaced_findings(report)  # here, because merging keeps only one environment's subsumed findings
    return replace(report, findings=tuple(explained(finding, new_findings) for finding in report.findings))


def _with_base_fingerprints(report: Report, change: RevisionPair) -> Report:
    """Add each finding's base fingerprint, so that a baseline entry still matches after a rename."""
    matching = change.matching_as_written
    if not matching.pairing.has_renames:
        return report
    findings = []
    for finding in report.findings:
        base_finding = matching.base_finding_of.get(finding.fingerprint)
        findings.append(
            replace(finding, earlier=(*finding.earlier, base_finding.fingerprint)) if base_finding else finding
        )
    return replace(report, findings=tuple(findings))


def _with_base_problems(report: Report, change: RevisionPair) -> Report:
    """Return the report with the faults that only the base has, and with notes in place of the errors that it had."""
    base = change.base.report
    known = {(fault.kind, fault.name) for fault in report.faults}
    base_faults = (fault for fault in base.faults if (fault.kind, fault.name) not in known)
    name = change.context.revision.name
    faults = (*report.faults, *(replace(fault, message=f"at {name}: {fault.message}") for fault in base_faults))
    # A file that was already broken doesn't block the change.
    broken = {error.file for error in base.source_error_records}
    errors = tuple(error for error in report.source_error_records if error.file not in broken)
    existing_errors = (error for error in report.source_error_records if error.file in broken)
    return replace(report, faults=faults, source_error_records=errors).with_notes(existing_errors)


def _notes_on_unchecked(findings: Iterable[UncheckedFinding]) -> list[Note]:
    # A finding that has edits needs no note, because reports show it next to those edits.
    return [Note(unchecked.text) for unchecked in findings if not unchecked.edits]


def _notes_on_leases(change: RevisionPair) -> Iterable[Note]:
    if not any(draft.layers.declared_links for draft in change.head.drafts.values()):
        return ()
    return overridden_lease_notes(change.drafted_systems)


def _needed_systems(change: RevisionPair) -> tuple[UnreadSystem, ...]:
    """Return the systems that were not read, but are needed to check the change."""
    others = change.context.request.others
    linked = [unread for unread in others.unread if not unread.linked_to.isdisjoint(others.touched)]
    if not linked:
        return ()
    return tuple(unread for unread in linked if may_harm(change.edits, unread))
