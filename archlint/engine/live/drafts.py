"""Collects the drafts of a run, and reports how much of the deployment files they cover."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial

from msgspec import Struct, field
from msgspec.structs import replace

lazy from archlint.engine.findings.results import Report
lazy from archlint.engine.live.errors import JoinError
lazy from archlint.engine.live.joining import JoinedManifest
lazy from archlint.engine.live.site import site_of
lazy from archlint.files.inventory import merge_searches
lazy from archlint.manifest.pasted.answers import Join, RejectionError
lazy from archlint.manifest.text.reader import Document
lazy from archlint.system.elements import Element


class Drafts(Struct):
    """The systems that a run has drafted from deployment files.

    `of` has the drafts by the name of their manifest. `unread` lists the manifests whose `from` cannot be read.
    `ignores` has the ignore comments in the deployment files of each system, once they are applied.
    """

    of: dict[str, JoinedManifest] = field(default_factory=dict)
    unread: list[str] = field(default_factory=list)
    ignores: dict[str, list[Element]] = field(default_factory=dict)

    def join_of(self, name: str) -> Join | None:
        """Return a function that merges another version of this manifest with the same files; None if it has none."""
        return partial(_join_again, self.of[name]) if name in self.of else None

    def add_sites(self, report: Report) -> Report:
        """Return the report with each draft's project and production environment added to its scope."""
        if not self.of:
            return report
        sites = dict(report.scope.sites)
        for draft in self.of.values():
            sites[draft.system_name] = site_of(draft)
        return replace(report, scope=replace(report.scope, sites=sites))

    def add_coverage(self, report: Report, allow_empty: bool = False) -> Report:
        """Return the report with which deployment files were read and which were not.

        This keeps a partly read system from passing as a whole one.
        """
        if not self.of and not self.unread:
            return report
        unread_reasons = dict.fromkeys(self.unread, "the files listed in `from` were not read")
        empty_reasons = {name: draft.gap for name, draft in self.of.items() if draft.gap}
        checked_systems = report.scope.codes_of
        is_only_system = len(self.of) + len(self.unread) == 1 and len(checked_systems) <= 1
        gaps = _describe_gaps(unread_reasons | empty_reasons, is_only_system)
        inventory = merge_searches([draft.inventory for draft in self.of.values() if draft.inventory is not None])
        if gaps and is_only_system:
            read_share = 0.0
        elif inventory:
            read_share = inventory.read_share(report.summary.components)
        else:
            read_share = 1.0
        return replace(
            report,
            summary=replace(report.summary, read_share=read_share, no_verdict=gaps[0] if gaps else ""),
            inventory=inventory,
            gaps=_describe_gaps(unread_reasons, is_only_system) if allow_empty else gaps,
            source_error_records=tuple(dict.fromkeys(error for draft in self.of.values() for error in draft.errors)),
        )


def _join_again(draft: JoinedManifest, manifest: Document) -> Document:
    try:
        return JoinedManifest(manifest, draft.imported).document
    except JoinError as error:
        raise RejectionError(error.problems[0].message) from error


def _describe_gaps(gaps: Mapping[str, str], is_only_system: bool) -> tuple[str, ...]:
    """Return the reason of each gap. If the run has several systems, add the name of the manifest."""
    return tuple(reason if is_only_system else f"{reason} for {name}" for name, reason in gaps.items())
