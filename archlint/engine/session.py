"""Audits one revision, from a Request to a Report. The gate calls `check_revision` for each of its two."""

from __future__ import annotations

import os
from collections.abc import Sequence
from functools import partial

from msgspec.structs import replace

from archlint.common.notes import Note
from archlint.engine.findings.other_systems import NO_OTHERS
from archlint.engine.finishing import with_any_accepted_risks, with_locations, with_setup_notes
from archlint.engine.fixes.stage import with_tried_fixes
from archlint.engine.linting import CheckedRevision, check_linked, load_and_link
from archlint.engine.registration import load_registry
from archlint.engine.reporting.causes import shared_value_cause
from archlint.engine.request import Request, settings_finder
from archlint.engine.suppression.admission import Admits, admit_all
from archlint.engine.teams.links import all_stand_alone
from archlint.engine.texts import read_sources
from archlint.files.discovery import NoteCallback, Source, ignore_note, may_cite_code
from archlint.files.live_manifests import is_live
from archlint.knowledge.dates import OLD_DATA, note_on_age
lazy from archlint.engine.caching.reports import ReportCache
lazy from archlint.engine.caching.run import check_in_parts
lazy from archlint.engine.configuration.settings import SettingsOf
lazy from archlint.engine.exclude_advice import how_to_exclude_parts
lazy from archlint.engine.findings.results import Report
lazy from archlint.engine.findings.scope import includes_folder
lazy from archlint.engine.origin_audit import with_origin_audit
lazy from archlint.engine.registry.registry import Registry
lazy from archlint.engine.reporting.advice import notes_on_block, with_replaced_findings, with_unselected_as_advice
lazy from archlint.engine.suppression.audit_hints import with_ignores_for_all
lazy from archlint.engine.suppression.baseline import Baseline
lazy from archlint.engine.suppression.baseline_file import read_baseline
lazy from archlint.engine.suppression.baseline_match import BaselineMatch
lazy from archlint.engine.suppression.marking import suppressed
lazy from archlint.engine.teams.audit import audit_own_systems
lazy from archlint.engine.teams.coverage import with_others_named
lazy from archlint.engine.teams.reading import read_with_others

LARGE = 50_000
"""The total size of manifests from which a cache saves more time than it costs."""


def run(request: Request, registry: Registry | None = None) -> Report:
    """Audit what the request names, and return the Report. Raises UsageError for wrong input (exit code 2)."""
    if registry is None:
        registry = load_registry(rules=request.rules, source=request.tree, deferred=True)
    settings_of = settings_finder(request, registry)  # a wrong selector is named before any manifest is looked for
    notes: list[str] = []
    request, sources = _read_manifests(request, notes.append, registry)
    report = _audit(sources, request, settings_of, registry)
    if request.block:
        report = with_unselected_as_advice(with_replaced_findings(report), request.block, registry)
    if request.others is not NO_OTHERS:
        report = with_others_named(report, request.others)
    report = _with_advice(report, sources, request)
    if request.block:
        report = report.with_first_notes(notes_on_block(request, sources, settings_of, registry))
    if age := note_on_age(request.today, report.dated_facts):
        report = report.with_first_notes([Note(age, kind=OLD_DATA)])
    return with_locations(with_setup_notes(report, notes, sources, request, registry))


def _with_advice(report: Report, sources: Sequence[Source], request: Request) -> Report:
    """Add suggested ignores, stale code citations and the step that ends "Incomplete" to the report."""
    # Findings that several components have for the same value, such as a runtime, get a single ignore.
    if any(map(shared_value_cause, report.findings)):
        report = with_ignores_for_all(report)
    if request.audits_origins and (citing := list(filter(may_cite_code, sources))):
        report = with_origin_audit(report, citing, request.tree)
    if report.unread_part_ids and not report.summary.no_verdict:
        report = replace(report, exclude_step=how_to_exclude_parts(sorted(report.unread_part_ids), request))
    return report


