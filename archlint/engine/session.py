"""Runs archlint once, from a Request to a Report, and applies a baseline or a base revision."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from functools import partial

from archlint.common.notes import Note
from archlint.common.records import replace
from archlint.engine.changed_code import changes_code
from archlint.engine.configuration.file import NAMES, PYPROJECT
from archlint.engine.exit_codes import exit_code
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.other_systems import ACCEPTED, NO_OTHERS
from archlint.engine.fixes.stage import try_advised_values, with_tried_fixes
from archlint.engine.linting import check_linked, check_sources, load_and_link
from archlint.engine.registration import load_registry
from archlint.engine.reporting.causes import shared_value_cause
from archlint.engine.request import Request, settings_finder
from archlint.engine.suppression.admission import Admits, admit_all
from archlint.engine.teams.links import all_stand_alone
from archlint.engine.texts import names_of, read_sources
from archlint.engine.trials import LinkedManifests
from archlint.files.discovery import (
    NoteCallback,
    Source,
    ignore_note,
    is_manifest,
    may_cite_code,
    repository_paths,
    shown_path,
)
from archlint.files.live_manifests import is_live
from archlint.files.starter import is_starter
from archlint.knowledge.dates import OLD_DATA, note_on_age
from archlint.manifest.text.decoding import decode
lazy from archlint.engine.caching.reports import ReportCache
lazy from archlint.engine.caching.run import check_in_parts
lazy from archlint.engine.configuration.settings import SettingsOf
lazy from archlint.engine.findings.results import Report
lazy from archlint.engine.findings.scope import includes_folder
lazy from archlint.engine.origin_audit import with_origin_audit
lazy from archlint.engine.plugin_notes import plugin_notes
lazy from archlint.engine.registry.registry import Registry
lazy from archlint.engine.reporting.advice import notes_on_block, with_replaced_findings, with_unselected_as_advice
lazy from archlint.engine.suppression.baseline import Baseline
lazy from archlint.engine.suppression.baseline_file import read_baseline
lazy from archlint.engine.suppression.baseline_match import BaselineMatch
lazy from archlint.engine.suppression.marking import suppressed
lazy from archlint.engine.teams.accepted_risks import with_accepted_risks
lazy from archlint.engine.teams.audit import audit_own_systems
lazy from archlint.engine.teams.coverage import with_others_named
lazy from archlint.engine.teams.reading import read_with_others
lazy from archlint.files.files import Files
lazy from archlint.files.revision import revision_of
lazy from archlint.gate.checking import SnapshotChecker
lazy from archlint.gate.context import GateContext, input_for_base
lazy from archlint.gate.file_coverage.exclude_advice import how_to_exclude_parts
lazy from archlint.gate.inputs.comparisons import compare_both
lazy from archlint.gate.run import GateEngine, check_change
lazy from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot
lazy from archlint.gate.suppression.audit_hints import with_ignores_for_all
lazy from archlint.gate.suppression.suggested_ignores import with_hints

__all__ = ["Request", "check_sources", "exit_code", "names_of", "run", "settings_finder"]

_CONFIGURATIONS = (*NAMES, PYPROJECT)
LARGE = 50_000
"""The total size of manifests from which a cache saves more time than it costs."""


def run(request: Request, registry: Registry | None = None) -> Report:
    """Check what the request names and return the Report. Raises UsageError for wrong input (exit code 2)."""
    if request.deployment_files is not None:
        return compare_both(request, partial(run, registry=registry))
    request = _resolve_revision(request)
    files: Files = request.revision or request.tree
    registry = registry if registry is not None else load_registry(rules=request.rules, source=files, deferred=True)
    settings_of = settings_finder(request, registry)  # a wrong selector is named before any manifest is looked for

    notes: list[str] = []
    without_others = _check_without_others(request, settings_of, registry)
    if without_others is not None:
        sources, report = without_others
    else:
        request, sources = _read_manifests(request, notes.append, registry)
        report = _check_or_compare(sources, request, settings_of, registry)
    report = _with_advice(report, sources, request)
    if request.block:
        report = report.with_first_notes(notes_on_block(request, sources, settings_of, registry))

    notes += request.configurations.left_out if request.configurations else []
    if registry.has_plugins:
        notes += plugin_notes(registry)
    if report.since is None and (age := note_on_age(request.today, report.dated_facts)):
        report = report.with_first_notes([Note(age, kind=OLD_DATA)])
    report, template_notes = _flag_unedited_templates(report, sources)
    notes += template_notes
    locations = repository_paths(set(_files_named_in(report, request)))
    return replace(report, locations=locations).with_first_notes(map(Note, notes))


def _with_advice(report: Report, sources: Sequence[Source], request: Request) -> Report:
    """Add suggested ignores, stale code citations and the step that ends "Incomplete" to the report of an audit."""
    if report.since is not None:
        return report
    report = _with_hints_for_shared_values(report)
    if request.audits_origins and (citing := list(filter(may_cite_code, sources))):
        report = with_origin_audit(report, citing, request.tree)
    if report.unread_part_ids and not report.summary.no_verdict:
        report = replace(report, exclude_step=how_to_exclude_parts(sorted(report.unread_part_ids), request))
    return report


def _flag_unedited_templates(report: Report, sources: Sequence[Source]) -> tuple[Report, list[str]]:
    """Return the report and a note for each unedited `init` template. With only templates, it gets no verdict."""
    starters = [name for name, text in report.sources.items() if is_starter(text)]
    notes = [f"{name} is still the `archlint init` template; edit it to describe your system" for name in starters]
    if starters and len(starters) == sum(not source.is_other for source in sources):
        summary = replace(report.summary, read_share=0.0, no_verdict="the manifest is an unedited template")
        report = replace(report, summary=summary)
    return report, notes


def _with_hints_for_shared_values(report: Report) -> Report:
    """Suggest a single ignore for findings that several components have for the same value, such as a runtime."""
    if not any(map(shared_value_cause, report.findings)):
        return report
    return with_ignores_for_all(report)


def _files_named_in(report: Report, request: Request) -> Iterator[str]:
    yield from report.sources
    for finding in report.findings:
        yield finding.file
        yield from (edit.file for edit in finding.edits)
        yield from (file for file, _ in finding.ignorable_at)
    yield from (note.file for note in report.code_notes)
    if report.since is not None:
        yield from (verdict.file for verdict in report.since.files)
        yield from (edit.file for edit in report.since.named_edits)
        yield from (caution.file for caution in report.since.cautions)
    # A deleted manifest isn't among the sources, but its edits are reported.
    changed = request.revision.changed if request.revision else ()
    yield from (shown_path(path) for path in changed if is_manifest(os.path.basename(path)))


def _check_without_others(
    request: Request, settings_of: SettingsOf, registry: Registry
) -> tuple[list[Source], Report] | None:
    """Return the manifests and report if the change edits no system, as with a README edit. Otherwise None.

    Such a change cannot harm another team, so the paths of `others` are not read.
    """
    revision = request.revision
    is_what_if = request.is_what_if or request.stdin is not None
    if revision is None or not revision.commit or not revision.changed:
        return None
    if is_what_if or not _names_others(request, ()):
        return None
    if any(is_manifest(name) or name in _CONFIGURATIONS for name in map(os.path.basename, revision.changed)):
        return None
    notes: list[str] = []
    request, sources = read_with_others(request, notes.append, with_copies=False)
    request = replace(request, others=replace(request.others, unread=()))
    report = _check_or_compare(sources, request, settings_of, registry)
    if report.since is None or not report.since.has_same_systems:
        return None
    # An existing manifest error fails a system that is checked alone, but is only a note among linked systems.
    if any(finding.code in MANIFEST_ERRORS for finding in report.findings):
        return None
    return sources, report.with_first_notes(map(Note, notes))


def _read_manifests(
    request: Request, note: NoteCallback, registry: Registry | None = None
) -> tuple[Request, list[Source]]:
    """Read the run's manifests and any linked systems. A standalone audit avoids importing `teams.reading`."""
    if request.revision is None and not _names_others(request, ()):
        sources = read_sources(request, note)
        if not _names_others(request, sources) and all_stand_alone(sources):
            return request, sources
        note = ignore_note  # the search is repeated below, and would repeat its notes
    return read_with_others(request, note, registry=registry)


