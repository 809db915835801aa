"""Accounts for a change in a sparse, partial clone, which is missing some deployment files."""

from __future__ import annotations

import os
from collections.abc import Collection

from msgspec.structs import replace

from archlint.common.notes import Note
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.results import FileVerdict, Report
from archlint.engine.reporting.causes import distinct_findings
from archlint.files.discovery import is_manifest, shown_path
from archlint.files.live_manifests import is_live
from archlint.files.revision import Revision
from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot
from archlint.importers.selection.purposes import purpose_of
from archlint.knowledge.words import word_list
from archlint.plugin import ERROR

_REASON = "this partial clone is missing some deployment files"
_ADVICE = "add their folders with `git sparse-checkout add`"


def account_for_partial_clone(
    report: Report, files: tuple[FileVerdict, ...], base: RevisionSnapshot, revision: Revision
) -> tuple[Report, tuple[FileVerdict, ...]]:
    """Return the report and the verdicts in which a changed file is "not checked" if its users may be missing.

    If the base revision fails without these files, the change is not to blame and isn't blocked.
    """
    if not any(map(_may_deploy, revision.not_fetched)):
        return report, files
    live_manifests = {source.name for source in base.sources if is_live(source)}
    is_base_broken = _is_broken(base.report, live_manifests)
    verdicts = {verdict.file: verdict for verdict in files}
    for path in revision.changed:
        name = shown_path(path)
        if is_manifest(os.path.basename(path)):
            is_unchecked = is_base_broken and name in live_manifests
        else:
            # "unused" can't be trusted, because a missing file may use this one.
            has_reliable_verdict = name in verdicts and verdicts[name].status != "unused" and not is_base_broken
            is_unchecked = not has_reliable_verdict and _may_deploy(revision.from_root(path))
        if is_unchecked:
            verdicts[name] = FileVerdict(name, "not-judged", _REASON, _ADVICE, has_old_state=False)
    report = report.with_notes([Note(f"{_REASON}; {_ADVICE}")])
    if is_base_broken:
        report = _without_failures(report, live_manifests)
    return report, tuple(verdicts[name] for name in sorted(verdicts))


def _may_deploy(path: str) -> bool:
    is_for_others = purpose_of(path) in ("examples", "tests", "development")
    return path.endswith(word_list("ending of a deployment file")) and not is_for_others


def _is_broken(report: Report, live: Collection[str]) -> bool:
    """Return whether the files give no system, or a live manifest names something that they do not have."""
    has_errors = any(finding.code in MANIFEST_ERRORS and finding.file in live for finding in report.findings)
    return has_errors or bool(report.summary.no_verdict or report.source_errors)


def _without_failures(report: Report, live: Collection[str]) -> Report:
    """Return the report without the errors and gaps that `_is_broken` looks for."""
    findings = tuple(
        finding for finding in report.findings if finding.code not in MANIFEST_ERRORS or finding.file not in live
    )
    errors = sum(finding.severity == ERROR for finding in distinct_findings(findings))
    summary = replace(report.summary, no_verdict="", error=errors)
    return replace(report, findings=findings, summary=summary, gaps=(), source_error_records=())
