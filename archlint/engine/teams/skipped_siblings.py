"""Names the linked manifests of the same repository that an audit of one team's folder leaves out."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from archlint.common.notes import Note
from archlint.engine.findings.other_systems import UnreadSystem
from archlint.engine.teams.links import DescribedSystem, first_of_each_name
from archlint.engine.texts import find_manifests
from archlint.files.discovery import display_name, read_source
from archlint.files.errors import UsageError
from archlint.files.paths import relative_path
lazy from archlint.engine.findings.results import Report
lazy from archlint.engine.request import Request

_ADVICE = "pass `--workspace` to check it too"


def with_skipped_siblings(report: Report, request: Request) -> Report:
    """Return the report with an unread system for each skipped manifest that its systems use, or that uses them."""
    absent = {unread.name: unread for unread in report.unread_systems if not unread.is_path}
    # Whoever names files expects no others to be read, so only a reference in them is a reason to search.
    if not absent and not any(map(os.path.isdir, request.places)):
        return report
    try:
        siblings = _siblings(report, request)
    except UsageError as error:
        return report.with_notes([Note(f"can't search the repository for linked manifests: {error}")])
    skipped = {unread.name: unread for unread in _linked(siblings, absent, sorted(report.scope.own_sites))}
    others = (unread for unread in report.unread_systems if unread.name not in skipped)
    return replace(report, unread_systems=(*skipped.values(), *others))


def _siblings(report: Report, request: Request) -> list[DescribedSystem]:
    """Return the manifests that only `--workspace` would read, except those of systems that the run has."""
    paths = find_manifests(replace(request, workspace=True, allow_empty=True))
    sources = (read_source(path, request.tree) for path in paths if display_name(path) not in report.sources)
    known = (*report.scope.sites, *(system.name for system in report.other_systems))
    return list(first_of_each_name(map(DescribedSystem, sources), known))


def _linked(
    siblings: Sequence[DescribedSystem], absent: dict[str, UnreadSystem], own_systems: Sequence[str]
) -> Iterator[UnreadSystem]:
    for sibling in siblings:
        file = relative_path(sibling.file)
        if sibling.name in absent:
            unread = absent[sibling.name]
            yield replace(unread, reason=f"its manifest, {file}, is outside this run", advice=_ADVICE)
        elif used := next(filter(sibling.refers_to, own_systems), None):
            yield UnreadSystem(
                sibling.name, f"it uses '{used}', but its manifest, {file}, is outside this run", _ADVICE
            )