def _names_others(request: Request, sources: Sequence[Source]) -> bool:
    """Return whether the command line, or the configuration of the run or of a manifest, names other systems."""
    finder = request.configurations
    configurations = [finder.of_run(), *(finder.of_manifest(source.name) for source in sources)] if finder else []
    return bool(request.other_paths) or any(configuration.stated("others") for configuration in configurations)


def _read_baselines(sources: Sequence[Source], request: Request, registry: Registry, files: Files) -> list[Baseline]:
    """Return each project's baseline, if the request asks for them, followed by the run's own baseline."""
    if request.baseline is None and not request.takes_project_baselines:
        return []
    manifests_by_file: dict[str, set[str]] = {}
    if request.takes_project_baselines and request.configurations is not None:
        for source in sources:
            if setting := request.configurations.of_manifest(source.name).stated("baseline"):
                manifests_by_file.setdefault(setting.located(setting.value), set()).add(source.name)
    baselines = [
        replace(read_baseline(file, registry, must_exist=False, files=files), manifests=frozenset(manifests))
        for file, manifests in manifests_by_file.items()
    ]
    if request.baseline is not None:
        # A baseline that the change adds isn't in the base revision, so it counts as empty.
        is_new = not files.is_file(request.baseline) and os.path.isfile(request.baseline)
        baselines.append(read_baseline(request.baseline, registry, must_exist=not is_new, files=files))
    return baselines