def _read_manifests(request: Request, note: NoteCallback, registry: Registry) -> tuple[Request, list[Source]]:
    """Read the run's manifests and any linked systems. A standalone audit avoids importing `teams.reading`."""
    if not names_others(request, ()):
        sources = read_sources(request, note)
        if not names_others(request, sources) and all_stand_alone(sources):
            return request, sources
        note = ignore_note  # the search is repeated below, and would repeat its notes
    return read_with_others(request, note, registry=registry)


def names_others(request: Request, sources: Sequence[Source]) -> bool:
    """Return whether the command line, or the configuration of the run or of a manifest, names other systems."""
    finder = request.configurations
    configurations = [finder.of_run(), *(finder.of_manifest(source.name) for source in sources)] if finder else []
    return bool(request.other_paths) or any(configuration.stated("others") for configuration in configurations)


def read_baselines(sources: Sequence[Source], request: Request, registry: Registry) -> list[Baseline]:
    """Return each project's baseline, if the request asks for them, followed by the run's own baseline."""
    if request.baseline is None and not request.takes_project_baselines:
        return []
    files = request.revision or request.tree
    manifests_by_file: dict[str, set[str]] = {}
    if request.takes_project_baselines and request.configurations is not None:
        for source in sources:
            if not source.is_other and (setting := request.configurations.of_manifest(source.name).stated("baseline")):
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


def _audit(sources: Sequence[Source], request: Request, settings_of: SettingsOf, registry: Registry) -> Report:
    """Return the report with baselines applied and fixes tried."""
    if request.others.settings_from:
        settings_of = settings_finder(request, registry)
    baselines = read_baselines(sources, request, registry)
    # With other teams' systems, check them all together, then keep the findings that concern ours.
    if request.others.copies:
        joined = load_and_link(sources, request, registry)
        full_report = check_linked(joined, request, settings_of, registry, admit_all)[0]
        report = _apply_baselines(
            baselines, audit_own_systems(full_report, joined, request, settings_of, registry), request
        )
        report = with_any_accepted_risks(report, sources, request, joined)
        return with_tried_fixes(report, sources, request, full_report, registry=registry, linked=joined)
    if request.cache and not request.lists_accepted and any(map(is_live, sources)):
        cache = ReportCache(partial(check_revision, registry=registry), sources, request, settings_of, registry)
        report = _apply_baselines(baselines, cache.audit(), request)
        return with_tried_fixes(report, sources, request, registry=registry, cache=cache.fixes)
    checked = check_revision(sources, request, admit_all, settings_of, registry)
    report = _apply_baselines(baselines, checked.report, request)
    report = with_any_accepted_risks(report, sources, request, checked.linked)
    return with_tried_fixes(report, sources, request, registry=registry, linked=checked.linked)


def check_revision(
    sources: Sequence[Source], request: Request, admits: Admits, settings_of: SettingsOf, registry: Registry
) -> CheckedRevision:
    """Run the checks on these manifests, and apply the ignores and waivers that `admits` lets count.

    A large workspace is checked system by system, cached and on several cores, and is never linked as a whole.
    """
    # With a live manifest or `--set`, the text of the manifests doesn't decide the results, so nothing is split.
    is_large = len(sources) > 1 and sum(len(source.content) for source in sources) >= LARGE
    if is_large and not request.lists_accepted and not request.is_what_if and not any(map(is_live, sources)):
        return CheckedRevision(check_in_parts(sources, request, settings_of, registry, admits), sources, request, None)
    linked = load_and_link(sources, request, registry)
    return CheckedRevision(check_linked(linked, request, settings_of, registry, admits)[0], sources, request, linked)


def _apply_baselines(baselines: Sequence[Baseline], report: Report, request: Request) -> Report:
    """Return the report with the findings of the baselines suppressed, unless they have become worse."""
    if not baselines:
        return report
    matching = [
        BaselineMatch(baseline, report, request.tree, includes_folder(request.places, os.path.dirname(baseline.file)))
        for baseline in baselines
    ]
    return suppressed(report, matching)
