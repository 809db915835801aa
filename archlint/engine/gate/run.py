"""The entry point of a run with `--new-since`. With only plain manifests, it imports no code for deployment files."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING

from archlint.engine.gate.deciding.change import ComparedProduction
from archlint.engine.gate.edits.edited_sides import SideChecker
from archlint.engine.gate.file_coverage.notes import changed_policy, gate_notes
from archlint.engine.gate.file_coverage.uncompared import add_unchecked_files, add_uncompared, add_unread_files
from archlint.engine.gate.loading.base_errors import with_base_errors_corrected
from archlint.engine.gate.loading.sides import CheckedRevision
from archlint.engine.gate.one_production import compare_production, input_for_base
from archlint.engine.gate.teams.broken_manifests import without_broken_manifests
from archlint.engine.suppression.admission import admit_all
from archlint.engine.teams.coverage import with_others_named
from archlint.files.live_manifests import is_live
from archlint.files.log import stage
from archlint.notes import Note
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.engine.configuration.settings import SettingsOf
    from archlint.engine.findings.results import FileVerdict, Report
    from archlint.engine.request import Request
    from archlint.engine.suppression.baseline import Baseline
    from archlint.files.discovery import Source
    from archlint.files.inventory import ProductionPair

SideCheckerFactory = Callable[[Sequence["Source"], "Request"], SideChecker]


def check_change(
    sources: Sequence[Source],
    request: Request,
    checker_for: SideCheckerFactory,
    settings_of: SettingsOf,
    baselines: Sequence[Baseline],
    try_fixes: Callable[[Report, Sequence[Source], Request, Report], Report],
) -> Report:
    """Compare the working tree with the base revision, and return a report in which only new findings count."""
    assert request.revision is not None
    unfollowed: list[FileVerdict] = []
    redone_first_comparisons: list[ComparedProduction] = []

    def compare(manifests: Sequence[Source], pair_request: Request) -> ComparedProduction:
        """Compare the two revisions for these manifests, and for the productions of the request."""
        is_first = all(pair.is_first for pair in pair_request.productions)
        with stage("compare (with both revisions)"):
            return compare_production(
                manifests,
                pair_request,
                checker_for(manifests, pair_request),
                settings_of,
                # An entry that names no production is for the first.
                baselines if is_first else [baseline.with_known_places() for baseline in baselines],
            )

    def with_tried_fixes(
        compared: ComparedProduction, manifests: Sequence[Source], pair_request: Request
    ) -> ComparedProduction:
        return replace(compared, report=try_fixes(compared.report, manifests, pair_request, compared.after.report))

    def compare_and_try_fixes(manifests: Sequence[Source], pairs: Sequence[ProductionPair]) -> ComparedProduction:
        pair_request = _request_for(pairs, request)
        compared = compare(manifests, pair_request)
        unfollowed.extend(compared.unfollowed)
        if all(pair.is_first for pair in pairs):
            redone_first_comparisons.append(compared)
        return with_tried_fixes(compared, manifests, pair_request)

    def check_base(manifests: Sequence[Source]) -> CheckedRevision:
        assert request.revision is not None
        base_request, _ = input_for_base(request.revision, sources, default_request)
        return checker_for(sources, default_request)(manifests, base_request, admit_all)

    default_request = _request_for((), request)
    default_comparison = compare(sources, default_request)
    # Start again without the manifests that are broken in both revisions, or with a corrected base manifest.
    if request.stand_in is None and (readable := without_broken_manifests(default_comparison, sources, request)):
        readable_request, readable_sources = readable
        return check_change(readable_sources, readable_request, checker_for, settings_of, baselines, try_fixes)
    if corrected := with_base_errors_corrected(
        default_comparison.before, default_comparison.after, request, check_base
    ):
        corrected_request, notes = corrected
        report = check_change(sources, corrected_request, checker_for, settings_of, baselines, try_fixes)
        return report.with_first_notes(map(Note, notes))
    # Fixes are tried only now, because both cases above discard this comparison.
    default_comparison = with_tried_fixes(default_comparison, sources, default_request)
    report = default_comparison.report
    # Compare the further productions, and give each changed deployment file a verdict.
    if request.revision.commit and any(map(is_live, (*default_comparison.before.sources, *sources))):
        from archlint.engine.gate.productions.comparison import check_deployments

        baselined = {entry.production for baseline in baselines for entry in baseline.entries.values()}
        report = check_deployments(default_comparison, sources, request, compare_and_try_fixes, settings_of, baselined)
    else:
        report = add_uncompared(report, request.revision, request)
    report = add_unread_files(report, default_comparison, sources, request)
    report = add_unchecked_files(report, (*unfollowed, *default_comparison.unfollowed))
    first = redone_first_comparisons[0] if redone_first_comparisons else default_comparison
    report = add_unchecked_files(report, first.unanswered)
    report = _add_configuration_changes(report, default_comparison, sources, request, settings_of)
    return with_others_named(report, request.others, default_comparison.needed)


def _add_configuration_changes(
    report: Report, compared: ComparedProduction, sources: Sequence[Source], request: Request, settings_of: SettingsOf
) -> Report:
    """Add notes and warnings on how the change alters the way in which it and later changes are checked."""
    revision = request.revision
    assert revision is not None
    changed_files = changed_policy(revision, sources, request)
    report = report.with_first_notes(map(Note, gate_notes(revision, sources, request, report, changed_files)))
    has_skipped_configuration = request.configurations and request.configurations.left_out
    if revision.commit and (changed_files or has_skipped_configuration):
        from archlint.engine.gate.file_coverage.configuration_changes import with_policy_changes

        report = with_policy_changes(report, changed_files, compared, request, settings_of)
    return report


def _request_for(pairs: Sequence[ProductionPair], request: Request) -> Request:
    """Return the request that compares these productions."""
    request = replace(request, productions=tuple(pairs))
    if all(pair.is_first for pair in pairs):
        return request
    # `--set` and `--scale-load` are about the first production.
    return replace(request, allow_empty=True, overrides=(), scale_load=None)
