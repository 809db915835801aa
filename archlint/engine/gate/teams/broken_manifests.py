"""Sets aside the manifests of a repository that were broken before a change which does not touch them."""

from __future__ import annotations

from typing import TYPE_CHECKING

from archlint.engine.findings.other_systems import UnreadSystem
from archlint.engine.teams.copies import why_invalid
from archlint.engine.teams.links import DescribedSystem
from archlint.files.shell import shell_words
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.engine.gate.context import GateContext
    from archlint.engine.gate.result import EnvironmentResult
    from archlint.engine.gate.snapshots.revision_snapshot import RevisionSnapshot
    from archlint.engine.request import Request
    from archlint.files.discovery import Source
    from archlint.files.revision import Revision


def without_broken_manifests(
    compared: EnvironmentResult, context: GateContext[Revision]
) -> tuple[Request, list[Source]] | None:
    """Return the request and the manifests without those that neither snapshot can read, or None if there are none.

    A run whose manifests are all broken has nothing else to say, so these stay.
    """
    request = context.request
    sources = context.sources
    if request.stand_in is not None:
        return None
    others = request.others
    own_manifests = [DescribedSystem(source) for source in sources if not source.is_other]
    broken = [
        manifest
        for manifest in own_manifests
        if manifest.file not in others.touched and _is_unread(manifest, compared.head, compared.base)
    ]
    if not broken or len(broken) == len(own_manifests):
        return None
    broken_files = {manifest.file for manifest in broken}
    unread_systems = []
    for manifest in broken:
        # Record its links to the edited manifests, to decide later whether the change may harm it.
        linked_to = others.touched if manifest.file in others.joined else frozenset()
        unread_systems.append(replace(_why_unread(manifest), linked_to=linked_to, uses=manifest.references))
    others = replace(others, unread=(*others.unread, *unread_systems), replaced=others.replaced | broken_files)
    return replace(request, others=others), [source for source in sources if source.name not in broken_files]


def _is_unread(manifest: DescribedSystem, *snapshots: RevisionSnapshot) -> bool:
    """Return whether every snapshot has the manifest, but none gets a complete system from it."""
    for snapshot in snapshots:
        draft = snapshot.drafts.get(manifest.file)
        was_checked = manifest.name in snapshot.report.scope.codes_of
        if was_checked and not (draft and draft.gap):  # a gap says why its deployment files give no system
            return False
    return all(any(source.name == manifest.file for source in snapshot.sources) for snapshot in snapshots)


def _why_unread(manifest: DescribedSystem) -> UnreadSystem:
    reason = f"the deployment files of {manifest.file} don't describe a complete system"
    advice = f"run `archlint check {shell_words(manifest.file)}` for details"
    return why_invalid(manifest) or UnreadSystem(manifest.name, reason, advice)
