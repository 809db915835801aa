"""The steps of the gate, for one production: it compares the workspace at the merge base and as it is now.

Both sides are checked with today's catalogue and date, and with the configuration of the merge base. So a change cannot
decide which of its findings are ignored.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from archlint.engine.findings.lazy_rows import LazyRows
from archlint.engine.gate.cautions.listing import cautions_of
from archlint.engine.gate.deciding.change import ComparedProduction
from archlint.engine.gate.deciding.existing_suppressions import follow_existing_suppressions, narrow_shared_acceptances
from archlint.engine.gate.deciding.hidden_findings import add_hidden_risks
from archlint.engine.gate.deciding.new_findings import Comparison
from archlint.engine.gate.deciding.repeated_findings import drop_repeated_findings
from archlint.engine.gate.edits.edited_sides import SideChecker, SideInput, check_sides
from archlint.engine.gate.file_coverage.notes import mark_existing_notes
from archlint.engine.gate.loading.sides import system_of
from archlint.engine.gate.suppression.new_ignores import ChangeAcceptances
from archlint.engine.request import changes_cited_code
from archlint.engine.suppression.marking import Suppressor, suppressed
from archlint.files.discovery import Source, may_cite_code
from archlint.files.log import debug
from archlint.files.old_manifests import old_manifests
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.engine.configuration.settings import SettingsOf
    from archlint.engine.findings.other_systems import OtherSystems, UnreadSystem
    from archlint.engine.findings.results import FileVerdict, Report
    from archlint.engine.gate.teams.authors import Authors
    from archlint.engine.request import Request
    from archlint.engine.suppression.baseline import Baseline
    from archlint.files.revision import Difference, Revision

_COMPARING = "comparing %s (%s) with the working tree: %d files differ"


def compare_production(
    sources: Sequence[Source],
    request: Request,
    check_side: SideChecker,
    settings_of: SettingsOf,
    baselines: Sequence[Baseline],
) -> ComparedProduction:
    """Compare one production with the base revision, and return a report in which only new findings count."""
    revision = request.revision
    assert revision is not None

    def compare_with(base: Revision) -> Comparison:
        debug(_COMPARING, base.revision, base.commit[:12], len(base.changed))
        head_input = replace(request, revision=base, before=base.tree), sources
        return compare(base, input_for_base(base, sources, request), head_input, check_side, settings_of)

    # 1. Check both revisions, match their findings, and add the findings on the change itself.
    comparison = compare_with(revision)
    # 2. Show again what the change adds to another system, if only the team of that system has accepted it.
    authors = _authors_of(comparison, request)
    if authors is not None:
        authors.undo_acceptances_of_others()
    # 3. In a merge, a finding is new only if no parent has it.
    other_parents = LazyRows(lambda: map(compare_with, revision.other_parents()))
    if comparison.new or comparison.code_notes:
        for parent in other_parents:
            comparison.add_parent(parent)
    # 4. Move what is new in another system to the edit behind it. An ignore must stand there, so this comes before 5.
    report = authors.report() if authors else comparison.after.report
    # 5. Suppress what a baseline has, what the change accepts, and what is not new. The first that fits is reported.
    report = comparison.with_former_fingerprints(report)
    acceptances = ChangeAcceptances(comparison, request)
    suppressors: list[Suppressor] = [acceptances, comparison]
    if baselines:
        from archlint.engine.suppression.baseline_match import BaselineMatch

        baseline_matches = [
            BaselineMatch(baseline, report, request.tree, has_new_harm=comparison.has_new_harm)
            for baseline in baselines
        ]
        suppressors = [*baseline_matches, *suppressors]
    report = suppressed(report, suppressors)
    # 6. Say what is worse, fixed or needs a precaution. Each finding that counts gets its edits, and how to accept it.
    report = comparison.add_edits_and_summary(report, cautions_of(comparison))
    if report.summary.error or report.summary.warning:
        from archlint.engine.gate.suppression.suggested_ignores import with_needed_ignores

        report = with_needed_ignores(report, suppressors, acceptances.needed_ignore)
    # 7. Ask for the facts that the change leaves open. A manifest only answers for the first production.
    unanswered: tuple[FileVerdict, ...] = ()
    is_first_production = all(pair.is_first for pair in request.productions)
    has_same_systems = report.since and report.since.has_same_systems
    if is_first_production and not has_same_systems:
        from archlint.engine.gate.asking.open_questions import open_questions, without_doubtful_fixes

        unanswered = open_questions(comparison, other_parents)
        report = without_doubtful_fixes(report, unanswered)
    # 8. Name the checks that failed on the base, the notes that are old, and the systems that were not read.
    return _finish_comparison(report, comparison, request, unanswered)


def _finish_comparison(
    report: Report, comparison: Comparison, request: Request, unanswered: tuple[FileVerdict, ...]
) -> ComparedProduction:
    """Return the result for one production: the report with its final notes, and what couldn't be checked."""
    report = mark_existing_notes(_with_base_faults(report, comparison), comparison)
    needed = _needed_systems(comparison, request.others)
    systems = tuple(comparison.matching.pair(system_of(draft)) for draft in comparison.after.drafts.values())
    if any(draft.layers.declared_links for draft in comparison.after.drafts.values()):
        from archlint.engine.gate.file_coverage.overridden_leases import overridden_lease_notes

        report = replace(report, note_records=(*report.note_records, *overridden_lease_notes(systems)))
    unfollowed_loads = comparison.sides.joined.unfollowed if comparison.sides.joined else ()
    unfollowed = *unfollowed_loads, *comparison.unfollowed_code
    return ComparedProduction(report, comparison.before, comparison.after, systems, needed, unfollowed, unanswered)


