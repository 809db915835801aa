"""The stages of one comparison. With only plain manifests, it imports no code for deployment files."""

from __future__ import annotations

import os
from collections.abc import Collection, Iterator, Sequence
from functools import partial
from typing import NamedTuple

from msgspec.structs import replace

from archlint.common.notes import Note
from archlint.common.phrases import listed_names
from archlint.engine.findings.results import FileVerdict, Report
from archlint.engine.finishing import with_any_accepted_risks
from archlint.engine.fixes.stage import try_advised_values
from archlint.engine.suppression.admission import admit_all
from archlint.engine.teams.coverage import with_others_named
from archlint.files.discovery import Source, is_properties_file
from archlint.files.live_manifests import is_live
from archlint.files.log import stage
from archlint.gate.checking import snapshot_checker
from archlint.gate.context import GateContext
from archlint.gate.environment import compare_environment
from archlint.gate.file_coverage.coverage import FileCoverage
from archlint.gate.file_coverage.notes import changed_policy, gate_notes, notes_on, notes_on_default_slo
from archlint.gate.file_coverage.unchecked_files import verdicts_on_unread_files, verdicts_without_base
from archlint.gate.result import ComparedEnvironments, EnvironmentResult, GateResult
from archlint.gate.snapshot_inputs import input_for_base
from archlint.gate.snapshots.base_errors import with_base_errors_corrected
lazy from archlint.engine.reporting.advice import with_unselected_as_advice
lazy from archlint.engine.request import Request
lazy from archlint.engine.suppression.baseline import Baseline
lazy from archlint.files.revision import Revision
lazy from archlint.gate.configuration.configuration_changes import configuration_change
lazy from archlint.gate.environments.comparison import compare_environments
lazy from archlint.gate.environments.merging import merge
lazy from archlint.gate.file_coverage.base_files import verdicts_on_orphans, verdicts_with_base_files
lazy from archlint.gate.file_coverage.broken_manifests import (
    broken_manifests,
    unchecked_citations,
    without_broken_manifests,
)
lazy from archlint.gate.file_coverage.deployment_files import with_deployment_files
lazy from archlint.gate.file_coverage.next_steps import with_steps
lazy from archlint.gate.file_coverage.unread_properties import verdicts_on_unread_properties
lazy from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot
lazy from archlint.gate.suppression.suggested_ignores import with_hints


def compare_revisions(context: GateContext[Revision]) -> GateResult:
    """Compare the head with the base in all environments, and return a result in which only new findings count."""
    sources = context.sources  # stage 1 leaves out the broken ones
    # 1. Compare the environment that an audit reads. `environment.py` has the stages of each comparison.
    context, default, unchecked, corrections = _compare_default(context)
    # 2. Compare the other environments that the change touches, and merge the results.
    # 3. Give each changed deployment file a verdict.
    if context.revision.commit and any(map(is_live, (*default.base.sources, *context.sources))):
        environments = compare_environments(default, context, _compare_and_try_fixes, _baselined(context.baselines))
        result = with_deployment_files(merge(environments, context.sources), environments, context)
        unchecked += tuple(_verdicts_with_base_files(environments, context))
    else:
        environments = ComparedEnvironments(default, default, results=(default,), unchecked=default.unchecked)
        result = GateResult(default.report, default.summary, verdicts_without_base(default.report, context))
    # 4. Add the files that no system reads, and those whose edits were not followed to the end or raise questions.
    coverage = FileCoverage(result.files)
    coverage = coverage.add_if_absent(verdicts_on_unread_files(default, context, coverage.files))
    if any(map(is_properties_file, map(os.path.basename, context.revision.changed))):
        coverage = coverage.override(verdicts_on_unread_properties(environments.results, context))
    coverage = coverage.override((*environments.unchecked, *unchecked)).override(environments.primary.unanswered)
    result = result._replace(files=coverage.verdicts, report=result.report.with_notes(notes_on(coverage.verdicts)))
    # 5. Say how the change alters the way in which it and later changes are checked.
    result = _with_configuration_changes(result, default, context)
    # 6. Name the other teams' systems that were read, and those that the change needs but that couldn't be.
    result = _with_other_systems(result, default, context.request)
    # 7. Add the step that ends "Incomplete". One `exclude` line covers all files, so this needs every verdict.
    if any(verdict.status == "not-judged" for verdict in result.files):
        result = result._replace(files=with_steps(result.files, context))
    # 8. Decide which findings can block, and suggest the ignores that they need.
    report = _with_advice(result.report.with_first_notes((*notes_on_default_slo(default), *corrections)), context)
    return result._replace(report=with_any_accepted_risks(report, sources, context.request, linked=None))


