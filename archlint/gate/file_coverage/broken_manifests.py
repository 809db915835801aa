"""Skips the manifests of a repository that were broken before a change which does not touch them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from archlint.engine.findings.other_systems import UnreadSystem
from archlint.engine.findings.results import FileVerdict
from archlint.engine.teams.copies import why_invalid
from archlint.engine.teams.links import DescribedSystem
from archlint.files.shell import shell_words
from archlint.gate.changed_code import changes_cited_code
lazy from archlint.engine.request import Request
lazy from archlint.files.discovery import Source
lazy from archlint.files.revision import Revision
lazy from archlint.gate.context import GateContext
lazy from archlint.gate.result import EnvironmentResult
lazy from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot


def broken_manifests(compared: EnvironmentResult, context: GateContext[Revision]) -> list[DescribedSystem]:
    """Return the run's own manifests that the change doesn't touch, and that neither snapshot can read."""
    touched = context.request.others.touched
    untouched = (
        DescribedSystem(source) for source in context.sources if not source.is_other and source.name not in touched
    )
    return [manifest for manifest in untouched if _is_unread(manifest, compared.head, compared.base)]


def without_broken_manifests(
    broken: Sequence[DescribedSystem], context: GateContext[Revision]
) -> tuple[Request, list[Source]] | None:
    """Return the request and the manifests without the `broken` ones, or None if there are none.

    A run whose manifests are all broken has nothing else to say, so these stay.
    """
    request = context.request
    sources = context.sources
    others = request.others
    if not broken or len(broken) == sum(not source.is_other for source in sources):
        return None
    broken_files = {manifest.file for manifest in broken}
    unread_systems = []
    for manifest in broken:
        # Record its links to the edited manifests, to decide later whether the change may harm it.
        linked_to = others.touched if manifest.file in others.joined else frozenset()
        unread_systems.append(replace(_why_unread(manifest), linked_to=linked_to, uses=manifest.references))
    others = replace(others, unread=(*others.unread, *unread_systems), replaced=others.replaced | broken_files)
    return replace(request, others=others), [source for source in sources if source.name not in broken_files]


def unchecked_citations(broken: Sequence[DescribedSystem], context: GateContext[Revision]) -> Iterator[FileVerdict]:
    """Yield "not checked" for each broken manifest whose cited code the change may edit."""
    for manifest in broken:
        if changes_cited_code(context.revision, [manifest.source], context.request):
            unread = _why_unread(manifest)
            reason = f"the change may edit code that it relies on, but {unread.reason}"
            yield FileVerdict(manifest.file, "not-judged", reason, unread.advice)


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
