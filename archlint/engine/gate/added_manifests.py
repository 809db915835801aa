"""Merges the two comparisons of a change that adds the first manifest: of the deployment files, and of that manifest.

The manifest takes no part in the first, so it can add findings, but never remove one.
"""

from __future__ import annotations

import os
from collections.abc import Hashable, Iterable, Iterator, Sequence
from typing import TYPE_CHECKING

from archlint.engine.findings.lazy_rows import LazyRows
from archlint.engine.gate.environments.merging import distinct
from archlint.engine.running.subjects import CHANGE_SUBJECTS
from archlint.engine.suppression.marking import with_findings
from archlint.files.discovery import is_manifest
from archlint.manifest.text.reader import read
from archlint.phrases import listed
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.engine.findings.results import FileVerdict, Report, ReportedFinding, Since

_FILES_NAMED = 3


def with_added_manifests(of_files: Report, of_manifests: Report) -> Report:
    """Return one report with the results of both comparisons. A finding that both have appears once."""
    assert of_files.since is not None
    assert of_manifests.since is not None
    since = _merged_since(of_files.since, of_manifests.since, _merged_verdicts(of_files, of_manifests))
    is_live = of_manifests.inventory is not None
    has_files = bool(of_files.summary.components)
    if has_files and of_manifests.scope.systems:
        since = replace(since, switched_off=(*since.switched_off, *_later_gaps(of_files, of_manifests)))
    sources = {**of_files.sources, **of_manifests.sources}
    rules = {rule.definition.code: rule for report in (of_files, of_manifests) for rule in report.rules}
    components = of_manifests.summary.components + (0 if is_live else of_files.summary.components)
    no_verdict = "" if has_files and not of_manifests.gaps else of_manifests.summary.no_verdict
    report = replace(
        of_manifests,
        since=since,
        summary=replace(of_manifests.summary, files=len(sources), components=components, no_verdict=no_verdict),
        missing_fields=LazyRows(lambda: (*of_files.missing_fields, *of_manifests.missing_fields)),
        sources=sources,
        locations={**of_files.locations, **of_manifests.locations},
        rules=tuple(rule for _, rule in sorted(rules.items())),
        inventory=of_files.inventory if has_files else of_manifests.inventory,
        note_records=distinct(of_files.note_records, of_manifests.note_records),
        faults=distinct(of_files.faults, of_manifests.faults),
        gaps=distinct(of_files.gaps, of_manifests.gaps),
        source_error_records=distinct(of_files.source_error_records, of_manifests.source_error_records),
    )
    return with_findings(report, _union(of_files.findings, _without_accepted_edits(of_manifests, of_files)))


def _later_gaps(of_files: Report, of_manifests: Report) -> Iterator[str]:
    """Yield a sentence on each way in which later changes, which only get the second comparison, are checked less."""
    if of_manifests.inventory is None:
        yield "This change adds a manifest without `from: auto`, so later changes to deployment files aren't checked"
        return
    if unread := sorted(_deployment_files(of_files) - _deployment_files(of_manifests)):
        files = listed(unread, most=_FILES_NAMED)
        yield f"This change adds a manifest that doesn't include {files}, so later changes there aren't checked"
    sites = of_manifests.scope.own_sites.values()
    if not any(_has_slo(of_manifests.sources.get(site.manifest, "")) for site in sites):
        yield "This change adds a manifest without `system.slo`, so new single points of failure no longer block"


def _deployment_files(report: Report) -> set[str]:
    return {file for site in report.scope.own_sites.values() for file in site.files}


def _has_slo(manifest: str) -> bool:
    """Return whether the system, a flow or a component of the manifest has an `slo`."""
    data = read(manifest.encode(), "manifest").data or {}
    sections = [section for section in data.values() if isinstance(section, dict)]
    elements = [*sections, *(element for section in sections for element in section.values())]
    return any(isinstance(element, dict) and element.get("slo", "none") != "none" for element in elements)


