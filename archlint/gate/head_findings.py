"""The first stage for one environment: checks both revisions, and adds the findings on the change itself."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from archlint.files.discovery import Source, may_cite_code
from archlint.gate.change_checks.hidden_findings import hidden_risks
from archlint.gate.change_checks.repeated_findings import without_repeated_findings
from archlint.gate.change_checks.runs import with_runs
from archlint.gate.changed_code import changes_code
from archlint.gate.checking import SnapshotChecker, check_revisions
from archlint.gate.deciding.new_findings import NewFindings
from archlint.plugin import Trait
lazy from archlint.engine.findings.code_notes import CodeNote
lazy from archlint.engine.findings.results import Caution, FileVerdict, Report, ReportedFinding
lazy from archlint.files.revision import Difference
lazy from archlint.gate.cautions.blocking import replaced_stores, without_advised_claims
lazy from archlint.gate.change_checks.advised_weakenings import without_advised_weakenings
lazy from archlint.gate.change_checks.dropped_inputs import dropped_inputs
lazy from archlint.gate.change_checks.lost_consumers import lost_consumers
lazy from archlint.gate.change_checks.lost_publishers import lost_publishers
lazy from archlint.gate.change_checks.manifest_findings import ManifestFindings
lazy from archlint.gate.change_checks.stopped_services import stopped_services
lazy from archlint.gate.code.review import review_code
lazy from archlint.gate.context import GateContext
lazy from archlint.gate.revision_pair import RevisionPair
lazy from archlint.gate.snapshot_inputs import SnapshotInput
lazy from archlint.gate.suppression.existing_suppressions import with_existing_suppressions
lazy from archlint.gate.suppression.one_edit import with_joined_findings


class HeadFindings(NamedTuple):
    """All findings on the head and on the change. `report` doesn't yet suppress those that aren't new."""

    report: Report
    new_findings: NewFindings
    code_notes: tuple[CodeNote, ...] = ()
    unchecked_code: tuple[FileVerdict, ...] = ()
    cautions: tuple[Caution, ...] = ()
    """The weakenings that a fix asked for."""


def compare(
    context: GateContext[Difference], base_input: SnapshotInput, check_snapshot: SnapshotChecker
) -> HeadFindings:
    """Check both revisions, match their findings, and add the findings on the change itself.

    A merge repeats this for each parent, and the fixtures of checks need nothing more.
    """
    change = check_revisions(context, base_input, check_snapshot)
    new_findings = NewFindings(change)
    report = _with_change_checks(change.head.report, new_findings)
    cautions: tuple[Caution, ...] = ()
    if any(Trait.WEAKENING in finding.traits for finding in report.findings):
        report, cautions = without_advised_weakenings(report, change)
    code_notes: tuple[CodeNote, ...] = ()
    unchecked_code: tuple[FileVerdict, ...] = ()
    if _needs_code_review(context, base_input[1]):
        review = review_code(new_findings, report)
        report = with_runs(report, review.runs)
        code_notes = review.notes
        unchecked_code = review.unchecked_files
    if any(map(_involves_suppression, report.with_subsumed)):
        report = with_existing_suppressions(report, new_findings)
    report = without_repeated_findings(report, new_findings)  # only now are all new findings known
    if change.head.drafts:
        report = with_joined_findings(report, new_findings)
    return HeadFindings(report, new_findings, code_notes, unchecked_code, cautions)


def _involves_suppression(finding: ReportedFinding) -> bool:
    return bool(finding.suppressed or finding.suppressed_if_shown) or Trait.UNUSED_ACCEPTANCE in finding.traits


def _with_change_checks(report: Report, new_findings: NewFindings) -> Report:
    """Return the head's report with the findings that need both reports, except those on code."""
    change = new_findings.change
    report = with_runs(report, hidden_risks(change))
    if _may_drop_inputs(change):
        report = with_runs(report, dropped_inputs(change))
    if any(edit.effect for edit in change.edits.declared):
        report = with_runs(report, ManifestFindings(new_findings).runs())
    if change.edits.declared or any(Trait.REJECTED_UPDATE in finding.traits for finding in report.findings):
        report = with_runs(without_advised_claims(report, change), replaced_stores(new_findings))
    if change.edits.may_end_a_consume:
        report = with_runs(report, lost_consumers(change, report.findings))
    if change.edits.pairs_with_stopped_service:
        report = with_runs(report, stopped_services(change))
    if change.joined is not None:
        report = with_runs(report, lost_publishers(change, change.joined))
    return report


def _may_drop_inputs(change: RevisionPair) -> bool:
    """Return whether the change edits a manifest, and is from a fork or has deployment files to lose."""
    context = change.context
    if not context.is_primary or (context.request.side.may_choose_inputs and not change.base.drafts):
        return False
    return context.request.stand_in is None and any(source.name in context.changed for source in change.base.sources)


def _needs_code_review(context: GateContext[Difference], base_sources: Sequence[Source]) -> bool:
    """Return whether the change edits a manifest that cites code, edits that code, or adds a retried write."""
    if not context.is_primary:
        return False  # all environments run the same code
    split = context.options.split
    if context.request.stand_in and split and split.has_manifests:
        return False  # the comparison of the manifests reviews it
    revision = context.revision
    # The base also has manifests outside this run. Those still exist, so they don't count as deleted.
    names = {source.name for source in context.sources}
    replaced = [source for source in base_sources if source.name in names or not revision.now.has(source.name)]
    edited = set(replaced).symmetric_difference(context.sources) if revision.changed else ()
    return any(map(may_cite_code, edited)) or changes_code(revision, context.sources, context.request)
