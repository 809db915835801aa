"""Reports the files that a change takes out of the check, by removing their manifest or by redirecting its `from`."""

from __future__ import annotations

import os
from collections.abc import Iterator

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.scope import includes_folder
from archlint.gate.change_checks.hidden_findings import first_edit, hiding_manifests
from archlint.gate.change_checks.runs import ChangeCheckRun, run_change_checks
from archlint.manifest.layers import FROM
from archlint.production.blind_spots import LostPart
lazy from archlint.engine.live.joining import JoinedManifest
lazy from archlint.gate.revision_pair import RevisionPair

_FOR_A_FORK = "revert that, or ask a maintainer to make this change"
_FOR_A_TEAM = "include it in `from` again, or edit it in a separate change"


def dropped_inputs(change: RevisionPair) -> Iterator[ChangeCheckRun]:
    """Yield a run of the checks of lost parts for each manifest whose files the change may not drop, and does."""
    request = change.context.request
    head = change.head.report
    advice = _FOR_A_TEAM if request.side.may_choose_inputs else _FOR_A_FORK
    # A manifest with errors, or one that hides a finding, fails the run anyway.
    reported = hiding_manifests(change) | {finding.file for finding in head.findings if finding.code in MANIFEST_ERRORS}
    for system, base_name in _base_manifests(change):
        name = head.scope.sites[system].manifest if system in head.scope.sites else base_name
        is_gone = name not in head.sources and system not in (head.scope.named or ())
        draft = change.base.drafts.get(base_name)
        # `gate` goes on reading the files of a deleted manifest.
        if draft and not (is_gone and change.context.options.split):
            files = _dropped_files(change, draft, name)
            reason = f"{name} no longer includes it"
        else:
            files = [name] if is_gone and not request.side.may_choose_inputs else []
            reason = "this change removes or renames it"
        if files and name not in reported:
            part = LostPart(first_edit(change, name), files[0], reason, advice, is_rejected=False, vanished=())
            yield run_change_checks(change, (part,), system, name, files[0])


def _base_manifests(change: RevisionPair) -> Iterator[tuple[str, str]]:
    """Yield the system and file of each base manifest in the run's paths. The base also has the other teams'."""
    request = change.context.request
    for system, site in change.base.report.scope.own_sites.items():
        if request.workspace or includes_folder(request.places, site.manifest):
            yield system, site.manifest


def _dropped_files(change: RevisionPair, base: JoinedManifest, name: str) -> list[str]:
    """Return the files of a base manifest that still exist, but that its head version, `name`, doesn't read."""
    request = change.context.request
    head = change.head.drafts.get(name)
    if head is not None and _source_of(head) == _source_of(base):
        return []
    read = {os.path.realpath(file) for draft in change.head.drafts.values() for file in draft.drawn_from}
    dropped = sorted(file for file in base.drawn_from if request.tree.has(file) and os.path.realpath(file) not in read)
    if not request.side.may_choose_inputs:
        return dropped
    # A team may stop reading files. But an edit that no search reaches would pass as compared.
    searched = change.head.inventory.searched
    edited = (file for file in dropped if file in change.context.changed)
    return [file for file in edited if head is not None and not includes_folder(searched, os.path.dirname(file))]


def _source_of(draft: JoinedManifest) -> tuple[str, object]:
    """Return what decides which files a live manifest reads: its folder and its `from`."""
    return os.path.dirname(draft.manifest.name), (draft.manifest.data or {}).get(FROM)