def _merged_since(of_files: Since, of_manifests: Since, verdicts: tuple[FileVerdict, ...]) -> Since:
    """Return both comparisons as one. What only a manifest can have, such as waivers, is taken from `of_manifests`."""
    # The findings of a first manifest don't block a team, but must not pass unseen either.
    in_manifests = (finding for finding in of_manifests.revealed if is_manifest(os.path.basename(finding.file)))
    documented = {finding.fingerprint: replace(finding, suppressed=None) for finding in in_manifests}
    documented |= {finding.fingerprint: finding for finding in of_manifests.documented}
    return replace(
        of_manifests,
        files=verdicts,
        worse=of_files.worse | of_manifests.worse,
        fixed=_union(of_files.fixed, of_manifests.fixed),
        revealed=_union(of_files.revealed, of_manifests.revealed),
        documented=_union(of_files.documented, tuple(documented.values())),
        accepted_worse=_union(of_files.accepted_worse, of_manifests.accepted_worse),
        no_longer_judged=of_files.no_longer_judged,
        edits=LazyRows(lambda: (*of_files.edits, *(edit for edit in of_manifests.edits if edit.is_stated))),
        named_edits=distinct(of_files.named_edits, of_manifests.named_edits),
        displaced=of_files.displaced,
        other_productions=of_files.other_productions,
        base_notes=of_files.base_notes | of_manifests.base_notes,
        unread_deletions=distinct(of_files.unread_deletions, of_manifests.unread_deletions),
        switched_off=distinct(of_files.switched_off, of_manifests.switched_off),
        cautions=distinct(of_files.cautions, of_manifests.cautions),
        code_notes=distinct(of_files.code_notes, of_manifests.code_notes),
    )


def _merged_verdicts(of_files: Report, of_manifests: Report) -> tuple[FileVerdict, ...]:
    """Return the verdicts of the first comparison on deployment files, and those of the second on all other files."""
    assert of_files.since is not None
    assert of_manifests.since is not None
    manifests = {name for name in of_manifests.sources if is_manifest(os.path.basename(name))}
    # A live manifest may answer the questions about the files that it reads.
    answered = {
        verdict.file for verdict in of_manifests.since.files if verdict.status == "compared" or verdict.questions
    }
    kept = [
        verdict
        for verdict in of_files.since.files
        if verdict.file not in manifests and not (verdict.questions and verdict.file in answered)
    ]
    covered = {verdict.file for verdict in kept}
    return (*kept, *(verdict for verdict in of_manifests.since.files if verdict.file not in covered))


def _without_accepted_edits(of_manifests: Report, of_files: Report) -> list[ReportedFinding]:
    """Return the second comparison's findings, except those of change checks on lines whose edit is accepted."""
    # Without an SLO, the same edit gets another check's finding, which would need a second ignore comment.
    accepted = {(finding.file, finding.place.line) for finding in of_files.newly_accepted}
    codes = of_manifests.codes_visiting(*CHANGE_SUBJECTS)
    return [
        finding
        for finding in of_manifests.findings
        if finding.code not in codes or (finding.file, finding.place.line) not in accepted
    ]


def _union(of_files: Sequence[ReportedFinding], of_manifests: Sequence[ReportedFinding]) -> tuple[ReportedFinding, ...]:
    """Return the findings of both. Where both report a risk, keep the version that blocks more, or else the first."""
    first = _worst_by_risk(of_files)
    second = _worst_by_risk(of_manifests)
    worse_in_second = {risk for risk, weight in second.items() if risk not in first or weight > first[risk]}
    return (
        *(finding for finding in of_files if _risk(finding) not in worse_in_second),
        *(_with_own_causes(finding) for finding in of_manifests if _risk(finding) in worse_in_second),
    )


def _with_own_causes(finding: ReportedFinding) -> ReportedFinding:
    # Both systems may have the same name, and findings with one cause are shown as one.
    return replace(finding, causes=tuple(("manifest", *cause) for cause in finding.causes))


def _risk(finding: ReportedFinding) -> Hashable:
    """Return a key that is equal in both comparisons, whatever each calls the system."""
    return finding.selector, finding.file, finding.place.line


def _worst_by_risk(findings: Iterable[ReportedFinding]) -> dict[Hashable, tuple[bool, int, int]]:
    weights: dict[Hashable, tuple[bool, int, int]] = {}
    for finding in findings:
        blocks_as = 0 if finding.fails_at_most is None else 1 + min(finding.severity, finding.fails_at_most)
        weight = finding.suppressed is None, blocks_as, finding.severity
        for risk in map(_risk, (finding, *finding.replaces)):
            weights[risk] = max(weight, weights.get(risk, weight))
    return weights
