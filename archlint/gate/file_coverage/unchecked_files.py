"""Names what was not compared, with plain manifests too: a first commit, an absent submodule, and unread files."""

from __future__ import annotations

from collections.abc import Container, Iterator

from archlint.engine.findings.results import FileVerdict, Report
from archlint.engine.findings.scope import includes_folder
from archlint.engine.request import Request
from archlint.files.discovery import shown_path
from archlint.files.gitignore import TrackedExclusion
from archlint.files.revision import Revision
from archlint.gate.file_coverage.unread_files import unread_files
from archlint.gate.snapshots.base_errors import repaired_without_system
from archlint.gate.snapshots.revision_snapshot import system_of
from archlint.plugin import WARNING
lazy from archlint.gate.context import GateContext
lazy from archlint.gate.file_coverage.harmless_edits import HarmlessEdits
lazy from archlint.gate.file_coverage.unread_advice import unread_verdicts
lazy from archlint.gate.result import EnvironmentResult

_FIRST_COMMIT_ADVICE = "run `archlint check` without `--new-since`, and fix or suppress its warnings and errors"
_REPAIR_ADVICE = "merge a repair that only edits this manifest first, then compare the rest of the change with it"


def verdicts_without_base(report: Report, context: GateContext[Revision]) -> tuple[FileVerdict, ...]:
    """Return "not checked" for the risky files of a first commit, or for each moved submodule."""
    revision = context.revision
    return tuple(_moved_submodules(revision, context.request) if revision.commit else _first_files(report))


def verdicts_on_unread_files(
    compared: EnvironmentResult, context: GateContext[Revision], known: Container[str]
) -> Iterator[FileVerdict]:
    """Yield a verdict on each changed file of production that no system reads, unless it is `known`."""
    searched = (*compared.base.inventory.searched, *compared.head.inventory.searched)
    split = context.options.split
    files = unread_files(context.revision, context.sources, context.request, split, searched, _formerly_live(compared))
    if unread := {path: owners for path, owners in files if shown_path(path) not in known}:
        harmless = HarmlessEdits(context)
        # The advice on `exclude` must only list the files that don't pass.
        edits = {path: harmless.in_file(path) for path in unread}
        yield from (edits[path].as_pass(shown_path(path)) for path in unread if edits[path].are_harmless)
        remaining = {path: owners for path, owners in unread.items() if not edits[path].are_harmless}
        for path, verdict in zip(remaining, unread_verdicts(remaining, compared.head, context), strict=True):
            yield edits[path].applied_to(verdict)
    yield from _without_base_system(compared)


def _formerly_live(compared: EnvironmentResult) -> set[str]:
    """Return the current file names of the manifests that were live in the base commit."""
    drafts = compared.base.drafts
    systems = set(map(system_of, drafts.values()))
    sites = compared.head.report.scope.sites
    return {*drafts, *(site.manifest for system, site in sites.items() if system in systems)}


def _without_base_system(compared: EnvironmentResult) -> Iterator[FileVerdict]:
    """Yield a verdict for each repaired manifest whose base version could not be corrected, and so gave no system."""
    for name in repaired_without_system(compared.base, compared.head):
        yield FileVerdict(name, "not-judged", "its previous version has errors", _REPAIR_ADVICE)


def moved_submodule_verdict(path: str) -> FileVerdict:
    reason = "the submodule points to a different commit and isn't checked out"
    return FileVerdict(shown_path(path), "not-judged", reason, "run `git submodule update --init`", has_old_state=False)


def _first_files(report: Report) -> Iterator[FileVerdict]:
    """Yield a verdict for each file whose warnings or errors pass only because there is no base version."""
    passed = (finding for finding in report.findings if finding.suppressed and finding.suppressed.by == "new-since")
    for file in sorted({finding.file for finding in passed if finding.severity >= WARNING}):
        reason = "it has findings but no earlier version to compare with"
        yield FileVerdict(file, "not-judged", reason, _FIRST_COMMIT_ADVICE, has_old_state=False)


def _moved_submodules(revision: Revision, request: Request) -> Iterator[FileVerdict]:
    """Yield a verdict for each absent submodule with another commit, where the run would look for manifests."""
    exclusion = TrackedExclusion(request.exclude)
    for path in revision.moved_submodules:
        if includes_folder(request.places, path) and not exclusion.leaves_out_path_or_parent(path):
            yield moved_submodule_verdict(path)