def compare(
    revision: Difference, base_input: SideInput, head_input: SideInput, check_side: SideChecker, settings_of: SettingsOf
) -> Comparison:
    """Check both revisions, match their findings, and add the findings on the change itself.

    This is step 1 of `compare_production`. A merge repeats it for each parent, and test fixtures need nothing more.
    """
    _, base_sources = base_input
    request, _ = head_input
    sides = check_sides(base_input, head_input, check_side)
    comparison = Comparison(revision, sides, request, settings_of)
    # These findings need both reports. A manifest that is reported to hide a risk is not reported for that again.
    hiding_manifests = add_hidden_risks(comparison)
    if any(edit.effect for edit in sides.edits.declared):
        from archlint.engine.gate.deciding.manifest_findings import ManifestFindings

        comparison.add_findings(ManifestFindings(comparison).findings(hiding_manifests))
    if sides.edits.may_end_a_consume:
        from archlint.engine.gate.deciding.lost_consumers import lost_consumers

        comparison.add_findings(list(lost_consumers(comparison)))
    if sides.edits.pairs_with_stopped_service:
        from archlint.engine.gate.deciding.stopped_services import stopped_services

        comparison.add_findings(list(stopped_services(comparison)))
    if sides.joined is not None:
        from archlint.engine.gate.teams.lost_publishers import lost_publishers

        comparison.add_findings(list(lost_publishers(comparison, sides.joined)))
    if _needs_code_review(revision, base_sources, head_input):
        from archlint.engine.gate.code.review import review_code

        review_code(comparison)
    narrow_shared_acceptances(comparison)
    follow_existing_suppressions(comparison)
    drop_repeated_findings(comparison)  # last: it needs all new findings
    if comparison.after.drafts:
        from archlint.engine.gate.suppression.one_edit import join_findings_of_one_edit

        join_findings_of_one_edit(comparison)
    return comparison


def _needs_code_review(revision: Difference, old: Sequence[Source], head_input: SideInput) -> bool:
    """Return whether the change edits a manifest that cites code, or that code."""
    request, new = head_input
    if not all(pair.is_first for pair in request.productions):
        return False  # all productions run the same code
    # The base also has manifests outside this run. Those still exist, so they don't count as deleted.
    names = {source.name for source in new}
    replaced = [source for source in old if source.name in names or not revision.now.has(source.name)]
    edited = set(replaced).symmetric_difference(new) if revision.changed else ()
    return any(map(may_cite_code, edited)) or changes_cited_code(revision, new, request)


def _needed_systems(comparison: Comparison, others: OtherSystems) -> tuple[UnreadSystem, ...]:
    """Return the systems that were not read, but are needed to check the change."""
    linked = [unread for unread in others.unread if not unread.linked_to.isdisjoint(others.touched)]
    if not linked:
        return ()
    from archlint.engine.gate.teams.unread_systems import may_harm

    return tuple(unread for unread in linked if may_harm(comparison.sides.edits, unread))


def _authors_of(comparison: Comparison, request: Request) -> Authors | None:
    """Return the authors of a change among several systems, or None."""
    if comparison.sides.joined is None:
        return None
    from archlint.engine.gate.teams.authors import Authors

    return Authors(comparison, comparison.sides.joined, request)


def input_for_base(revision: Revision, sources: Sequence[Source], request: Request) -> SideInput:
    """Return the request and the manifests for checking the base revision, given those for the head."""
    # Before the first commit, or with the stand-in manifest of `--from`, git has no base manifests to read.
    if revision.commit and request.stand_in is None:
        own_names = [source.name for source in sources if not source.is_other]
        committed = old_manifests(revision, request.places, request.exclude, own_names)
        base_manifests = [source for source in committed if source.name not in request.others.replaced]
        sources = [*base_manifests, *request.others.copies]
    # A second production, such as another region, is only checked for the manifests that have it.
    further_manifests: set[str] = set()
    for pair in request.productions:
        if not pair.is_first:
            further_manifests.update(pair.manifests)
    if further_manifests:
        sources = [source for source in sources if source.name in further_manifests]
    # `--set` and `--scale-load` only apply to the head, so the findings that they cause count as new.
    plain_request = replace(request, overrides=(), scale_load=None)
    return replace(plain_request, revision=revision, tree=revision.tree, allow_empty=True), sources


def _with_base_faults(report: Report, comparison: Comparison) -> Report:
    """Return the report with the faults that only the base has, each prefixed with the revision's name."""
    known = {(fault.kind, fault.name) for fault in report.faults}
    base_faults = (fault for fault in comparison.before.report.faults if (fault.kind, fault.name) not in known)
    faults = (replace(fault, message=f"at {comparison.revision.name}: {fault.message}") for fault in base_faults)
    return replace(report, faults=(*report.faults, *faults))