def _check_or_compare(
    sources: Sequence[Source], request: Request, settings_of: SettingsOf, registry: Registry
) -> Report:
    """Run an audit or compare with the base, and return the report with baselines applied and fixes tried."""
    if request.others.settings_from:
        settings_of = settings_finder(request, registry)
    own_sources = [source for source in sources if not source.is_other]
    baselines = _read_baselines(own_sources, request, registry, request.revision or request.tree)
    checker_for = partial(_side_checker_for, settings_of, registry)
    if request.revision is not None:
        engine = GateEngine(checker_for, partial(try_advised_values, registry=registry), baselines)
        report = check_change(GateContext(request.revision, request, sources, settings_of), engine)
        if request.block:
            report = _with_block(report, request, registry)
        if report.summary.error or report.summary.warning:
            report = with_hints(report)  # last: only now is it known which findings name which others
        return _with_accepted_risks(report, sources, request, linked=None)
    report = _audit(sources, request, settings_of, registry, baselines)
    if request.block:
        report = _with_block(report, request, registry)
    if request.others is NO_OTHERS:
        return report
    return with_others_named(report, request.others)


def _with_block(report: Report, request: Request, registry: Registry) -> Report:
    # The gate has attached the replaced findings of each environment.
    attached = with_replaced_findings(report) if report.since is None else report
    return with_unselected_as_advice(attached, request.block, registry)


def _audit(
    sources: Sequence[Source], request: Request, settings_of: SettingsOf, registry: Registry, baselines: list[Baseline]
) -> Report:
    """Return the report of a run without `--new-since`."""
    # With other teams' systems, check them all together, then keep the findings that concern ours.
    if request.others.copies:
        joined = load_and_link(sources, request, registry)
        full_report = check_linked(joined, request, settings_of, registry, admit_all)[0]
        report = _apply_baselines(
            baselines, audit_own_systems(full_report, joined, request, settings_of, registry), request
        )
        report = _with_accepted_risks(report, sources, request, joined)
        return with_tried_fixes(report, sources, request, full_report, registry=registry, linked=joined)
    if request.cache and not request.lists_accepted and any(map(is_live, sources)):
        cache = ReportCache(check_side, sources, request, settings_of, registry)
        report = _apply_baselines(baselines, cache(sources, request, admit_all).report, request)
        return with_tried_fixes(report, sources, request, registry=registry, cache=cache.fixes)
    report, linked = _check_whole_or_in_parts(sources, request, settings_of, registry, admit_all)
    report = _with_accepted_risks(_apply_baselines(baselines, report, request), sources, request, linked)
    return with_tried_fixes(report, sources, request, registry=registry, linked=linked)


