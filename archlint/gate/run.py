"""The gate's entry point: makes up to two comparisons, and builds their one report."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from archlint.common.notes import Note
from archlint.engine.configuration.file import NAMES, PYPROJECT
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.finishing import with_locations, with_setup_notes
from archlint.engine.registration import load_registry
from archlint.engine.request import Request, settings_finder
from archlint.engine.session import names_others, read_baselines
from archlint.engine.teams.reading import read_with_others
from archlint.files.discovery import Source, is_manifest, shown_path
from archlint.gate.comparison import compare_revisions
from archlint.gate.context import GateContext
from archlint.gate.request import GateRequest
from archlint.gate.result import GateResult, build_report
from archlint.gate.snapshot_inputs import request_for_head
from archlint.plugin import WARNING
lazy from archlint.engine.configuration.settings import SettingsOf
lazy from archlint.engine.findings.results import Report
lazy from archlint.engine.registry.registry import Registry
lazy from archlint.engine.reporting.advice import notes_on_block
lazy from archlint.files.revision import Revision
lazy from archlint.gate.inputs.merging import merged_results
lazy from archlint.gate.inputs.narrowing import narrowed, without_moved_files

_CONFIGURATIONS = (*NAMES, PYPROJECT)


def run_gate(gate: GateRequest, registry: Registry | None = None) -> Report:
    """Return the report in which only what the change adds counts. Raises UsageError for wrong input (exit code 2)."""
    # 1. Compare what the request names: the manifests and the code, or else the deployment files.
    result = _compare(gate, registry)
    # 2. Beside manifests, also compare the deployment files on their own, if the change needs that.
    if gate.deployment_files is not None:
        sites = result.report.scope.own_sites
        added = {system: site for system, site in sites.items() if not gate.revision.is_file(site.manifest)}
        if gate.touches_deployment_files or added or _may_be_accepted_in_files(result.report):
            split = gate.options.split
            assert split is not None
            of_files = narrowed(_compare(gate.deployment_files(), registry), split)
            result = merged_results(of_files, without_moved_files(result, of_files, split), added)
    # 3. Build the report. No stage of the gate edits it afterwards.
    return build_report(result, gate.revision, gate.options)


def _may_be_accepted_in_files(of_manifests: Report) -> bool:
    """Return whether the manifests have a new risk, which an older comment in a deployment file may accept."""
    return any(finding.severity >= WARNING and finding.harm for finding in of_manifests.unsuppressed)


def _compare(gate: GateRequest, registry: Registry | None) -> GateResult:
    """Read the manifests of the head, compare both revisions, and add the notes on how the run is set up."""
    request = request_for_head(gate.head)
    if registry is None:
        registry = load_registry(rules=request.rules, source=gate.revision, deferred=True)
    settings_of = settings_finder(request, registry)  # a wrong selector is named before any manifest is looked for

    notes: list[str] = []
    if without_others := _compare_without_others(gate, request, settings_of, registry):
        sources, result = without_others
    else:
        request, sources = read_with_others(request, notes.append, registry=registry)
        result = compare_revisions(_context(gate, request, sources, settings_of, registry))
    report = result.report
    if request.block:
        report = report.with_first_notes(notes_on_block(request, sources, settings_of, registry))
    report = with_setup_notes(report, notes, sources, request, registry)
    return result._replace(report=with_locations(report, _files_named_in(result, gate.revision)))


def _context(
    gate: GateRequest, request: Request, sources: Sequence[Source], settings_of: SettingsOf, registry: Registry
) -> GateContext[Revision]:
    if request.others.settings_from:
        settings_of = settings_finder(request, registry)
    baselines = read_baselines(sources, request, registry)
    return GateContext(gate.revision, request, sources, settings_of, registry, gate.options, baselines)


def _compare_without_others(
    gate: GateRequest, request: Request, settings_of: SettingsOf, registry: Registry
) -> tuple[list[Source], GateResult] | None:
    """Return the manifests and the result if the change edits no system, as with a README edit. Otherwise None.

    Such a change cannot harm another team, so the paths of `others` are not read.
    """
    revision = gate.revision
    if not revision.commit or not revision.changed:
        return None
    if request.is_what_if or request.stdin is not None or not names_others(request, ()):
        return None
    if any(is_manifest(name) or name in _CONFIGURATIONS for name in map(os.path.basename, revision.changed)):
        return None
    notes: list[str] = []
    request, sources = read_with_others(request, notes.append, with_copies=False)
    request = replace(request, others=replace(request.others, unread=()))
    result = compare_revisions(_context(gate, request, sources, settings_of, registry))
    if not result.summary.has_same_systems:
        return None
    # An existing manifest error fails a system that is checked alone, but is only a note among linked systems.
    if any(finding.code in MANIFEST_ERRORS for finding in result.report.findings):
        return None
    return sources, result._replace(report=result.report.with_first_notes(map(Note, notes)))


def _files_named_in(result: GateResult, revision: Revision) -> Iterator[str]:
    """Yield the files that only the comparison names, and no finding."""
    summary = result.summary
    yield from (note.file for note in summary.code_notes)
    yield from (edit.file for edit in summary.named_edits)
    yield from (caution.file for caution in summary.cautions)
    yield from (verdict.file for verdict in result.files)
    # A deleted manifest isn't among the sources, but its edits are reported.
    yield from (shown_path(path) for path in revision.changed if is_manifest(os.path.basename(path)))
