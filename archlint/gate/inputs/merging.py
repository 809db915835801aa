"""Merges the gate's two comparisons: of the manifests, and of the deployment files on their own."""

from __future__ import annotations

import os
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence

from msgspec.structs import replace

from archlint.common.phrases import listed
from archlint.engine.findings.lazy_rows import LazyRows
from archlint.engine.findings.scope import includes_folder
from archlint.engine.suppression.marking import with_findings
from archlint.files.discovery import Source, is_manifest
from archlint.files.live_manifests import has_from_none, is_live
from archlint.gate.environments.merging import distinct
from archlint.gate.inputs.pairing import risk_pairs
from archlint.gate.inputs.same_risks import joined_findings
lazy from archlint.engine.findings.results import FileVerdict, Report, ReportedFinding
lazy from archlint.engine.findings.sites import Site
lazy from archlint.gate.result import ChangeSummary, GateResult

_FILES_NAMED = 3


def merged_results(of_files: GateResult, of_manifests: GateResult, added: Mapping[str, Site]) -> GateResult:
    """Return both comparisons as one. The change adds the manifests of the `added` systems."""
    findings = joined_findings(of_files, of_manifests.report, added)
    later_gaps = _later_gaps(of_files.report, of_manifests.report, added.values())
    return GateResult(
        report=with_findings(_merged_report(of_files.report, of_manifests.report), findings),
        summary=_merged_summary(of_files, of_manifests.summary, added),
        files=_merged_verdicts(of_files.files, of_manifests.files),
        primary_overrides=distinct(of_files.primary_overrides, of_manifests.primary_overrides),
        additional_environments=distinct(of_files.additional_environments, of_manifests.additional_environments),
        unread_deletions=distinct(of_files.unread_deletions, of_manifests.unread_deletions),
        switched_off=distinct(of_files.switched_off, [*of_manifests.switched_off, *later_gaps]),
    )


def _merged_report(of_files: Report, of_manifests: Report) -> Report:
    """Return the manifests' report with all but the findings of the other."""
    sources = {**of_files.sources, **of_manifests.sources}
    rules = {rule.definition.code: rule for report in (of_files, of_manifests) for rule in report.rules}
    has_live = of_manifests.inventory is not None
    components = of_manifests.summary.components + (0 if has_live else of_files.summary.components)
    has_files = bool(of_files.summary.components)
    no_verdict = "" if has_files and not of_manifests.gaps else of_manifests.summary.no_verdict
    return replace(
        of_manifests,
        summary=replace(of_manifests.summary, files=len(sources), components=components, no_verdict=no_verdict),
        missing_fields=LazyRows(lambda: (*of_files.missing_fields, *of_manifests.missing_fields)),
        sources=sources,
        locations={**of_files.locations, **of_manifests.locations},
        rules=tuple(rule for _, rule in sorted(rules.items())),
        inventory=of_manifests.inventory if has_live or not has_files else of_files.inventory,
        note_records=distinct(of_files.note_records, of_manifests.note_records),
        faults=distinct(of_files.faults, of_manifests.faults),
        gaps=distinct(of_files.gaps, of_manifests.gaps),
        source_error_records=distinct(of_files.source_error_records, of_manifests.source_error_records),
    )


def _merged_summary(files_result: GateResult, of_manifests: ChangeSummary, added: Container[str]) -> ChangeSummary:
    """Return both summaries as one. What only a manifest can have, such as waivers, is that of the manifests."""
    of_files = files_result.summary
    reported = (*files_result.report.unsuppressed, *files_result.report.newly_accepted)
    documented = _without_shared(_documented(of_manifests, added), reported, files_result)
    revealed = _without_shared(of_manifests.revealed, reported, files_result)
    # A live manifest's comparison has the edits of its deployment files too.
    compared = {verdict.file for verdict in files_result.files}
    own_edits = LazyRows(lambda: (edit for edit in of_manifests.edits if edit.is_stated or edit.file not in compared))
    return of_manifests._replace(
        worse=of_files.worse | of_manifests.worse,
        fixed=_union(of_files.fixed, of_manifests.fixed, files_result),
        revealed=_union(of_files.revealed, revealed, files_result),
        documented=_union(of_files.documented, documented, files_result),
        no_longer_checked=(*of_files.no_longer_checked, *of_manifests.no_longer_checked),
        edits=LazyRows(lambda: (*of_files.edits, *own_edits)),
        named_edits=distinct(of_files.named_edits, of_manifests.named_edits),
        has_same_systems=of_files.has_same_systems and of_manifests.has_same_systems,
        cut_off=of_files.cut_off | of_manifests.cut_off,
        base_notes=of_files.base_notes | of_manifests.base_notes,
        cautions=distinct(of_files.cautions, of_manifests.cautions),
    )


def _documented(summary: ChangeSummary, added: Container[str]) -> tuple[ReportedFinding, ...]:
    """Return the documented risks, with those of a first manifest: they don't block a team, but need a review."""
    in_manifests = (finding for finding in summary.revealed if is_manifest(os.path.basename(finding.file)))
    documented = {
        finding.fingerprint: replace(finding, suppressed=None) for finding in in_manifests if finding.system in added
    }
    documented |= {finding.fingerprint: finding for finding in summary.documented}
    return tuple(documented.values())


def _merged_verdicts(of_files: Sequence[FileVerdict], of_manifests: Sequence[FileVerdict]) -> tuple[FileVerdict, ...]:
    """Return the verdicts of both. For a file that both read, "not checked" wins, and otherwise the first."""
    # A live manifest may answer the questions about the files that it reads.
    answered = {verdict.file for verdict in of_manifests if verdict.status == "compared" or verdict.questions}
    kept = [verdict for verdict in of_files if not (verdict.questions and verdict.file in answered)]
    unchecked = {verdict.file for verdict in of_manifests if verdict.status == "not-judged"}
    kept = [verdict for verdict in kept if verdict.status == "not-judged" or verdict.file not in unchecked]
    covered = {verdict.file for verdict in kept}
    return (*kept, *(verdict for verdict in of_manifests if verdict.file not in covered))


def _union(
    in_files: Sequence[ReportedFinding], in_manifests: Sequence[ReportedFinding], of_files: GateResult
) -> tuple[ReportedFinding, ...]:
    return (*in_files, *_without_shared(in_manifests, in_files, of_files))


def _without_shared(
    in_manifests: Sequence[ReportedFinding], in_files: Sequence[ReportedFinding], of_files: GateResult
) -> list[ReportedFinding]:
    """Return the findings of the manifests, except the risks that are among those of the deployment files."""
    shared = {id(pair.in_manifest) for pair in risk_pairs(in_files, in_manifests, of_files)}
    return [finding for finding in in_manifests if id(finding) not in shared]


def _later_gaps(of_files: Report, of_manifests: Report, added: Iterable[Site]) -> Iterator[str]:
    """Yield a sentence for each added manifest whose `from` leaves out deployment files from now on."""
    read = {file for site in of_manifests.scope.own_sites.values() for file in site.files}
    unread = sorted({file for site in of_files.scope.own_sites.values() for file in site.files} - read)
    for site in added:
        source = Source(site.manifest, of_manifests.sources.get(site.manifest, "").encode())
        files = [file for file in unread if includes_folder([site.project], file)]
        if files and (is_live(source) or has_from_none(source)):
            names = listed(files, most=_FILES_NAMED)
            yield f"`from` in the new {site.manifest} leaves out {names}, so later changes there aren't checked"
