"""One checked revision: its report, its manifests and its drafts."""

from __future__ import annotations

from collections.abc import Container, Mapping, Sequence
from functools import cache, cached_property
from typing import Final

from msgspec.structs import replace

from archlint.engine.linting import CheckedRevision, load_catalogue
from archlint.engine.reporting.building import system_name_in
from archlint.engine.trials import link_alone, link_files
from archlint.files.discovery import Source, shown_path
from archlint.files.inventory import Contents
from archlint.gate.snapshots.manifest_facts import DraftedLink, base_file_of
from archlint.gate.snapshots.system_snapshot import SystemSnapshot
from archlint.manifest.loading import load_document
from archlint.manifest.text.reader import Document, read
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.engine.findings.results import Report
lazy from archlint.engine.live.joining import JoinedManifest
lazy from archlint.engine.request import Request
lazy from archlint.importers.selection.evidence import AppliedRoot
lazy from archlint.importers.selection.repository import Repository
lazy from archlint.production.model import settings_owners_of
lazy from archlint.system.elements import System


class RevisionSnapshot:
    """One revision, with its report as the checks left it.

    `written` are its manifests as their files have them; `sources` may have added facts.
    `analyses` has the linked systems of the run, if it has kept them. Otherwise they are linked again on first use.
    """

    def __init__(
        self,
        report: Report,
        sources: Sequence[Source],
        drafts: Mapping[str, JoinedManifest],
        request: Request,
        analyses: Analyses | None = None,
        written: Sequence[Source] | None = None,
    ) -> None:
        self.report: Final = report
        self.sources: Final = sources
        self.drafts: Final = drafts
        self.request: Final = request
        self.written: Final = sources if written is None else written
        self._analyses = analyses
        systems = analyses.systems.values() if analyses else ()
        # With `--set`, the linked systems differ from the manifests, so they can't be reused.
        self._linked = {system.document.name: system for system in systems if not request.is_what_if}
        self.system_snapshot_of = cache(self._read_system_snapshot)

    @classmethod
    def of(cls, checked: CheckedRevision) -> RevisionSnapshot:
        analyses = None if checked.linked is None else checked.linked.analyses
        return cls(checked.report, checked.sources, checked.drafts, checked.request, analyses)

    @property
    def repositories(self) -> list[Repository]:
        """Return the folders that the drafts have searched."""
        return [repository for draft in self.drafts.values() for repository in draft.imported.repositories]

    @property
    def applied_roots(self) -> list[AppliedRoot]:
        return [root for repository in self.repositories for root in repository.applied]

    @property
    def properties_files(self) -> set[str]:
        """Return the paths of the properties files that the drafted workloads load, or may load."""
        owners = (owner for draft in self.drafts.values() for owner in settings_owners_of(draft.production))
        return {path for owner in owners for path in owner.files}

    def with_report(self, report: Report) -> RevisionSnapshot:
        return RevisionSnapshot(report, self.sources, self.drafts, self.request, self._analyses, self.written)

    def as_copy_of(self, written: Sequence[Source]) -> RevisionSnapshot:
        """Return this snapshot as an edited copy of these manifests, which keep their line numbers in reports."""
        return RevisionSnapshot(self.report, self.sources, self.drafts, self.request, self._analyses, written)

    @cached_property
    def system_snapshots(self) -> dict[str, SystemSnapshot]:
        """Return each system's snapshot, by name. Manifests are parsed only now: results may be cached."""
        return self._by_name(self.sources)

    @cached_property
    def analyses(self) -> Analyses:
        """Return the analyses of at least those systems that the change can affect."""
        if self._analyses is not None:
            return self._analyses
        others = self.request.others
        affected_manifests = others.joined | others.touched | self.drafts.keys()
        # The change may have moved a manifest of the base revision.
        changed_files = set(map(shown_path, self.request.revision.changed if self.request.revision else ()))
        sources = self.sources
        if affected_manifests:
            sources = [
                source for source in sources if source.name in affected_manifests or source.name in changed_files
            ]
        files = [load_document(self.system_snapshot_of(source).document) for source in sources]
        return link_files(files, self.request, load_catalogue(self.request)).analyses

    def systems_unlike(self, other: RevisionSnapshot, left_out: Container[str] = ()) -> dict[str, SystemSnapshot]:
        """Return the snapshots of the team's manifests that differ from `other` or have a draft, by system name."""
        other_sources = set(other.sources)
        candidates = (source for source in self.sources if not source.is_other and source.name not in left_out)
        snapshots = self._by_name(
            [source for source in candidates if source not in other_sources or source.name in self.drafts]
        )
        snapshots.pop("", None)  # a manifest that doesn't parse has no system name
        return snapshots

    def has_systems_of(self, head: RevisionSnapshot) -> bool:
        """Return whether this snapshot has each manifest of the head, with the same text and the same draft."""
        drafts = {name: draft.document.data for name, draft in self.drafts.items()}
        has_same_drafts = all(drafts.get(name) == draft.document.data for name, draft in head.drafts.items())
        return has_same_drafts and set(head.written) <= set(self.written)

    def outside_of(self, head: RevisionSnapshot) -> set[str]:
        """Return the manifests that still exist, but lie outside the paths that were read for the head."""
        sites = self.report.scope.sites
        read = {source.name for source in head.sources}
        # A manifest also counts as read if the head has its system from another file.
        read |= {site.manifest for system, site in sites.items() if system in head.report.scope.sites}
        return {
            source.name for source in self.sources if source.name not in read and head.request.tree.has(source.name)
        }

    def _by_name(self, sources: Sequence[Source]) -> dict[str, SystemSnapshot]:
        snapshots: dict[str, SystemSnapshot] = {}
        for snapshot in map(self.system_snapshot_of, sources):
            snapshots.setdefault(snapshot.name, snapshot)
        return snapshots

    def _read_system_snapshot(self, source: Source) -> SystemSnapshot:
        """Return a manifest's snapshot, reusing the document of its draft or linked system if there is one."""
        draft = self.drafts.get(source.name)
        already_parsed = draft or self._linked.get(source.name)
        document = already_parsed.document if already_parsed else self._read(source)
        on_disk = self._written_by_name.get(source.name)
        if on_disk is not None and on_disk != source:
            # The source is a rewritten copy, so keep its data but use the line numbers of the real file.
            document = replace(self._read(on_disk), data=document.data, layers=document.layers)
        is_written = on_disk is not None and not self.report.drafted  # with `--from`, the manifest is in no file
        return SystemSnapshot(document, draft, is_written, self._link)

    def _read(self, source: Source) -> Document:
        return self.request.side.applied_to(read(source.content, source.name))

    @cached_property
    def _written_by_name(self) -> dict[str, Source]:
        return {source.name: source for source in self.written}

    def _link(self, document: Document) -> System | None:
        if document.name in self._linked:
            return self._linked[document.name]
        linked = link_alone(document, load_catalogue(self.request), self.request.today)
        return next(iter(linked.workspace.systems.values()), None)

    @property
    def inventory(self) -> Contents:
        """Return what the search for deployment files saw. It is empty if there was no search."""
        return self.report.inventory or Contents()

    @property
    def orphans(self) -> set[str]:
        """Return the names of the components of live manifests that no file deploys."""
        names: set[str] = set()
        for draft in self.drafts.values():
            if layers := draft.document.layers:
                names.update(str(orphan.path[1]) for orphan in layers.orphans)
        return names

    @property
    def drafted_links(self) -> set[DraftedLink]:
        """Return the calls, publishes and consumers that the deployment files show."""
        return {
            (system.name, link.owner.name, link.name)
            for system in self.analyses.systems.values()
            if (layers := system.document.layers)
            for link in (*system.sends, *system.consumes)
            if link.path in layers.drafted
        }

    def draft_of(self, system: str) -> JoinedManifest | None:
        """Return the draft of the system with this name, or None."""
        return next((draft for draft in self.drafts.values() if system_of(draft) == system), None)

    def head_system_names(self, head: RevisionSnapshot) -> dict[str, str]:
        """Return the name that each drafted system of this snapshot has in the head revision."""
        base_by_file = {name: draft.document.data or {} for name, draft in self.drafts.items()}
        head_by_file = {name: draft.document.data or {} for name, draft in head.drafts.items()}
        names: dict[str, str] = {}
        for name, draft in head.drafts.items():
            if base_draft := self.drafts.get(base_file_of(name, base_by_file, head_by_file)):
                names[system_of(base_draft)] = system_of(draft)
        return names


def system_of(draft: JoinedManifest) -> str:
    """Return the name of the draft's system, or "" if it has none."""
    return system_name_in(draft.document.data) or ""