def _with_accepted_risks(
    report: Report, sources: Sequence[Source], request: Request, linked: LinkedManifests | None
) -> Report:
    """Return the report with the accepted risks, if they are asked for or another system may have accepted some."""
    # Search the texts first: for an export's list of accepted risks, or a linked system's ignores and waivers.
    marks = [ACCEPTED]
    if linked is not None and len(sources) > 1:
        marks += ["archlint: ignore", "waivers"]
    texts = (decode(source.content)[0] for source in sources)
    if not request.lists_accepted and not any(mark in text for text in texts for mark in marks):
        return report
    return with_accepted_risks(report, sources, linked)


def _side_checker_for(
    settings_of: SettingsOf, registry: Registry, sources: Sequence[Source], request: Request
) -> SnapshotChecker:
    """Return the function that checks one side of a comparison. For live manifests it uses the cache, if allowed."""
    assert request.revision is not None
    # If the change edits code that a manifest cites, trials of those edits would wrongly get the cached report.
    if request.cache and any(map(is_live, sources)) and not changes_code(request.revision, sources, request):
        return ReportCache(check_side, sources, request, settings_of, registry)
    return partial(check_side, settings_of, registry)


def _check_whole_or_in_parts(
    sources: Sequence[Source], request: Request, settings_of: SettingsOf, registry: Registry, admits: Admits
) -> tuple[Report, LinkedManifests | None]:
    """Return the report of `check_sources`, and the linked systems.

    A large workspace is checked system by system, cached and on several cores, and is never linked as a whole.
    """
    # With a live manifest or `--set`, the text of the manifests doesn't decide the results, so nothing is split.
    is_large = len(sources) > 1 and sum(len(source.content) for source in sources) >= LARGE
    if is_large and not request.lists_accepted and not request.is_what_if and not any(map(is_live, sources)):
        return check_in_parts(sources, request, settings_of, registry, admits), None
    linked = load_and_link(sources, request, registry)
    return check_linked(linked, request, settings_of, registry, admits)[0], linked


def _resolve_revision(request: Request) -> Request:
    """Return the request with the git revision that `new_since` names, and with that revision's configuration."""
    if request.revision is not None:
        allow_empty = request.allow_empty or request.revision.may_be_empty
        return replace(request, tree=request.revision.now, allow_empty=allow_empty)
    if request.new_since is None:
        return request
    revision = revision_of(request.new_since, request.places)
    configurations = request.configurations.at(revision) if request.configurations else None
    return replace(request, revision=revision, tree=revision.now, configurations=configurations)


def check_side(
    settings_of: SettingsOf, registry: Registry, sources: Sequence[Source], request: Request, admits: Admits
) -> RevisionSnapshot:
    """Check one side of a comparison, and return its report, sources and drafts."""
    report, linked = _check_whole_or_in_parts(sources, request, settings_of, registry, admits)
    if linked is None:
        return RevisionSnapshot(report, sources, {}, request)
    return RevisionSnapshot(report, sources, linked.drafts.of, request, linked.analyses)


def both_sides(request: Request) -> tuple[tuple[Request, Sequence[Source]], tuple[Request, Sequence[Source]]]:
    """Return the request and manifests for the base, and those for the head, of a run with `new_since`."""
    request = _resolve_revision(request)
    assert request.revision is not None
    revision = request.revision
    request, sources = _read_manifests(request, ignore_note)
    return input_for_base(revision, sources, request), (request, sources)


def _apply_baselines(baselines: Sequence[Baseline], report: Report, request: Request) -> Report:
    """Return the report with the findings of the baselines suppressed, unless they have become worse."""
    if not baselines:
        return report
    matching = [
        BaselineMatch(baseline, report, request.tree, includes_folder(request.places, os.path.dirname(baseline.file)))
        for baseline in baselines
    ]
    return suppressed(report, matching)