def _with_advice(report: Report, context: GateContext[Revision]) -> Report:
    """Return the report in which findings outside `--block` are advice, and the others name their ignores."""
    if selectors := context.request.block:
        report = with_unselected_as_advice(report, selectors, context.registry)
    if report.summary.error or report.summary.warning:
        return with_hints(report)  # only now is it known which findings name which others
    return report


class _DefaultComparison(NamedTuple):
    """The result for the default environment, and what had to be left out or corrected to get it."""

    context: GateContext[Revision]
    result: EnvironmentResult
    unchecked: tuple[FileVerdict, ...]
    corrections: list[Note]


def _compare_default(context: GateContext[Revision]) -> _DefaultComparison:
    """Compare again without the manifests that are broken in both revisions, or with a corrected base manifest."""
    unchecked: list[FileVerdict] = []
    corrections: list[Note] = []
    while True:
        default_context = context.for_environments((), context.sources)
        result = _compare(default_context)
        # A run with a single manifest just fails on its errors.
        if len(context.sources) > 1 and context.request.stand_in is None:
            broken = broken_manifests(result, context)
            unchecked += unchecked_citations(broken, context)
            if readable := without_broken_manifests(broken, context):
                context = context.with_input(*readable)
                continue
        check_base = partial(_check_base, default_context)
        corrected = with_base_errors_corrected(result.base, result.head, context.revision, context.request, check_base)
        if corrected is None:
            result = _with_tried_fixes(result, default_context)
            return _DefaultComparison(context, result, tuple(unchecked), corrections)
        revision, notes = corrected
        context = context.with_base(revision)
        corrections += notes


def _verdicts_with_base_files(
    environments: ComparedEnvironments, context: GateContext[Revision]
) -> Iterator[FileVerdict]:
    """Yield what the choice of files may hide, in each environment for which the change alters that choice."""
    comparisons = [((), environments.default), *(((pair,), result) for pair, result in environments.additional)]
    for pairs, result in comparisons:
        base = result.base.inventory
        head = result.head.inventory
        if not {*head.inputs, *head.of("deploys")} <= {*base.inputs, *base.of("deploys")}:
            sources = [source for source in context.sources if all(source.name in pair.manifests for pair in pairs)]
            own_context = context.for_environments(pairs, sources)
            yield from verdicts_on_orphans(result, own_context)
            yield from verdicts_with_base_files(result, own_context, _compare)


def _check_base(context: GateContext[Revision], manifests: Sequence[Source]) -> RevisionSnapshot:
    base_request, _ = input_for_base(context.revision, context.sources, context.request)
    return snapshot_checker(context)(manifests, base_request, admit_all)


def _compare(context: GateContext[Revision]) -> EnvironmentResult:
    baselines = context.baselines
    if not context.is_primary:
        # An entry that names no environment is for the primary one.
        baselines = [baseline.with_known_places() for baseline in baselines]
    with stage("compare (with both revisions)"):
        return compare_environment(context, snapshot_checker(context), baselines)


def _compare_and_try_fixes(context: GateContext[Revision]) -> EnvironmentResult:
    return _with_tried_fixes(_compare(context), context)


def _with_tried_fixes(result: EnvironmentResult, context: GateContext[Revision]) -> EnvironmentResult:
    head = result.head.request.side
    request = context.request.with_side(origin_overrides=head.origin_overrides, unapplied=head.unapplied)
    report, documented = try_advised_values(
        result.report,
        context.sources,
        request,
        result.head_report,
        result.summary.documented,
        registry=context.registry,
    )
    return replace(result, report=report, summary=result.summary._replace(documented=documented))


def _baselined(baselines: Sequence[Baseline]) -> Collection[str]:
    """Return the environments that the baselines name."""
    return {entry.production for baseline in baselines for entry in baseline.entries.values()}


def _with_configuration_changes(
    result: GateResult, default: EnvironmentResult, context: GateContext[Revision]
) -> GateResult:
    changed_files = changed_policy(context)
    report = result.report.with_first_notes(map(Note, gate_notes(context, result.report, changed_files)))
    configurations = context.request.configurations
    has_skipped_configuration = configurations and configurations.left_out
    if not context.revision.commit or not (changed_files or has_skipped_configuration):
        return result._replace(report=report)
    change = configuration_change(changed_files, report, default, context)
    return result._replace(
        report=change.report, files=(*result.files, *change.unchecked), switched_off=change.sentences
    )


def _with_other_systems(result: GateResult, default: EnvironmentResult, request: Request) -> GateResult:
    report = with_others_named(result.report, request.others, default.needed)
    if result.additional_environments and request.others.read:
        names = listed_names(pair.name for pair in result.additional_environments)
        report = report.with_notes(
            [Note(f"checked {names} without other systems, which only the main production environment links to")]
        )
    verdicts = (FileVerdict(unread.name, "not-judged", unread.reason, unread.advice) for unread in default.needed)
    return result._replace(report=report, files=(*result.files, *verdicts))
